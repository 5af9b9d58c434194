//! Replays the files in `tests/transcripts`, which list a user's actions and what the screen says
//! after each. The README there describes the format.

mod actions;
mod details;

use std::fs;

use expect_test::expect_file;
use quorate_session_harness::film::Film;
use quorate_session_harness::screen::ScreenReader;
use quorate_session_harness::user::open_with_query;
use quorate_test_support::{list_repo_dir, par_map};

/// Returns `transcript` with the screens that its actions lead to now.
fn replay(transcript: &str) -> Result<String, String> {
    let mut user = open_with_query(&[]);
    let mut reader = ScreenReader::default();
    let mut output = String::new();
    for (number, line) in (1..).zip(transcript.lines()) {
        if line.starts_with(' ') {
            continue;
        }
        output += line;
        output.push('\n');
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        if let Some(name) = line.strip_prefix("show ") {
            output += &details::read(&user.session, name)
                .map_err(|error| format!("line {number}: {error}"))?;
            continue;
        }
        let watched = line.strip_prefix("watch ");
        for action in watched.unwrap_or(line).split(", ") {
            match action {
                "phone" => reader.is_phone = true,
                _ => actions::perform(&mut user, action)
                    .map_err(|error| format!("line {number}: {error}"))?,
            }
        }
        if watched.is_some() {
            output += &Film::record(&mut user).transcript();
            continue;
        }
        user.wait_until_settled(line);
        output += &reader.read(&user.session);
    }
    Ok(output)
}

fn check_folder(name: &str) {
    let paths = list_repo_dir(format!("crates/session/tests/transcripts/{name}"));
    assert!(!paths.is_empty());
    par_map(paths, |path| {
        let recorded = fs::read_to_string(&path).expect("the transcript is readable");
        match replay(&recorded) {
            Ok(replayed) => expect_file![path].assert_eq(&replayed),
            Err(error) => panic!("{}, {error}", path.display()),
        }
    });
}

#[test]
fn demos_match_their_transcripts() {
    check_folder("demo");
}

#[test]
fn suggestions_match_their_transcripts() {
    check_folder("suggestions");
}

#[test]
fn cases_match_their_transcripts() {
    check_folder("cases");
}

#[test]
fn pace_matches_its_transcripts() {
    check_folder("pace");
}

#[test]
fn invalid_action_is_an_error_with_its_line() {
    for (action, error) in [
        ("crash 1", "unknown action `crash 1`"),
        ("kill 6", "there is no node 6"),
        ("write B", "there is no client B"),
        ("time-out", "no timeout is offered"),
    ] {
        let transcript = format!("# A comment.\n\n{action}\n");
        assert_eq!(replay(&transcript), Err(format!("line 3: {error}")));
    }
}
