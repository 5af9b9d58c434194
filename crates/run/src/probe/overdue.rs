//! Finds out whether an unreachable node or a slow network is the reason why a request is overdue.
//!
//! The client may need that node, for example because it is the leader, and a slow link may not matter at
//! all. Only the protocol knows, so this simulates the request on a copy of the world without the obstacle.

use quorate_check::progress::Exemption;
use quorate_core::ids::{Endpoint, NodeSet};
use quorate_core::op::RequestId;
use quorate_protocol_api::Protocol as _;
use quorate_sim::observer::NoopObserver;

use super::candidates::heal;
use super::first_stage::MAX_FIRST_STAGE_WORK;
use crate::timing::FAST_DELAY;
use crate::{Cursor, Run};

impl Run {
    /// Returns why an overdue request is owed no response. An unreachable node is no excuse if reaching it
    /// would not help.
    pub(crate) fn exemption_of_overdue(&self, id: RequestId) -> Option<Exemption> {
        let exemption = self.cursor.exemption_of(id.client)?;
        let hangs_anyway = || {
            let key = self.probe_key_for(Some(id));
            self.client_links_memo.get_or_simulate(key, || {
                self.hangs_with_healed_client(self.cursor.clone(), id)
            })
        };
        let is_refuted = matches!(exemption, Exemption::Unreachable(_)) && hangs_anyway();
        (!is_refuted).then_some(exemption)
    }

    /// Returns the exemption that a slow network gives an overdue request. There is none if the request
    /// would stay unanswered on a fast network with the same nodes down.
    pub(crate) fn timing_exemption_of_overdue(&self, id: RequestId) -> Option<Exemption> {
        let exemption = self.timing_exemption()?;
        let hangs_on_fast_network = || {
            let mut cursor = self.cursor.clone();
            cursor.world.network.set_fixed_delay(FAST_DELAY);
            self.hangs_with_healed_client(cursor, id)
        };
        let key = self.probe_key_for(Some(id));
        let is_refuted = self.timing_exemption_at(FAST_DELAY).is_none()
            && self
                .fast_network_memo
                .get_or_simulate(key, hangs_on_fast_network);
        (!is_refuted).then_some(exemption)
    }

    /// Returns whether the request would be owed a response if its client's links were healed, and would
    /// still miss its deadline. Returns `false` if it takes too many events to find out.
    fn hangs_with_healed_client(&self, mut cursor: Cursor, id: RequestId) -> bool {
        let size = self.protocol.size();
        cursor.world.advance_to(cursor.at);
        cursor.world.stop_workload();
        for node in NodeSet::all(size).iter() {
            for action in heal(Endpoint::Client(id.client), node.into()) {
                // An action does not apply to a link that needs no repair.
                let _ = cursor.world.apply_action(action, &mut NoopObserver);
            }
        }
        if cursor.exemption_of(id.client).is_some() {
            return false;
        }
        let deadline = cursor.at.saturating_add(self.liveness_timeout());
        let world = &mut cursor.world;
        for _ in 0..MAX_FIRST_STAGE_WORK / u64::from(size) {
            let pending = world.clients[id.client.index()].client.pending;
            if pending.is_none_or(|pending| pending.id != id) {
                return false;
            }
            if world.next_event_time().is_none_or(|next| next > deadline) {
                return true;
            }
            world.step(&mut NoopObserver);
        }
        false
    }
}
