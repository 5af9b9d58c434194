//! Checks that braces in the style sheets are balanced. Browsers silently nest everything after an
//! unclosed block inside it.

use std::fs;
use std::path::{Path, PathBuf};

fn sheets(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the styles directory is readable");
    let paths = entries.map(|entry| entry.expect("the styles directory is readable").path());
    let is_sheet = |path: &PathBuf| path.extension().is_some_and(|ending| ending == "css");
    paths.filter(is_sheet).collect()
}

/// Describes the first unbalanced brace, or the first section header inside a block.
fn amiss(sheet: &str) -> Option<String> {
    let mut depth = 0i32;
    for (number, line) in (1..).zip(sheet.lines()) {
        if line.starts_with("/* ----") && depth > 0 {
            return Some(format!("line {number}: section header inside a block"));
        }
        depth += line.matches('{').count() as i32 - line.matches('}').count() as i32;
        if depth < 0 {
            return Some(format!("line {number}: unmatched closing brace"));
        }
    }
    (depth > 0).then(|| "end of file: unclosed block".to_owned())
}

#[test]
fn every_sheet_closes_its_blocks() {
    let sheets_there = sheets(&Path::new(env!("CARGO_MANIFEST_DIR")).join("static/styles"));
    assert!(sheets_there.len() >= 4, "{sheets_there:?}");
    for path in sheets_there {
        let sheet = fs::read_to_string(&path).expect("the style sheet is readable");
        assert_eq!(amiss(&sheet), None, "{}", path.display());
    }
}

#[test]
fn an_open_block_is_found() {
    assert_eq!(amiss("a {\n}\n/* ---- b ---- */\nb { }\n"), None);
    for broken in [
        "a {\n",
        "a { } }\n",
        "@media x {\n a { }\n/* ---- b ---- */\n}\n",
    ] {
        assert!(amiss(broken).is_some(), "{broken:?}");
    }
}
