//! Holds every text key spelt in the sources against the text files.
//!
//! A key is any string literal that looks like one (`part.name`), wherever it stands: in `say!`,
//! in `t(lang, …)`, or in a table such as a protocol's `Spec`. For `say!` the names of the
//! arguments must be the gaps of the text.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use quorate_core::i18n::{self, Lang, format};

/// Endings of file names, which look like keys.
const FILES: &[&str] = &[
    "js", "css", "html", "svg", "json", "txt", "rs", "wasm", "md", "py",
];

struct Source {
    path: PathBuf,
    code: String,
}

/// All sources, without their unit tests and comments.
fn sources(folder: &Path, found: &mut Vec<Source>) {
    let entries = fs::read_dir(folder).expect("the sources can be listed");
    for entry in entries {
        let path = entry.expect("the sources can be listed").path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            let file = fs::read_to_string(&path).expect("a source can be read");
            let code = file
                .split("\n#[cfg(test)]\nmod ")
                .next()
                .unwrap_or_default();
            let code = code
                .lines()
                .filter(|line| !line.trim_start().starts_with("//"))
                .collect::<Vec<_>>()
                .join("\n");
            found.push(Source { path, code });
        }
    }
}

/// The string literals of a piece of code: where each ends, and what is in it.
fn literals(code: &str) -> Vec<(usize, &str)> {
    let bytes = code.as_bytes();
    let mut found = Vec::new();
    let mut at = 0;
    while at < bytes.len() {
        match bytes[at] {
            b'\'' if bytes.get(at + 1) == Some(&b'"') => at += 3,
            b'"' => {
                let start = at + 1;
                at = start;
                while at < bytes.len() && bytes[at] != b'"' {
                    at += if bytes[at] == b'\\' { 2 } else { 1 };
                }
                at = at.min(bytes.len());
                found.push((at + 1, code.get(start..at).unwrap_or_default()));
                at += 1;
            }
            _ => at += 1,
        }
    }
    found
}

/// The keys that the macros of `protocol/form.rs` and `protocol/teach.rs` make of their words.
fn made_by_macros(code: &str) -> Vec<String> {
    let mut made = Vec::new();
    for name in ["param", "rule", "phase", "words", "spec", "promise"] {
        for after in code.split(&format!("{name}!(")).skip(1) {
            // What a macro's own definition says is no call.
            if after.starts_with('$') {
                continue;
            }
            // Only among words there can be parentheses.
            let end = if name == "words" { ");" } else { ")" };
            let inside = after.split(end).next().unwrap_or_default();
            let (head, words) = inside.split_once(':').unwrap_or((inside, ""));
            let head: Vec<&str> = head.split(',').map(str::trim).collect();
            match (name, &*head) {
                ("spec", [protocol]) => {
                    made.extend(["name", "essay"].map(|it| format!("{protocol}.{it}")));
                }
                ("promise", [id, _]) => {
                    made.extend(["name", "hint"].map(|it| format!("promise.{id}.{it}")));
                }
                ("words", [protocol, param]) => {
                    let words = words.split(',').filter_map(|word| word.split_once('='));
                    made.extend(
                        words.map(|(word, _)| format!("{protocol}.{param}.{}", word.trim())),
                    );
                }
                (kind, [protocol, id]) => {
                    let key = format!("{protocol}.{kind}.{id}");
                    made.extend([format!("{key}.hint"), key]);
                }
                _ => panic!("{name}!({inside}) is not understood"),
            }
        }
    }
    made
}

/// The names of the arguments after a `say!`'s key, up to its closing parenthesis.
fn argument_names(rest: &str) -> Vec<&str> {
    let mut depth = 0usize;
    let mut names = Vec::new();
    let mut start = None;
    for (at, c) in rest.char_indices() {
        match c {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' if depth == 0 => break,
            ')' | ']' | '}' => depth -= 1,
            ',' if depth == 0 => start = Some(at + 1),
            '=' if depth == 0 => {
                if let Some(from) = start.take() {
                    names.push(rest[from..at].trim());
                }
            }
            _ => {}
        }
    }
    names.sort_unstable();
    names
}

#[test]
fn every_key_has_a_text_and_every_text_a_use() {
    let mut files = Vec::new();
    sources(Path::new("src"), &mut files);
    for entry in fs::read_dir("crates").expect("the crates can be listed") {
        sources(
            &entry.expect("the crates can be listed").path().join("src"),
            &mut files,
        );
    }
    assert!(files.len() > 10, "the sources were not found");

    let mut used = BTreeSet::new();
    let mut wrong = Vec::new();
    for Source { path, code } in &files {
        for key in made_by_macros(code) {
            // Some protocols have an essay for each of their modes.
            if i18n::find(Lang::En, &key).is_none() && !key.ends_with(".essay") {
                wrong.push(format!("{}: no text for {key}", path.display()));
            }
            used.insert(key);
        }
        for (end, word) in literals(code) {
            if !format::is_key(word) {
                continue;
            }
            used.insert(word.to_owned());
            let Some(text) = i18n::find(Lang::En, word) else {
                let ending = word.rsplit('.').next().unwrap_or_default();
                if !FILES.contains(&ending) {
                    wrong.push(format!("{}: no text for {word}", path.display()));
                }
                continue;
            };
            let before = code[..end - word.len() - 2].trim_end();
            if before.ends_with("say!(") {
                let names = argument_names(&code[end..]);
                let gaps = format::gaps(text).expect("the build has checked the gaps");
                if names != gaps {
                    wrong.push(format!(
                        "{}: {word} has the gaps {gaps:?} but is given {names:?}",
                        path.display()
                    ));
                }
            }
        }
    }
    let unused = i18n::keys().filter(|key| !used.contains(*key));
    wrong.extend(unused.map(|key| format!("static/locales: nothing uses {key}")));
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn literals_and_arguments_are_found() {
    let code = r#"say!("a.b", n = f(1, x = 2), who = self.me) + '"' + "c.d""#;
    let words: Vec<&str> = literals(code).into_iter().map(|(_, word)| word).collect();
    assert_eq!(words, ["a.b", "c.d"]);
    assert_eq!(argument_names(&code[10..]), ["n", "who"]);
}

/// Files of others may be in one language; what comes with the page speaks both.
#[test]
fn all_that_comes_with_the_page_is_in_both_languages() {
    fn walk(value: &serde_json::Value, file: &Path, missing: &mut Vec<String>) {
        match value {
            serde_json::Value::Object(fields) => {
                let said = |lang| fields.get(lang).and_then(|words| words.as_str());
                if said("en").is_some() != said("zh").is_some() {
                    missing.push(format!("{}: {value}", file.display()));
                }
                fields.values().for_each(|it| walk(it, file, missing));
            }
            serde_json::Value::Array(all) => all.iter().for_each(|it| walk(it, file, missing)),
            _ => {}
        }
    }
    let mut missing = Vec::new();
    for folder in ["lessons", "tasks", "lectures", "scenarios"] {
        let files = fs::read_dir(Path::new("static").join(folder)).expect("it is there");
        for file in files {
            let file = file.expect("it can be listed").path();
            let text = fs::read_to_string(&file).expect("it can be read");
            let value = serde_json::from_str(&text).expect("it is JSON");
            walk(&value, &file, &mut missing);
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}
