//! The user's position in a lesson or a lecture, together with the content it refers to.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_course::Content;
use quorate_course::lecture::{Lecture, Moment, Shows};
use quorate_course::lesson::{self, Beat, Lesson, Place, Task};
use serde::{Deserialize, Serialize};

/// The current lesson and lecture, and the position in them.
///
/// The active run owns this value, so undoing a run switch also restores the content.
#[derive(Clone, PartialEq, Debug)]
pub struct Learning {
    pub lesson: Content<Lesson>,
    /// The index of the lesson step. One past the last step is the lesson's end screen.
    pub beat_index: usize,
    pub answer: Option<Answer>,
    /// The run has reached the time at which the answer is visible.
    pub seen: bool,
    /// The lecture being presented. Its order of slides replaces the lesson's order of steps.
    pub lecturing: Option<LecturePosition>,
    /// The index of the lesson's challenge that is being attempted.
    pub task: Option<usize>,
    /// Claims of a lesson file that its runs contradict.
    pub(crate) unproven: Rc<[Say]>,
}

/// A lecture and the index of its current slide.
#[derive(Clone, PartialEq, Debug)]
pub struct LecturePosition {
    pub lecture: Rc<Lecture>,
    pub moment: usize,
}

/// The user's response to a question.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The user chose the option with this index.
    Guessed(usize),
    /// The user asked for the answer without guessing.
    Told,
}

impl Default for Learning {
    /// Returns the start of the first built-in lesson.
    fn default() -> Learning {
        Learning::start(lesson::built_in(0).expect("there are built-in lessons"))
    }
}

impl Learning {
    /// Returns the start of a lesson.
    pub fn start(lesson: Content<Lesson>) -> Learning {
        Learning {
            lesson,
            beat_index: 0,
            answer: None,
            seen: false,
            lecturing: None,
            task: None,
            unproven: Rc::default(),
        }
    }

    /// Returns the start of a built-in lesson step, or the start of the course if the lesson does
    /// not exist.
    pub fn at(place: Place) -> Learning {
        lesson::built_in(place.lesson).map_or_else(Learning::default, |lesson| {
            Learning::start(lesson).at_beat(place.beat)
        })
    }

    /// Returns the start of another step of the same lesson, outside any lecture.
    pub(crate) fn at_beat(&self, beat_index: usize) -> Learning {
        Learning {
            beat_index,
            unproven: self.unproven.clone(),
            ..Learning::start(self.lesson.clone())
        }
    }

    /// Returns the position in the built-in course, or `None` in a loaded lesson.
    pub fn place(&self) -> Option<Place> {
        Some(Place {
            lesson: self.lesson.built_in_index()?,
            beat: self.beat_index,
        })
    }

    /// Returns the current step of the lecture or lesson, or `None` at the end of a lesson.
    pub fn beat(&self) -> Option<&Beat> {
        match self.lecturing {
            Some(_) => self.of_lecture()?.beat.beat(),
            None => self.lesson_beat(),
        }
    }

    /// Returns the current step of the lesson, ignoring any lecture.
    pub(crate) fn lesson_beat(&self) -> Option<&Beat> {
        self.lesson.beats.get(self.beat_index)
    }

    pub fn lecture(&self) -> Option<&Lecture> {
        Some(&self.lecturing.as_ref()?.lecture)
    }

    /// Returns the current slide of the lecture.
    pub fn of_lecture(&self) -> Option<&Moment> {
        self.lecture()?.moments.get(self.moment())
    }

    /// Returns the challenge that is being attempted.
    pub fn task(&self) -> Option<&Task> {
        self.lesson.tasks().nth(self.task?)
    }

    /// Returns all steps of the lecture or, outside a lecture, of the lesson.
    pub fn moments(&self) -> Vec<&Beat> {
        match self.lecture() {
            Some(lecture) => {
                let moments = lecture.moments.iter();
                moments.filter_map(|moment| moment.beat.beat()).collect()
            }
            None => self.lesson.beats.iter().collect(),
        }
    }

    /// Returns the current index into [`Learning::moments`].
    pub fn moment(&self) -> usize {
        let lecturing = self.lecturing.as_ref();
        lecturing.map_or(self.beat_index, |position| position.moment)
    }

