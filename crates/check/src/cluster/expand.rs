//! Successor generation and state encoding for the cluster model.

use quorate_core::ids::NodeId;
use quorate_protocols::Protocol;
use smallvec::SmallVec;

use super::budgets::{BudgetKind, FaultState};
use super::clients::ClientModel;
use super::local::LocalState;
use super::transition_cache::{
    ADMIN, CachedTransition, EQUIVOCATE, INVOKE, KILL, LOSE_DISK, PAUSE, RESTART, RESUME, RETRY,
    TICK, timer_event,
};
use super::{Cluster, GlobalState, Transition};
use crate::model_checker::SuccessorSink;
use crate::model_checker::fingerprint::Fingerprint;
use crate::model_checker::frontier::write_varint;

impl GlobalState {
    pub(super) fn write(&self, bytes: &mut Vec<u8>) {
        write_header(&self.actors, self.history, self.faults, bytes);
        write_messages(&self.in_flight, bytes);
    }
}

/// A successor, represented as a delta from its parent so that it is only encoded if it is new.
struct Successor<'a> {
    parent: &'a GlobalState,
    /// The changed actors, as `(actor index, state id)`.
    actors: &'a [(u8, u32)],
    history: u32,
    faults: u32,
    /// The message that was delivered or dropped.
    consumed: Option<u32>,
    sent: &'a [u32],
}

impl Successor<'_> {
    fn write(&self, bytes: &mut Vec<u8>) {
        let mut actors: SmallVec<[u32; 16]> = SmallVec::from_slice(&self.parent.actors);
        for &(actor, state_id) in self.actors {
            actors[usize::from(actor)] = state_id;
        }
        write_header(&actors, self.history, self.faults, bytes);
        let mut in_flight: SmallVec<[(u32, u32); 48]> =
            SmallVec::from_slice(&self.parent.in_flight);
        let find = |in_flight: &[(u32, u32)], id| {
            in_flight.binary_search_by_key(&id, |entry: &(u32, u32)| entry.0)
        };
        if let Some(consumed) = self.consumed {
            let index = find(&in_flight, consumed).expect("the consumed message is in flight");
            in_flight[index].1 -= 1;
            if in_flight[index].1 == 0 {
                in_flight.remove(index);
            }
        }
        for &sent in self.sent {
            match find(&in_flight, sent) {
                Ok(index) => in_flight[index].1 += 1,
                Err(index) => in_flight.insert(index, (sent, 1)),
            }
        }
        write_messages(&in_flight, bytes);
    }
}

fn write_header(actors: &[u32], history: u32, faults: u32, bytes: &mut Vec<u8>) {
    for &state_id in actors {
        write_varint(state_id, bytes);
    }
    write_varint(history, bytes);
    write_varint(faults, bytes);
}

