//! Writing to standard output, standard error and files.

use std::fmt::Arguments;
use std::fs;
use std::io::{self, ErrorKind, StdoutLock, Write};
use std::path::Path;

use anyhow::{Context, Result};

/// Standard output that discards what is written after the reader has closed the pipe.
///
/// `quorate run x.json | head -1` therefore prints no error and still exits with the status of the
/// run. Every other write error is returned.
pub struct Stdout(StdoutLock<'static>);

impl Stdout {
    pub fn lock() -> Stdout {
        Stdout(io::stdout().lock())
    }
}

impl Write for Stdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        check_stdout_write(self.0.write_all(bytes))?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        check_stdout_write(self.0.flush())
    }
}

/// Ignores a closed pipe, and names standard output in any other error.
pub fn check_stdout_write(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(io::Error::new(
            error.kind(),
            format!("cannot write to standard output: {error}"),
        )),
        _ => Ok(()),
    }
}

/// Prints a line to standard error. Unlike `eprintln!`, does not panic if that fails.
pub fn note(message: Arguments<'_>) {
    let _ = writeln!(io::stderr(), "{message}");
}

/// Replaces a file atomically, so that it is never left partly written.
///
/// A symbolic link is followed and stays in place. A pipe or device is written directly.
pub fn write_file(path: &Path, contents: &str) -> Result<()> {
    replace(path, contents).with_context(|| format!("cannot write {}", path.display()))
}

fn replace(path: &Path, contents: &str) -> io::Result<()> {
    // A descriptor may lead to a file that the shell has opened, and a dangling link to none.
    let is_descriptor = ["/dev/stdout", "/dev/stderr", "/dev/fd"]
        .iter()
        .any(|name| path.starts_with(name));
    if is_descriptor || (path.is_symlink() && !path.exists()) {
        let mut file = fs::File::options().append(true).create(true).open(path)?;
        return file.write_all(contents.as_bytes());
    }
    let target = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
    let existing = fs::metadata(&target).ok();
    if existing.as_ref().is_some_and(|file| !file.is_file()) {
        return fs::write(&target, contents);
    }
    let directory = target.parent().ok_or(ErrorKind::InvalidFilename)?;
    // Unlike tempfile's default of 0600, `create_new` gives a new file the usual permissions.
    let mut temporary =
        tempfile::Builder::new().make_in(directory, |path| fs::File::create_new(path))?;
    if let Some(existing) = existing {
        temporary
            .as_file()
            .set_permissions(existing.permissions())?;
    }
    temporary.write_all(contents.as_bytes())?;
    temporary.as_file().sync_all()?;
    temporary.persist(&target)?;
    Ok(())
}
