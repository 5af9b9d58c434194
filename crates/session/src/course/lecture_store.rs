//! Lectures of one's own: kept on this device, changed, and every change taken back.

use std::rc::Rc;

use quorate_core::i18n::{Lang, t};
use quorate_core::localized::{Say, Words};
use quorate_core::{key, say};
use quorate_course::lecture::{self, CLOSING_MAX, Lecture, MOMENTS_MAX, Moment};
use quorate_course::lesson::validate::LINE_MAX;
use serde_json::Value;

use crate::{Effect, Storage};

const KEPT: &str = "quorate-lectures";

/// What a person does with lectures.
#[derive(Clone, PartialEq, Debug)]
pub enum LectureIntent {
    /// Keeps what is on the stage as the next moment.
    Keep,
    /// Opens or closes the sheet.
    Open(bool),
    /// Begins on the wall, at the nth moment.
    Present(usize),
    /// Saves the lecture as a file.
    Save,
    Change(Change),
}

/// A change, which can be taken back.
#[derive(Clone, PartialEq, Debug)]
pub enum Change {
    /// Works on another one of the lectures.
    Choose(usize),
    New,
    Delete,
    /// Takes over the moments of the ready-made lecture.
    ReadyMade,
    Title(Lang, String),
    /// What is to be remembered, a sentence a line.
    Closing(Lang, String),
    /// Opens a moment for changes.
    Look(usize),
    Moment(usize, Box<Moment>),
    Up(usize),
    Down(usize),
    Remove(usize),
    Undo,
}

type All = Vec<Rc<Lecture>>;

pub struct Lectures {
    storage: Rc<dyn Storage>,
    /// The one that is worked on comes first.
    all: All,
    /// As they were before each change.
    before: Vec<All>,
    /// The index of the slide being edited.
    moment: usize,
    /// What was stored last, here or in another tab.
    stored: Option<String>,
    /// What another version of the page has stored and this one cannot read.
    unread: Vec<Value>,
    /// The browser stores nothing, or no more.
    only_here: bool,
}

impl Lectures {
    pub fn kept(storage: Rc<dyn Storage>) -> Lectures {
        let mut lectures = Lectures {
            storage,
            all: All::new(),
            before: Vec::new(),
            moment: 0,
            stored: None,
            unread: Vec::new(),
            only_here: false,
        };
        lectures.look_again();
        lectures
    }

    pub fn all(&self) -> &[Rc<Lecture>] {
        &self.all
    }

    /// The one that is worked on.
    pub fn first(&self) -> Option<&Rc<Lecture>> {
        self.all.first()
    }

    /// Returns the index of the slide being edited.
    pub fn slide(&self) -> usize {
        self.moment
    }

    /// Returns `true` if the last change could not be written to storage.
    pub fn is_unsaved(&self) -> bool {
        self.only_here
    }

    /// Returns the effect that saves the current lecture as a file.
    pub(crate) fn export(&self, lang: Lang) -> Option<Effect> {
        let lecture = self.first()?;
        let text = serde_json::to_string_pretty(&**lecture).expect("a lecture is plain data");
        Some(Effect::Save {
            name: format!("{}.json", lecture.title.in_lang(lang)),
            text: text + "\n",
        })
    }

    pub fn can_undo(&self) -> bool {
        !self.before.is_empty()
    }

    /// Another tab may have kept something since.
    pub fn look_again(&mut self) {
        let stored = self.storage.get(KEPT);
        if stored.is_none() || stored == self.stored {
            return;
        }
        let here = self.first().map(|lecture| lecture.title.clone());
        let values = stored
            .as_ref()
            .and_then(|text| serde_json::from_str::<Vec<Value>>(text).ok());
        self.all.clear();
        self.unread.clear();
        for value in values.unwrap_or_default() {
            match lecture::parse(value.to_string().as_bytes()) {
                Ok(lecture) => self.all.push(Rc::new(lecture)),
                Err(_) => self.unread.push(value),
            }
        }
        // That tab may work on another one.
        if let Some(at) = self
            .all
            .iter()
            .position(|one| Some(&one.title) == here.as_ref())
        {
            self.all[..=at].rotate_right(1);
        }
        self.before.clear();
        self.stored = stored;
    }

