//! A second run beside the first: the same seed, network, clients and faults under another protocol,
//! other parameters or other rules. It has no history of its own: whatever is done is done to the
//! first run, and the second follows it in everything but its setup. Or it is another branch of the first.

use std::rc::Rc;

use quorate_core::ids::{ClientId, NodeSet};
use quorate_core::say;
use quorate_protocols::params::ParamValue;
use quorate_run::view_model::{BranchId, Moment, Stage};
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, catalog, permalink};

use crate::course::position::Learning;
use crate::share::url::Address;
use crate::{Intent, OnStage, Selection, Session, Side, ToastKind};

/// The second run.
pub struct Beside {
    pub stage: OnStage,
    /// The first run's revision that it followed last.
    followed: u64,
    /// It is another branch of the first run, which goes its own way.
    pub parted: Option<Parted>,
}

/// Another branch beside the one shown.
#[derive(Clone, PartialEq)]
pub struct Parted {
    pub lane: BranchId,
    /// Where the two part.
    pub moment: Moment,
}

/// Everything but the protocol's own setup, taken from another scenario.
fn under(setup: &Scenario, circumstances: &Scenario) -> Scenario {
    Scenario {
        protocol: setup.protocol.clone(),
        params: setup.params.clone(),
        broken_rules: setup.broken_rules.clone(),
        ..circumstances.clone()
    }
}

impl Session {
    /// Begins or ends comparing. The second run has one node more, so that there is something to see at once;
    /// any other difference can be chosen.
    pub(crate) fn compare(&mut self, on: bool) {
        self.stage.side = Side::First;
        self.stage.beside = None;
        if on {
            let setup = self.stage.run.scenario();
            let mut other = setup.clone();
            let nodes = self.stage.shown.stage.nodes.len() as u32 + 1;
            let nodes = ParamValue::Number(nodes);
            other.params.insert("nodes".to_owned(), nodes);
            let fits = quorate_run::spec_of(&other).is_ok();
            self.set_beside(if fits { &other } else { &setup });
            self.stage.side = Side::Second;
        }
    }

    /// Puts a run of this setup beside the first.
    pub(crate) fn set_beside(&mut self, setup: &Scenario) {
        if let Err(bad) = quorate_run::spec_of(setup) {
            self.stage.bad = Some(bad.after_change(&self.setup().params, &setup.params));
            return;
        }
        let scenario = under(setup, &self.stage.run.scenario());
        if self.put_beside(scenario, None) {
            self.stage.bad = None;
        }
    }

    /// Puts the run beside it that a file names.
    pub(crate) fn show_beside(&mut self, file: &ScenarioFile) {
        if let Some(setup) = file.beside.as_deref().and_then(catalog::named) {
            self.set_beside(&setup);
        }
    }

    /// Opens a run beside the first; false when it is refused, which is told.
    pub(crate) fn put_beside(&mut self, scenario: Scenario, parted: Option<Parted>) -> bool {
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(why) => {
                self.toasts.add(ToastKind::Refused, why, None);
                return false;
            }
        };
        self.stage.beside = Some(Box::new(Beside {
            stage: OnStage::new(Rc::new(scenario), run, Learning::default()),
            followed: 0,
            parted,
        }));
        self.follow();
        true
    }

    /// What a link says of the second run: its setup, since the rest is the first run's.
    pub(crate) fn beside_link(&self) -> Option<String> {
        // A link has no word for two branches side by side.
        let beside = self
            .stage
            .beside
            .as_ref()
            .filter(|it| it.parted.is_none())?;
        let setup = Scenario {
            plan: Vec::new(),
            ..(*beside.stage.base).clone()
        };
        Some(permalink::encode(&setup))
    }

    /// Opens the second run that a link asks for.
    pub(crate) fn open_beside(&mut self, address: &Address) {
        match address
            .beside
            .as_ref()
            .map(|setup| permalink::decode(setup))
        {
            Some(Ok(setup)) => self.set_beside(&setup),
            Some(Err(why)) => {
                let why = say!("toast.bad_link", why = why);
                self.toasts.add(ToastKind::Refused, why, None);
            }
            None => {}
        }
    }

    /// Brings the second run to where the first one is, and says what is new of it; true when anything
    /// is.
    pub(crate) fn follow(&mut self) -> bool {
        self.keep_up();
        let beside = self.stage.beside.as_mut();
        beside.is_some_and(|beside| beside.stage.refresh(self.clock).is_some())
    }

    /// Brings the second run to where the first one is.
    pub(crate) fn keep_up(&mut self) {
        let Some(beside) = &mut self.stage.beside else {
            return;
        };
        let first = &self.stage.run;
        let at = first.moment().at;
        if beside.parted.is_none() && beside.followed != first.revision() {
            beside.followed = first.revision();
            let scenario = under(&beside.stage.base, &first.scenario());
            if scenario != *beside.stage.base
                && let Ok(run) = quorate_run::open(&scenario)
            {
                beside.stage = OnStage::new(Rc::new(scenario), run, Learning::default());
            }
        }
        beside.stage.run.come_to(at);
    }

    /// The run that the panels are about.
    pub fn looked_at(&self) -> &OnStage {
        match (&self.stage.beside, self.stage.side) {
            (Some(beside), Side::Second) => &beside.stage,
            _ => &self.stage,
        }
    }

    /// What the settings change.
    pub fn setup(&self) -> Rc<Scenario> {
        self.looked_at().base.clone()
    }

    pub(crate) fn look_at(&mut self, side: Side, selection: Selection) {
        self.stage.side = side;
        self.stage.selection = selection;
    }

    /// An intent of the settings, meant for the side that they show.
    pub(crate) fn set_up(&mut self, side: Side, intent: Intent) {
        match (side, intent) {
            (Side::Second, Intent::Reopen(scenario)) => {
                let first = self.stage.run.scenario();
                let shared = under(&first, &scenario);
                let same = (shared.seed, shared.network, shared.clients)
                    == (first.seed, first.network, first.clients);
                if !same {
                    // Chance, network and clients are the same on both sides.
                    self.reopen(Rc::new(shared));
                }
                self.set_beside(&scenario);
                self.stage.side = Side::Second;
            }
            (Side::Second, Intent::BreakRule(id, broken)) => {
                let mut scenario = (*self.setup()).clone();
                scenario.broken_rules.retain(|rule| rule != id);
                if broken {
                    scenario.broken_rules.push(id.to_owned());
                }
                self.set_beside(&scenario);
            }
            (_, intent) => self.apply(intent),
        }
    }

    /// The nodes and clients that are not the same on two branches side by side.
    pub fn differing(&self) -> (NodeSet, Vec<ClientId>) {
        match &self.stage.beside {
            Some(beside) if beside.parted.is_some() => {
                differing(&self.stage.shown.stage, &beside.stage.shown.stage)
            }
            _ => (NodeSet::EMPTY, Vec::new()),
        }
    }
}

/// What is not the same on two stages: nodes by condition and what they show, clients by what they
/// wait for and have seen.
fn differing(first: &Stage, second: &Stage) -> (NodeSet, Vec<ClientId>) {
    let pairs = first.nodes.iter().zip(&second.nodes);
    let nodes = pairs.filter(|(a, b)| a.condition != b.condition || a.face != b.face);
    let nodes = nodes.map(|(node, _)| node.id).collect();
    let pairs = first.clients.iter().zip(&second.clients);
    let clients = pairs.filter(|(a, b)| a.waiting != b.waiting || a.seen != b.seen);
    (nodes, clients.map(|(client, _)| client.id).collect())
}
