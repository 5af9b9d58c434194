//! Making a slide of what is on screen.

use quorate_session::{ActiveRun, Player};

use crate::activity::Scene;
use crate::lecture::{Slide, SlideContent};
use crate::lesson::LessonStep;

/// Returns `true` if the user has paused a step at a moment of their own choice.
fn is_paused_between_frames(active: &ActiveRun, step: &LessonStep) -> bool {
    let now = active.now();
    let mut frames = step
        .captions
        .iter()
        .map(|caption| caption.at)
        .chain([step.question.ask_at]);
    let start = frames.clone().min().unwrap_or_default();
    !active.is_playing() && start < now && now < step.question.until && frames.all(|at| at != now)
}

/// Returns the slide on screen, or one that shows the lesson step on screen.
fn prepared_slide(scene: Scene<'_>) -> Option<Slide> {
    let position = scene.shown_position()?;
    if let Some(slide) = position.lecture_slide() {
        return Some(slide.clone());
    }
    let step = position.step()?;
    if is_paused_between_frames(scene.active, step) {
        return None;
    }
    let content = match position.built_in_step() {
        Some(index) => SlideContent::BuiltIn(index),
        None => SlideContent::Custom(Box::new(step.clone())),
    };
    let mut slide = Slide::from_lesson(&position.lesson, content)?;
    slide.captions = scene.active.file_captions().to_vec();
    slide.adopt_staging_of_step();
    Some(slide)
}

/// Creates a slide from what is on screen: the current lesson step, unless the user has changed its run or
/// has paused it elsewhere than it rests by itself. Otherwise the slide is the run from its cursor on
/// or, if it has finished, from where it would be replayed.
pub(crate) fn capture_slide(scene: Scene<'_>, player: &Player) -> Slide {
    let Scene {
        active, position, ..
    } = scene;
    if let Some(slide) = prepared_slide(scene).filter(|_| active.is_focused()) {
        return slide;
    }
    let title = active.file().and_then(|file| file.title.as_ref());
    let title = title.or_else(|| Some(&player.presets().of(active)?.name));
    let title = title.filter(|_| active.is_focused());
    // A slide that a lecture defines is not part of the lesson.
    let slide = scene.lecture_slide().map(|slide| &slide.content);
    let is_in_lesson = scene.is_step_run && matches!(slide, None | Some(SlideContent::BuiltIn(_)));
    let title = title.or(position
        .filter(|_| is_in_lesson)
        .map(|position| &position.lesson.title));
    let title = title.cloned().unwrap_or_default();
    // The narrator has a step's captions without their markup.
    let captions = scene.slide_captions().filter(|_| active.is_focused());
    let captions = captions.unwrap_or_else(|| player.focused_narrator().captions());
    let run = active.focused().run();
    let start = player.start_if_finished(run).unwrap_or(run.position());
    Slide {
        layout: Some(active.layout()),
        ..Slide::from_run(run, start, title, &captions)
    }
}
