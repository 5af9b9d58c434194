//! Corrupted links and files are either rejected with a message or run. None causes a panic.

mod trees;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_run::open;
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::catalog::{ENTRIES, opening};
use quorate_sim::scenario::{Scenario, parse, permalink};
use quorate_test_support::{malformed_files, read_repo_file, tier};

/// Applies one to four random mutations: overwrite, bit flip, insertion, deletion, truncation or
/// duplication.
fn spoil(bytes: &mut Vec<u8>, draw: &mut Draw) {
    for _ in 0..draw.between(1, 4) {
        let length = bytes.len() as u64;
        if length == 0 {
            return;
        }
        let at = draw.between(0, length - 1) as usize;
        match draw.between(0, 6) {
            0 => bytes[at] = draw.between(0, 255) as u8,
            1 => bytes[at] ^= 1 << draw.between(0, 7),
            2 => bytes.insert(at, draw.between(0, 255) as u8),
            3 => {
                bytes.remove(at);
            }
            4 => bytes.truncate(at),
            // Boundary values of a varint byte.
            5 => bytes[at] = [0, 1, 0x7f, 0x80, 0xff][draw.between(0, 4) as usize],
            _ => {
                let end = (at + draw.between(1, 8) as usize).min(bytes.len());
                let piece = bytes[at..end].to_vec();
                let to = draw.between(0, bytes.len() as u64) as usize;
                bytes.splice(to..to, piece);
            }
        }
    }
}

/// Opens the scenario and runs it briefly. Returns `false` if it is rejected.
fn runs(scenario: &Scenario) -> bool {
    match open(scenario) {
        Ok(mut player) => {
            player.advance_to(Micros::from_millis(120));
            true
        }
        Err(why) => {
            assert!(
                !render(&why, Lang::En).is_empty(),
                "the error has an English message"
            );
            assert!(
                !render(&why, Lang::Zh).is_empty(),
                "the error has a Chinese message"
            );
            false
        }
    }
}

#[test]
fn corrupted_links_are_rejected_or_run() {
    let mut seeds: Vec<Vec<u8>> = ENTRIES
        .iter()
        .map(|entry| permalink::encode(&entry.scenario()))
        .map(|link| URL_SAFE_NO_PAD.decode(link).expect("the link is base64"))
        .collect();
    let mut mixed = opening();
    mixed.clients.read_percent = 50;
    mixed.clients.keys = 3;
    mixed.clients.busy_every = Some(Micros::from_millis(20));
    let mixed = permalink::encode(&mixed);
    seeds.push(URL_SAFE_NO_PAD.decode(mixed).expect("the link is base64"));
    let (mut refused, mut opened, mut ran) = (0u64, 0u64, 0u64);
    for number in tier::seeds(30_000, 1_000_000) {
        let mut draw = Draw::new(number, For::Command, 7, 0);
        let mut bytes = seeds[(number % seeds.len() as u64) as usize].clone();
        spoil(&mut bytes, &mut draw);
        match permalink::decode(&URL_SAFE_NO_PAD.encode(&bytes)) {
            Err(why) => {
                assert!(!render(&why, Lang::En).is_empty());
                refused += 1;
            }
            // Running is the most expensive step, so run only a sample.
            Ok(scenario) if opened.is_multiple_of(8) => {
                opened += 1;
                ran += u64::from(runs(&scenario));
            }
            Ok(_) => opened += 1,
        }
    }
    assert!(
        refused > 0 && ran > 0,
        "expected both outcomes: {refused} rejected, {opened} accepted, {ran} run"
    );
}

/// Edge-case replacements for a JSON token.
const ODD: [&str; 22] = [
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
fn spoil_a_value(bytes: &mut Vec<u8>, draw: &mut Draw) {
    let is_part = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'"' | b'_' | b'-');
    let at = draw.between(0, bytes.len() as u64 - 1) as usize;
    let Some(start) = bytes[at..].iter().position(is_part) else {
        return;
    };
    let start = at + start;
    let length = bytes[start..]
        .iter()
        .take_while(|byte| is_part(byte))
        .count();
    let odd = ODD[draw.between(0, ODD.len() as u64 - 1) as usize];
    bytes.splice(start..start + length, odd.bytes());
}

#[test]
fn corrupted_files_are_rejected_or_run() {
    let read_file = |id: &str| read_repo_file(format!("static/scenarios/{id}.json")).into_bytes();
    let seeds: Vec<Vec<u8>> = ENTRIES.iter().map(|entry| read_file(entry.id)).collect();
    let (mut refused, mut named, mut opened, mut ran) = (0u64, 0u64, 0u64, 0u64);
    for number in tier::seeds(3_000, 60_000) {
        let mut draw = Draw::new(number, For::Command, 8, 0);
        let mut bytes = seeds[(number % seeds.len() as u64) as usize].clone();
        if draw.between(0, 1) == 0 {
            spoil(&mut bytes, &mut draw);
        } else {
            spoil_a_value(&mut bytes, &mut draw);
        }
        match parse::scenario_file(&bytes) {
            Err(why) => {
                let said = render(&why, Lang::En);
                assert!(!said.is_empty() && said.len() < 1_500, "{said}");
                refused += 1;
                named += u64::from(said.starts_with('/'));
            }
            // Running is the most expensive step, so run only a sample.
            Ok(file) if opened.is_multiple_of(8) => {
                opened += 1;
                ran += u64::from(runs(&file.scenario()));
            }
            Ok(_) => opened += 1,
        }
    }
    println!("{refused} rejected ({named} with a path), {opened} accepted, {ran} run");
    assert!(
        named * 2 > refused,
        "too few errors have a path: {named} of {refused}"
    );
    assert!(
        refused > 0 && ran > 0,
        "expected both outcomes: {refused} rejected, {ran} run"
    );
}

/// Each malformed fixture gives a short error that names the problem, in both languages.
#[test]
fn a_refusal_names_the_field() {
    let mut count = 0;
    for (file, names) in malformed_files::files() {
        let why = match parse::scenario_file(file.as_bytes()) {
            Err(why) => why,
            Ok(read) => match open(&read.scenario()) {
                Err(why) => why,
                Ok(_) => panic!("{file} opens"),
            },
        };
        let short = file.chars().take(200).collect::<String>();
        let said = render(&why, Lang::En);
        assert!(said.contains(&names), "{short}: {said}");
        assert!(said.chars().count() < 400, "{short}: {said}");
        let chinese = render(&why, Lang::Zh);
        assert!(!chinese.is_ascii(), "{short}: {chinese}");
        count += 1;
    }
    assert!(count > 90, "fixtures are missing");
}
