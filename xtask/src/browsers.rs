//! The browsers that tests run in.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use xshell::{Shell, cmd};

use crate::paths;
use crate::programs::{self, Application};

const CHROMIUM: Application = Application {
    variable: "CHROMIUM",
    names: &[
        "google-chrome",
        "google-chrome-stable",
        "chrome",
        "chromium",
        "chromium-browser",
    ],
    macos: &[
        "Google Chrome.app/Contents/MacOS/Google Chrome",
        "Chromium.app/Contents/MacOS/Chromium",
    ],
    windows: &[
        r"Google\Chrome\Application\chrome.exe",
        r"Chromium\Application\chrome.exe",
    ],
};

const CHROMEDRIVER: Application = Application {
    variable: "CHROMEDRIVER",
    names: &["chromedriver"],
    macos: &[],
    windows: &[],
};

const FIREFOX: Application = Application {
    variable: "FIREFOX",
    names: &["firefox-esr", "firefox"],
    macos: &["Firefox.app/Contents/MacOS/firefox"],
    windows: &[r"Mozilla Firefox\firefox.exe"],
};

pub struct Chromium {
    pub path: PathBuf,
    major_version: u32,
}

pub fn chromium(sh: &Shell) -> Result<Chromium> {
    let inspect = |path: PathBuf| {
        // Ubuntu's Chromium is a snap, which cannot read the profile that a driver creates for it.
        let version = browser_version(sh, &path).filter(|version| !version.contains("snap"))?;
        let major_version = programs::major_version(&version)?;
        Some(Chromium {
            path,
            major_version,
        })
    };
    let mut copies = CHROMIUM.find_all();
    copies
        .find_map(inspect)
        .context("found no Chrome that runs")
}

/// Returns a ChromeDriver that can drive [`chromium`].
pub fn chromedriver(sh: &Shell) -> Result<PathBuf> {
    let copies = CHROMEDRIVER.find_all();
    matching_driver(sh, copies, chromium(sh)?.major_version)
}

pub fn firefox(sh: &Shell) -> Result<PathBuf> {
    let mut copies = FIREFOX.find_all();
    copies
        .find(|path| browser_version(sh, path).is_some())
        .context("found no Firefox that runs")
}

/// Writes a copy of `webdriver.json` that names [`chromium`], and returns its path. ChromeDriver
/// would otherwise search for a browser itself.
pub fn write_webdriver_config(sh: &Shell) -> Result<PathBuf> {
    let mut config: serde_json::Value = sh.read_file("webdriver.json")?.parse()?;
    config["goog:chromeOptions"]["binary"] = serde_json::to_value(chromium(sh)?.path)?;
    let path = paths::scratch().join("webdriver.json");
    sh.write_file(&path, config.to_string())?;
    Ok(path)
}

/// Chrome updates itself, after which the driver of its previous major version refuses it.
fn matching_driver(
    sh: &Shell,
    drivers: impl IntoIterator<Item = PathBuf>,
    major_version: u32,
) -> Result<PathBuf> {
    let version_of = |driver: &Path| programs::major_version(&programs::version(sh, driver)?);
    drivers
        .into_iter()
        .find(|driver| version_of(driver) == Some(major_version))
        .with_context(|| format!("found no ChromeDriver {major_version}"))
}

fn browser_version(sh: &Shell, browser: &Path) -> Option<String> {
    if !cfg!(windows) {
        return programs::version(sh, browser);
    }
    // On Windows, Chrome ignores `--version` and opens a window.
    let script = "[Diagnostics.FileVersionInfo]::GetVersionInfo($env:BROWSER).ProductVersion";
    let powershell = cmd!(sh, "powershell -NoProfile -Command {script}");
    powershell.env("BROWSER", browser).read().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::programs::tests::write_program;

    #[test]
    fn driver_of_another_major_version_is_skipped() {
        let sh = Shell::new().unwrap();
        let dir = tempfile::tempdir().unwrap();
        let drivers = ["old", "new"].map(|name| dir.path().join(name));
        write_program(&sh, &drivers[0], "ChromeDriver 155.0.1.2");
        write_program(&sh, &drivers[1], "ChromeDriver 156.0.3.4");
        assert_eq!(
            matching_driver(&sh, drivers.clone(), 156).unwrap(),
            drivers[1]
        );
        assert!(matching_driver(&sh, drivers, 157).is_err());
    }
}
