//! `cargo xtask real-servers`: repeats the partition experiment on real servers and updates the
//! result shown in the app's library.

use anyhow::{Context as _, Result};
use xshell::{Shell, cmd};

use crate::step::step;
use crate::system;

/// A JSON array with one record per line.
const RECORDS: &str = "static/library/tried.json";

#[derive(clap::Args)]
pub struct Args {
    server: Server,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum Server {
    Redis,
    Etcd,
}

pub fn run(sh: &Shell, args: &Args) -> Result<()> {
    let (name, server) = match args.server {
        Server::Redis => ("redis", system::REDIS),
        Server::Etcd => ("etcd", system::ETCD),
    };
    system::install(sh, &[system::PYTHON, system::NAMESPACE_TOOLS, server])?;
    let record = step(&format!("Write to {name} during a partition"), || {
        Ok(cmd!(sh, "python3 xtask/real_servers.py {name}").read()?)
    })?;
    println!("{record}");
    let updated = replace_record(&sh.read_file(RECORDS)?, &record)
        .with_context(|| format!("{RECORDS} has no record for {name}"))?;
    Ok(sh.write_file(RECORDS, updated)?)
}

/// Replaces the record of the same system with default settings.
///
/// Other settings follow the version after a comma, as in `"setup": "Redis 8.8.0, WAIT 1"`.
fn replace_record(records: &str, new: &str) -> Option<String> {
    let (system_prefix, _) = new.split_once("\"setup\"")?;
    let old = records.lines().find(|line| {
        line.trim()
            .strip_prefix(system_prefix)
            .and_then(|fields| fields.split('"').nth(3))
            .is_some_and(|version| !version.contains(','))
    })?;
    let comma = if old.ends_with(',') { "," } else { "" };
    Some(records.replace(old, &format!("  {new}{comma}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_record_with_default_settings_is_replaced() {
        let records = r#"[
  {"system": "a", "setup": "A 1, safe", "lost": 0},
  {"system": "a", "setup": "A 1", "lost": 5},
  {"system": "b", "setup": "B"}
]"#;
        let new = r#"{"system": "a", "setup": "A 2", "lost": 4}"#;
        assert_eq!(
            replace_record(records, new).unwrap(),
            records.replace(r#""A 1", "lost": 5"#, r#""A 2", "lost": 4"#)
        );
    }
}
