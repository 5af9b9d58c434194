//! The first stage of a probe, which is quick enough to run without time slices.

use quorate_check::progress::Exemption;
use quorate_core::ids::NodeSet;
use quorate_protocol_api::Protocol;

use super::{Diagnosis, OutOfBudget, Probe, ProbeCacheKey};
use crate::Run;

/// Limits the simulation of the first stage. The limit on events is this number
/// divided by the number of nodes, because events cost more in a large cluster.
const MAX_FIRST_STAGE_WORK: u64 = 400_000;

impl Run {
    /// Finds out whether faults keep the oldest pending request from being answered. The result has
    /// only `request`, `blocked`, `stranded` and `blocker`.
    ///
    /// Unlike a full diagnosis, it never blames a fault for a request that is owed a response. Such a
    /// request violates liveness if it gets none.
    pub fn first_stage(&self) -> Diagnosis {
        // Properties are evaluated after every event, and simulating again could change the result.
        let key = ProbeCacheKey {
            oldest_pending: self.oldest_pending_request(),
            ..self.probe_cache_key()
        };
        let mut memo = self.first_stage_memo.borrow_mut();
        memo.take_if(|(known, _)| *known != key);
        let (_, diagnosis) = memo.get_or_insert_with(|| (key, self.simulate_first_stage(key)));
        diagnosis.clone()
    }

    fn simulate_first_stage(&self, key: ProbeCacheKey) -> Diagnosis {
        let Some(oldest) = key.oldest_pending.filter(|_| !self.is_manual()) else {
            return Diagnosis::default();
        };
        let cursor = &self.cursor;
        let pending = cursor.world.clients[oldest.client.index()].client.pending;
        let diagnosis = match cursor.exemption_of(oldest.client) {
            Some(exemption) => Probe::new(self, key).first_stage(exemption),
            None => Diagnosis::default(),
        };
        Diagnosis {
            request: pending.map(|pending| pending.command),
            ..diagnosis
        }
    }
}

impl Probe {
    /// A request may be answered although it is owed no response, so this simulates it. If that takes too
    /// many events, the exemption decides.
    fn first_stage(mut self, exemption: Exemption) -> Diagnosis {
        self.budget = MAX_FIRST_STAGE_WORK / u64::from(self.world.protocol.size());
        if exemption == Exemption::TooFewChosen {
            return Diagnosis {
                stranded: true,
                ..Diagnosis::default()
            };
        }
        let connectivity = &self.connectivity;
        let serving = self.nodes_with_quorum(connectivity, connectivity.running);
        let by_quorum_rule = Diagnosis {
            blocked: serving.is_empty(),
            ..Diagnosis::default()
        };
        match self.answers_after(&[]) {
            Ok(true) => Diagnosis::default(),
            Ok(false) if !by_quorum_rule.blocked => self.blame_faults().unwrap_or(by_quorum_rule),
            Ok(false) | Err(OutOfBudget) => by_quorum_rule,
        }
    }

    /// Explains why a request is not answered although some nodes are connected to a quorum. If no repair
    /// helps either, the faults are not the cause.
    fn blame_faults(&mut self) -> Result<Diagnosis, OutOfBudget> {
        let blocker = self.find_blocker()?;
        let all_nodes = NodeSet::all(self.world.protocol.size());
        let stopped = all_nodes.difference(self.connectivity.running);
        let (_, repair_all) = self.combined_repair(true, stopped, stopped);
        Ok(Diagnosis {
            blocked: blocker.is_some() || self.answers_after(&repair_all)?,
            blocker,
            ..Diagnosis::default()
        })
    }
}
