//! Corrupted links and files are either rejected with a message or run. None causes a panic.

mod trees;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_run::catalog::default_scenario;
use quorate_run::open;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::{Scenario, parse, permalink};
use quorate_test_support::{all_scenarios, malformed_files, read_repo_file, tier};

/// Applies one to four random mutations: overwrite, bit flip, insertion, deletion, truncation or
/// duplication.
fn mutate_bytes(bytes: &mut Vec<u8>, rng: &mut KeyedRng) {
    for _ in 0..rng.between(1, 4) {
        let length = bytes.len() as u64;
        if length == 0 {
            return;
        }
        let index = rng.between(0, length - 1) as usize;
        match rng.between(0, 6) {
            0 => bytes[index] = rng.between(0, 255) as u8,
            1 => bytes[index] ^= 1 << rng.between(0, 7),
            2 => bytes.insert(index, rng.between(0, 255) as u8),
            3 => {
                bytes.remove(index);
            }
            4 => bytes.truncate(index),
            // Boundary values of a varint byte.
            5 => bytes[index] = [0, 1, 0x7f, 0x80, 0xff][rng.between(0, 4) as usize],
            _ => {
                let end = (index + rng.between(1, 8) as usize).min(bytes.len());
                let chunk = bytes[index..end].to_vec();
                let to = rng.between(0, bytes.len() as u64) as usize;
                bytes.splice(to..to, chunk);
            }
        }
    }
}

/// Opens the scenario and runs it briefly. Returns `false` if it is rejected.
fn try_run(scenario: &Scenario) -> bool {
    match open(scenario) {
        Ok(mut run) => {
            run.advance_to(Micros::from_millis(120));
            true
        }
        Err(error) => {
            assert!(
                !render(&error, Lang::En).is_empty(),
                "the error has an English message"
            );
            assert!(
                !render(&error, Lang::Zh).is_empty(),
                "the error has a Chinese message"
            );
            false
        }
    }
}

#[test]
fn corrupted_links_are_rejected_or_run() {
    let mut corpus: Vec<Vec<u8>> = all_scenarios()
        .iter()
        .map(|entry| permalink::encode(&entry.scenario()))
        .map(|link| URL_SAFE_NO_PAD.decode(link).expect("the link is base64"))
        .collect();
    let mut mixed = default_scenario();
    mixed.clients.read_percent = 50;
    mixed.clients.keys = 3;
    mixed.clients.request_interval = Some(Micros::from_millis(20));
    let mixed = permalink::encode(&mixed);
    corpus.push(URL_SAFE_NO_PAD.decode(mixed).expect("the link is base64"));
    let mut rejected = 0u64;
    let mut accepted = 0u64;
    let mut ran = 0u64;
    for seed in tier::seeds(30_000, 1_000_000) {
        let mut rng = KeyedRng::new(seed, RngPurpose::Command, 7, 0);
        let mut bytes = corpus[(seed % corpus.len() as u64) as usize].clone();
        mutate_bytes(&mut bytes, &mut rng);
        match permalink::decode(&URL_SAFE_NO_PAD.encode(&bytes)) {
            Err(error) => {
                assert!(!render(&error, Lang::En).is_empty());
                rejected += 1;
            }
            // Running is the most expensive step, so run only a sample.
            Ok(scenario) if accepted.is_multiple_of(8) => {
                accepted += 1;
                ran += u64::from(try_run(&scenario));
            }
            Ok(_) => accepted += 1,
        }
    }
    assert!(
        rejected > 0 && ran > 0,
        "expected both outcomes: {rejected} rejected, {accepted} accepted, {ran} run"
    );
}

/// Edge-case replacements for a JSON token.
const EDGE_CASE_TOKENS: [&str; 22] = [
    "0",
    "-1",
    "-0",
    "4294967295",
    "4294967296",
    "18446744073709551615",
    "18446744073709551616",
    "1e400",
    "0.5",
    "NaN",
    "null",
    "true",
    "[]",
    "{}",
    "\"\"",
    "\"<b>\"",
    "\"heal_all\"",
    "\"at\"",
    "\"\\ud800\"",
    "[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]",
    "{\"node\":1}",
    "86400000000",
];

/// Replaces a random number, key or string with an edge case.
fn mutate_token(bytes: &mut Vec<u8>, rng: &mut KeyedRng) {
    let is_token_byte =
        |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'"' | b'_' | b'-');
    let index = rng.between(0, bytes.len() as u64 - 1) as usize;
    let Some(start) = bytes[index..].iter().position(is_token_byte) else {
        return;
    };
    let start = index + start;
    let length = bytes[start..]
        .iter()
        .take_while(|byte| is_token_byte(byte))
        .count();
    let replacement = EDGE_CASE_TOKENS[rng.between(0, EDGE_CASE_TOKENS.len() as u64 - 1) as usize];
    bytes.splice(start..start + length, replacement.bytes());
}

#[test]
fn corrupted_files_are_rejected_or_run() {
    let read_file = |id: &str| read_repo_file(format!("static/scenarios/{id}.json")).into_bytes();
    let corpus: Vec<Vec<u8>> = all_scenarios()
        .iter()
        .map(|entry| read_file(entry.id))
        .collect();
    let mut rejected = 0u64;
    let mut with_path = 0u64;
    let mut accepted = 0u64;
    let mut ran = 0u64;
    for seed in tier::seeds(3_000, 60_000) {
        let mut rng = KeyedRng::new(seed, RngPurpose::Command, 8, 0);
        let mut bytes = corpus[(seed % corpus.len() as u64) as usize].clone();
        if rng.between(0, 1) == 0 {
            mutate_bytes(&mut bytes, &mut rng);
        } else {
            mutate_token(&mut bytes, &mut rng);
        }
        match parse::scenario_file(&bytes) {
            Err(error) => {
                let message = render(&error, Lang::En);
                assert!(!message.is_empty() && message.len() < 1_500, "{message}");
                rejected += 1;
                with_path += u64::from(message.starts_with('/'));
            }
            // Running is the most expensive step, so run only a sample.
            Ok(file) if accepted.is_multiple_of(8) => {
                accepted += 1;
                ran += u64::from(try_run(&file.scenario()));
            }
            Ok(_) => accepted += 1,
        }
    }
    println!("{rejected} rejected ({with_path} with a path), {accepted} accepted, {ran} run");
    assert!(
        with_path * 2 > rejected,
        "too few errors have a path: {with_path} of {rejected}"
    );
    assert!(
        rejected > 0 && ran > 0,
        "expected both outcomes: {rejected} rejected, {ran} run"
    );
}

/// Each malformed fixture gives a short error that names the problem, in both languages.
#[test]
fn malformed_file_errors_name_the_field() {
    let mut count = 0;
    for (file, expected) in malformed_files::files() {
        let error = match parse::scenario_file(file.as_bytes()) {
            Err(error) => error,
            Ok(parsed) => match open(&parsed.scenario()) {
                Err(error) => error,
                Ok(_) => panic!("{file} opens"),
            },
        };
        let excerpt = file.chars().take(200).collect::<String>();
        let message = render(&error, Lang::En);
        assert!(message.contains(&expected), "{excerpt}: {message}");
        assert!(message.chars().count() < 400, "{excerpt}: {message}");
        let chinese = render(&error, Lang::Zh);
        assert!(!chinese.is_ascii(), "{excerpt}: {chinese}");
        count += 1;
    }
    assert!(count > 90, "fixtures are missing");
}
