//! Opens and plays the scenario files of transcripts, and reads the text that they record only on request.

use std::fs;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_session::files::FilesIntent;
use quorate_session::{Intent, Session};
use quorate_session_harness::user::TestUser;
use quorate_test_support::{millis, repo_path};
use quorate_view::diagram::last_event;
use quorate_view::diagram::sequence::{Detail, sequence};
use quorate_view::facts::details::node_state;

const SCENARIO_FOLDERS: [&str; 3] = [
    "crates/session/tests/transcripts/files",
    "crates/run/tests/fixtures",
    "static/scenarios",
];

/// Returns the intent of dropping the scenario file `name` on the page.
pub fn open_file(name: &str) -> Result<Intent, String> {
    let name = format!("{name}.json");
    let read = |folder| fs::read(repo_path(folder).join(&name)).ok();
    let bytes = SCENARIO_FOLDERS.into_iter().find_map(read);
    let bytes = bytes.ok_or_else(|| format!("there is no file {name}"))?;
    Ok(Intent::Files(FilesIntent::Read(name.into(), bytes.into())))
}

/// Plays the run past a simulated time, and pauses at that time.
pub fn play_to(user: &mut TestUser, time_ms: u32) {
    let time = millis(time_ms.into());
    // Playback may pause on the way, such as at a violation, or run out of events.
    loop {
        let start = user.now();
        user.dispatch(Intent::Play(true));
        user.wait_for("the time", |session| {
            session.active_run().now() >= time || !session.is_advancing()
        });
        if user.now() >= time || user.now() == start {
            break;
        }
    }
    user.dispatch(Intent::Play(false));
    user.dispatch(Intent::GoToTime(time));
}

/// Returns the output of the line `show NAME`.
pub fn read(session: &Session, name: &str) -> Result<String, String> {
    let run = session.active_run().run();
    let lang = session.lang();
    let lines = match name.split_once(' ') {
        None if name == "captions" => captions(session),
        None if name == "event" => {
            Vec::from_iter(last_event(run).map(|event| render(&event.description, lang)))
        }
        None if name == "properties" => properties(session),
        None if name == "notes" => notes(session),
        Some(("variables", node)) => {
            variables(session, node).ok_or_else(|| format!("node {node} is not running"))?
        }
        _ => return Err(format!("unknown detail `{name}`")),
    };
    let indent = |line: String| format!("  {}\n", line.replace('\u{a0}', " "));
    Ok(lines.into_iter().map(indent).collect())
}

fn captions(session: &Session) -> Vec<String> {
    let captions = session.narrator().captions();
    let lines = captions.iter().map(|caption| {
        let text = match session.lang() {
            Lang::En => &caption.en,
            Lang::Zh => &caption.zh,
        };
        format!("{} ms: {text}", caption.at.0 / 1_000)
    });
    lines.collect()
}

fn properties(session: &Session) -> Vec<String> {
    let states = session.active_run().run().properties().into_iter();
    let lines = states.map(|state| {
        let reason = render(&state.reason, session.lang());
        format!("{} {:?}: {reason}", state.property.id, state.status)
    });
    lines.collect()
}

/// Returns the notes of the sequence diagram with nothing folded.
fn notes(session: &Session) -> Vec<String> {
    let run = session.active_run().run();
    let rows = sequence(run, Micros::ZERO, run.position().at, Detail::EveryMessage).rows;
    let notes = rows.iter().filter_map(|shown| shown.row.note());
    notes
        .map(|note| render(&note.text, session.lang()))
        .collect()
}

fn variables(session: &Session, node: &str) -> Option<Vec<String>> {
    let node = NodeId(node.parse::<u8>().ok()?.checked_sub(1)?);
    let fields = node_state(session.active_run().run(), node)?.volatile?;
    let lines = fields.iter().map(|field| {
        let values = field.values.iter().map(|it| render(it, session.lang()));
        format!("{} {}", field.name, values.collect::<Vec<_>>().join("; "))
    });
    Some(lines.collect())
}
