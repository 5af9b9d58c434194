//! Merges the style sheets of a release build into one file.
//!
//! Over HTTP/1.1, a browser makes six requests at a time and fetches style sheets first. Separate
//! files would delay both the first paint and the wasm module by several round trips.

use std::path::Path;

use anyhow::{Context as _, Result};
use xshell::Shell;

use crate::one_file::attribute;
use crate::service_worker::hashed_name;

/// Replaces the style sheets that the minified `index.html` in `dist` links to, keeping their order.
pub fn merge(sh: &Shell, dist: &Path) -> Result<()> {
    let index = dist.join("index.html");
    let html = sh.read_file(&index)?;
    let links: Vec<&str> = html
        .split_inclusive('>')
        .filter(|tag| attribute(tag, "rel") == Some("stylesheet"))
        .collect();

    let mut css = String::new();
    let mut public_url = "";
    for link in &links {
        let (directory, name) = attribute(link, "href")
            .and_then(|url| url.rsplit_once('/'))
            .with_context(|| format!("unexpected style sheet URL in {link}"))?;
        public_url = directory;
        css += &sh.read_file(dist.join(name))?;
        sh.remove_path(dist.join(name))?;
    }
    let name = hashed_name("styles.css", css.as_bytes());
    sh.write_file(dist.join(&name), css)?;

    let (first, others) = links.split_first().context("no style sheets to merge")?;
    let merged_link = format!(r#"<link href="{public_url}/{name}" rel=stylesheet>"#);
    let merged = others
        .iter()
        .fold(html.replace(first, &merged_link), |html, link| {
            html.replace(link, "")
        });
    Ok(sh.write_file(index, merged)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn style_sheets_are_merged_in_order() {
        let dist = tempfile::tempdir().unwrap();
        let sh = Shell::new().unwrap();
        sh.change_dir(dist.path());
        sh.write_file("b.css", "b{}").unwrap();
        sh.write_file("a.css", "a{}").unwrap();
        let index = "<link href=/x/b.css rel=stylesheet><link href=/x/a.css rel=stylesheet><p>";
        sh.write_file("index.html", index).unwrap();

        merge(&sh, dist.path()).unwrap();

        let name = hashed_name("styles.css", b"b{}a{}");
        assert_eq!(sh.read_file(&name).unwrap(), "b{}a{}");
        assert_eq!(
            sh.read_file("index.html").unwrap(),
            format!(r#"<link href="/x/{name}" rel=stylesheet><p>"#)
        );
        assert!(!sh.path_exists("a.css") && !sh.path_exists("b.css"));
    }
}
