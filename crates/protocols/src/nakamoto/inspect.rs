//! Parameters, metadata and view model of Nakamoto consensus.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Command;
use quorate_core::{key, say};

use super::finality::EPOCH;
use super::{Attack, Block, Chain, Durable, Message, Payment, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::extensions::{ChainView, DecisionLabels, NodeRef};
use crate::inspect::{
    AGREEMENT, COMMITS, CONVERGES, Count, FINAL, Face, Label, SPENT_ONCE, SURVIVAL, ShownLog,
    Teach, number,
};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::blocktree::{BlockFace, BlockName, Site};
use crate::view_model::tally::blocks;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, Protocol as _, Slot, param, phase, rule, spec, words};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(chain, nodes), 2..=21, 5)?;
    let finality = form.switch(param!(chain, finality), false)?;
    let leak = form.switch(param!(chain, leak), false)?;
    if !finality {
        form.hide_last();
    }
    let depth = form.nodes(param!(chain, depth), 1..=12, 3)?;
    if finality {
        form.hide_last();
    }
    let every = form.millis(param!(chain, every_ms), 100..=600_000, 1_000)?;
    let attacks = words!(chain, attack: none = Attack::None, double_spend = Attack::DoubleSpend,
        withhold = Attack::Withhold);
    let attack = form.choice(param!(chain, attack), attacks)?;
    let share = form.nodes(param!(chain, share), 1..=90, 30)?;
    if attack == Attack::None {
        form.hide_last();
    }
    let unchecked = form.broken(rule!(chain, unchecked), &[PropertyId::SpentOnce], true);
    let breaks = &[
        PropertyId::Agreement,
        PropertyId::Survival,
        PropertyId::Final,
    ];
    // With the inactivity leak, these properties are not guaranteed in the first place.
    let half = form.broken(rule!(chain, half), breaks, finality && !leak);
    let chain = Chain {
        nodes,
        finality,
        leak: leak && finality,
        depth,
        every,
        attack,
        share,
        unchecked,
        half,
    };
    Ok(chain.into())
}

const FIND: usize = 1;
/// The phase in which a payment gathers confirmations or votes.
const BURY: usize = 2;

/// The maximum number of blocks in the log view.
const SHOWN_MAX: u32 = 40;

impl Teach for Chain {
    /// The checkpoint whose votes are being counted. Without finality, the count shows
    /// confirmations and no message answers it.
    type Question = Rc<Block>;

