//! What is kept while the page is reloaded: how it was set. The run itself is in the link.

use std::rc::Rc;

use quorate_core::ids::Peer;
use quorate_course::lecture;
use quorate_sim::scenario::file::Layout;
use serde::{Deserialize, Serialize};

use crate::course::coding::{Exercise, SavedExercise};
use crate::course::position::{Learning, SavedLearning};
use crate::playback::speed::Speed;
use crate::share::url::Address;
use crate::{Selection, Session, View};

/// What a link does not hold.
#[derive(Serialize, Deserialize)]
pub struct Left {
    pub link: String,
    view: View,
    speed: Speed,
    automatic: bool,
    layout: Layout,
    selection: Selection,
    pub(crate) learning: SavedLearning,
    /// The one on the wall, which may be from a file.
    #[serde(default)]
    lecture: Option<String>,
    /// The task for which a program is written.
    #[serde(default)]
    exercise: Option<SavedExercise>,
    /// A program that was being written and does not run yet.
    #[serde(default)]
    draft: Option<String>,
    /// When that was begun, by the clock that all windows have.
    #[serde(default)]
    pub began_ms: f64,
}

impl Session {
    /// What is to be kept for when the page is reloaded. What a first visitor meets begins anew.
    pub fn leave(&self, began_ms: f64) -> Option<Left> {
        if self.stage.welcome.is_some() {
            return None;
        }
        let learning = &self.stage.learning;
        let here = Address {
            lang: (self.lang != self.own_lang).then_some(self.lang),
            play: self.stage.playing,
            ..self.address()
        };
        Some(Left {
            link: here.link(&self.page),
            view: self.view,
            speed: self.pace.speed,
            automatic: self.pace.automatic,
            layout: self.stage.layout,
            selection: self.stage.selection,
            learning: learning.save(),
            lecture: learning
                .lecture()
                .and_then(|lecture| serde_json::to_string(lecture).ok()),
            draft: self
                .stage
                .draft
                .as_ref()
                .map(|draft| draft.text.to_string()),
            exercise: self.stage.exercise.as_ref().map(Exercise::save),
            began_ms,
        })
    }

    /// Restores the saved state. `question` is the question in the link, which is all that remains of a
    /// loaded lesson.
    pub(crate) fn go_on(&mut self, left: Left, question: Option<Learning>) {
        self.enter(left.view);
        let lecture = left
            .lecture
            .and_then(|text| lecture::parse(text.as_bytes()).ok());
        let lecture = Rc::new(lecture.unwrap_or_else(|| lecture::ready_made().clone()));
        let learning = match question {
            Some(question) if left.learning.loaded_beat_index().is_some() => {
                let saved = left.learning.with_beat_index(question.beat_index);
                saved.restore(Some(question.lesson), Some(lecture))
            }
            _ => left.learning.restore(None, Some(lecture)),
        };
        self.stage.learning = learning.unwrap_or_else(|| Learning::at(self.own_place()));
        self.pace.speed = left.speed;
        self.pace.automatic = left.automatic;
        self.stage.layout = left.layout;
        // Whoever reloads the page once more, or shares its address, means this run standing still.
        self.show_link();
        self.stage.base = self.base_of(&self.stage.base);
        let linked_task = self.stage.exercise.take().map(|exercise| exercise.task);
        self.stage.exercise = left.exercise.and_then(|saved| saved.restore(linked_task));
        if let Some(draft) = left.draft {
            self.write_program(draft.into());
        }
        if self.is_there(left.selection) {
            self.stage.selection = left.selection;
        }
    }

    /// Whether what was selected is there in a run that is the same again.
    fn is_there(&self, selection: Selection) -> bool {
        let there = |peer| match peer {
            Peer::Node(node) => self.stage.has(Selection::Node(node)),
            Peer::Client(client) => self.stage.has(Selection::Client(client)),
        };
        match selection {
            Selection::Link(from, to) => there(from) && there(to),
            Selection::Message(no) => self.stage.run.message(no).is_some(),
            selection => self.stage.has(selection),
        }
    }
}