    /// Returns the start of one of [`Learning::moments`], clamped to the last.
    pub fn at_moment(&self, moment: usize) -> Learning {
        match &self.lecturing {
            Some(position) => self.in_lecture(position.lecture.clone(), moment),
            None => self.at_beat(moment.min(self.lesson.beats.len().saturating_sub(1))),
        }
    }

    /// Returns the start of a slide of `lecture`, clamped to the last.
    pub(crate) fn in_lecture(&self, lecture: Rc<Lecture>, moment: usize) -> Learning {
        let moment = moment.min(lecture.moments.len().saturating_sub(1));
        let start = match lecture.moments.get(moment).map(|moment| &moment.beat) {
            Some(Shows::Lesson(place)) => Learning::at(*place),
            // A custom slide belongs to no lesson. Keep the current lesson for when the lecture
            // ends.
            _ => self.at_beat(self.beat_index),
        };
        Learning {
            lecturing: Some(LecturePosition { lecture, moment }),
            ..start
        }
    }

    /// Returns the claims of a lesson file that its runs contradict.
    pub fn unproven(&self) -> &[Say] {
        &self.unproven
    }

    /// Returns the same position with no challenge in progress.
    pub(crate) fn without_task(&self) -> Learning {
        Learning {
            task: None,
            ..self.clone()
        }
    }

    /// Returns from a lecture to the lesson. Returns `true` if a custom slide was shown, whose answer is
    /// discarded.
    pub(crate) fn end_lecture(&mut self) -> bool {
        let slide = self.of_lecture();
        let is_custom = slide.is_some_and(|slide| matches!(slide.beat, Shows::Own(_)));
        if is_custom {
            *self = self.at_beat(self.beat_index);
        }
        self.lecturing = None;
        is_custom
    }

    /// Returns the start of the current step.
    pub fn afresh(&self) -> Learning {
        Learning {
            lecturing: self.lecturing.clone(),
            ..self.at_beat(self.beat_index)
        }
    }

    /// Returns the lecture's next slide, or else the next step, the lesson's end or the next
    /// lesson.
    pub fn next(&self) -> Learning {
        if self.lecturing.is_some() {
            return self.at_moment(self.moment() + 1);
        }
        if self.beat_index < self.lesson.beats.len() {
            return self.at_beat(self.beat_index + 1);
        }
        // Going by number also places a loaded lesson in the course.
        let mut lessons = lesson::all().iter();
        let next = lessons.position(|lesson| lesson.number > self.lesson.number);
        Learning::at(Place {
            lesson: next.unwrap_or_default(),
            beat: 0,
        })
    }

    /// Returns the position without the content.
    pub fn save(&self) -> SavedLearning {
        SavedLearning {
            place: Place {
                lesson: self.lesson.built_in_index().unwrap_or(lesson::all().len()),
                beat: self.beat_index,
            },
            answer: self.answer,
            seen: self.seen,
            lecturing: self.lecturing.as_ref().map(|position| position.moment),
            task: self.task,
        }
    }
}

/// The serialized form of [`Learning`], for reloads and the speaker window.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SavedLearning {
    /// A lesson index that is out of range marks a loaded lesson.
    place: Place,
    answer: Option<Answer>,
    seen: bool,
    #[serde(default)]
    lecturing: Option<usize>,
    #[serde(default)]
    task: Option<usize>,
}

impl SavedLearning {
    /// Returns the step index if the position is in a loaded lesson.
    pub(crate) fn loaded_beat_index(self) -> Option<usize> {
        let is_loaded = lesson::built_in(self.place.lesson).is_none();
        is_loaded.then_some(self.place.beat)
    }

    /// Returns the same state at another step of the lesson.
    pub(crate) fn with_beat_index(mut self, beat_index: usize) -> SavedLearning {
        self.place.beat = beat_index;
        self
    }

    /// Joins the position with its content. Returns `None` if content that it needs is missing.
    pub fn restore(
        self,
        loaded_lesson: Option<Content<Lesson>>,
        lecture: Option<Rc<Lecture>>,
    ) -> Option<Learning> {
        let lesson = lesson::built_in(self.place.lesson).or(loaded_lesson)?;
        let lecturing = match self.lecturing {
            Some(moment) => Some(LecturePosition {
                lecture: lecture?,
                moment,
            }),
            None => None,
        };
        Some(Learning {
            beat_index: self.place.beat,
            answer: self.answer,
            seen: self.seen,
            lecturing,
            task: self.task,
            ..Learning::start(lesson)
        })
    }
}
