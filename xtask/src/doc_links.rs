//! Checks that the relative links and anchors in the Markdown files resolve, and that each Chinese
//! translation has the sections and links of its original.
//!
//! Supports the syntax that the documentation uses: inline links, `#` headings and backtick fences.

use std::fs;
use std::path::{Path, PathBuf};

use crate::paths;

const EXCLUDED_DIRS: &[&str] = &[".git", "dist", "node_modules", "target", "test-results"];

fn markdown_files() -> Vec<PathBuf> {
    let mut files = paths::files_below(&paths::root(), EXCLUDED_DIRS).unwrap();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "md"));
    files
}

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

/// Returns the level and the text of a heading, or `None` for any other line.
fn heading(line: &str) -> Option<(usize, &str)> {
    let (marks, text) = line.split_once(' ')?;
    let is_heading = !marks.is_empty() && marks.chars().all(|c| c == '#');
    is_heading.then_some((marks.len(), text))
}

/// Returns the anchors that GitHub generates for the headings.
fn anchors(markdown: &str) -> Vec<String> {
    let mut anchors = Vec::new();
    for (_, text) in prose_lines(markdown).filter_map(heading) {
        let mut slug = text.trim().to_lowercase().replace(' ', "-");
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

/// What a section has in common with its translation.
#[derive(Debug, PartialEq)]
struct Section {
    level: usize,
    /// Sorted, because a translation may change the order of words.
    links: Vec<String>,
}

/// Returns the sections of `file`, with `map_link` applied to each link.
fn sections(file: &Path, map_link: impl Fn(&str) -> String) -> Vec<Section> {
    let markdown = fs::read_to_string(file).unwrap();
    let mut sections = Vec::new();
    for line in prose_lines(&markdown) {
        if let Some((level, _)) = heading(line) {
            let links = Vec::new();
            sections.push(Section { level, links });
        }
        let section = sections.last_mut().expect("the file starts with a title");
        let links = relative_links(line).into_iter().map(&map_link);
        section.links.extend(links);
        section.links.sort();
    }
    sections
}

/// Returns where the Chinese version of a document or a picture would be.
fn chinese_path(path: &str) -> String {
    match path.strip_suffix(".md") {
        Some(stem) => format!("{stem}.zh.md"),
        None => path.replace("pictures/", "pictures/zh/"),
    }
}

/// Returns the link that the translation of `original` must have in place of `link`.
///
/// It leads to the same section of the target's Chinese version, if there is one.
fn translate_link(original: &Path, link: &str) -> String {
    // The link to the other language leads back.
    if let Some(stem) = link.strip_suffix(".zh.md") {
        return format!("{stem}.md");
    }
    let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = match path {
        "" => original.file_name().unwrap().to_str().unwrap(),
        _ => path,
    };
    let chinese_target = chinese_path(target);
    if chinese_target == target || !original.with_file_name(&chinese_target).exists() {
        return link.to_owned();
    }
    if anchor.is_empty() {
        return chinese_target;
    }
    let anchors_of = |path| anchors(&fs::read_to_string(original.with_file_name(path)).unwrap());
    let mut pairs = anchors_of(target)
        .into_iter()
        .zip(anchors_of(&chinese_target));
    match pairs.find(|(english, _)| english == anchor) {
        Some((_, chinese)) => format!("{}#{chinese}", chinese_path(path)),
        None => link.to_owned(),
    }
}

#[test]
fn translations_have_the_sections_and_links_of_their_originals() {
    let mut translated = Vec::new();
    for original in markdown_files() {
        let translation = original.with_extension("zh.md");
        if !translation.exists() {
            continue;
        }
        let expected = sections(&original, |link| translate_link(&original, link));
        let actual = sections(&translation, str::to_owned);
        let name = translation.display();
        assert_eq!(actual.len(), expected.len(), "sections of {name}");
        let headings = anchors(&fs::read_to_string(&original).unwrap());
        for ((actual, expected), heading) in actual.iter().zip(&expected).zip(headings) {
            assert_eq!(actual, expected, "the translation of #{heading} in {name}");
        }
        translated.push(original);
    }
    for file in ["README.md", "docs/lecturers.md", "docs/students.md"] {
        assert!(translated.contains(&paths::root().join(file)), "{file}");
    }
}

#[test]
fn all_relative_links_resolve() {
    let files = markdown_files();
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
    assert!(resolves(&readme, ".github/CONTRIBUTING.md#contributing"));
    assert!(!resolves(&readme, ".github/CONTRIBUTING.md#missing"));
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
