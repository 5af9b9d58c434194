//! Real servers beside the simulated ones: what is tried with them, and the record in the library.

use std::path::Path;

use crate::args::Args;
use crate::step::step;
use crate::system::{self, ETCD, NETWORK, PYTHON, REDIS};
use crate::{Result, paths, shell};

/// What the library says of them.
const RECORDS: &str = "static/library/tried.json";

pub fn run(mut args: Args) -> Result {
    let which = args.next_word().unwrap_or_default();
    args.finish()?;
    let server = match which.as_str() {
        "redis" => REDIS,
        "etcd" => ETCD,
        _ => return Err("which servers: redis or etcd?".to_owned()),
    };
    system::ensure(&[PYTHON, NETWORK, server])?;
    let script = paths::root().join("xtask/real_servers.py");
    let mut command = shell::command("python3", &[&script.to_string_lossy(), &which]);
    let what = format!("trying {which}: writes, a cut, and what is left of them");
    let mut record = String::new();
    step(&what, "about 30 s", || {
        shell::run_seeing(&mut command, |line| record = line.to_owned())
    })?;
    let file = paths::root().join(RECORDS);
    let renewed = renewed(&paths::read(&file)?, &record)
        .ok_or_else(|| format!("{RECORDS} has no line for this"))?;
    paths::write(Path::new(&file), &renewed)
}

/// The records with this one in place of the last of its kind: of the same system, without settings, which
/// would follow a comma after the version.
fn renewed(records: &str, record: &str) -> Option<String> {
    let (kind, _) = record.split_once("\"with\"")?;
    let plain = |line: &str| {
        let with = line.trim().strip_prefix(kind)?.split('"').nth(3)?;
        (!with.contains(',')).then_some(())
    };
    let old = records.lines().find(|line| plain(line).is_some())?;
    let comma = if old.ends_with(',') { "," } else { "" };
    Some(records.replace(old, &format!("  {record}{comma}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_takes_the_place_of_its_kind() {
        let records = "[\n  {\"system\": \"a\", \"with\": \"A 1, safe\", \"lost\": 0},\n  \
                       {\"system\": \"a\", \"with\": \"A 1\", \"lost\": 5},\n  {\"system\": \"b\", \"with\": \"B\"}\n]\n";
        let record = "{\"system\": \"a\", \"with\": \"A 2\", \"lost\": 4}";
        let renewed = renewed(records, record).expect("there is one");
        assert_eq!(
            renewed,
            records.replace("\"A 1\", \"lost\": 5", "\"A 2\", \"lost\": 4")
        );
    }
}
