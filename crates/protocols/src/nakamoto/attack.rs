//! Attacks by a miner that keeps a private fork: double spending and selfish mining.

use std::rc::Rc;

use quorate_core::ids::CLIENTS_MAX;
use quorate_core::op::RequestId;

use super::{Block, Chain, Message, Payment};
use crate::Turn;

/// The attacker's strategy.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Attack {
    None,
    /// Mines a private fork in which a payment's coin goes to the attacker instead, and publishes
    /// it once the payment is confirmed and the fork is longer than the public chain.
    DoubleSpend,
    /// Selfish mining: withholds blocks until the honest miners catch up, wasting their work (Eyal
    /// and Sirer, 2014).
    Withhold,
}

/// A branch that the attacker mines in private.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Secret {
    pub tip: Rc<Block>,
    /// For a double spend, the request to revert and the conflicting payment that replaces it.
    pub theft: Option<(RequestId, Payment)>,
    /// The fork has been published and ties with the honest chain. The next block breaks the tie.
    pub shown: bool,
}

/// A double-spend attacker gives up when it falls this many blocks behind.
pub const HOPELESS: u32 = 12;

impl Turn<'_, Chain> {
    /// Starts a private fork that will conflict with `payment`, if this node is an idle
    /// double-spend attacker.
    pub(super) fn begin_to_steal(&mut self, payment: Payment) {
        let steals = self.config.attack == Attack::DoubleSpend;
        let tip = &self.durable.tip;
        let is_mine = self.config.attacker() == Some(self.me);
        if !steals || !is_mine || self.volatile.secret.is_some() || !tip.takes(&payment) {
            return;
        }
        let mut instead = payment;
        // Give the conflicting payment a request id that no real client can have.
        instead.id.client.0 += CLIENTS_MAX;
        instead.value = 0;
        self.volatile.secret = Some(Secret {
            tip: tip.clone(),
            theft: Some((payment.id, instead)),
            shown: false,
        });
    }

    /// Adds a newly found block to the private fork. Returns `false` if this node is mining on the
    /// public chain.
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

    /// Reacts to the growth of the public chain by publishing, keeping or abandoning the private
    /// fork.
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

    /// Publishes a double-spend fork once the victim's payment is confirmed and the fork is longer
    /// than the public chain.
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
