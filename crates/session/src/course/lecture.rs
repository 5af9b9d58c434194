//! Creating lectures and their slides.

use quorate_course::lecture::{self, Lecture, Moment, Shows};

use super::lesson::LessonState;
use crate::active_run::presets::Offers;
use crate::playback::narration::Narration;

/// Returns the built-in lecture, shortened to `minutes` if given.
pub(crate) fn built_in(minutes: Option<u32>) -> Lecture {
    let lecture = lecture::ready_made().clone();
    match minutes {
        Some(minutes) => lecture.in_minutes(minutes),
        None => lecture,
    }
}

/// Makes a slide of what is on screen: the lesson step if it is unchanged, and otherwise the run.
pub(crate) fn capture_slide(lesson: LessonState, offers: &Offers) -> Moment {
    let stage = lesson.stage();
    let learning = &stage.learning;
    if let Some(beat) = lesson.active_beat() {
        return learning.of_lecture().cloned().unwrap_or_else(|| {
            Moment::of(match learning.place() {
                Some(place) => Shows::Lesson(place),
                None => Shows::Own(Box::new(beat.clone())),
            })
        });
    }
    let title = stage.file().and_then(|file| file.title.as_ref());
    let title = title.or_else(|| Some(&offers.of(&stage.base)?.name));
    let title = title.or_else(|| {
        let beat = learning.lesson_beat()?;
        (beat.run == *stage.base).then_some(&learning.lesson.title)
    });
    let title = title.cloned().unwrap_or_default();
    let captions = Narration::new(lesson, offers).captions();
    Moment {
        layout: Some(stage.layout),
        ..Moment::kept(stage.focused().run(), title, &captions)
    }
}
