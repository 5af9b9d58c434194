//! System packages. They are installed with apt-get when running as root; otherwise the error says
//! what to install.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use xshell::{Shell, cmd};

use crate::paths;
use crate::step::step;

/// Software that a task expects the operating system to provide.
#[derive(Clone, Copy)]
pub struct Requirement {
    name: &'static str,
    debian_packages: &'static [&'static str],
    /// Advice for systems where the Debian packages do not help.
    hint: Option<&'static str>,
    is_installed: fn(&Shell) -> bool,
}

const CHROME_HINT: &str = "where those packages only wrap a snap, as on Ubuntu, install Google \
    Chrome and ChromeDriver and set CHROMIUM and CHROMEDRIVER to their paths";

pub const NODE: Requirement = Requirement {
    name: "Node.js 18 or later with npm",
    debian_packages: &["nodejs", "npm"],
    hint: None,
    is_installed: |sh| node_major_version(sh) >= Some(18) && on_path("npm"),
};

pub const CHROMIUM: Requirement = Requirement {
    name: "Chromium or Chrome",
    debian_packages: &["chromium"],
    hint: Some(CHROME_HINT),
    is_installed: |sh| chromium().is_ok_and(|path| version(sh, &path).is_some()),
};

pub const CHROMEDRIVER: Requirement = Requirement {
    name: "a matching ChromeDriver",
    debian_packages: &["chromium-driver"],
    hint: Some(CHROME_HINT),
    is_installed: |sh| chromedriver().is_ok_and(|path| version(sh, &path).is_some()),
};

pub const FIREFOX: Requirement = Requirement {
    name: "Firefox",
    debian_packages: &["firefox-esr"],
    hint: None,
    is_installed: |sh| firefox().is_ok_and(|path| version(sh, &path).is_some()),
};

pub const WEBKIT: Requirement = Requirement {
    name: "WebKitGTK's driver and Xvfb",
    debian_packages: &["webkit2gtk-driver", "xvfb", "xauth"],
    hint: None,
    is_installed: |_| {
        ["WebKitWebDriver", "xvfb-run", "xauth"]
            .into_iter()
            .all(on_path)
    },
};

pub const CHINESE_FONT: Requirement = Requirement {
    name: "a Chinese font",
    debian_packages: &["fonts-noto-cjk"],
    hint: None,
    is_installed: has_chinese_font,
};

pub const PYTHON: Requirement = Requirement {
    name: "Python 3",
    debian_packages: &["python3"],
    hint: None,
    is_installed: |_| on_path("python3"),
};

pub const NAMESPACE_TOOLS: Requirement = Requirement {
    name: "`ip`, `unshare` and `nsenter`",
    debian_packages: &["iproute2", "util-linux"],
    hint: None,
    is_installed: |_| ["ip", "unshare", "nsenter"].into_iter().all(on_path),
};

pub const ZIP: Requirement = Requirement {
    name: "`zip`",
    debian_packages: &["zip"],
    hint: None,
    is_installed: |_| on_path("zip"),
};

pub const REDIS: Requirement = Requirement {
    name: "Redis",
    debian_packages: &["redis-server"],
    hint: None,
    is_installed: |_| on_path("redis-server"),
};

pub const ETCD: Requirement = Requirement {
    name: "etcd",
    debian_packages: &["etcd-server"],
    hint: None,
    is_installed: |_| on_path("etcd"),
};

/// Installs the missing requirements, or fails with instructions for installing them.
pub fn install(sh: &Shell, requirements: &[Requirement]) -> Result<()> {
    let mut missing = check_installable(sh, requirements)?;
    if missing.is_empty() {
        return Ok(());
    }
    let name = format!("Install {}", debian_packages(&missing).join(", "));
    step(&name, || {
        apt_get(sh, &["update"]);
        // One at a time, so that an unavailable package does not block the others.
        for requirement in &missing {
            let install = ["install", "-y", "--no-install-recommends"];
            apt_get(sh, &[&install, requirement.debian_packages].concat());
        }
        missing.retain(|requirement| !(requirement.is_installed)(sh));
        ensure!(missing.is_empty(), instructions(&missing));
        Ok(())
    })
}

