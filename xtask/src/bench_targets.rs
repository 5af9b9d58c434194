//! The measurements that `cargo xtask bench` takes in a browser, and their targets.

use std::fmt;

use Target::{AtLeast, AtMost};

/// A value that a benchmark prints as a line `key value`.
pub struct Metric {
    pub key: &'static str,
    pub label: &'static str,
    pub target: Option<Target>,
}

#[derive(Clone, Copy)]
pub enum Target {
    AtMost(f64),
    AtLeast(f64),
}

impl Target {
    pub fn is_met_by(self, value: f64) -> bool {
        match self {
            AtMost(limit) => value <= limit,
            AtLeast(limit) => value >= limit,
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AtMost(limit) => write!(f, "≤ {limit}"),
            AtLeast(limit) => write!(f, "≥ {limit}"),
        }
    }
}

const fn metric(key: &'static str, label: &'static str, target: Option<Target>) -> Metric {
    Metric { key, label, target }
}

/// Everything that a first visit downloads, in gzipped kilobytes.
pub const BUNDLE_SIZE_KB: Target = AtMost(2_500.0);

/// Wasm with the `page` profile, before wasm-opt.
#[rustfmt::skip]
pub const WASM_AS_SHIPPED: &[Metric] = &[
    metric("events_per_second_5", "Simulator events/s, wasm as shipped, 5 nodes", Some(AtLeast(1e6))),
    metric("events_per_second_31", "Simulator events/s, wasm as shipped, 31 nodes", None),
    metric("worst_seek_ms", "Worst seek in 100,000 events, wasm as shipped, ms", Some(AtMost(16.0))),
    metric("checker_states_per_second", "Model checker states/s, wasm as shipped", None),
];

/// Wasm with the `release` profile.
#[rustfmt::skip]
pub const WASM_OPT_LEVEL_3: &[Metric] = &[
    metric("events_per_second_5", "Simulator events/s, wasm at opt-level 3, 5 nodes", None),
    metric("events_per_second_31", "Simulator events/s, wasm at opt-level 3, 31 nodes", None),
    metric("worst_seek_ms", "Worst seek in 100,000 events, wasm at opt-level 3, ms", None),
    metric("checker_states_per_second", "Model checker states/s, wasm at opt-level 3", Some(AtLeast(2e5))),
];

/// The release build, as measured by `tests/e2e/measure.mjs`.
#[rustfmt::skip]
pub const PAGE: &[Metric] = &[
    metric("search_states_per_second", "Counterexample search in the worker, states/s", Some(AtLeast(2e5))),
    metric("frame_task_5", "Main thread per frame, 5 nodes, ms", Some(AtMost(2.0))),
    metric("frame_script_5", "Script per frame, 5 nodes, ms", None),
    metric("frame_task_15", "Main thread per frame, 15 nodes, ms", None),
    metric("frame_script_15", "Script per frame, 15 nodes, ms", None),
    metric("frame_task_31", "Main thread per frame, 31 nodes, ms", Some(AtMost(4.0))),
    metric("frame_script_31", "Script per frame, 31 nodes, ms", None),
    metric("crowd_messages_1000", "Medium load: minimum messages in flight", None),
    metric("crowd_fps_1000", "Medium load: frames/s", Some(AtLeast(59.0))),
    metric("crowd_messages_5000", "Heavy load: minimum messages in flight", None),
    metric("crowd_fps_5000", "Heavy load: frames/s", Some(AtLeast(50.0))),
    metric("diagram_messages", "Diagram of 10,000 events: messages shown", None),
    metric("diagram_fps", "Diagram of 10,000 events: frames/s while dragging", Some(AtLeast(30.0))),
    metric("diagram_task", "Diagram of 10,000 events: main thread per frame, ms", None),
    metric("memory_js_10", "JavaScript heap after 10 simulated minutes, MB", None),
    metric("memory_wasm_10", "Wasm memory after 10 simulated minutes, MB", None),
    metric("memory_js_30", "JavaScript heap after 30 simulated minutes, MB", None),
    metric("memory_wasm_30", "Wasm memory after 30 simulated minutes, MB", None),
    metric("memory_js_60", "JavaScript heap after 60 simulated minutes, MB", None),
    metric("memory_wasm_60", "Wasm memory after 60 simulated minutes, MB", None),
    metric("memory_growth", "Memory after 60 minutes relative to 30 minutes", Some(AtMost(1.05))),
    metric("memory_events", "Events in those 60 minutes", None),
];
