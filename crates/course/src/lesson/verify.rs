//! Verifies a lesson by simulation: its assertions must hold and its exercises must have the stated
//! solutions.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::expect::untrue;
use quorate_run::{Run, open};
use quorate_sim::action::Intervention;
use quorate_sim::scenario::Scenario;

use super::{Beat, Choose, Lesson, Task};
use crate::exercise::challenge::Judgement;

/// A solution must reach the goal within this time after its last action.
const SHOWS_WITHIN: Micros = Micros::from_millis(10_000);
const LOOK_EVERY: Micros = Micros::from_millis(100);

/// Advances a run to the given time, and returns `false` if it gave up because that took too long.
/// The web app uses `Run::run_on`.
pub type Plays = fn(&mut Run, Micros) -> bool;

/// Advances a run with no limit on the work done.
pub fn to_the_end(run: &mut Run, until: Micros) -> bool {
    run.advance_to(until);
    true
}

/// Returns a message for each assertion or exercise of the lesson that fails verification.
pub fn unproven(lesson: &Lesson) -> Vec<Say> {
    let mut wrong = unproven_beats(lesson, to_the_end);
    let tasks = lesson.tasks().filter_map(|task| unsolved(task).err());
    let suboptimal = lesson.choose.as_ref().filter(|choose| !is_best(choose));
    let parameter_error = suboptimal.map(|_| say!("lesson.not_best"));
    wrong.extend(
        tasks
            .chain(parameter_error)
            .map(|why| say!("lesson.task", why = why)),
    );
    wrong
}

/// Verifies the steps but not the exercises. Each message includes the step number.
pub fn unproven_beats(lesson: &Lesson, plays: Plays) -> Vec<Say> {
    let mut wrong = Vec::new();
    for (number, beat) in lesson.beats.iter().enumerate() {
        let number = number as u32 + 1;
        let beats = unproven_beat(beat, plays).into_iter();
        wrong.extend(beats.map(|why| say!("lesson.beat", number = number, why = why)));
    }
    wrong
}

/// Returns whether `best` is the lexicographically first combination of values that passes every
/// trial.
fn is_best(choose: &Choose) -> bool {
    let mut values: Vec<u32> = choose.settings.iter().map(|it| it.min).collect();
    while choose.tried(&values).iter().any(|tried| !tried.passed) {
        // Advance to the next combination, with the last setting varying fastest.
        let mut room = choose.settings.iter().zip(&values);
        let Some(up) = room.rposition(|(it, value)| *value < it.max) else {
            return false;
        };
        values[up] += 1;
        for (value, setting) in values.iter_mut().zip(&choose.settings).skip(up + 1) {
            *value = setting.min;
        }
    }
    values == choose.best
}

/// Checks that a challenge starts unsolved, that its solution reaches the goal at par, and that no
/// action of the solution is redundant.
fn unsolved(task: &Task) -> Result<(), Say> {
    let mut player = open(&task.run)?;
    player.advance_to(task.from);
    if task.judge(&player) != Judgement::NotYet {
        return Err(say!("lesson.done_before"));
    }
    if task.is_in_vain() {
        return Ok(());
    }
    match judged(task, &task.solution)? {
        Judgement::Done { actions } if actions == task.par => {}
        Judgement::Done { actions } => {
            return Err(say!("lesson.not_par", count = actions as u32));
        }
        Judgement::NotYet | Judgement::Foul(_) => return Err(say!("lesson.unsolved")),
    }
    for spare in 0..task.solution.len() {
        let mut fewer = task.solution.clone();
        fewer.remove(spare);
        if matches!(judged(task, &fewer)?, Judgement::Done { actions } if actions < task.par) {
            return Err(say!("lesson.spare_action", number = spare as u32 + 1));
        }
    }
    Ok(())
}

/// Returns the status of a challenge after the given actions.
fn judged(task: &Task, done: &[Intervention]) -> Result<Judgement, Say> {
    let mut plan = task.run.plan.clone();
    plan.extend(done);
    plan.sort_by_key(|planned| planned.at);
    let run = task.run.clone();
    let mut player = open(&Scenario { plan, ..run })?;
    let last = done.last().map_or(task.from, |last| last.at);
    let mut judged = Judgement::NotYet;
    let mut at = last;
    while judged == Judgement::NotYet && at <= last.plus(SHOWS_WITHIN) {
        player.advance_to(at);
        judged = task.judge(&player);
        at = at.plus(LOOK_EVERY);
    }
    Ok(judged)
}

/// Checks a step's assertions and answer options. Skips them if the run cannot be completed.
pub(crate) fn unproven_beat(beat: &Beat, plays: Plays) -> Vec<Say> {
    let mut player = match open(&beat.run) {
        Ok(player) => player,
        Err(why) => return vec![why],
    };
    let mut wrong = Vec::new();
    if !plays(&mut player, beat.until) {
        return wrong;
    }
    for facts in &beat.truth {
        wrong.extend(untrue(&mut player, facts, beat.until));
    }
    // Among the options that have assertions, exactly those marked as correct must hold.
    for (number, option) in beat.options.iter().enumerate() {
        let Some(facts) = &option.holds else {
            continue;
        };
        let against = untrue(&mut player, facts, beat.until).into_iter().next();
        let number = number as u32 + 1;
        match against {
            Some(why) if option.right => {
                wrong.push(say!("lesson.false_right", number = number, why = why));
            }
            None if !option.right => wrong.push(say!("lesson.true_wrong", number = number)),
            _ => {}
        }
    }
    wrong
}
