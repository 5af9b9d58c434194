//! Changes of the setup, and what survives them.
//!
//! A *setup* is a protocol with its parameters and disabled rules. The seed, the network and the
//! clients are its *environment*. The *plan* is what the scenario schedules by itself, as opposed to
//! the user's actions.
//!
//! | Change | Other settings | Plan | The user's actions |
//! |---|---|---|---|
//! | Reset | Kept | Kept | Removed |
//! | A rule | Kept | Kept | Replayed |
//! | A parameter or the environment | Kept | Kept | Removed |
//! | The number of nodes | Kept if they fit | Kept | Removed |
//! | The protocol | Its sandbox's, but with the same number of nodes if that fits | Removed | Removed |
//!
//! - The environment, the plan and the actions belong to both panes of a comparison. There, only
//!   Reset removes actions, and another protocol takes over the environment and the plan.
//! - If manual mode is on, the new run starts in it, unless its own plan turns it on. Actions that are
//!   replayed keep their times instead, unless they only operate the switch.
//! - A replayed action is still the user's, so Reset removes it.
//! - A change that conflicts with another parameter is rejected, unless it is a change of the number of
//!   nodes or the other parameter is hidden. That parameter then returns to its default.
//! - A change is also rejected if a request that it keeps could no longer have its chosen replicas.
//! - A notice names the settings that were reset, and counts the actions that have lost their target.
//!   It also names the nodes that count toward no quorum, and counts the other branches, which a new run
//!   never has.

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::definition::MODE_PARAM;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::params::{ParamError, ParamValue, Params};
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::{BranchId, catalog, protocol_info, protocol_with_info};
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::{ClientSettings, NetworkSettings, Scenario};
use quorate_view::stage::cluster_sizes::NODES_PARAM;

use super::compare::with_setup;
use super::edit::Edited;
use super::{manual, sandbox};
use crate::{Document, Origin, Pane};

/// The settings that do not depend on the protocol.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Environment {
    pub seed: u64,
    pub network: NetworkSettings,
    pub clients: ClientSettings,
}

impl Environment {
    pub fn of(scenario: &Scenario) -> Environment {
        Environment {
            seed: scenario.seed,
            network: scenario.network,
            clients: scenario.clients,
        }
    }

    fn apply_to(self, scenario: &mut Scenario) {
        scenario.seed = self.seed;
        scenario.network = self.network;
        scenario.clients = self.clients;
    }
}

pub enum SetupChange {
    Reset,
    Rule {
        id: &'static str,
        disabled: bool,
    },
    Param(&'static str, ParamValue),
    Environment(Environment),
    /// Switches to the protocol of the given sandbox.
    Protocol(Box<Document>),
}

/// Why a [`SetupChange`] is rejected.
pub(super) struct SetupError {
    pub reason: LocalizedMsg,
    /// The parameter that is at fault, if there is one.
    pub param: Option<ParamError>,
}

impl From<LocalizedMsg> for SetupError {
    fn from(reason: LocalizedMsg) -> SetupError {
        let param = None;
        SetupError { reason, param }
    }
}

/// Returns the document after a change that is made while `branch` and `pane` are selected.
pub(super) fn with_setup_change(
    old: &Document,
    branch: BranchId,
    pane: Pane,
    change: &SetupChange,
) -> Result<Edited, SetupError> {
    let target = change.target(old, pane);
    let played_before = played_scenario(old, branch, target);
    let current = match target {
        Pane::First => &*old.scenario,
        Pane::Second => &played_before,
    };
    let (old_protocol, old_info) = protocol_with_info(current).map_err(ParamError::into_message)?;
    let setup = change.apply(old, pane, current, &old_info);
    let setup = setup.map_err(|error| change.reject(error, &old_info))?;

    let (mut document, branch) = match target {
        Pane::First => (change.restart(old, branch, &setup.scenario), BranchId(0)),
        Pane::Second => {
            let mut document = old.clone();
            document.second = Some(Rc::new(setup.scenario.clone()));
            (document, branch)
        }
    };
    let played = played_scenario(&document, branch, target);
    check_chosen_replicas(&played, &setup.protocol)?;
    if document.second.is_some() {
        quorate_run::build_protocol(&played_scenario(&document, branch, Pane::Second))?;
    }

    let skipped_before = count_actions_without_target(&played_before, old_protocol.size());
    let skipped = count_actions_without_target(&played, setup.protocol.size());
    let dropped_branches = old.branches.len() - document.branches.len();
    let notice = setup.notice(
        (skipped > skipped_before).then_some(skipped),
        dropped_branches,
    );
    document.displaced_params = (pane, setup.displaced_params);
    Ok(Edited { document, notice })
}

/// The setup that a [`SetupChange`] leads to.
struct NewSetup {
    /// The scenario, without the user's actions.
    scenario: Scenario,
    protocol: DynProtocol,
    info: ProtocolInfo,
    /// The names of the settings that have returned to their defaults.
    reset: Vec<TextKey>,
    /// The next value of [`Document::displaced_params`].
    displaced_params: Params,
}

impl SetupChange {
    /// Returns the pane whose setup this change modifies while `pane` is selected.
    ///
    /// Reset and the environment are shared by both panes, and are stored with the first. A change
    /// to the first pane restarts the run.
    pub(crate) fn target(&self, document: &Document, pane: Pane) -> Pane {
        let is_shared = matches!(self, SetupChange::Reset | SetupChange::Environment(_));
        if is_shared || document.second.is_none() {
            Pane::First
        } else {
            pane
        }
    }