    fn spec(&self) -> Spec {
        let is_final = self.finality && !self.leak;
        let mut promises = vec![SPENT_ONCE, FINAL.made(is_final), CONVERGES, COMMITS];
        let bury = phase!(chain, bury);
        if self.finality {
            promises.extend([AGREEMENT.made(is_final), SURVIVAL.made(is_final)]);
        }
        // Quorum intersection applies only with finality.
        let votes = || Overlap::of_votes(self.quorum(), self.nodes);
        Spec {
            simplified: &[
                key!("chain.simplified.block"),
                key!("chain.simplified.work"),
                key!("chain.simplified.whole"),
                key!("chain.simplified.coins"),
                key!("chain.simplified.votes"),
            ],
            phases: vec![Phase::REQUEST, phase!(chain, find), bury, Phase::ANSWER],
            promises,
            answer_within: Micros::from_millis(60_000).max(self.capabilities().slowest_answer),
            led: false,
            overlaps: self.finality.then(votes).into_iter().collect(),
            keeps: self.quorum(),
            ..spec!(chain)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Rc<Block>> {
        let tip = &durable.tip;
        let heard = volatile.heard.iter();
        let waiting = heard.filter(|payment| volatile.asked.contains(&payment.id));
        let count = |payment| self.count_for(payment, tip, volatile);
        let counts: Vec<_> = waiting.map(count).collect();
        let secret = volatile.secret.as_ref().filter(|secret| !secret.shown);
        let secret = secret.map(|secret| {
            let count = secret.tip.height - secret.tip.shared_with(tip);
            say!("chain.caption.secret", count = count)
        });
        let losers = tip.finality.losers();
        let least = losers.iter().map(|node| tip.finality.left(node)).min();
        let voted = || match (volatile.guilty, least) {
            (NodeSet::EMPTY, None) => say!("chain.caption.final", height = durable.done),
            (NodeSet::EMPTY, Some(least)) => {
                say!("chain.caption.leak", who = losers, percent = least)
            }
            (guilty, _) => say!("chain.caption.guilty", who = guilty),
        };
        let tone = counts.first().map_or(Tone::Plain, |_| Tone::Accent);
        let (role, tone) = match self.attacker() {
            Some(attacker) if attacker == me => (say!("chain.role.attacker"), Tone::No),
            _ if self.finality => (say!("chain.role.validator"), tone),
            _ => (say!("chain.role.miner"), tone),
        };
        Face {
            role,
            tone,
            caption: secret.or_else(|| self.finality.then(voted)),
            counts,
            fields: vec![number(say!("chain.field.share"), self.mining_share(me))],
        }
    }

    /// For an attacker with a private fork, shows that fork.
    fn log(&self, durable: &Durable, volatile: &Volatile) -> Option<ShownLog> {
        let secret = volatile.secret.as_ref().map(|secret| &secret.tip);
        let tip = secret.unwrap_or(&durable.tip);
        let first = tip.height.saturating_sub(SHOWN_MAX);
        let shown = |block: &Block| (block.miner.label(), block.decree().command);
        let mut entries: Vec<_> = tip.back_to(first).map(shown).collect();
        entries.reverse();
        Some(ShownLog {
            first,
            entries,
            attempt: |miner| say!("chain.mined_by", who = NodeId(miner as u8 - 1)),
            commit: durable.done.min(durable.tip.shared_with(tip)),
        })
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Payment(payment) => {
                let text = say!("chain.message.payment", what = payment.command());
                (text, Tone::Plain, FIND)
            }
            Message::Vote(target) => {
                let text = say!("chain.message.vote", height = target.height);
                (text, Tone::Yes, BURY)
            }
            Message::Chain(tip) => {
                let (height, what) = (tip.height, tip.decree().command);
                let text = match what {
                    Command::Nothing => say!("chain.message.empty", height = height),
                    _ => say!("chain.message.block", height = height, what = what),
                };
                (text, Tone::Accent, BURY)
            }
        };
        Label {
            text,
            tone,
            phase: Some(phase),
            fields: Vec::new(),
        }
    }

    fn answer(&self, message: &Message, question: &Rc<Block>) -> Option<bool> {
        matches!(message, Message::Vote(target) if target == question).then_some(true)
    }

    fn timer(&self, _: Timer) -> Say {
        say!("chain.timer.block")
    }
}

impl DecisionLabels for Chain {
    fn slot_label(&self, slot: Slot) -> Say {
        say!("place.block", height = slot + 1)
    }
}

impl ChainView for NodeRef<'_, Chain> {
    fn tip(&self) -> Site {
        match &self.volatile.secret {
            Some(secret) => Site {
                end: secret.tip.name(),
                is_secret: !secret.shown,
            },
            None => Site {
                end: self.durable.tip.name(),
                is_secret: false,
            },
        }
    }

    fn new_blocks(&self, is_known: impl Fn(BlockName) -> bool) -> Vec<BlockFace> {
        let secret = self.volatile.secret.as_ref().map(|secret| &secret.tip);
        let blocks = secret.unwrap_or(&self.durable.tip).all();
        let new = blocks.take_while(|block| !is_known(block.name()));
        new.map(Block::face).collect()
    }

    fn mining_share(&self) -> u32 {
        self.protocol.mining_share(self.id)
    }
}

impl Chain {
    /// Returns a node's share of the total mining power, in percent.
    fn mining_share(&self, node: NodeId) -> u32 {
        let (part, all) = self.work(node);
        part * 100 / all
    }

    /// Counts the confirmations or checkpoint votes that a pending payment needs.
    fn count_for(&self, payment: &Payment, tip: &Rc<Block>, heard: &Volatile) -> Count<Rc<Block>> {
        let place = tip.place_of(payment.id);
        let have = place.map_or(0, |height| tip.height + 1 - height);
        let question = tip.checkpoint().clone();
        let (what, need, (yes, members)) = if self.finality {
            let (height, yes) = match question.height > tip.finality.justified {
                true => (question.height, heard.votes_for(&question)),
                false => (question.height + EPOCH, NodeSet::EMPTY),
            };
            let what = say!("tally.votes_for_block", height = height);
            let need = self.need(&tip.finality);
            (what, need, (yes, NodeSet::all(self.nodes)))
        } else {
            let what = say!("tally.blocks", what = payment.command());
            (what, self.depth, blocks(have, self.depth))
        };
        Count {
            question,
            what,
            phase: if have == 0 { FIND } else { BURY },
            age: 0,
            request: Some(payment.id),
            yes,
            no: NodeSet::EMPTY,
            members,
            need,
            heavy: None,
        }
    }
}
