//! Tells the speaker what the next press will do.

use quorate_core::i18n::with_fallback;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_session::Session;

use super::Press;
use crate::extension::ClassroomSession as _;
use crate::overlap::state::IntersectionOverlay;

/// Describes the next press of the clicker's forward button, and returns whether it gives away an answer.
pub fn announce_press(session: &Session) -> (LocalizedMsg, bool) {
    let (scene, active) = (session.scene(), session.active_run());
    let is_playing = active.requested_stop().is_some()
        || scene
            .intersection
            .is_some_and(IntersectionOverlay::is_playing);
    let text = match scene.next_press(session) {
        _ if session.presentation().blacked_out => msg!("speaker.press.unblank"),
        _ if is_playing => msg!("speaker.press.playing"),
        _ if active.has_what_if_ended() => msg!("speaker.press.back"),
        _ if active.what_if().is_some() => msg!("speaker.press.what_if"),
        Press::NextSlide if is_last(session) => msg!("presentation.last_slide"),
        Press::NextSlide if scene.followed_position().is_none() => msg!("speaker.press.play"),
        Press::FirstSlide | Press::NextSlide => msg!("speaker.press.slide"),
        Press::Line => msg!("speaker.press.line"),
        Press::Reason => msg!("speaker.press.reason"),
        Press::Intersection => {
            let mut next = scene.intersection.cloned().expect("the overlay is open");
            next.click_forward();
            let card = next.settled().card_text();
            let text = msg!("speaker.press.caption", caption = card.caption);
            return (text, card.is_safe.is_some());
        }
        Press::Stop(stop) => {
            let step = scene.unresolved_step().filter(|step| step.has_question());
            let captions = scene.captions(session.presets());
            match (step, captions.iter().find(|it| it.at == stop.at)) {
                (Some(step), _) if stop.is_answered && stop.at >= step.question.until => {
                    return (msg!("speaker.press.answer"), true);
                }
                (Some(_), _) if stop.is_answered => {
                    return (msg!("speaker.press.toward_answer"), true);
                }
                (Some(step), _) if stop.at == step.question.ask_at => {
                    msg!("speaker.press.question")
                }
                (_, Some(next)) => msg!(
                    "speaker.press.caption",
                    caption = with_fallback(session.lang(), &next.en, &next.zh).0
                ),
                (_, None) => msg!("speaker.press.play"),
            }
        }
    };
    (text, false)
}

/// Returns `true` if nothing follows the slide or the run on screen.
fn is_last(session: &Session) -> bool {
    match session.scene().followed_position() {
        Some(position) if position.lecture().is_some() => {
            session.scene().closing_lecture().is_some()
        }
        Some(position) => position.slide_index() + 1 >= position.slide_count(),
        None => !session.is_live_demo() && !session.narrator().can_go_forward(),
    }
}
