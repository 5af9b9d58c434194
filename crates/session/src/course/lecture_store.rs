//! User-created lectures: editing, undo, and persistence in browser storage.

use std::rc::Rc;

use quorate_core::i18n::{Lang, t};
use quorate_core::localized::{Say, Words};
use quorate_core::{key, say};
use quorate_course::lecture::{self, CLOSING_MAX, Lecture, MOMENTS_MAX, Moment};
use quorate_course::lesson::validate::LINE_MAX;
use serde_json::Value;

use crate::{Effect, Storage};

const KEPT: &str = "quorate-lectures";

/// A user command for the lecture editor.
#[derive(Clone, PartialEq, Debug)]
pub enum LectureIntent {
    /// Appends the current screen to the lecture as a slide.
    Keep,
    /// Opens or closes the editor.
    Open(bool),
    /// Starts presenting at the slide with this index.
    Present(usize),
    /// Saves the lecture as a file.
    Save,
    Change(Change),
}

/// An operation in the lecture editor. Those that change content can be undone.
#[derive(Clone, PartialEq, Debug)]
pub enum Change {
    /// Makes the lecture with this index the current one.
    Choose(usize),
    New,
    Delete,
    /// Appends the slides of the built-in lecture.
    ReadyMade,
    Title(Lang, String),
    /// Sets the takeaways on the closing slide, one per line.
    Closing(Lang, String),
    /// Opens the slide with this index for editing.
    Look(usize),
    Moment(usize, Box<Moment>),
    Up(usize),
    Down(usize),
    Remove(usize),
    Undo,
}

type All = Vec<Rc<Lecture>>;

/// The user's lectures. Every change is written to storage immediately.
pub struct Lectures {
    storage: Rc<dyn Storage>,
    /// The current lecture is first.
    all: All,
    /// Snapshots taken before each change.
    before: Vec<All>,
    /// The index of the slide being edited.
    moment: usize,
    /// The JSON last read from or written to storage, used to detect changes by other tabs.
    stored: Option<String>,
    /// Entries that this version of the app cannot parse. They are written back unchanged.
    unread: Vec<Value>,
    /// The last write failed because storage is disabled or full.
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

    /// Returns the lecture being edited.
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

    /// Reloads the lectures if another tab has changed them, which clears the undo stack.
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
        // The other tab may have had a different current lecture. Keep this tab's first.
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

    /// Adds a lecture from a file and makes it current. An identical lecture is not duplicated.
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
                // A lecture without a title could not be identified in the list.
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

    /// Returns the lecture being edited, creating one if there is none.
    fn current(&mut self) -> &mut Lecture {
        if self.all.is_empty() {
            self.all.push(Rc::new(blank(1)));
        }
        Rc::make_mut(&mut self.all[0])
    }

    /// Records an undo step and saves, if the lectures differ from `before`.
    fn done(&mut self, before: All) {
        if before != self.all {
            self.before.push(before);
            self.store();
        }
    }

    fn store(&mut self) {
        // A lecture without slides is not valid, so it is not stored.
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

/// Sets the text for one language. Empty text clears all languages.
pub fn put(words: &mut Words, lang: Lang, text: String) {
    let text = text.trim().to_owned();
    match lang {
        _ if text.is_empty() => *words = Words::default(),
        Lang::En => words.en = text,
        Lang::Zh => words.zh = text,
    }
}
