//! Checks that braces in the style sheets are balanced. Browsers silently nest everything after an
//! unclosed block inside it.

use std::fs;
use std::path::{Path, PathBuf};

fn style_sheets(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the styles directory is readable");
    let paths = entries.map(|entry| entry.expect("the styles directory is readable").path());
    let is_sheet = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "css");
    paths.filter(is_sheet).collect()
}

/// Describes the first unbalanced brace, or the first section header inside a block.
fn find_brace_error(sheet: &str) -> Option<String> {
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
fn style_sheets_have_balanced_braces() {
    let paths = style_sheets(&Path::new(env!("CARGO_MANIFEST_DIR")).join("static/styles"));
    assert!(paths.len() >= 4, "{paths:?}");
    for path in paths {
        let sheet = fs::read_to_string(&path).expect("the style sheet is readable");
        assert_eq!(find_brace_error(&sheet), None, "{}", path.display());
    }
}

#[test]
fn unbalanced_braces_are_detected() {
    assert_eq!(find_brace_error("a {\n}\n/* ---- b ---- */\nb { }\n"), None);
    for invalid in [
        "a {\n",
        "a { } }\n",
        "@media x {\n a { }\n/* ---- b ---- */\n}\n",
    ] {
        assert!(find_brace_error(invalid).is_some(), "{invalid:?}");
    }
}
