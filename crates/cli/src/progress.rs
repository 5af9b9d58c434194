//! Progress display on standard error. indicatif draws nothing unless that is a terminal.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use rayon::ThreadPool;
use rayon::prelude::{ParallelBridge, ParallelIterator};

use crate::interrupt;

const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

/// Returns a bar for `total` items, which is erased when dropped.
pub fn bar(total: u64, unit: &'static str) -> ProgressBar {
    let template = "{bar:30} {human_pos}/{human_len} {prefix} ({elapsed}, {eta} left)";
    start(ProgressBar::new(total).with_prefix(unit), template)
}

/// Returns a spinner for work of unknown size, which is erased when dropped.
pub fn spinner() -> ProgressBar {
    start(ProgressBar::new_spinner(), "{spinner} {elapsed} {wide_msg}")
}

fn start(bar: ProgressBar, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the template is valid");
    let bar = bar.with_style(style).with_finish(ProgressFinish::AndClear);
    if !bar.is_hidden() {
        bar.enable_steady_tick(REDRAW_INTERVAL);
    }
    bar
}

/// Maps `items` in parallel behind a progress bar, and returns the results in order.
///
/// Items are started in order and none is started after Ctrl-C, so an interrupted call returns the
/// results for a prefix of `items`.
pub fn map_until_interrupted<T: Sync, R: Send>(
    pool: &ThreadPool,
    items: &[T],
    unit: &'static str,
    map: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    let bar = bar(items.len() as u64, unit);
    let mut results: Vec<(usize, R)> = pool.install(|| {
        items
            .iter()
            .enumerate()
            .take_while(|_| !interrupt::is_requested())
            .par_bridge()
            .map(|(index, item)| (index, map(item)))
            .inspect(|_| bar.inc(1))
            .collect()
    });
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}
