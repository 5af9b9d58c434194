//! Describes the throughput of a load test, and the keys that have lost their quorum.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use crate::stage::load::{LoadView, NodeLoadView, StalledClients};
use crate::stage::shards::{KeyReach, describe_lost_keys};
use crate::wording::sentences;

/// The percentage points by which the busiest nodes must lead the rest to be called the bottleneck.
/// Random requests cause smaller differences by chance.
const MIN_BOTTLENECK_GAP: u8 = 25;

/// Describes the throughput and what limits it.
pub(super) fn describe_load(load: &LoadView, running: NodeSet) -> LocalizedMsg {
    let Some(rate) = load.rate else {
        return msg!("status.load.starting");
    };
    let overflowing = load.nodes_where(|node| node.is_overflowing);
    let overflow =
        (!overflowing.is_empty()).then(|| msg!("status.load.overflow", nodes = overflowing));
    let StalledClients { on_node, on_key } = load.stalled;
    let details = [
        (on_key > 0).then(|| msg!("status.load.stalled_on_key", count = on_key as u32)),
        (on_node > 0).then(|| msg!("status.load.stalled_on_node", count = on_node as u32)),
        // The percentages cover the last second, so they outlast a fault that stops all requests.
        describe_saturation(load, running).filter(|_| rate > 0 || on_key + on_node == 0),
        describe_slow_node(load, running),
        overflow,
    ];
    let details = details.into_iter().flatten();
    details.fold(msg!("status.load.rate", rate = rate), sentences)
}

fn describe_saturation(load: &LoadView, running: NodeSet) -> Option<LocalizedMsg> {
    let percent = |node: NodeId| load.nodes[node.index()].busy_percent.unwrap_or_default();
    let mut percents: Vec<u8> = running.iter().map(percent).collect();
    percents.sort_unstable();
    let (&min, &max) = (percents.first()?, percents.last()?);
    let saturated = load.nodes_where(NodeLoadView::is_saturated);
    let gap = percents
        .windows(2)
        .rfind(|pair| pair[1] - pair[0] >= MIN_BOTTLENECK_GAP);
    Some(match gap {
        Some(pair) if !saturated.is_empty() => {
            let busiest = running.iter().filter(|node| percent(*node) >= pair[1]);
            msg!(
                "status.load.bottleneck",
                nodes = busiest.collect::<NodeSet>()
            )
        }
        _ if running.difference(saturated).is_empty() => msg!("status.load.saturated"),
        _ if max == 0 => return None,
        _ => msg!("status.load.range", min = min, max = max),
    })
}

fn describe_slow_node(load: &LoadView, running: NodeSet) -> Option<LocalizedMsg> {
    let time = |node: NodeId| Some((load.nodes[node.index()].service_time?, node));
    let (usual, _) = running.iter().filter_map(time).min()?;
    let (time, node) = running.iter().filter_map(time).max()?;
    (time > usual).then(|| {
        msg!(
            "status.load.slow_node",
            node = node,
            time = time,
            usual = usual
        )
    })
}

/// Names the keys without a quorum, and says how many replicas of the first one are reachable.
pub(super) fn describe_outage(lost: &[KeyReach]) -> LocalizedMsg {
    let shortage = describe_lost_keys(lost).expect("some key is lost");
    let first = lost[0];
    let placement = first.placement;
    let needed = if first.can_write() {
        placement.read_quorum
    } else {
        placement.write_quorum
    };
    let reason = msg!(
        "status.keys_lost.reason",
        key = first.key.letter().to_string(),
        count = first.reachable.len(),
        total = placement.replicas.len(),
        needed = needed
    );
    msg!("status.keys_lost", shortage = shortage, reason = reason)
}
