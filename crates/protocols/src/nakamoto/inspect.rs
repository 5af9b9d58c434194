//! Parameters, metadata and view model of Nakamoto consensus.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, RequestId};
use quorate_core::{key, msg};
use quorate_protocol_api::definition::{Family, MenuPlace, ProtocolDefinition, ProtocolPreset};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::extensions::{Blockchain, ChainView};
use quorate_protocol_api::inspect::{Inspect, LogView, MessageReport, NodeReport};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::labels::DecisionLabels;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::view_model::blocktree::{
    BlockId, BlockView, ChainTip, Confirmation, PendingPayment,
};
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, RoleKind};
use quorate_protocol_api::{
    PropertyId, Protocol as _, Slot, choices, message_report, param, phase, rule,
};

use super::finality::EPOCH_LENGTH;
use super::writes::confirmed_rival;
use super::{Attack, Block, Durable, Message, Nakamoto, Payment, Timer, Volatile};

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    family: Family::Byzantine,
    menu_place: MenuPlace::More(key!("menu.blockchain")),
    keywords: "Nakamoto consensus, Bitcoin, proof of work, longest chain, Casper, finality \
        比特币 工作量证明 最长链",
    // Long enough to mine the blocks that confirm a payment.
    sandbox_client_timeout: Some(Micros::from_millis(15_000)),
    presets: &[ProtocolPreset::with_defaults(
        "blockchain",
        key!("blockchain.preset.default"),
    )],
    ..ProtocolDefinition::new("blockchain", key!("blockchain.name"), build)
};

/// Builds the protocol from a scenario's parameters.
fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    let nodes = reader.node_count(param!(blockchain, nodes), 2..=21, 5)?;
    let finality = reader.switch(param!(blockchain, finality), false)?;
    let leak = reader.switch(param!(blockchain, inactivity_leak), false)?;
    reader.hide_last_if(!finality);
    let confirmations = reader.node_count(param!(blockchain, confirmations), 1..=12, 3)?;
    reader.hide_last_if(finality);
    let block_interval =
        reader.duration(param!(blockchain, block_interval_ms), 100..=600_000, 1_000)?;
    let attacks = choices!(blockchain, attack: none = Attack::None, double_spend = Attack::DoubleSpend,
        selfish_mining = Attack::SelfishMining);
    let attack = reader.choice(param!(blockchain, attack), attacks)?;
    let attacker_share = reader.node_count(param!(blockchain, attacker_share), 1..=90, 30)?;
    reader.hide_last_if(attack == Attack::None);
    let skip_validation = reader.rule_disabled(
        rule!(blockchain, skip_validation),
        &[PropertyId::NoDoubleSpend],
    );
    let affected = &[
        PropertyId::Agreement,
        PropertyId::DecisionDurability,
        PropertyId::PaymentFinality,
    ];
    // With the inactivity leak, these properties are not guaranteed in the first place.
    let half_stake_quorum = reader.conditional_rule_disabled(
        rule!(blockchain, half_stake_quorum),
        affected,
        finality && !leak,
    );
    Ok(DynProtocol::new(Nakamoto {
        nodes,
        finality,
        inactivity_leak: leak && finality,
        confirmations,
        block_interval,
        attack,
        attacker_share,
        skip_validation,
        half_stake_quorum,
    }))
}

const MINE_PHASE: usize = 1;
/// The phase in which a payment gathers confirmations or votes.
const CONFIRM_PHASE: usize = 2;

/// The maximum number of blocks in the log view.
const MAX_SHOWN_BLOCKS: u32 = 40;

