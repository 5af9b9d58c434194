//! The variables and message fields of Nakamoto consensus.

use quorate_core::ids::NodeId;
use quorate_core::msg;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, entry_item, stored_values};

use super::{Block, Durable, Message, Nakamoto, Payment, Volatile};

impl ListFields for Nakamoto {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let tip = &durable.tip;
        let block_item = |block: &Block| {
            let miner = msg!("blockchain.mined_by", node = block.miner);
            entry_item(block.height, block.log_command().command, miner)
        };
        let mut chain: Vec<_> = tip.ancestors_above(0).map(block_item).collect();
        chain.reverse();
        let coins = stored_values(|key| tip.coin(key).map(|coin| coin.value));
        let mut fields = fields! {
            "chain": "blockchain.field.chain" => chain,
            "UTXO set": "blockchain.field.coins" => coins,
        };
        fields.extend(if self.finality {
            fields! {
                "justified": "blockchain.field.justified" => tip.finality.justified,
                "finalized": "blockchain.field.finalized" => durable.confirmed_height,
            }
        } else {
            fields! { "confirmed": "blockchain.field.confirmed" => durable.confirmed_height }
        });
        fields
    }

    fn volatile_fields(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> Vec<InspectorField> {
        let unmined = volatile
            .mempool
            .iter()
            .filter(|payment| durable.tip.accepts(payment));
        let mut fields = fields! {
            "mempool": "blockchain.field.mempool" => unmined.copied().map(Payment::command).collect::<Vec<_>>(),
            "hash power": "blockchain.field.share" => format!("{}%", self.mining_share(me)),
        };
        if self.finality {
            fields.extend(fields! { "slashed": "blockchain.field.slashed" => volatile.slashed });
        }
        if let Some(fork) = &volatile.private_fork {
            fields.extend(
                fields! { "private fork": "blockchain.field.private_fork" => fork.tip.height },
            );
        }
        fields
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Payment(payment) => fields! {
                "transaction": "blockchain.field.transaction" => payment.command(),
            },
            Message::Chain(tip) | Message::BetterChain(tip) => fields! {
                "height": "blockchain.field.height" => tip.height,
                "miner": "blockchain.field.miner" => tip.miner,
                "transaction": "blockchain.field.transaction" => tip.payment.map(Payment::command),
            },
            Message::Vote(target) => fields! {
                "source": "blockchain.field.justified" => target.finality.justified,
                "target": "blockchain.field.target" => target.height,
            },
        }
    }
}