    pub(crate) fn replays_actions(&self, document: &Document) -> bool {
        match self {
            SetupChange::Reset => false,
            SetupChange::Rule { .. } => true,
            _ => document.second.is_some(),
        }
    }

    /// Applies this change to `current` and returns the resulting setup.
    ///
    /// `current` is the scenario being changed, and `protocol` describes its protocol. `old` is the
    /// document before the change, and `pane` is the selected pane.
    fn apply(
        &self,
        old: &Document,
        pane: Pane,
        current: &Scenario,
        protocol: &ProtocolInfo,
    ) -> Result<NewSetup, ParamError> {
        let mut wanted = current.clone();
        let mut displaced_params = Params::new();
        let mut scenario = match *self {
            SetupChange::Reset => wanted.clone(),
            SetupChange::Rule { id, disabled } => {
                wanted.disabled_rules.retain(|rule| rule != id);
                wanted
                    .disabled_rules
                    .extend(disabled.then(|| id.to_owned()));
                wanted.clone()
            }
            SetupChange::Param(NODES_PARAM, ref nodes) => {
                let (displaced_pane, displaced) = &old.displaced_params;
                if *displaced_pane == pane {
                    wanted.params.extend(displaced.clone());
                }
                wanted.set_param(NODES_PARAM, nodes.clone());
                let mut scenario = wanted.clone();
                displaced_params = remove_conflicts(&mut scenario, |other| other != NODES_PARAM);
                scenario
            }
            SetupChange::Param(id, ref value) => {
                wanted.set_param(id, value.clone());
                let mut scenario = wanted.clone();
                remove_conflicts(&mut scenario, |other| {
                    let mut params = protocol.params.iter();
                    other != id && params.any(|param| param.id == other && param.hidden)
                });
                scenario
            }
            SetupChange::Environment(environment) => {
                environment.apply_to(&mut wanted);
                wanted.clone()
            }
            SetupChange::Protocol(ref sandbox) => {
                wanted.params.remove(MODE_PARAM);
                let sandbox = sandbox::with_nodes_of(Scenario::clone(&sandbox.scenario), protocol);
                match old.second {
                    Some(_) => with_setup(&sandbox, &wanted),
                    None => sandbox,
                }
            }
        };
        let (new_protocol, info) = protocol_with_info(&scenario)?;
        // Re-enable any disabled rule that the new setup no longer offers. Without its switch, the
        // user could not enable it again.
        scenario
            .disabled_rules
            .retain(|id| offers_rule(&info, id) || !offers_rule(protocol, id));
        let mut setup = NewSetup {
            scenario,
            protocol: new_protocol,
            info,
            reset: Vec::new(),
            displaced_params,
        };
        // Switching from a built-in example to another protocol reports no lost settings, because
        // the user did not choose them.
        let is_example =
            matches!(old.origin, Origin::Preset(_)) && !sandbox::is_idle(&old.scenario);
        if !(is_example && matches!(self, SetupChange::Protocol(_))) {
            setup.reset = lost_settings(protocol, &wanted, &setup);
        }
        Ok(setup)
    }

