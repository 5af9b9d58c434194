//! From a scenario to a run of the protocol it names.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_protocols::param_reader::Form;
use quorate_protocols::params::{BadParam, PROTOCOL};
use quorate_protocols::view_model::Spec;
use quorate_protocols::{
    bracha, fenced_lock, kafka_isr, nakamoto, paxos, pbft, primary_backup, queue, raft, register,
    scripted, vote, zab,
};
use quorate_sim::scenario::{CHOOSES_BY_SEED, Scenario};

use crate::tree::Run;

/// A run of a scenario, at its beginning. A scenario that is not sound is refused with a sentence
/// that names what is wrong.
pub fn open(scenario: &Scenario) -> Result<Run, Say> {
    let protocol = protocol_of(scenario)?;
    Ok(Run::new(protocol, scenario.clone()))
}

/// The protocol of a scenario that is sound, with its parameters.
pub fn protocol_of(scenario: &Scenario) -> Result<AnyProtocol, Say> {
    scenario.check()?;
    let mut form = form_of(scenario);
    build(scenario, &mut form).map_err(|bad| bad.say())
}

/// What the protocol of a scenario says about itself, for forms: without running anything.
pub fn spec_of(scenario: &Scenario) -> Result<Spec, BadParam> {
    let mut form = form_of(scenario);
    let spec = build(scenario, &mut form)?.spec();
    Ok(Spec {
        params: form.params,
        rules: form.rules,
        ..spec
    })
}

fn form_of(scenario: &Scenario) -> Form<'_> {
    let lot = if scenario.version < CHOOSES_BY_SEED {
        0
    } else {
        scenario.seed
    };
    Form::new(&scenario.params, &scenario.broken_rules, lot)
}

/// How a protocol is built from settings.
type Build = fn(&mut Form<'_>) -> Result<AnyProtocol, BadParam>;

/// Every protocol there is: its name in scenario files, the key of its name for people, and how it is
/// built.
pub const PROTOCOLS: &[(&str, TextKey, Build)] = &[
    ("vote", key!("vote.name"), vote::build),
    ("register", key!("register.name"), register::build),
    ("paxos", key!("paxos.name"), paxos::build),
    ("raft", key!("raft.name"), raft::build),
    ("insync", key!("insync.name"), kafka_isr::build),
    ("primary", key!("primary.name"), primary_backup::build),
    ("zab", key!("zab.name"), zab::build),
    ("pbft", key!("pbft.name"), pbft::build),
    ("broadcast", key!("broadcast.name"), bracha::build),
    ("chain", key!("chain.name"), nakamoto::build),
    ("lock", key!("lock.name"), fenced_lock::build),
    ("queue", key!("queue.name"), queue::build),
    ("own", key!("own.name"), scripted::build),
];

fn build(scenario: &Scenario, form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let mut known = PROTOCOLS.iter();
    let Some((.., protocol)) = known.find(|(id, ..)| *id == scenario.protocol) else {
        let known = PROTOCOLS.iter().map(|(id, ..)| *id);
        return Err(BadParam::one_of(PROTOCOL, known));
    };
    let protocol = protocol(form)?;
    form.finish()?;
    Ok(protocol)
}
