//! Checks a run against the assertions in its scenario file.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Response};
use quorate_core::say;
use quorate_protocols::Note;
use quorate_sim::scenario::assertions::{Event, Facts, Outcome};
use quorate_sim::scenario::file::Expect;
use quorate_sim::scenario::parse::shown;
use serde::Serialize;

use crate::Run;
use crate::probe::advice_on;
use crate::view_model::status_line::summary;
use crate::view_model::{PromiseState, Seen, Standing};

/// Runs to `expect.until` and returns a message for every failed expectation.
///
/// A violated invariant is a failure unless the file expects it.
pub fn unmet(player: &mut Run, expect: &Expect) -> Vec<Say> {
    player.advance_to(expect.until);
    player.go_to_time(expect.until);
    let moments = expect.moments.iter();
    let mut unmet: Vec<Say> = moments
        .flat_map(|facts| untrue(player, facts, expect.until))
        .collect();
    player.go_to_time(expect.until);
    let promises = player.promises();
    for state in &promises {
        let (id, stands) = (state.promise.id.as_str(), state.standing);
        match expect.promises.get(id) {
            Some(expected) if expected != stands.word() => {
                unmet.push(other(id, expected, stands.word()));
            }
            None if stands == Standing::Broken && state.promise.is_invariant() => {
                unmet.push(say!("file.unmet.broken", what = id));
            }
            _ => {}
        }
    }
    for id in expect.promises.keys() {
        if !promises.iter().any(|state| state.promise.id.as_str() == id) {
            unmet.push(no_promise(id, &promises));
        }
    }
    if let Some(expected) = expect.answered {
        let history = player.history(usize::MAX);
        let answered = history
            .iter()
            .filter(|seen| seen.answered.is_some())
            .count();
        let found = answered as u32;
        if found != expected {
            unmet.push(say!(
                "file.unmet.answered",
                expected = expected,
                found = found
            ));
        }
    }
    let hash = format!("{:016x}", player.hash());
    if let Some(expected) = expect.hash.as_ref().filter(|expected| **expected != hash) {
        unmet.push(other("hash", expected, &hash));
    }
    unmet
}

/// Checks `facts` at their own time, or at `end` if they have none, and returns the failures.
/// Leaves the cursor at that time.
pub fn untrue(player: &mut Run, facts: &Facts, end: Micros) -> Vec<Say> {
    let at = facts.at.unwrap_or(end);
    player.advance_to(at);
    player.go_to_time(at);
    let untrue = untrue_now(player, facts).into_iter();
    untrue
        .map(|why| say!("file.unmet.at", at = at, why = why))
        .collect()
}

/// Checks `facts` at the cursor and returns the failures.
pub fn untrue_now(player: &Run, facts: &Facts) -> Vec<Say> {
    let mut untrue = Vec::new();
    let promises = player.promises();
    if let Some(expected) = facts.verdict {
        let advice = advice_on(player);
        let found = summary(&player.stage().scene, Some(&advice), &promises)
            .verdict
            .kind;
        if found != expected {
            untrue.push(other("verdict", &word(&expected), &word(&found)));
        }
    }
    let history = player.history(usize::MAX);
    for (client, expected) in &facts.answered {
        let its = history.iter().filter(|seen| seen.client == *client);
        let found = its.filter(|seen| seen.answered.is_some()).count() as u32;
        if found != *expected {
            untrue.push(say!(
                "file.unmet.answers",
                who = *client,
                expected = *expected,
                found = found
            ));
        }
    }
    for (id, expected) in &facts.promises {
        match promises
            .iter()
            .find(|state| state.promise.id.as_str() == id)
        {
            Some(state) if state.standing.word() == expected => {}
            Some(state) => untrue.push(other(id, expected, state.standing.word())),
            None => untrue.push(no_promise(id, &promises)),
        }
    }
    if let Some(expected) = facts.sent {
        let now = player.moment().at;
        let arrows = player.arrows(expected.since, now).into_iter();
        let sent = arrows.filter(|arrow| arrow.sent >= expected.since && !arrow.background);
        let sent = sent.count();
        if sent != expected.count as usize {
            untrue.push(other(
                "sent",
                &expected.count.to_string(),
                &sent.to_string(),
            ));
        }
    }
    for expected in &facts.stored {
        let found = player.stored(expected.node, expected.key);
        if found != expected.value {
            let what = format!("stored/{}", word(&expected.node));
            untrue.push(other(&what, &word(&expected.value), &word(&found)));
        }
    }
    let wanted = facts.happened.iter().map(|event| (event, true));
    let unwanted = facts.never.iter().map(|event| (event, false));
    for (event, wanted) in wanted.chain(unwanted) {
        let happened = happened(player, &history, event);
        if happened != wanted {
            untrue.push(told(event, happened));
        }
    }
    untrue
}