    /// Appends a slide to the current lecture, unless it is full.
    pub fn keep(&mut self, moment: Moment) -> Result<(), Say> {
        self.look_again();
        let before = self.all.clone();
        let lecture = self.current();
        if lecture.moments.len() >= MOMENTS_MAX {
            return Err(say!("error.too_many", most = MOMENTS_MAX as u32));
        }
        lecture.moments.push(moment);
        self.moment = lecture.moments.len() - 1;
        self.done(before);
        Ok(())
    }

    /// Takes in a lecture from a file; one that is there already is only looked at.
    pub fn add(&mut self, lecture: Lecture) {
        self.look_again();
        let before = self.all.clone();
        self.all.retain(|one| **one != lecture);
        self.all.insert(0, Rc::new(lecture));
        self.moment = 0;
        self.done(before);
    }

    pub fn change(&mut self, change: Change) {
        self.look_again();
        let before = self.all.clone();
        match change {
            Change::Choose(at) => {
                if at < self.all.len() {
                    self.all[..=at].rotate_right(1);
                    self.moment = 0;
                    self.store();
                }
                return;
            }
            Change::New => {
                let number = self.all.len() + 1;
                self.all.insert(0, Rc::new(blank(number)));
            }
            Change::Delete => drop(self.all.drain(..1.min(before.len()))),
            Change::ReadyMade => {
                let (ready_made, lecture) = (lecture::ready_made(), self.current());
                lecture.moments.extend(ready_made.moments.iter().cloned());
                if lecture.closing.is_empty() {
                    lecture.closing.clone_from(&ready_made.closing);
                }
            }
            Change::Title(lang, title) => {
                let lecture = self.current();
                put(&mut lecture.title, lang, title);
                // Without a name nobody would find it again.
                if lecture.title.is_empty() {
                    lecture.title = blank(1).title;
                }
            }
            Change::Closing(lang, text) => {
                let lecture = self.current();
                let mut old = std::mem::take(&mut lecture.closing).into_iter();
                let lines = text.lines().filter(|line| !line.trim().is_empty());
                for line in lines.take(CLOSING_MAX) {
                    let mut words = old.next().unwrap_or_default();
                    put(&mut words, lang, line.chars().take(LINE_MAX).collect());
                    lecture.closing.push(words);
                }
            }
            Change::Look(at) => self.moment = at,
            Change::Moment(at, moment) => {
                if let Some(old) = self.current().moments.get_mut(at) {
                    *old = *moment;
                }
            }
            Change::Up(at) => self.swap(at, at.saturating_sub(1)),
            Change::Down(at) => self.swap(at, at + 1),
            Change::Remove(at) => {
                let moments = &mut self.current().moments;
                if at < moments.len() {
                    moments.remove(at);
                }
            }
            Change::Undo => {
                if let Some(before) = self.before.pop() {
                    self.all = before;
                    self.store();
                }
                return;
            }
        }
        self.done(before);
    }

    fn swap(&mut self, at: usize, with: usize) {
        let moments = &mut self.current().moments;
        if at.max(with) < moments.len() {
            moments.swap(at, with);
            self.moment = with;
        }
    }

    /// The one that is worked on, which the first change makes.
    fn current(&mut self) -> &mut Lecture {
        if self.all.is_empty() {
            self.all.push(Rc::new(blank(1)));
        }
        Rc::make_mut(&mut self.all[0])
    }

    fn done(&mut self, before: All) {
        if before != self.all {
            self.before.push(before);
            self.store();
        }
    }

    fn store(&mut self) {
        // One without moments is no lecture yet.
        let lectures = self.all.iter().filter(|one| !one.moments.is_empty());
        let values = lectures.filter_map(|one| serde_json::to_value(&**one).ok());
        let values: Vec<Value> = values.chain(self.unread.iter().cloned()).collect();
        let text = Value::from(values).to_string();
        self.only_here = !self.storage.set(KEPT, &text);
        if !self.only_here {
            self.stored = Some(text);
        }
    }
}

fn blank(number: usize) -> Lecture {
    let title = |lang| match number {
        1 => t(lang, key!("lecture.mine")).to_owned(),
        number => format!("{} {number}", t(lang, key!("lecture.mine"))),
    };
    Lecture::new(Words {
        en: title(Lang::En),
        zh: title(Lang::Zh),
    })
}

/// What is written in one language; who empties a field wants none of it.
pub fn put(words: &mut Words, lang: Lang, text: String) {
    let text = text.trim().to_owned();
    match lang {
        _ if text.is_empty() => *words = Words::default(),
        Lang::En => words.en = text,
        Lang::Zh => words.zh = text,
    }
}
