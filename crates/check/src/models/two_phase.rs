//! Two-phase commit as specified by Gray and Lamport ("Consensus on Transaction Commit", 2006).
//!
//! Resource managers (RMs) prepare or abort on their own. The transaction manager (TM) commits once
//! all have prepared, and may abort at any time before. Sent messages form a set that only grows,
//! so each can be received any number of times.

use quorate_protocol_api::PropertyId;

use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::symmetry::Symmetric;
use crate::model_checker::{Model, PropertyBits, SuccessorSink};

/// The maximum number of resource managers, so that a set of them fits in a `u32`.
pub const MAX_RMS: u8 = 30;

#[derive(Clone, Debug)]
pub struct TwoPhase {
    /// The number of resource managers.
    rms: u8,
    fingerprinter: Fingerprinter,
    /// The state that was last passed to `Model::load`.
    current: State,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum RmState {
    #[default]
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum TmDecision {
    #[default]
    None,
    Commit,
    Abort,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct State {
    managers: [RmState; MAX_RMS as usize],
    /// The TM's decision. It also stands for the Commit and Abort messages, which are sent exactly
    /// when the TM decides.
    decision: TmDecision,
    /// A bit for each RM that has sent Prepared.
    sent_prepared: u32,
    /// A bit for each RM whose Prepared message the TM has received.
    tm_prepared: u32,
}

/// The actions of the specification. The argument is the RM's index.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TwoPhaseAction {
    TmCommit,
    TmAbort,
    TmRcvPrepared(u8),
    RmPrepare(u8),
    RmChooseToAbort(u8),
    RmRcvCommitMsg(u8),
    RmRcvAbortMsg(u8),
}

impl TwoPhase {
    pub fn new(rms: u8) -> TwoPhase {
        assert!(
            (1..=MAX_RMS).contains(&rms),
            "1 to {MAX_RMS} resource managers"
        );
        TwoPhase {
            rms,
            fingerprinter: Fingerprinter::new(0),
            current: State::default(),
        }
    }

    fn emit(
        &self,
        action: TwoPhaseAction,
        next: State,
        sink: &mut impl SuccessorSink<TwoPhaseAction>,
    ) {
        let fingerprint = self.fingerprinter.fingerprint(&next);
        sink.add(action, fingerprint, |bytes| self.write(&next, bytes));
    }

    /// Encodes the two bit sets in four bytes each, then the decision and each RM in one byte.
    fn write(&self, state: &State, bytes: &mut Vec<u8>) {
        bytes.extend_from_slice(&state.sent_prepared.to_le_bytes());
        bytes.extend_from_slice(&state.tm_prepared.to_le_bytes());
        bytes.push(match state.decision {
            TmDecision::None => 0,
            TmDecision::Commit => 1,
            TmDecision::Abort => 2,
        });
        let managers = &state.managers[..usize::from(self.rms)];
        bytes.extend(managers.iter().map(|manager| *manager as u8));
    }

    fn all_rms_are(&self, expected: RmState) -> bool {
        let mut managers = self.current.managers[..usize::from(self.rms)].iter();
        managers.all(|manager| *manager == expected)
    }
}

/// Resource managers are interchangeable, so sorting them yields a canonical state.
impl Symmetric for TwoPhase {
    fn representative(&mut self, state: &[u8], out: &mut Vec<u8>) -> Fingerprint {
        self.load(state);
        let current = self.current;
        let mut managers: Vec<(RmState, bool, bool)> = (0..usize::from(self.rms))
            .map(|rm| {
                let bit = |word: u32| word >> rm & 1 == 1;
                (
                    current.managers[rm],
                    bit(current.sent_prepared),
                    bit(current.tm_prepared),
                )
            })
            .collect();
        managers.sort_unstable_by_key(|(manager, sent_prepared, tm_prepared)| {
            (*manager as u8, *sent_prepared, *tm_prepared)
        });
        let mut next = State {
            decision: current.decision,
            ..State::default()
        };
        for (rm, (manager, sent_prepared, tm_prepared)) in managers.into_iter().enumerate() {
            next.managers[rm] = manager;
            next.sent_prepared |= u32::from(sent_prepared) << rm;
            next.tm_prepared |= u32::from(tm_prepared) << rm;
        }
        self.write(&next, out);
        self.fingerprinter.fingerprint(&next)
    }
}

impl Model for TwoPhase {
    type Transition = TwoPhaseAction;

    fn properties(&self) -> Vec<PropertyId> {
        vec![
            PropertyId::AtomicCommitment,
            PropertyId::AllAbort,
            PropertyId::AllCommit,
        ]
    }

    fn initial_states(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        let start = State::default();
        let mut bytes = Vec::new();
        self.write(&start, &mut bytes);
        vec![(self.fingerprinter.fingerprint(&start), bytes)]
    }

    fn load(&mut self, state: &[u8]) {
        let word = |from: usize| {
            let bytes: [u8; 4] = state[from..from + 4]
                .try_into()
                .expect("the slice has four bytes");
            u32::from_le_bytes(bytes)
        };
        let mut current = State {
            sent_prepared: word(0),
            tm_prepared: word(4),
            decision: [TmDecision::None, TmDecision::Commit, TmDecision::Abort]
                [usize::from(state[8])],
            ..State::default()
        };
        for (manager, byte) in current.managers.iter_mut().zip(&state[9..]) {
            *manager = [
                RmState::Working,
                RmState::Prepared,
                RmState::Committed,
                RmState::Aborted,
            ][usize::from(*byte)];
        }
        self.current = current;
    }

    fn evaluate(&mut self) -> PropertyBits {
        let managers = &self.current.managers[..usize::from(self.rms)];
        let inconsistent =
            managers.contains(&RmState::Aborted) && managers.contains(&RmState::Committed);
        // The indices follow the order of `properties`.
        PropertyBits::default()
            .with(0, !inconsistent)
            .with(1, self.all_rms_are(RmState::Aborted))
            .with(2, self.all_rms_are(RmState::Committed))
    }

    fn expand(&mut self, sink: &mut impl SuccessorSink<TwoPhaseAction>) {
        let current = self.current;
        let undecided = current.decision == TmDecision::None;
        let all_rms = (1u32 << self.rms) - 1;
        if undecided && current.tm_prepared == all_rms {
            let decision = TmDecision::Commit;
            self.emit(
                TwoPhaseAction::TmCommit,
                State {
                    decision,
                    ..current
                },
                sink,
            );
        }
        if undecided {
            let decision = TmDecision::Abort;
            self.emit(
                TwoPhaseAction::TmAbort,
                State {
                    decision,
                    ..current
                },
                sink,
            );
        }
        for rm in 0..self.rms {
            let with_rm_state = |manager: RmState| {
                let mut next = current;
                next.managers[usize::from(rm)] = manager;
                next
            };
            if undecided && current.sent_prepared >> rm & 1 == 1 {
                let tm_prepared = current.tm_prepared | 1 << rm;
                self.emit(
                    TwoPhaseAction::TmRcvPrepared(rm),
                    State {
                        tm_prepared,
                        ..current
                    },
                    sink,
                );
            }
            if current.managers[usize::from(rm)] == RmState::Working {
                let sent_prepared = current.sent_prepared | 1 << rm;
                let next = State {
                    sent_prepared,
                    ..with_rm_state(RmState::Prepared)
                };
                self.emit(TwoPhaseAction::RmPrepare(rm), next, sink);
                self.emit(
                    TwoPhaseAction::RmChooseToAbort(rm),
                    with_rm_state(RmState::Aborted),
                    sink,
                );
            }
            match current.decision {
                TmDecision::Commit => {
                    self.emit(
                        TwoPhaseAction::RmRcvCommitMsg(rm),
                        with_rm_state(RmState::Committed),
                        sink,
                    );
                }
                TmDecision::Abort => {
                    self.emit(
                        TwoPhaseAction::RmRcvAbortMsg(rm),
                        with_rm_state(RmState::Aborted),
                        sink,
                    );
                }
                TmDecision::None => {}
            }
        }
    }

    fn evaluate_liveness(&mut self) -> PropertyBits {
        PropertyBits::default()
    }
}