/// Returns the missing requirements, or fails with instructions if xtask cannot install them.
pub fn check_installable(sh: &Shell, requirements: &[Requirement]) -> Result<Vec<Requirement>> {
    let mut missing = requirements.to_vec();
    missing.sort_by_key(|requirement| requirement.name);
    missing.dedup_by_key(|requirement| requirement.name);
    missing.retain(|requirement| !(requirement.is_installed)(sh));
    ensure!(
        missing.is_empty() || can_use_apt(sh),
        instructions(&missing)
    );
    Ok(missing)
}

pub fn chromium() -> Result<PathBuf> {
    let names = [
        "chromium",
        "chromium-browser",
        "google-chrome",
        "google-chrome-stable",
        "chrome",
    ];
    find_program("CHROMIUM", &names)
}

pub fn chromedriver() -> Result<PathBuf> {
    find_program("CHROMEDRIVER", &["chromedriver"])
}

pub fn firefox() -> Result<PathBuf> {
    find_program("FIREFOX", &["firefox-esr", "firefox"])
}

/// Returns the path in the environment variable, or else the first of `names` on the `PATH`.
fn find_program(variable: &str, names: &[&str]) -> Result<PathBuf> {
    paths::from_env(variable)
        .or_else(|| names.iter().find_map(|name| which::which(name).ok()))
        .with_context(|| format!("{} is not on the PATH and {variable} is not set", names[0]))
}

pub fn on_path(program: &str) -> bool {
    which::which(program).is_ok()
}

/// Returns the output of `program --version`, or `None` if the program does not run.
///
/// Finding a program is not enough: Ubuntu's `chromium` is a stub that fails in a container.
pub fn version(sh: &Shell, program: &Path) -> Option<String> {
    cmd!(sh, "{program} --version").ignore_stderr().read().ok()
}

fn instructions(missing: &[Requirement]) -> String {
    let names: Vec<_> = missing.iter().map(|requirement| requirement.name).collect();
    let instructions = format!(
        "please install {}; on Debian: sudo apt-get install {}",
        names.join(", "),
        debian_packages(missing).join(" ")
    );
    match missing.iter().find_map(|requirement| requirement.hint) {
        Some(hint) => format!("{instructions}; {hint}"),
        None => instructions,
    }
}

fn debian_packages(requirements: &[Requirement]) -> Vec<&'static str> {
    requirements
        .iter()
        .flat_map(|requirement| requirement.debian_packages)
        .copied()
        .collect()
}

fn can_use_apt(sh: &Shell) -> bool {
    on_path("apt-get") && cmd!(sh, "id -u").read().is_ok_and(|uid| uid == "0")
}

/// Runs apt-get. A failure is only a warning, because the caller checks what got installed.
fn apt_get(sh: &Shell, args: &[&str]) {
    // The timeout makes it wait for another apt process instead of failing.
    let result = cmd!(sh, "apt-get -q -o DPkg::Lock::Timeout=300 {args...}")
        .env("DEBIAN_FRONTEND", "noninteractive")
        .run();
    if let Err(error) = result {
        eprintln!("warning: {error}");
    }
}

fn node_major_version(sh: &Shell) -> Option<u32> {
    let version = version(sh, Path::new("node"))?;
    version.strip_prefix('v')?.split('.').next()?.parse().ok()
}

fn has_chinese_font(sh: &Shell) -> bool {
    // macOS and Windows always have one.
    !cfg!(target_os = "linux")
        || cmd!(sh, "fc-list :lang=zh family")
            .ignore_stderr()
            .read()
            .is_ok_and(|fonts| !fonts.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn instructions_name_the_software_and_its_packages() {
        assert_eq!(
            instructions(&[NODE, CHINESE_FONT]),
            "please install Node.js 18 or later with npm, a Chinese font; \
             on Debian: sudo apt-get install nodejs npm fonts-noto-cjk"
        );
        assert!(instructions(&[CHINESE_FONT, CHROMEDRIVER]).ends_with(CHROME_HINT));
    }
}
