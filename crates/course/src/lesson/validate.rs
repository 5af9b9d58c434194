//! Static validation of lessons and lectures. Checks that need a simulation are in
//! [`verify`](super::verify).

use quorate_core::ids::Micros;
use quorate_core::localized::{Arg, Say, Words};
use quorate_core::say;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::check_all;
use quorate_sim::scenario::file::{check_captions, check_words};
use quorate_sim::scenario::quiz::{OPTIONS_MAX, check_options};
use quorate_sim::scenario::validate::{TIME_MAX, check_version, field, span};

use super::{Beat, Lesson, Sort, Task};
use crate::exercise::parameters::{Choose, NODES_MAX};
use crate::experiments::QUESTIONS;
use crate::lecture::{CLOSING_MAX, Lecture, MOMENTS_MAX, Moment, Shows};

/// The maximum length of the text on a card.
pub const CARD_MAX: usize = 400;
/// The maximum length of a title, question or answer.
pub const LINE_MAX: usize = 120;
/// The maximum length of a slide's speaker notes.
pub const NOTES_MAX: usize = 2_000;

impl Lesson {
    pub(crate) fn check(&self) -> Result<(), Say> {
        check_version(self.version)?;
        check_id(&self.id)?;
        line("/title", &self.title)?;
        if !self.aim.is_empty() {
            marked("/aim", &self.aim, CARD_MAX)?;
        }
        for (place, words) in [("/seen_in", &self.seen_in), ("/coming", &self.coming)] {
            words
                .as_ref()
                .map_or(Ok(()), |words| marked(place, words, CARD_MAX))?;
        }
        for (number, beat) in self.beats.iter().enumerate() {
            beat.check()
                .map_err(|why| within(why, &format!("/beats/{number}")))?;
        }
        let task = self.task.as_ref().map_or(Ok(()), Task::check);
        task.map_err(|why| within(why, "/task"))?;
        let choose = self.choose.as_ref().map_or(Ok(()), Choose::check);
        choose.map_err(|why| within(why, "/choose"))?;
        let sort = self.sort.as_ref().map_or(Ok(()), Sort::check);
        sort.map_err(|why| within(why, "/sort"))
    }
}

impl Lecture {
    pub(crate) fn check(&self) -> Result<(), Say> {
        check_version(self.version)?;
        some("/title", &self.title, LINE_MAX)?;
        field("/moments", !self.moments.is_empty(), || {
            say!("file.missing")
        })?;
        field("/moments", self.moments.len() <= MOMENTS_MAX, || {
            say!("error.too_many", most = MOMENTS_MAX as u32)
        })?;
        field("/closing", self.closing.len() <= CLOSING_MAX, || {
            say!("error.too_many", most = CLOSING_MAX as u32)
        })?;
        for (number, words) in self.closing.iter().enumerate() {
            some(&format!("/closing/{number}"), words, LINE_MAX)?;
        }
        for (number, moment) in self.moments.iter().enumerate() {
            moment
                .check()
                .map_err(|why| within(why, &format!("/moments/{number}")))?;
        }
        Ok(())
    }
}

impl Moment {
    fn check(&self) -> Result<(), Say> {
        for (place, words) in [("/notes", &self.notes), ("/if_asked", &self.if_asked)] {
            let words = words.as_ref();
            words.map_or(Ok(()), |words| some(place, words, NOTES_MAX))?;
        }
        check_captions(&self.captions)?;
        match &self.beat {
            Shows::Lesson(_) => Ok(()),
            Shows::Own(beat) => beat.check_own().map_err(|why| within(why, "/beat")),
        }
    }
}

impl Beat {
    /// Validates a lecture's custom step, in which the texts, options and assertions are optional.
    fn check_own(&self) -> Result<(), Say> {
        check_run(&self.run)?;
        span("/until", self.until, Micros::ZERO, TIME_MAX)?;
        field("/ask_at", self.ask_at <= self.until, || {
            say!("lesson.asks_late")
        })?;
        for (place, words, most) in [
            ("/ask", &self.ask, LINE_MAX),
            ("/card", &self.card, CARD_MAX),
            ("/happened", &self.happened, CARD_MAX),
            ("/why", &self.why, CARD_MAX),
        ] {
            some(place, words, most)?;
        }
        let notes = self.notes.as_ref();
        notes.map_or(Ok(()), |notes| some("/notes", notes, NOTES_MAX))?;
        let right = self.options.iter().filter(|option| option.right).count();
        let sound = self.options.len() <= OPTIONS_MAX && right <= 1;
        field("/options", sound, || say!("lesson.own_options"))?;
        self.check_options()?;
        check_all("/truth", &self.truth, self.until)
    }

    fn check_options(&self) -> Result<(), Say> {
        for (number, option) in self.options.iter().enumerate() {
            let place = format!("/options/{number}");
            some(&format!("{place}/text"), &option.text, LINE_MAX)?;
            let holds = option.holds.as_ref();
            let place = format!("{place}/holds");
            holds.map_or(Ok(()), |facts| facts.check(&place, self.until))?;
        }
        Ok(())
    }

