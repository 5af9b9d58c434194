//! Checks that the relative links and anchors in the Markdown files resolve.
//!
//! Supports the syntax that the documentation uses: inline links, `#` headings and backtick fences.

use std::fs;
use std::path::Path;

use crate::paths;

const EXCLUDED_DIRS: &[&str] = &[".git", "dist", "node_modules", "target", "test-results"];

/// Returns the lines outside fenced code blocks.
fn prose_lines(markdown: &str) -> impl Iterator<Item = &str> {
    let mut in_fence = false;
    markdown.lines().filter(move |line| {
        let is_fence = line.trim_start().starts_with("```");
        in_fence ^= is_fence;
        !in_fence && !is_fence
    })
}

/// Returns the targets of links and images, except for absolute URLs.
fn relative_links(markdown: &str) -> Vec<&str> {
    prose_lines(markdown)
        // Every second piece is inline code.
        .flat_map(|line| line.split('`').step_by(2))
        .flat_map(|text| text.split("](").skip(1))
        .filter_map(|rest| rest.split([')', ' ']).next())
        .filter(|target| !target.contains(':'))
        .collect()
}

/// Returns the anchors that GitHub generates for the headings.
fn anchors(markdown: &str) -> Vec<String> {
    let headings = prose_lines(markdown)
        .filter_map(|line| line.strip_prefix('#'))
        .filter_map(|line| line.trim_start_matches('#').strip_prefix(' '));
    let mut anchors = Vec::new();
    for heading in headings {
        let mut slug = heading.trim().to_lowercase().replace(' ', "-");
        slug.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
        let mut anchor = slug.clone();
        let mut repeats = 0;
        while anchors.contains(&anchor) {
            repeats += 1;
            anchor = format!("{slug}-{repeats}");
        }
        anchors.push(anchor);
    }
    anchors
}

/// Returns whether `link`, found in `file`, points to an existing path and heading.
fn resolves(file: &Path, link: &str) -> bool {
    let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if path.is_empty() {
        file.to_owned()
    } else {
        file.with_file_name(path)
    };
    if anchor.is_empty() {
        return target.exists();
    }
    fs::read_to_string(target).is_ok_and(|text| anchors(&text).iter().any(|known| known == anchor))
}

#[test]
fn all_relative_links_resolve() {
    let mut files = paths::files_below(&paths::root(), EXCLUDED_DIRS).unwrap();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "md"));
    assert!(files.contains(&paths::root().join("docs/README.md")));

    let mut broken = Vec::new();
    for file in &files {
        let markdown = fs::read_to_string(file).unwrap();
        for link in relative_links(&markdown) {
            if !resolves(file, link) {
                broken.push(format!("{}: {link}", file.display()));
            }
        }
    }
    assert!(broken.is_empty(), "broken links:\n{}", broken.join("\n"));
}

#[test]
fn missing_file_or_heading_does_not_resolve() {
    let readme = paths::root().join("README.md");
    assert!(resolves(&readme, "#quorate"));
    assert!(resolves(&readme, "CONTRIBUTING.md#contributing"));
    assert!(!resolves(&readme, "CONTRIBUTING.md#missing"));
    assert!(!resolves(&readme, "missing.md"));
}

#[test]
fn code_and_absolute_urls_are_skipped() {
    let markdown = "[`a`](a.md#x) `[b](b)` [c](https://c)\n```\n[d](d)\n```\n![e](e.png \"E\")";
    assert_eq!(relative_links(markdown), ["a.md#x", "e.png"]);
}

#[test]
fn anchors_drop_punctuation_and_number_repeats() {
    let markdown = "# The `run` command: usage\n```sh\n# comment\n```\n## 部署\n## 部署";
    assert_eq!(
        anchors(markdown),
        ["the-run-command-usage", "部署", "部署-1"]
    );
}