/// Encodes each message id as the delta from the previous one. The lowest bit is set if a count
/// follows.
fn write_messages(in_flight: &[(u32, u32)], bytes: &mut Vec<u8>) {
    let mut previous = 0;
    for &(id, count) in in_flight {
        write_varint((id - previous) << 1 | u32::from(count > 1), bytes);
        if count > 1 {
            write_varint(count, bytes);
        }
        previous = id;
    }
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Emits every successor of the loaded state.
    pub(super) fn emit_successors(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        let has_cuts = !self
            .fault_states
            .resolve(self.current.faults)
            .cuts
            .is_empty();
        for index in 0..self.current.in_flight.len() {
            let (id, _) = self.current.in_flight[index];
            if has_cuts && self.is_cut_off(id) {
                continue;
            }
            let actor = self.cache.receivers[id as usize];
            let effect = self.cache.get(self.current.actors[usize::from(actor)], id);
            if !effect.is_no_op {
                self.emit_actor_step(Transition::Deliver(id), actor, effect, None, sink);
            }
        }
        for actor in 0..self.cache.actor_count() {
            self.emit_local_events(actor, sink);
        }
        for index in 0..self.current.in_flight.len() {
            let (id, _) = self.current.in_flight[index];
            if let Some(faults) = self.spend(BudgetKind::Drop) {
                self.emit_network_fault(Transition::Drop(id), faults, sink);
            }
            if let Some(faults) = self.spend(BudgetKind::Duplicate) {
                self.emit_network_fault(Transition::Duplicate(id), faults, sink);
            }
        }
        self.emit_admin_commands(sink);
        self.emit_cuts(sink);
        self.emit_ticks(sink);
    }

    fn is_cut_off(&self, id: u32) -> bool {
        let envelope = self.cache.envelopes.resolve(id);
        let faults = self.fault_states.resolve(self.current.faults);
        faults.is_cut(envelope.from, envelope.to)
    }

    /// Emits the successors for an actor's local events: timers, faults and client requests.
    fn emit_local_events(&mut self, actor: u8, sink: &mut impl SuccessorSink<Transition>) {
        let state_id = self.current.actors[usize::from(actor)];
        let mut local_events: SmallVec<[(u32, Option<BudgetKind>); 8]> = SmallVec::new();
        match &self.cache.actor_states.resolve(state_id).local {
            LocalState::Client(client) => {
                if self.cache.clients.can_invoke(client) {
                    local_events.push((INVOKE, None));
                }
                if self.cache.clients.is_waiting(client) {
                    local_events.push((RETRY, Some(BudgetKind::Retry)));
                }
            }
            LocalState::Node(node) => match &node.running {
                None => {
                    local_events.push((RESTART, Some(BudgetKind::Restart)));
                    local_events.push((LOSE_DISK, Some(BudgetKind::LoseDisk)));
                }
                Some(running) => {
                    let can_fail = !self.cache.protocol.is_external_service(NodeId(actor));
                    if running.paused {
                        local_events.push((RESUME, None));
                    } else {
                        for twin_index in 0..node.twin_count() {
                            let timers = node
                                .twin(twin_index)
                                .running
                                .iter()
                                .flat_map(|running| &running.timers);
                            let expired = timers.filter(|armed| armed.ticks_left == 0);
                            local_events.extend(expired.map(|armed| {
                                let fingerprinter = &self.cache.fingerprinter;
                                let id = self.cache.timers.intern(armed.timer, fingerprinter);
                                (timer_event(id, twin_index), Some(BudgetKind::Timeout))
                            }));
                        }
                        local_events.extend(can_fail.then_some((PAUSE, Some(BudgetKind::Pause))));
                    }
                    local_events.extend(can_fail.then_some((KILL, Some(BudgetKind::Kill))));
                    local_events
                        .extend(can_fail.then_some((LOSE_DISK, Some(BudgetKind::LoseDisk))));
                    if can_fail
                        && node.twin_count() == 1
                        && self.budgets.get(BudgetKind::Byzantine) > 0
                    {
                        let peer_sets = self.cache.twin_peer_sets[usize::from(actor)].len() as u32;
                        local_events.extend(
                            (0..peer_sets).map(|peer_set| {
                                (EQUIVOCATE + peer_set, Some(BudgetKind::Byzantine))
                            }),
                        );
                    }
                }
            },
        }
        for (event, kind) in local_events {
            let faults = match kind {
                None => None,
                Some(kind) => match self.spend(kind) {
                    Some(faults) => Some(faults),
                    None => continue,
                },
            };
            let effect = self.cache.get(state_id, event);
            if !effect.is_no_op {
                self.emit_actor_step(Transition::Event(actor, event), actor, effect, faults, sink);
            }
        }
    }

    /// Emits a successor for each admin command that has not been issued and would have an effect.
    fn emit_admin_commands(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        for command_index in 0..self.cache.admin_commands.len() {
            let mut faults = self.fault_states.resolve(self.current.faults).clone();
            if faults.issued_commands >> command_index & 1 == 1 {
                continue;
            }
            faults.issued_commands |= 1 << command_index;
            let (node, _) = self.cache.admin_commands[command_index];
            let state_id = self.current.actors[node.index()];
            let event = ADMIN + command_index as u32;
            let effect = self.cache.get(state_id, event);
            if effect.is_no_op {
                continue; // has no effect now, but may have one later
            }
            if let Some(faults) = self.spend_on(BudgetKind::Admin, faults) {
                let transition = Transition::Event(node.0, event);
                self.emit_actor_step(transition, node.0, effect, Some(faults), sink);
            }
        }
    }

    fn emit_cuts(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        if self.budgets.get(BudgetKind::Cut) == 0 {
            return;
        }
        let nodes = || (0..self.cache.protocol.size()).map(NodeId);
        let links: Vec<_> = nodes()
            .flat_map(|from| nodes().map(move |to| (from, to)))
            .filter(|(from, to)| from != to)
            .collect();
        for (from, to) in links {
            let faults = self.fault_states.resolve(self.current.faults).clone();
            if faults.is_cut(from.into(), to.into()) {
                continue;
            }
            if let Some(faults) = self.spend_on(BudgetKind::Cut, faults.with_cut(from, to)) {
                self.emit_network_fault(Transition::Cut(from.0, to.0), faults, sink);
            }
        }
    }

    /// Emits the successors in which time advances on all clocks, or on all but one.
    fn emit_ticks(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        if self.cache.tick.is_none() || self.budgets.get(BudgetKind::Tick) == 0 {
            return;
        }
        let n = self.cache.protocol.size();
        for lagging in std::iter::once(None).chain((0..n).map(Some)) {
            let faults = self.fault_states.resolve(self.current.faults).clone();
            let Some(spent) = faults.spent.spend(BudgetKind::Tick, &self.budgets) else {
                self.exhausted_budgets |= 1 << BudgetKind::Tick as u32;
                return;
            };
            let faults = FaultState { spent, ..faults };
            let faults = match lagging {
                None => Some(self.fault_states.intern(faults, &self.cache.fingerprinter)),
                Some(_) => self.spend_on(BudgetKind::Skew, faults),
            };
            let Some(faults) = faults else { continue };
            let mut fingerprint = self
                .current
                .fingerprint
                .wrapping_add(self.fault_delta(faults));
            let mut actors: SmallVec<[(u8, u32); 16]> = SmallVec::new();
            for actor in (0..n).filter(|actor| Some(*actor) != lagging) {
                let effect = self
                    .cache
                    .get(self.current.actors[usize::from(actor)], TICK);
                fingerprint = fingerprint.wrapping_add(effect.fingerprint_delta);
                actors.push((actor, effect.next_state));
            }
            let next = Successor {
                parent: &self.current,
                actors: &actors,
                history: self.current.history,
                faults,
                consumed: None,
                sent: &[],
            };
            sink.add(Transition::Tick(lagging), fingerprint, |bytes| {
                next.write(bytes);
            });
        }
    }

    /// Returns the id of the fault state after spending one unit, or `None` if the budget is
    /// exhausted.
    fn spend(&mut self, kind: BudgetKind) -> Option<u32> {
        // Hot path: the budget is usually exhausted, so check before cloning.
        if self
            .fault_states
            .resolve(self.current.faults)
            .spent
            .get(kind)
            >= self.budgets.get(kind)
        {
            self.exhausted_budgets |= 1 << kind as u32;
            return None;
        }
        self.spend_on(kind, self.fault_states.resolve(self.current.faults).clone())
    }

    /// Like [`Self::spend`], but starts from the given fault state.
    fn spend_on(&mut self, kind: BudgetKind, faults: FaultState) -> Option<u32> {
        match faults.spent.spend(kind, &self.budgets) {
            Some(spent) => {
                let faults = FaultState { spent, ..faults };
                Some(self.fault_states.intern(faults, &self.cache.fingerprinter))
            }
            None => {
                self.exhausted_budgets |= 1 << kind as u32;
                None
            }
        }
    }

    /// Emits the successor in which `actor` takes a cached transition.
    fn emit_actor_step(
        &mut self,
        transition: Transition,
        actor: u8,
        effect: CachedTransition,
        faults: Option<u32>,
        sink: &mut impl SuccessorSink<Transition>,
    ) {
        let mut fingerprint = self
            .current
            .fingerprint
            .wrapping_add(effect.fingerprint_delta);
        let mut history = self.current.history;
        if let Some(events) = effect.events {
            history = self.update_history(history, events);
            let previous = self.histories.fingerprint(self.current.history);
            fingerprint = fingerprint
                .wrapping_add(self.histories.fingerprint(history))
                .wrapping_sub(previous);
        }
        let faults = faults.unwrap_or(self.current.faults);
        fingerprint = fingerprint.wrapping_add(self.fault_delta(faults));
        let next = Successor {
            parent: &self.current,
            actors: &[(actor, effect.next_state)],
            history,
            faults,
            consumed: match transition {
                Transition::Deliver(id) => Some(id),
                _ => None,
            },
            sent: self.cache.sends(&effect),
        };
        sink.add(transition, fingerprint, |bytes| next.write(bytes));
    }

    /// Emits a successor in which no actor steps: a message is dropped or duplicated, or a link is
    /// cut.
    fn emit_network_fault(
        &mut self,
        transition: Transition,
        faults: u32,
        sink: &mut impl SuccessorSink<Transition>,
    ) {
        let fingerprint = |id| self.cache.envelopes.fingerprint(id);
        let (consumed, sent, fingerprint) = match transition {
            Transition::Drop(id) => (
                Some(id),
                None,
                self.current.fingerprint.wrapping_sub(fingerprint(id)),
            ),
            Transition::Duplicate(id) => (
                None,
                Some(id),
                self.current.fingerprint.wrapping_add(fingerprint(id)),
            ),
            _ => (None, None, self.current.fingerprint),
        };
        let next = Successor {
            parent: &self.current,
            actors: &[],
            history: self.current.history,
            faults,
            consumed,
            sent: sent.as_slice(),
        };
        sink.add(
            transition,
            fingerprint.wrapping_add(self.fault_delta(faults)),
            |bytes| {
                next.write(bytes);
            },
        );
    }

    /// Returns the change to the fingerprint from switching to the given fault state.
    fn fault_delta(&self, faults: u32) -> Fingerprint {
        if faults == self.current.faults {
            Fingerprint::default()
        } else {
            self.fault_states
                .fingerprint(faults)
                .wrapping_sub(self.fault_states.fingerprint(self.current.faults))
        }
    }

    /// Applies an interned event list to interned history variables, with caching.
    pub(super) fn update_history(&mut self, history: u32, events: u32) -> u32 {
        if let Some(cached) = self.history_updates.get(history, events) {
            return cached;
        }
        let mut after = self.histories.resolve(history).clone();
        for event in self.cache.event_lists.resolve(events) {
            after.apply(*event);
        }
        let after = self.histories.intern(after, &self.cache.fingerprinter);
        self.history_updates.insert(history, events, after);
        after
    }
}