    /// Returns the document of a new run of `scenario`. If this kind of change keeps the user's
    /// actions, they are copied from `branch` of `old`.
    fn restart(&self, old: &Document, branch: BranchId, scenario: &Scenario) -> Document {
        let document = match self {
            SetupChange::Reset => old.restarted(),
            // A sandbox that has been adapted is no longer the preset.
            SetupChange::Protocol(sandbox) if *scenario == *sandbox.scenario => Document {
                origin: sandbox.origin.clone(),
                ..old.variant(scenario.clone())
            },
            _ => old.variant(scenario.clone()),
        };
        let actions = &old.branches[branch.0 as usize].schedule;
        let replays_actions = self.replays_actions(old);
        let document = if replays_actions {
            document.with_actions(actions, &old.scenario.protocol)
        } else {
            document
        };
        if replays_actions && !manual::has_only_switched(actions) {
            document
        } else {
            manual::carry_over(actions, document)
        }
    }

    /// Turns the `error` that this change has caused into the reason for rejecting it. If another parameter
    /// of `protocol` is at fault, the reason names it.
    fn reject(&self, mut error: ParamError, protocol: &ProtocolInfo) -> SetupError {
        let changed = match self {
            SetupChange::Param(id, _) => Some(*id),
            _ => None,
        };
        error.changed = changed.filter(|id| *id != error.id).map(str::to_owned);
        let mut params = protocol.params.iter();
        let reason = error.reason.clone();
        let reason = match params.find(|param| param.id == error.id && Some(param.id) != changed) {
            Some(other) => msg!(
                "error.conflicting_param",
                other = other.name,
                reason = reason
            ),
            None => reason,
        };
        let param = Some(error);
        SetupError { reason, param }
    }
}

impl NewSetup {
    /// Returns a notice about the side effects of the change, if it has any. `skipped` is the
    /// number of actions that name a missing node or client, and is `None` unless the change has
    /// increased it.
    fn notice(&self, skipped: Option<usize>, dropped_branches: usize) -> Option<LocalizedMsg> {
        let names = self.reset.iter();
        let settings = names
            .map(|name| msg!("toast.setting_name", name = *name))
            .reduce(|first, second| msg!("keys.list", first = first, second = second))
            .map(|settings| msg!("toast.settings_reset", settings = settings));
        let actions = skipped.map(|count| msg!("toast.actions_skipped", count = count as u32));
        let unused = nodes_in_no_quorum(&self.info);
        let unused = (!unused.is_empty()).then(|| msg!("toast.nodes_in_no_quorum", nodes = unused));
        let branches = (dropped_branches > 0)
            .then(|| msg!("toast.branches_dropped", count = dropped_branches as u32));
        let sentences = [settings, actions, unused, branches].into_iter().flatten();
        sentences.reduce(|first, second| msg!("status.sentences", first = first, second = second))
    }
}

/// Returns the scenario that `pane` simulates: its setup, with the schedule of `branch`, which includes the
/// user's actions.
fn played_scenario(document: &Document, branch: BranchId, pane: Pane) -> Scenario {
    let first = document.tree(branch).scenario(branch.0 as usize);
    match (pane, &document.second) {
        (Pane::Second, Some(second)) => with_setup(second, &first),
        _ => first,
    }
}

/// Checks that `protocol` accepts the replicas that were chosen for each of the scenario's requests.
fn check_chosen_replicas(scenario: &Scenario, protocol: &DynProtocol) -> Result<(), LocalizedMsg> {
    for entry in &scenario.schedule {
        let result = entry.action.validate_replicas(protocol);
        result.map_err(|reason| msg!("replicas.conflict", reason = reason))?;
    }
    Ok(())
}

/// Returns the number of actions that name a node or client that does not exist.
fn count_actions_without_target(scenario: &Scenario, nodes: u8) -> usize {
    let lacks_target = |entry: &&TimedAction| {
        let clients = scenario.client_count_at(entry.at, nodes);
        !entry.action.has_valid_targets(nodes, clients.into())
    };
    scenario.schedule.iter().filter(lacks_target).count()
}

/// Removes invalid parameters, so that they take their defaults, and returns them. Stops at the first one
/// whose id `may_remove` rejects.
pub(super) fn remove_conflicts(
    scenario: &mut Scenario,
    may_remove: impl Fn(&str) -> bool,
) -> Params {
    let mut removed = Params::new();
    while let Err(error) = protocol_info(scenario)
        && may_remove(&error.id)
        && let Some(value) = scenario.params.remove(&error.id)
    {
        removed.insert(error.id, value);
    }
    removed
}

/// Returns the nodes that belong to no minimal quorum, if both quorums are given as explicit sets.
fn nodes_in_no_quorum(protocol: &ProtocolInfo) -> NodeSet {
    let Some(rule) = protocol.intersections.first() else {
        return NodeSet::EMPTY;
    };
    let (Quorum::Sets(first), Quorum::Sets(second)) = (&rule.first.quorum, &rule.second.quorum)
    else {
        return NodeSet::EMPTY;
    };
    let quorums = first.minimal().iter().chain(second.minimal()).copied();
    quorums.fold(NodeSet::all(rule.nodes), NodeSet::difference)
}

fn offers_rule(protocol: &ProtocolInfo, id: &str) -> bool {
    protocol.rules.iter().any(|rule| rule.id == id)
}

/// Returns the names of the settings that a [`SetupChange`] has discarded.
///
/// `protocol` is the protocol before the change, `wanted` is its scenario with the settings that should have
/// been kept, and `new` is the actual result. Values that were only defaults are not reported. If the protocol
/// was replaced, neither are its disabled rules or its parameters, except the number of nodes.
fn lost_settings(protocol: &ProtocolInfo, wanted: &Scenario, new: &NewSetup) -> Vec<TextKey> {
    let actual = &new.scenario;
    let defaults = [
        sandbox::scenario(protocol.id),
        catalog::default_for_protocol(protocol.id),
    ];
    let is_lost =
        |differs: &dyn Fn(&Scenario) -> bool| differs(actual) && defaults.iter().all(differs);
    let is_same_protocol = wanted.protocol == actual.protocol;
    // A protocol may derive its size from another parameter, as PBFT does.
    let new_size = ParamValue::Number(new.protocol.size().into());
    let params = protocol.params.iter().filter(|param| {
        let value = wanted.params.get(param.id);
        let mut new_params = new.info.params.iter();
        (is_same_protocol || param.id == NODES_PARAM)
            && value.is_some()
            && (param.id != NODES_PARAM || value != Some(&new_size))
            && !new_params.any(|new| new.id == param.id && Some(&new.value) == value)
            && is_lost(&|other| other.params.get(param.id) != value)
    });
    let rules = protocol.rules.iter().filter(|rule| {
        let disables = |scenario: &Scenario| scenario.disabled_rules.iter().any(|id| id == rule.id);
        is_same_protocol && disables(wanted) && !disables(actual)
    });
    let environment = [
        is_lost(&|other| other.network != wanted.network).then_some(key!("settings.network")),
        is_lost(&|other| other.clients != wanted.clients).then_some(key!("settings.clients")),
        is_lost(&|other| other.seed != wanted.seed).then_some(key!("settings.seed")),
    ];
    params
        .map(|param| match param.id {
            // The old protocol's word, such as "Miners", would not fit the new one.
            NODES_PARAM => key!("settings.node_count"),
            _ => param.name,
        })
        .chain(rules.map(|rule| rule.name))
        .chain(environment.into_iter().flatten())
        .collect()
}