    fn check(&self) -> Result<(), Say> {
        check_run(&self.run)?;
        span("/until", self.until, Micros::ZERO, TIME_MAX)?;
        field("/ask_at", self.ask_at < self.until, || {
            say!("lesson.asks_late")
        })?;
        line("/ask", &self.ask)?;
        for (place, words) in [
            ("/card", &self.card),
            ("/happened", &self.happened),
            ("/why", &self.why),
        ] {
            marked(place, words, CARD_MAX)?;
        }
        let notes = self.notes.as_ref();
        notes.map_or(Ok(()), |notes| marked("/notes", notes, CARD_MAX))?;
        check_options("/options", &self.options)?;
        for (number, option) in self.options.iter().enumerate() {
            line(&format!("/options/{number}/text"), &option.text)?;
        }
        self.check_options()?;
        let is_known = self.numbers.is_none() || self.numbers().is_some();
        field("/numbers", is_known, || {
            let found = self.numbers.clone().unwrap_or_default();
            let known: Vec<&str> = QUESTIONS.iter().map(|question| question.id).collect();
            say!(
                "file.unknown_word",
                found = found.as_str(),
                known = known.join(", ").as_str()
            )
        })?;
        field("/truth", !self.truth.is_empty(), || say!("file.missing"))?;
        check_all("/truth", &self.truth, self.until)
    }
}

impl Task {
    fn check(&self) -> Result<(), Say> {
        check_run(&self.run)?;
        marked("/text", &self.text, CARD_MAX)?;
        span("/from", self.from, Micros::ZERO, TIME_MAX)?;
        self.goal.check("/goal", TIME_MAX)?;
        let in_order = self.solution.is_sorted_by_key(|planned| planned.at);
        field("/solution", in_order, || say!("error.not_sorted"))?;
        let after = self
            .solution
            .first()
            .is_none_or(|first| first.at >= self.from);
        field("/solution", after, || say!("lesson.solved_early"))?;
        let then = self.then.as_ref().map_or(Ok(()), |then| then.check());
        then.map_err(|why| within(why, "/then"))
    }
}

impl Choose {
    fn check(&self) -> Result<(), Say> {
        marked("/text", &self.text, CARD_MAX)?;
        for (at, setting) in self.settings.iter().enumerate() {
            let place = format!("/settings/{at}");
            line(&format!("{place}/name"), &setting.name)?;
            let sound = setting.min <= setting.max && setting.max <= NODES_MAX;
            field(&place, sound, || {
                say!("field.range", min = 0_u32, max = NODES_MAX)
            })?;
        }
        let all = !self.settings.is_empty() && self.best.len() == self.settings.len();
        field("/best", all, || say!("file.missing"))?;
        for (at, trial) in self.trials.iter().enumerate() {
            let place = format!("/trials/{at}");
            check_run(&trial.run).map_err(|why| within(why, &place))?;
            line(&format!("{place}/text"), &trial.text)?;
            span(
                &format!("{place}/until"),
                trial.until,
                Micros::ZERO,
                TIME_MAX,
            )?;
            trial.goal.check(&format!("{place}/goal"), trial.until)?;
            let up = trial.up.is_none_or(|up| up.node <= 1_000);
            field(&format!("{place}/up"), up, || {
                say!("field.range", min = 0_u32, max = 1_000_u32)
            })?;
        }
        Ok(())
    }
}

impl Sort {
    fn check(&self) -> Result<(), Say> {
        marked("/text", &self.text, CARD_MAX)?;
        for (at, kind) in self.kinds.iter().enumerate() {
            line(&format!("/kinds/{at}"), kind)?;
        }
        for (at, thing) in self.things.iter().enumerate() {
            line(&format!("/things/{at}/name"), &thing.name)?;
            let known = (1..=self.kinds.len()).contains(&thing.kind);
            let most = self.kinds.len() as u32;
            field(&format!("/things/{at}/kind"), known, || {
                say!("field.range", min = 1_u32, max = most)
            })?;
        }
        Ok(())
    }
}

/// Checks that an id is safe to use in a URL.
pub(crate) fn check_id(id: &str) -> Result<(), Say> {
    let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    let named = (1..=40).contains(&id.len()) && id.chars().all(plain);
    field("/id", named, || say!("lesson.id"))
}

pub(crate) fn check_run(run: &Scenario) -> Result<(), Say> {
    run.check().map_err(|why| within(why, "/run"))
}

/// Validates text that may be empty and may contain line breaks.
fn some(place: &str, words: &Words, most: usize) -> Result<(), Say> {
    if words.is_empty() {
        return Ok(());
    }
    let [en, zh] = [&words.en, &words.zh].map(|words| words.replace('\n', " "));
    check_words(place, &en, &zh, most)
}

/// Validates a title, question or answer, which must not contain bold markup.
pub(crate) fn line(place: &str, words: &Words) -> Result<(), Say> {
    marked(place, words, LINE_MAX)?;
    let plain = !words.en.contains("**") && !words.zh.contains("**");
    field(place, plain, || say!("lesson.plain"))
}

/// Validates text with inline markup: `**` and backticks must be balanced.
pub(crate) fn marked(place: &str, words: &Words, most: usize) -> Result<(), Say> {
    check_words(place, &words.en, &words.zh, most)?;
    // Skip code spans, where `**` may be the power operator.
    let paired = |text: &str| {
        let stars =
            |part: &str| part.matches("**").count().is_multiple_of(2) && !part.contains("****");
        text.matches('`').count().is_multiple_of(2) && text.split('`').step_by(2).all(stars)
    };
    let sound = paired(&words.en) && paired(&words.zh);
    field(place, sound, || say!("lesson.marks"))
}

/// Prepends `place` to the JSON path in an error, if its first argument is one.
pub(crate) fn within(mut why: Say, place: &str) -> Say {
    if let Some((_, Arg::Word(field))) = why.args.first_mut()
        && field.starts_with('/')
    {
        field.insert_str(0, place);
    }
    why
}
