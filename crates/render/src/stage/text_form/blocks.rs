//! Describes a block tree: the chain that each group of nodes follows, and the payments in it.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::view_model::blocktree::{BlockView, ChainTip};
use quorate_view::stage::blocktree::Blocktree;

use super::{Writer, group_nodes};
use crate::stage::blocktree::leading_tip;

impl Writer<'_> {
    pub(super) fn chains(&self) -> Vec<String> {
        let Some(tree) = &self.cluster.blocktree else {
            return Vec::new();
        };
        let tips = &tree.tips;
        let groups = group_nodes(NodeSet::all(tips.len() as u8), &|a, b| tips[a] == tips[b]);
        let chains = groups
            .iter()
            .map(|(first, _)| tree.ancestors(tips[*first].block));
        let chains: Vec<Vec<&BlockView>> = chains.map(Vec::from_iter).collect();
        let mut statements = Vec::new();
        for ((first, nodes), chain) in groups.iter().zip(&chains) {
            let title = msg!("flow.side", nodes = *nodes);
            statements.push(self.titled(title, describe_chain(tree, tips[*first], chain, &chains)));
        }
        for block in tree.blocks.iter().map(|it| &it.block) {
            let Some((request, payment)) = block.payment else {
                continue;
            };
            let mut followed = chains.iter().flatten();
            if !followed.any(|other| other.payment.is_some_and(|(id, _)| id == request)) {
                let state = msg!("blocks.orphaned");
                statements.push(self.statement(&msg!(
                    "text_form.chain.payment",
                    payment = payment,
                    height = block.height,
                    state = state
                )));
            }
        }
        statements
    }
}

/// Describes `chain`, which is one of `chains` and begins with its newest block.
fn describe_chain(
    tree: &Blocktree,
    tip: ChainTip,
    chain: &[&BlockView],
    chains: &[Vec<&BlockView>],
) -> Vec<LocalizedMsg> {
    let Some(last) = chain.first() else {
        return vec![msg!("text_form.chain.behind")];
    };
    let mut phrases = vec![msg!("text_form.chain", height = last.height)];
    // A chain that merely lags behind another is no fork.
    let fork_points = chains.iter().filter_map(|other| {
        let common = chain.iter().find(|block| other.contains(block))?;
        (common != last && Some(common) != other.first()).then_some(common.height)
    });
    phrases.extend(
        fork_points
            .max()
            .map(|it| msg!("text_form.chain.fork", height = it)),
    );
    if tip.is_secret {
        phrases.push(msg!("blocks.hidden"));
    }
    if tree.confirmation_depth.is_none() {
        let (finalized, justified) = (last.confirmed, last.justified);
        phrases.push(msg!("text_form.chain.final", height = finalized));
        if justified > finalized {
            phrases.push(msg!("text_form.chain.justified", height = justified));
        }
    } else if leading_tip(tree) == Some(last.id) {
        phrases.push(msg!("blocks.longest"));
    }
    for block in chain.iter().rev() {
        let Some((_, payment)) = block.payment else {
            continue;
        };
        // Blocks that no other node has seen confirm nothing.
        if tip.is_secret {
            phrases.push(msg!(
                "text_form.chain.secret_payment",
                payment = payment,
                height = block.height
            ));
            continue;
        }
        let state = match tree.confirmation_depth {
            Some(_) => msg!("blocks.confirmed", count = last.height + 1 - block.height),
            None if last.confirmed >= block.height => msg!("blocks.final"),
            None => msg!("blocks.not_final"),
        };
        phrases.push(msg!(
            "text_form.chain.payment",
            payment = payment,
            height = block.height,
            state = state
        ));
    }
    phrases
}
