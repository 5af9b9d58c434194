//! What the command says on its standard output.

use std::fmt::Arguments;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

/// Says a text. Whoever reads it may have heard enough, as `head` has: then the rest is for nobody,
/// and how the command ends is still right.
pub fn text(words: &str) {
    io::stdout().write_all(words.as_bytes()).unwrap_or_default();
}

/// Says a line.
pub fn line(words: Arguments<'_>) {
    text(&format!("{words}\n"));
}

/// Writes a file, or leaves the one that is there as it is: whoever is stopped half-way has lost nothing.
pub fn file(path: &str, words: &str) -> Result<(), String> {
    write_whole(path, words).map_err(|why| format!("{path}: {why}"))
}

fn write_whole(path: &str, words: &str) -> io::Result<()> {
    // What a link leads to is written, and the link stays.
    let real = fs::canonicalize(path).unwrap_or_else(|_| path.into());
    let old = fs::metadata(&real).ok();
    // A terminal or a pipe cannot be replaced.
    if old.as_ref().is_some_and(|old| !old.is_file()) {
        return fs::write(&real, words);
    }
    let name = real.file_name().ok_or(io::ErrorKind::InvalidFilename)?;
    let mut beside = name.to_owned();
    beside.push(format!(".{}.part", std::process::id()));
    let beside = real.with_file_name(beside);
    let written = write_new(&beside, words, old).and_then(|()| fs::rename(&beside, &real));
    if written.is_err() {
        fs::remove_file(&beside).unwrap_or_default();
    }
    written
}

fn write_new(path: &Path, words: &str, old: Option<fs::Metadata>) -> io::Result<()> {
    let mut file = File::create(path)?;
    if let Some(old) = old {
        file.set_permissions(old.permissions())?;
    }
    file.write_all(words.as_bytes())?;
    file.sync_all()
}

/// Like `println!`, for readers that may go away.
macro_rules! tell {
    () => { $crate::out::text("\n") };
    ($($words:tt)*) => { $crate::out::line(format_args!($($words)*)) };
}

pub(crate) use tell;
