//! Reasons that apply to blockchains: a coin that is already spent, or a longer chain.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::extensions::ChainView;
use quorate_protocol_api::view_model::blocktree::BlockView;
use quorate_run::{RequestState, Run};

use super::Reason;

/// Finds the confirmed payment that has spent the coin of `request`.
pub(super) fn spent_coin(run: &Run, request: &RequestState) -> Option<Reason> {
    let mut chains = public_chains(run);
    let rival = chains.find_map(|(_, chain)| chain.conflicting_payment(request.id));
    rival.map(Reason::CoinSpent)
}

/// Finds the nodes whose chains lack a payment, and are longer than any that has it. Without a partition,
/// such a chain wins at once.
pub(super) fn longer_chain(run: &Run, request: &RequestState) -> Option<Reason> {
    if run.components().len() == 1 {
        return None;
    }
    let is_own = |block: &BlockView| block.payment.is_some_and(|(id, _)| id == request.id);
    let chains = public_chains(run).filter_map(|(node, chain)| {
        let blocks = chain.new_blocks(&|_| false);
        Some((node, blocks.first()?.height, blocks.iter().any(is_own)))
    });
    let (with, without): (Vec<_>, Vec<_>) = chains.partition(|(.., has_payment)| *has_payment);
    let best = with.iter().map(|(_, height, _)| *height).max()?;
    let longer = without.iter().filter(|(_, height, _)| *height > best);
    let nodes: NodeSet = longer.map(|(node, ..)| *node).collect();
    (!nodes.is_empty()).then_some(Reason::LongerChain(nodes))
}

/// Returns the chains of the running nodes, other than one that an attacker keeps secret.
fn public_chains(run: &Run) -> impl Iterator<Item = (NodeId, Box<dyn ChainView + '_>)> {
    run.running_nodes().iter().filter_map(move |id| {
        let node = &run.cursor().world.nodes[id.index()];
        let blockchain = run.protocol().extensions().blockchain?;
        let chain = blockchain.chain_view(id, &node.durable, &node.volatile);
        (!chain.tip().is_secret).then_some((id, chain))
    })
}
