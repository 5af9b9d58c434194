//! Archives of prebuilt tools. Only those listed in `checksums.txt` can be downloaded.
//!
//! This uses curl and tar, which macOS and Windows include.

use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};
use sha2::{Digest as _, Sha256};
use xshell::{Shell, cmd};

use crate::paths;

const CHECKSUMS: &str = include_str!("../checksums.txt");

/// Returns the SHA-256 hash of `contents`, as `sha256sum` prints it.
pub fn sha256_hex(contents: &[u8]) -> String {
    let hash = Sha256::digest(contents);
    hash.iter().map(|byte| format!("{byte:02x}")).collect()
}

pub struct Archive<'a> {
    url: &'a str,
    sha256: &'a str,
}

impl Archive<'_> {
    /// Returns the archive at `url`, if its checksum is pinned.
    pub fn pinned(url: &str) -> Option<Archive<'_>> {
        let mut entries = CHECKSUMS.lines().filter_map(|line| line.split_once("  "));
        let (sha256, _) = entries.find(|(_, listed)| *listed == url)?;
        Some(Archive { url, sha256 })
    }

    pub fn download(&self, sh: &Shell) -> Result<Vec<u8>> {
        let curl = cmd!(sh, "curl --fail --silent --show-error --location")
            .args(["--proto", "=https", self.url])
            // Gives up on a network that drops or throttles the connection.
            .args(["--connect-timeout", "10", "--speed-limit", "10000"]);
        let output = curl.ignore_status().output()?;
        let error = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "{}: {}", self.url, error.trim());
        Ok(output.stdout)
    }

    /// Verifies the downloaded `contents`, and only then unpacks their files directly into `dir`.
    pub fn unpack(&self, sh: &Shell, contents: &[u8], dir: &Path) -> Result<()> {
        let Archive { url, sha256 } = *self;
        let actual = sha256_hex(contents);
        ensure!(
            actual == sha256,
            "checksum mismatch for {url}\n  expected SHA-256: {sha256}\n  received SHA-256: {actual}\n\
             The download is damaged or has been replaced. Nothing was installed."
        );
        let staging = tempfile::tempdir_in(sh.create_dir(dir)?)?;
        let _dir = sh.push_dir(staging.path());
        sh.write_file("archive", contents)?;
        let unpacked = sh.create_dir("unpacked")?;
        // Git Bash puts GNU tar first on the PATH. Unlike that of Windows, it cannot read zip files.
        let tar =
            paths::from_env("SystemRoot").map_or("tar".into(), |it| it.join("System32/tar.exe"));
        cmd!(sh, "{tar} -xf archive -C unpacked").run()?;
        for file in paths::files_below(&unpacked, &[])? {
            fs::rename(&file, dir.join(paths::file_name(&file)))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_contents_with_the_pinned_checksum_are_unpacked() {
        let sh = Shell::new().unwrap();
        let dir = tempfile::tempdir().unwrap();
        sh.change_dir(dir.path());
        let [genuine, replaced] = ["genuine", "replaced"].map(|text| {
            sh.write_file("release/tool", text).unwrap();
            cmd!(sh, "tar -cf tool.tar release").run().unwrap();
            sh.read_binary_file("tool.tar").unwrap()
        });
        let archive = Archive {
            url: "https://example.com/tool.tar",
            sha256: &sha256_hex(&genuine),
        };
        let bin = dir.path().join("bin");

        let error = archive.unpack(&sh, &replaced, &bin).unwrap_err();
        assert!(error.to_string().starts_with("checksum mismatch"));
        assert!(!bin.exists());

        archive.unpack(&sh, &genuine, &bin).unwrap();
        assert_eq!(sh.read_file("bin/tool").unwrap(), "genuine");
    }
}
