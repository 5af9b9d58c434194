//! What is kept while the page is reloaded: how it was set. The run itself is in the link.

use quorate_core::ids::Peer;
use quorate_course::lecture;
use quorate_sim::scenario::file::Layout;
use serde::{Deserialize, Serialize};

use crate::course::coding::Exercise;
use crate::course::position::Learning;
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
    pub(crate) learning: Learning,
    /// The one on the wall, which may be from a file.
    #[serde(default)]
    lecture: Option<String>,
    /// The task for which a program is written.
    #[serde(default)]
    exercise: Option<Exercise>,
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
        let learning = self.stage.learning;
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
            learning,
            lecture: learning
                .lecturing
                .and_then(|_| serde_json::to_string(lecture::held()).ok()),
            draft: self
                .stage
                .draft
                .as_ref()
                .map(|draft| draft.text.to_string()),
            exercise: self.stage.exercise,
            began_ms,
        })
    }

    /// Sets the page as it was left.
    pub(crate) fn go_on(&mut self, left: Left) {
        self.enter(left.view);
        let lecture = left.lecture.map(|text| lecture::parse(text.as_bytes()));
        if let Some(Ok(lecture)) = lecture {
            lecture::hold(lecture);
        }
        self.stage.learning = left.learning;
        self.pace.speed = left.speed;
        self.pace.automatic = left.automatic;
        self.stage.layout = left.layout;
        // Whoever reloads the page once more, or shares its address, means this run standing still.
        self.show_link();
        self.stage.base = self.base_of(&self.stage.base);
        self.stage.exercise = left.exercise;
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
            Selection::Message(no) => self.stage.run.borrow().message(no).is_some(),
            selection => self.stage.has(selection),
        }
    }
}
