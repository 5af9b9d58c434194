//! Checks of the style sheets that Biome cannot make.

use std::fs;
use std::path::Path;

/// The elements that `:has()` may test. Nothing in or after them changes during playback.
const STATIC_ELEMENTS: [&str; 3] = ["dialog", "dialog[open]", ".search-results:not("];

fn read(path: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    fs::read_to_string(path).expect("the file is readable")
}

/// Returns the paths of the style sheets that the page loads.
fn style_sheets(page: &str) -> Vec<&str> {
    let links = page.split(r#"rel="css" href=""#).skip(1);
    links.filter_map(|link| link.split('"').next()).collect()
}

/// Returns the lines that apply `:has()` to anything but a static element.
fn forbidden_lines(css: &str) -> Vec<&str> {
    let is_forbidden = |line: &&str| {
        line.match_indices(":has(").any(|(index, _)| {
            let subject = line[..index].rsplit(' ').next().unwrap_or_default();
            !STATIC_ELEMENTS.contains(&subject)
        })
    };
    css.lines().filter(is_forbidden).collect()
}

/// A `:has()` on an ancestor of the stage makes the browser restyle much of the page in every frame.
#[test]
fn has_selector_tests_only_static_elements() {
    let page = read("index.html");
    let paths = style_sheets(&page);
    assert!(paths.contains(&"static/styles/layout.css"), "{paths:?}");
    for path in paths {
        let css = read(path);
        let lines = forbidden_lines(&css);
        assert!(lines.is_empty(), "{path} should use a class: {lines:#?}");
    }
}

/// The page grants the stage the height that it asks for. With less, its nodes shrink until they cannot be read.
#[test]
fn no_feature_limits_the_height_of_the_stage() {
    let page = read("index.html");
    let features = style_sheets(&page)
        .into_iter()
        .filter(|path| path.starts_with("classroom/"));
    for path in features {
        for rule in read(path).split('}') {
            let (selector, declarations) = rule.rsplit_once('{').unwrap_or_default();
            let is_about_stage = selector
                .split([' ', ',', '(', ')'])
                .any(|part| part == ".stage");
            let is_limit =
                declarations.contains("min-height") || declarations.contains("max-height");
            assert!(!(is_about_stage && is_limit), "{path}: {rule}");
        }
    }
}
