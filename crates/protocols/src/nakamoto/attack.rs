//! What a node can do that has work to spend and keeps blocks to itself.

use std::rc::Rc;

use quorate_core::ids::CLIENTS_MAX;
use quorate_core::op::RequestId;

use super::{Block, Chain, Message, Payment};
use crate::Turn;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Attack {
    None,
    /// Lets a payment be made and builds a chain without it, in which the coin is its own. It shows it
    /// once the payment counts as done and its own chain is longer.
    DoubleSpend,
    /// Shows its blocks only when others catch up, so that their work is in vain (Eyal and Sirer, 2014).
    Withhold,
}

/// A chain that the others do not know.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Secret {
    pub tip: Rc<Block>,
    /// The payment that is to go, and the one instead.
    pub theft: Option<(RequestId, Payment)>,
    /// The others know it by now, and have one that is as long. The next block decides.
    pub shown: bool,
}

/// An attacker that is so many blocks behind gives up.
pub const HOPELESS: u32 = 12;

impl Turn<'_, Chain> {
    /// A payment is about to be made: from here on there are to be two chains.
    pub(super) fn begin_to_steal(&mut self, payment: Payment) {
        let steals = self.config.attack == Attack::DoubleSpend;
        let tip = &self.durable.tip;
        let is_mine = self.config.attacker() == Some(self.me);
        if !steals || !is_mine || self.volatile.secret.is_some() || !tip.takes(&payment) {
            return;
        }
        let mut instead = payment;
        instead.id.client.0 += CLIENTS_MAX;
        instead.value = 0;
        self.volatile.secret = Some(Secret {
            tip: tip.clone(),
            theft: Some((payment.id, instead)),
            shown: false,
        });
    }

    /// Whether the block that was found is for a chain of its own.
    pub(super) fn found_in_secret(&mut self) -> bool {
        let withholds = self.config.attack == Attack::Withhold;
        let is_mine = self.config.attacker() == Some(self.me);
        let secret = match self.volatile.secret.take() {
            None if withholds && is_mine => Secret {
                tip: self.durable.tip.clone(),
                theft: None,
                shown: false,
            },
            None => return false,
            Some(secret) => secret,
        };
        let theft = secret.theft.map(|(_, instead)| instead);
        let mut payments = theft.iter().chain(&self.volatile.heard);
        let payment = payments.find(|payment| secret.tip.takes(payment)).copied();
        let tip = self.next_block(&secret.tip, payment);
        if secret.shown {
            self.publish(tip);
        } else {
            self.volatile.secret = Some(Secret { tip, ..secret });
            self.show_if_ahead();
        }
        true
    }

    /// The chain that all know has grown.
    pub(super) fn others_found(&mut self) {
        let Some(secret) = &mut self.volatile.secret else {
            return;
        };
        let (ours, theirs) = (secret.tip.height, self.durable.tip.height);
        if secret.theft.is_some() {
            if theirs >= ours + HOPELESS {
                self.volatile.secret = None;
            }
            return self.show_if_ahead();
        }
        if ours < theirs {
            self.volatile.secret = None;
        } else if ours == theirs {
            secret.shown = true;
            let message = Message::Chain(secret.tip.clone());
            self.out.broadcast(self.me, self.config.nodes, &message);
        } else if ours == theirs + 1 {
            let tip = secret.tip.clone();
            self.volatile.secret = None;
            self.publish(tip);
        }
    }

    /// The goods are handed over, and the payment can go.
    fn show_if_ahead(&mut self) {
        let tip = &self.durable.tip;
        let ready = self.volatile.secret.take_if(|secret| {
            let paid = secret.theft.and_then(|(payment, _)| tip.place_of(payment));
            let is_done = paid.is_some_and(|height| height <= self.durable.done);
            is_done && secret.tip.height > tip.height
        });
        if let Some(secret) = ready {
            self.publish(secret.tip);
        }
    }
}
