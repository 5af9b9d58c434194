//! Successor generation for the cluster model.
//!
//! An *actor* is a node or a client. Actor states, messages, history variables and fault states are
//! all referred to by their interned `u32` ids.

use quorate_core::ids::NodeId;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::budget::BudgetKind;
use smallvec::SmallVec;

use super::budgets::FaultState;
use super::clients::ClientModel;
use super::global_state::Successor;
use super::local::LocalState;
use super::transition_cache::{
    ADMIN, CachedTransition, EQUIVOCATE, INVOKE, KILL, LOSE_DISK, PAUSE, RESTART, RESUME, RETRY,
    TICK, timer_event,
};
use super::{Cluster, Transition};
use crate::model_checker::SuccessorSink;
use crate::model_checker::fingerprint::Fingerprint;

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Emits every successor of the state that was last passed to `Model::load`.
    pub(super) fn emit_successors(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        self.is_quiescent = true;
        let has_cuts = !self
            .fault_states
            .resolve(self.current.faults)
            .cuts
            .is_empty();
        for index in 0..self.current.in_flight.len() {
            let (message_id, _) = self.current.in_flight[index];
            if has_cuts && self.is_cut_off(message_id) {
                continue;
            }
            let actor = self.cache.receivers[message_id as usize];
            let cached_step = self
                .cache
                .get(self.current.actors[usize::from(actor)], message_id);
            if !cached_step.is_no_op {
                self.emit_actor_step(
                    Transition::Deliver(message_id),
                    actor,
                    cached_step,
                    None,
                    sink,
                );
            }
        }
        for actor in 0..self.cache.actor_count() {
            self.emit_local_events(actor, sink);
        }
        for index in 0..self.current.in_flight.len() {
            let (message_id, _) = self.current.in_flight[index];
            if let Some(faults) = self.spend(BudgetKind::Drop) {
                self.emit_network_fault(Transition::Drop(message_id), faults, sink);
            }
            if let Some(faults) = self.spend(BudgetKind::Duplicate) {
                self.emit_network_fault(Transition::Duplicate(message_id), faults, sink);
            }
        }
        self.emit_admin_commands(sink);
        self.emit_cuts(sink);
        self.emit_ticks(sink);
        if has_cuts {
            self.emit_heal(sink);
        }
    }

    fn may_be_withheld(&self, transition: Transition) -> bool {
        match (transition, self.withholding_node) {
            (Transition::Deliver(id), Some(node)) => {
                self.cache.envelopes.resolve(id).from == node.into()
            }
            _ => false,
        }
    }

    fn is_cut_off(&self, message_id: u32) -> bool {
        let envelope = self.cache.envelopes.resolve(message_id);
        let faults = self.fault_states.resolve(self.current.faults);
        faults.is_cut(envelope.from, envelope.to)
    }

    /// Emits the successors for an actor's local events: timers, faults and client requests.
    fn emit_local_events(&mut self, actor: u8, sink: &mut impl SuccessorSink<Transition>) {
        let state_id = self.current.actors[usize::from(actor)];
        let mut local_events: SmallVec<(u32, Option<BudgetKind>), 8> = SmallVec::new();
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
                                let timer_id =
                                    self.cache.timers.intern(armed.timer.clone(), fingerprinter);
                                (timer_event(timer_id, twin_index), Some(BudgetKind::Timeout))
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
            let cached_step = self.cache.get(state_id, event);
            if !cached_step.is_no_op {
                self.emit_actor_step(
                    Transition::Event(actor, event),
                    actor,
                    cached_step,
                    faults,
                    sink,
                );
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
            let cached_step = self.cache.get(state_id, event);
            if cached_step.is_no_op {
                continue; // has no effect now, but may have one later
            }
            if let Some(faults) = self.spend_on(BudgetKind::Admin, faults) {
                let transition = Transition::Event(node.0, event);
                self.emit_actor_step(transition, node.0, cached_step, Some(faults), sink);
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

    /// Emits the successor without cut links, if the loaded state is the initial one.
    fn emit_heal(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        let initial = self.initial_state.as_ref().map(|state| state.fingerprint);
        if self.may_heal && initial == Some(self.current.fingerprint) {
            let healed = self
                .fault_states
                .intern(FaultState::default(), &self.cache.fingerprinter);
            self.emit_network_fault(Transition::Heal, healed, sink);
        }
    }

    /// Emits the successors in which time advances on all clocks, or on all but one.
    fn emit_ticks(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        if self.cache.tick.is_none() || self.budgets.get(BudgetKind::Tick) == 0 {
            return;
        }
        let node_count = self.cache.protocol.size();
        for lagging in std::iter::once(None).chain((0..node_count).map(Some)) {
            let Some(ticked) = self.spend(BudgetKind::Tick) else {
                return;
            };
            let faults = match lagging {
                None => Some(ticked),
                Some(_) => {
                    self.spend_on(BudgetKind::Skew, self.fault_states.resolve(ticked).clone())
                }
            };
            let Some(faults) = faults else { continue };
            let mut fingerprint = self
                .current
                .fingerprint
                .wrapping_add(self.fault_delta(faults));
            let mut actors: SmallVec<(u8, u32), 16> = SmallVec::new();
            for actor in (0..node_count).filter(|actor| Some(*actor) != lagging) {
                let cached_step = self
                    .cache
                    .get(self.current.actors[usize::from(actor)], TICK);
                fingerprint = fingerprint.wrapping_add(cached_step.fingerprint_delta);
                actors.push((actor, cached_step.next_state));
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
        cached_step: CachedTransition,
        faults: Option<u32>,
        sink: &mut impl SuccessorSink<Transition>,
    ) {
        let mut fingerprint = self
            .current
            .fingerprint
            .wrapping_add(cached_step.fingerprint_delta);
        let mut history = self.current.history;
        if let Some(events) = cached_step.events {
            history = self.update_history(history, events);
            let previous = self.histories.fingerprint(self.current.history);
            fingerprint = fingerprint
                .wrapping_add(self.histories.fingerprint(history))
                .wrapping_sub(previous);
        }
        // A step that draws on no budget happens by itself, unless a Byzantine node can prevent it.
        self.is_quiescent &= faults.is_some() || self.may_be_withheld(transition);
        let faults = faults.unwrap_or(self.current.faults);
        fingerprint = fingerprint.wrapping_add(self.fault_delta(faults));
        let next = Successor {
            parent: &self.current,
            actors: &[(actor, cached_step.next_state)],
            history,
            faults,
            consumed: match transition {
                Transition::Deliver(message_id) => Some(message_id),
                _ => None,
            },
            sent: self.cache.sends(&cached_step),
        };
        sink.add(transition, fingerprint, |bytes| next.write(bytes));
    }

    /// Emits a successor in which no actor steps: a message is dropped or duplicated, or links are
    /// cut or healed.
    fn emit_network_fault(
        &mut self,
        transition: Transition,
        faults: u32,
        sink: &mut impl SuccessorSink<Transition>,
    ) {
        let fingerprint = |message_id| self.cache.envelopes.fingerprint(message_id);
        let (consumed, sent, fingerprint) = match transition {
            Transition::Drop(message_id) => (
                Some(message_id),
                None,
                self.current
                    .fingerprint
                    .wrapping_sub(fingerprint(message_id)),
            ),
            Transition::Duplicate(message_id) => (
                None,
                Some(message_id),
                self.current
                    .fingerprint
                    .wrapping_add(fingerprint(message_id)),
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
        let mut updated = self.histories.resolve(history).clone();
        for event in self.cache.event_lists.resolve(events) {
            updated.apply(&self.cache.protocol, *event);
        }
        let updated = self.histories.intern(updated, &self.cache.fingerprinter);
        self.history_updates.insert(history, events, updated);
        updated
    }
}
