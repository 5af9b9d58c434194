//! Two-phase commit as specified by Gray and Lamport ("Consensus on Transaction Commit", 2006).
//!
//! Resource managers (RMs) prepare or abort on their own. The transaction manager (TM) commits once
//! all have prepared, and may abort at any time before. Sent messages form a set that only grows,
//! so each can be received any number of times.

use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::symmetry::Symmetric;
use crate::model_checker::{Holding, Model, Take};
use quorate_protocols::PropertyId;

/// The maximum number of resource managers, so that a set of them fits in a `u32`.
pub const RMS_MAX: u8 = 30;

#[derive(Clone, Debug)]
pub struct TwoPhase {
    rms: u8,
    printer: Fingerprinter,
    here: State,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum Manager {
    #[default]
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
enum Decision {
    #[default]
    None,
    Commit,
    Abort,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct State {
    managers: [Manager; RMS_MAX as usize],
    /// Also represents the Commit and Abort messages, which are sent exactly when the TM decides.
    decision: Decision,
    /// A bit for each RM that has sent Prepared.
    said: u32,
    /// A bit for each RM whose Prepared message the TM has received.
    heard: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Choice {
    /// The actions of the specification. The argument is the RM's index.
    Commit,
    Abort,
    HearPrepared(u8),
    Prepare(u8),
    ChooseToAbort(u8),
    HearCommit(u8),
    HearAbort(u8),
}

impl TwoPhase {
    pub fn new(rms: u8) -> TwoPhase {
        assert!(
            (1..=RMS_MAX).contains(&rms),
            "1 to {RMS_MAX} resource managers"
        );
        TwoPhase {
            rms,
            printer: Fingerprinter::new(0),
            here: State::default(),
        }
    }

    fn offer(&self, choice: Choice, next: State, take: &mut impl Take<Choice>) {
        let print = self.printer.of(&next);
        take.take(choice, print, |bytes| self.write(&next, bytes));
    }

    fn write(&self, state: &State, bytes: &mut Vec<u8>) {
        bytes.extend_from_slice(&state.said.to_le_bytes());
        bytes.extend_from_slice(&state.heard.to_le_bytes());
        bytes.push(match state.decision {
            Decision::None => 0,
            Decision::Commit => 1,
            Decision::Abort => 2,
        });
        let managers = &state.managers[..usize::from(self.rms)];
        bytes.extend(managers.iter().map(|manager| *manager as u8));
    }

    fn every(&self, wanted: Manager) -> bool {
        let mut managers = self.here.managers[..usize::from(self.rms)].iter();
        managers.all(|manager| *manager == wanted)
    }
}

/// Resource managers are interchangeable, so sorting them yields a canonical state.
impl Symmetric for TwoPhase {
    fn representative(&mut self, state: &[u8], to: &mut Vec<u8>) -> Fingerprint {
        self.look(state);
        let here = self.here;
        let mut managers: Vec<(Manager, bool, bool)> = (0..usize::from(self.rms))
            .map(|rm| {
                let bit = |word: u32| word >> rm & 1 == 1;
                (here.managers[rm], bit(here.said), bit(here.heard))
            })
            .collect();
        managers.sort_unstable_by_key(|(manager, said, heard)| (*manager as u8, *said, *heard));
        let mut next = State {
            decision: here.decision,
            ..State::default()
        };
        for (rm, (manager, said, heard)) in managers.into_iter().enumerate() {
            next.managers[rm] = manager;
            next.said |= u32::from(said) << rm;
            next.heard |= u32::from(heard) << rm;
        }
        self.write(&next, to);
        self.printer.of(&next)
    }
}

impl Model for TwoPhase {
    type Choice = Choice;

    fn promises(&self) -> Vec<PropertyId> {
        vec![
            PropertyId::Consistent,
            PropertyId::AllAbort,
            PropertyId::AllCommit,
        ]
    }

    fn start(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        let (start, mut bytes) = (State::default(), Vec::new());
        self.write(&start, &mut bytes);
        vec![(self.printer.of(&start), bytes)]
    }

    fn look(&mut self, state: &[u8]) {
        let word = |from: usize| {
            let bytes: [u8; 4] = state[from..from + 4]
                .try_into()
                .expect("the slice has four bytes");
            u32::from_le_bytes(bytes)
        };
        let mut here = State {
            said: word(0),
            heard: word(4),
            decision: [Decision::None, Decision::Commit, Decision::Abort][usize::from(state[8])],
            ..State::default()
        };
        for (manager, byte) in here.managers.iter_mut().zip(&state[9..]) {
            *manager = [
                Manager::Working,
                Manager::Prepared,
                Manager::Committed,
                Manager::Aborted,
            ][usize::from(*byte)];
        }
        self.here = here;
    }

    fn holding(&mut self) -> Holding {
        let managers = &self.here.managers[..usize::from(self.rms)];
        let split = managers.contains(&Manager::Aborted) && managers.contains(&Manager::Committed);
        Holding::default()
            .and(0, !split)
            .and(1, self.every(Manager::Aborted))
            .and(2, self.every(Manager::Committed))
    }

    fn expand(&mut self, take: &mut impl Take<Choice>) {
        let here = self.here;
        let undecided = here.decision == Decision::None;
        let everybody = (1u32 << self.rms) - 1;
        if undecided && here.heard == everybody {
            let decision = Decision::Commit;
            self.offer(Choice::Commit, State { decision, ..here }, take);
        }
        if undecided {
            let decision = Decision::Abort;
            self.offer(Choice::Abort, State { decision, ..here }, take);
        }
        for rm in 0..self.rms {
            let becomes = |manager: Manager| {
                let mut next = here;
                next.managers[usize::from(rm)] = manager;
                next
            };
            if undecided && here.said >> rm & 1 == 1 {
                let heard = here.heard | 1 << rm;
                self.offer(Choice::HearPrepared(rm), State { heard, ..here }, take);
            }
            if here.managers[usize::from(rm)] == Manager::Working {
                let said = here.said | 1 << rm;
                let next = State {
                    said,
                    ..becomes(Manager::Prepared)
                };
                self.offer(Choice::Prepare(rm), next, take);
                self.offer(Choice::ChooseToAbort(rm), becomes(Manager::Aborted), take);
            }
            match here.decision {
                Decision::Commit => {
                    self.offer(Choice::HearCommit(rm), becomes(Manager::Committed), take);
                }
                Decision::Abort => {
                    self.offer(Choice::HearAbort(rm), becomes(Manager::Aborted), take);
                }
                Decision::None => {}
            }
        }
    }

    fn holding_in_the_end(&mut self) -> Holding {
        Holding::default()
    }
}
