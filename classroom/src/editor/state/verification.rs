//! What the editor says about the model checker's verification of its program.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::search::Coverage;
use quorate_session::search::{CounterexampleReplay, SearchController, labels};

use crate::activity::Scene;

/// Returns the progress or the result of the verification.
pub fn status(search: &SearchController, scene: Scene<'_>) -> Option<LocalizedMsg> {
    let coverage = search.state().coverage.as_ref();
    let states = labels::format_thousands(coverage.map_or(0, Coverage::states));
    let states = states.as_str();
    if search.is_verifying() {
        return Some(msg!("editor.searching", states = states));
    }
    if let Some(replay) = program_replay(scene) {
        let symptom = replay.symptom(scene.active.panels().position.at);
        return Some(
            symptom.map_or_else(|| msg!("editor.found"), |symptom| symptom.reason.clone()),
        );
    }
    if !search.is_verification() || !search.state().counterexamples.is_empty() {
        return None;
    }
    Some(if coverage.is_none_or(Coverage::was_cancelled) {
        msg!("editor.incomplete", states = states)
    } else {
        msg!("editor.not_found", states = states)
    })
}

/// Returns the line of the program that caused the violation being replayed.
pub fn faulty_line(scene: Scene<'_>) -> Option<u32> {
    program_replay(scene)?
        .symptom(scene.active.panels().position.at)?
        .line
}

/// Returns the counterexample being replayed, unless the program has been edited since.
fn program_replay(scene: Scene<'_>) -> Option<&CounterexampleReplay> {
    scene
        .active
        .counterexample()
        .filter(|_| scene.editor.draft().is_none())
}