impl Inspect for Nakamoto {
    fn info(&self) -> ProtocolInfo {
        // Quorum intersection applies only with finality.
        let votes = || QuorumIntersection::for_votes(self.quorum(), self.nodes);
        ProtocolInfo {
            simplifications: &[
                key!("blockchain.simplified.block"),
                key!("blockchain.simplified.work"),
                key!("blockchain.simplified.whole"),
                key!("blockchain.simplified.coins"),
                key!("blockchain.simplified.votes"),
            ],
            phases: vec![
                Phase::REQUEST,
                phase!(blockchain, find),
                phase!(blockchain, bury),
                Phase::ANSWER,
            ],
            response_deadline: Micros::from_millis(60_000)
                .max(self.capabilities().max_response_time),
            intersections: self.finality.then(votes).into_iter().collect(),
            decision_verb: if self.finality {
                key!("decided_name.finalized")
            } else {
                key!("decided_name.confirmed")
            },
            ..ProtocolInfo::new(self, &DEFINITION, key!("blockchain.description"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        (id == PropertyId::Agreement).then_some((
            key!("property.agreement.name"),
            key!("blockchain.property.agreement.hint"),
        ))
    }

    fn describe_node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let tip = &durable.tip;
        let private_fork = volatile
            .private_fork
            .as_ref()
            .filter(|private_fork| !private_fork.published);
        let private_fork = private_fork.map(|private_fork| {
            let count = private_fork.tip.height - private_fork.tip.common_height(tip);
            msg!("blockchain.caption.secret", count = count)
        });
        let penalized = tip.finality.penalized();
        let min_stake_percent = penalized
            .iter()
            .map(|node| tip.finality.remaining_stake_percent(node))
            .min();
        let finality_caption = || match (volatile.slashed, min_stake_percent) {
            (NodeSet::EMPTY, None) => {
                msg!(
                    "blockchain.caption.final",
                    height = durable.confirmed_height
                )
            }
            (NodeSet::EMPTY, Some(min_stake_percent)) => {
                msg!(
                    "blockchain.caption.leak",
                    nodes = penalized,
                    percent = min_stake_percent
                )
            }
            (slashed, _) => msg!("blockchain.caption.slashed", nodes = slashed),
        };
        let kind = match waiting_payments(volatile).next() {
            Some(_) => RoleKind::Coordinator,
            None => RoleKind::Follower,
        };
        let (role, kind) = match self.attacker() {
            Some(attacker) if attacker == me => {
                (msg!("blockchain.role.attacker"), RoleKind::Attacker)
            }
            _ if self.finality => (msg!("blockchain.role.validator"), kind),
            _ => (msg!("blockchain.role.miner"), kind),
        };
        NodeReport {
            role,
            kind,
            caption: private_fork.or_else(|| self.finality.then(finality_caption)),
        }
    }

    /// For an attacker with a private fork, shows that fork.
    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        let private_fork = volatile
            .private_fork
            .as_ref()
            .map(|private_fork| &private_fork.tip);
        let tip = private_fork.unwrap_or(&durable.tip);
        let first_slot = tip.height.saturating_sub(MAX_SHOWN_BLOCKS);
        let to_entry = |block: &Block| (block.miner.display_number(), block.log_command().command);
        let mut entries: Vec<_> = tip.ancestors_above(first_slot).map(to_entry).collect();
        entries.reverse();
        Some(LogView {
            first_slot,
            entries,
            changes: Vec::new(),
            joint_entry: None,
            term_label: |miner| msg!("blockchain.mined_by", node = NodeId(miner as u8 - 1)),
            commit_index: durable.confirmed_height.min(durable.tip.common_height(tip)),
            committed_after_gap: Vec::new(),
        })
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Payment(payment) => message_report!(
                Notice,
                MINE_PHASE,
                "blockchain.message.payment",
                command = payment.command()
            ),
            Message::Vote(target) => message_report!(
                Ack,
                CONFIRM_PHASE,
                "blockchain.message.vote",
                height = target.height
            ),
            Message::Chain(tip) | Message::BetterChain(tip) => match tip.payment {
                Some(payment) => message_report!(
                    Proposal,
                    CONFIRM_PHASE,
                    "blockchain.message.block",
                    height = tip.height,
                    command = payment.command()
                ),
                None => message_report!(
                    Proposal,
                    CONFIRM_PHASE,
                    "blockchain.message.empty",
                    height = tip.height
                ),
            },
        }
    }

