//! Peak memory per state of the model checker and of stateright. Requires Linux.
//!
//! Measures the resident set, because divan's allocation profiler does not see stateright's
//! threads.

mod paxos;

fn main() {
    // The peak never decreases, so the checker that needs less memory has to run first.
    report("quorate", paxos::explore_with_quorate);
    report("stateright", paxos::explore_with_stateright);
}

fn report(name: &str, explore: fn()) {
    let bytes = process_bytes("VmRSS:").and_then(|before| {
        explore();
        Some(process_bytes("VmHWM:")? - before)
    });
    match bytes {
        Some(bytes) => println!(
            "{name}: {:.1} bytes per state",
            bytes / f64::from(paxos::STATES)
        ),
        None => println!("{name}: memory usage is not available on this system"),
    }
}

/// Reads a size from `/proc/self/status`.
fn process_bytes(field: &str) -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let value = status.lines().find_map(|line| line.strip_prefix(field))?;
    let kibibytes: f64 = value.split_whitespace().next()?.parse().ok()?;
    Some(kibibytes * 1_024.0)
}