/// Builds the error for an unknown property id, listing the valid ids.
fn no_promise(id: &str, promises: &[PromiseState]) -> Say {
    let known: Vec<&str> = promises
        .iter()
        .map(|state| state.promise.id.as_str())
        .collect();
    say!(
        "file.unmet.unknown",
        what = shown(id).as_str(),
        known = known.join(", ").as_str()
    )
}

/// Describes an event that unexpectedly did or did not occur. Events without a dedicated message
/// are quoted as JSON.
fn told(event: &Event, happened: bool) -> Say {
    let so = u8::from(happened);
    let (node, why) = match *event {
        Event::Told {
            client,
            outcome,
            node,
        } => {
            let what = match outcome {
                Outcome::Done => say!("message.done"),
                Outcome::Failed => say!("message.failed"),
                Outcome::Unknown => say!("message.unsure"),
            };
            let why = say!("file.unmet.told", who = client, happened = so, what = what);
            (node, why)
        }
        Event::Read {
            client,
            value: Some(value),
            node,
        } => {
            let why = say!(
                "file.unmet.read",
                who = client,
                happened = so,
                value = value
            );
            (node, why)
        }
        Event::Decided { key, value, node } => {
            let what = Command::Write { key, value };
            (node, say!("file.unmet.decided", what = what, happened = so))
        }
        Event::Leads { node, term: None } => {
            return match node {
                Some(node) => say!("file.unmet.led_by", node = node, happened = so),
                None => say!("file.unmet.led", happened = so),
            };
        }
        _ if happened => return say!("file.unmet.happened", what = word(event).as_str()),
        _ => return say!("file.unmet.missing", what = word(event).as_str()),
    };
    match node {
        Some(node) => say!("file.unmet.at_node", node = node, why = why),
        None => why,
    }
}

fn happened(player: &Run, history: &[Seen], event: &Event) -> bool {
    // An unspecified node matches any node.
    let is = |wanted: Option<NodeId>, node| wanted.is_none_or(|wanted| wanted == node);
    let by = |wanted: Option<NodeId>, seen: &Seen| {
        let answer = || player.message(player.answer_to(seen.client, seen.number)?);
        wanted.is_none_or(|_| answer().and_then(|it| it.key.from.node()) == wanted)
    };
    let noted = |wanted, fits: &dyn Fn(Note) -> bool| {
        let mut notes = player.notes().into_iter();
        notes.any(|(node, note)| is(wanted, node) && fits(note))
    };
    match *event {
        Event::Read { client, value, node } => history.iter().any(|seen| {
            let reads = seen.client == client && matches!(seen.command, Command::Read { .. });
            let found = matches!(seen.answered, Some((_, Response::Done { value: found })) if found == value);
            reads && found && by(node, seen)
        }),
        Event::Told { client, outcome, node } => history.iter().any(|seen| {
            let changes = seen.client == client && !matches!(seen.command, Command::Read { .. });
            changes && seen.answered.is_some_and(|(_, it)| outcome_of(it) == Some(outcome)) && by(node, seen)
        }),
        Event::Decided { key, value, node } => {
            let write = Command::Write { key, value };
            noted(node, &|note| match note {
                Note::Decided { decree, .. } => decree.command == write,
                Note::Wrote { command } => command == write,
                _ => false,
            })
        }
        Event::TakenBack { key, value, node } => {
            let write = Command::Write { key, value };
            noted(
                node,
                &|note| matches!(note, Note::TakenBack { decree, lost: true, .. } if decree.command == write),
            )
        }
        Event::Leads { node, term } => noted(
            node,
            &|note| matches!(note, Note::Leads { term: led } if term.is_none_or(|term| led >= term)),
        ),
        Event::Overwritten { node } => noted(node, &|note| matches!(note, Note::Cleared { .. })),
    }
}

fn outcome_of(response: Response) -> Option<Outcome> {
    match response {
        Response::Done { .. } | Response::Swapped { worked: true } => Some(Outcome::Done),
        Response::Failed | Response::Swapped { worked: false } => Some(Outcome::Failed),
        Response::Unsure => Some(Outcome::Unknown),
        Response::Redirect(_) | Response::Busy => None,
    }
}

/// Returns a value as it is spelled in a scenario file.
fn word(what: &impl Serialize) -> String {
    let word = serde_json::to_string(what).expect("assertion values serialize to JSON");
    word.trim_matches('"').to_owned()
}

fn other(what: &str, expected: &str, found: &str) -> Say {
    say!(
        "file.unmet.other",
        what = what,
        expected = expected,
        found = found
    )
}