    fn timer_label(&self, _: &Timer) -> LocalizedMsg {
        msg!("blockchain.timer.block")
    }
}

impl Blockchain for Nakamoto {
    fn chain_view<'a>(
        &'a self,
        me: NodeId,
        durable: &'a Durable,
        volatile: &'a Volatile,
    ) -> Box<dyn ChainView + 'a> {
        Box::new(Miner {
            config: self,
            me,
            durable,
            volatile,
        })
    }

    fn confirmation_depth(&self) -> Option<u8> {
        (!self.finality).then_some(self.confirmations)
    }

    fn attacker(&self) -> Option<NodeId> {
        Nakamoto::attacker(self)
    }
}

impl DecisionLabels for Nakamoto {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.block", height = slot + 1)
    }
}

struct Miner<'a> {
    config: &'a Nakamoto,
    me: NodeId,
    durable: &'a Durable,
    volatile: &'a Volatile,
}

impl ChainView for Miner<'_> {
    fn tip(&self) -> ChainTip {
        match &self.volatile.private_fork {
            Some(private_fork) => ChainTip {
                block: private_fork.tip.id(),
                is_secret: !private_fork.published,
            },
            None => ChainTip {
                block: self.durable.tip.id(),
                is_secret: false,
            },
        }
    }

    fn new_blocks(&self, is_known: &dyn Fn(BlockId) -> bool) -> Vec<BlockView> {
        let private_fork = self
            .volatile
            .private_fork
            .as_ref()
            .map(|private_fork| &private_fork.tip);
        let blocks = private_fork.unwrap_or(&self.durable.tip).ancestors();
        let new = blocks.take_while(|block| !is_known(block.id()));
        new.map(Block::view).collect()
    }

    fn mining_share(&self) -> u32 {
        self.config.mining_share(self.me)
    }

    fn pending_payments(&self) -> Vec<PendingPayment> {
        let tip = &self.durable.tip;
        let pending = waiting_payments(self.volatile).map(|payment| {
            let height = tip.height_of(payment.id);
            let depth = height.map_or(0, |height| tip.height + 1 - height);
            PendingPayment {
                request: payment.id,
                phase: if depth == 0 {
                    MINE_PHASE
                } else {
                    CONFIRM_PHASE
                },
                confirmation: match (self.config.finality, depth) {
                    (true, 0) => Confirmation::NotOnChain,
                    (true, _) => self.checkpoint_votes(),
                    (false, _) => {
                        let required = self.config.confirmations;
                        Confirmation::Blocks { depth, required }
                    }
                },
            }
        });
        pending.collect()
    }

    fn conflicting_payment(&self, request: RequestId) -> Option<Command> {
        let payment = self.volatile.mempool.iter().find(|it| it.id == request)?;
        let rival = confirmed_rival(self.durable, payment)?;
        (!self.config.skip_validation).then(|| rival.command())
    }
}

impl Miner<'_> {
    /// Returns the votes for the next checkpoint that is not yet justified.
    fn checkpoint_votes(&self) -> Confirmation {
        let tip = &self.durable.tip;
        let checkpoint = tip.checkpoint();
        let (height, votes) = if checkpoint.height > tip.finality.justified {
            (checkpoint.height, self.volatile.votes_for(checkpoint).len())
        } else {
            (checkpoint.height + EPOCH_LENGTH, 0)
        };
        Confirmation::Checkpoint {
            height,
            votes,
            required: self.config.votes_needed(&tip.finality),
        }
    }
}

/// Returns the payments whose clients are waiting at this node.
fn waiting_payments(volatile: &Volatile) -> impl Iterator<Item = &Payment> {
    let mempool = volatile.mempool.iter();
    mempool.filter(|payment| volatile.pending_requests.contains(&payment.id))
}

impl Nakamoto {
    /// Returns a node's share of the total mining power, in percent.
    pub(super) fn mining_share(&self, node: NodeId) -> u32 {
        let (numerator, denominator) = self.hash_power(node);
        numerator * 100 / denominator
    }
}
