//! Where a visitor is in the course or in a lecture.

use quorate_course::lecture::{self, Moment, Shows};
use quorate_course::lesson::{self, Beat, Place, Task};
use serde::{Deserialize, Serialize};

/// Where a visitor is in the course.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Learning {
    pub place: Place,
    /// What was answered to the question.
    pub answer: Option<Answer>,
    /// The run has been to where the answer can be seen.
    pub seen: bool,
    /// Which moment of the lecture it is, from 0: then others follow than in the lesson.
    #[serde(default)]
    pub lecturing: Option<usize>,
    /// Which of the lesson's tasks is on the stage, from 0.
    #[serde(default)]
    pub task: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Answer {
    Guessed(usize),
    /// The visitor wanted to be told.
    Told,
}

impl Learning {
    pub fn at(place: Place) -> Learning {
        Learning {
            place,
            ..Learning::default()
        }
    }

    /// The beat on show; none after the last of a lesson.
    pub fn beat(self) -> Option<&'static Beat> {
        match self.lecturing {
            Some(_) => self.of_lecture()?.beat.beat(),
            None => self.place.beat(),
        }
    }

    /// The moment of the lecture on show.
    pub fn of_lecture(self) -> Option<&'static Moment> {
        lecture::held().moments.get(self.lecturing?)
    }

    /// What the visitor is to bring about.
    pub fn task(self) -> Option<&'static Task> {
        lesson::get(self.place.lesson)?.tasks().nth(self.task?)
    }

    /// What one goes through from here: the moments of the lecture, or the beats of the lesson.
    pub fn moments(self) -> Vec<&'static Beat> {
        if self.lecturing.is_some() {
            let moments = lecture::held().moments.iter();
            return moments.filter_map(|moment| moment.beat.beat()).collect();
        }
        let lesson = lesson::get(self.place.lesson);
        lesson.map_or(Vec::new(), |lesson| lesson.beats.iter().collect())
    }

    /// Which of the moments it is, from 0.
    pub fn moment(self) -> usize {
        self.lecturing.unwrap_or(self.place.beat)
    }

    /// The beginning of one of the moments; after the last it stays there.
    pub fn at_moment(self, moment: usize) -> Learning {
        let moment = moment.min(self.moments().len().saturating_sub(1));
        if self.lecturing.is_none() {
            let beat = moment;
            return Learning::at(Place { beat, ..self.place });
        }
        // A run of one's own belongs to no lesson: the one before waits for when the lecture ends.
        let place = match lecture::held().moments.get(moment).map(|one| &one.beat) {
            Some(Shows::Lesson(place)) => *place,
            _ => self.place,
        };
        Learning {
            lecturing: Some(moment),
            ..Learning::at(place)
        }
    }

    /// The same beat from its beginning.
    pub fn afresh(self) -> Learning {
        Learning {
            lecturing: self.lecturing,
            ..Learning::at(self.place)
        }
    }

    /// What comes next: the next moment of a lecture; or the next beat, the lesson's end, or the next
    /// lesson.
    pub fn next(self) -> Learning {
        if self.lecturing.is_some() {
            return self.at_moment(self.moment() + 1);
        }
        let Place { lesson, beat } = self.place;
        if beat < self.moments().len() {
            let beat = beat + 1;
            return Learning::at(Place { lesson, beat });
        }
        // One that was opened from a file has its place by its number, too.
        let number = lesson::get(lesson).map_or(0, |lesson| lesson.number);
        let after = lesson::all()
            .iter()
            .position(|lesson| lesson.number > number);
        let lesson = after.unwrap_or_default();
        Learning::at(Place { lesson, beat: 0 })
    }
}
