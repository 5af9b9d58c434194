//! The former ids of protocols, parameters, parameter values and rules.
//!
//! Files and saved data may contain either form, and links always contain the former ids, so that
//! a scenario keeps the same link. All other code sees only the current ids.

use crate::params::{ParamValue, Params};

/// Renamed protocols, as (former id, current id).
const PROTOCOL_ALIASES: &[(&str, &str)] = &[
    ("insync", "kafka_isr"),
    ("primary", "primary_backup"),
    ("chain", "blockchain"),
    ("own", "python"),
];

/// A renamed id, as (current id of its protocol, former id, current id).
type Alias = (&'static str, &'static str, &'static str);

const PARAM_ALIASES: &[Alias] = &[
    ("vote", "patience_ms", "timeout_ms"),
    ("paxos", "patience_ms", "timeout_ms"),
    ("register", "patience_ms", "timeout_ms"),
    ("register", "copies", "replicas"),
    ("register", "ask_first", "read_before_write"),
    ("register", "choice", "replica_selection"),
    ("register", "spare", "extra_replicas"),
    ("register", "speculate", "speculative_retry"),
    ("raft", "patience_ms", "timeout_ms"),
    ("raft", "change", "membership_change"),
    ("raft", "compact", "snapshot_threshold"),
    ("kafka_isr", "min", "min_insync_replicas"),
    ("kafka_isr", "lag_ms", "max_lag_ms"),
    ("primary_backup", "waits_for", "required_acks"),
    ("primary_backup", "gives_up_ms", "ack_timeout_ms"),
    ("primary_backup", "min", "min_replicas"),
    ("pbft", "kept", "retained_slots"),
    ("blockchain", "leak", "inactivity_leak"),
    ("blockchain", "depth", "confirmations"),
    ("blockchain", "every_ms", "block_interval_ms"),
    ("blockchain", "share", "attacker_share"),
    ("queue", "wait_ms", "ack_timeout_ms"),
    ("python", "repeat", "retry_writes"),
    ("python", "once", "write_once"),
];

/// Renamed options of choice parameters. Each is unique within its protocol.
const VALUE_ALIASES: &[Alias] = &[
    ("paxos", "sizes", "flexible"),
    ("raft", "spread", "staggered"),
    ("primary_backup", "watchers", "sentinels"),
    ("primary_backup", "nobody", "none"),
    ("primary_backup", "done", "committed"),
    ("blockchain", "withhold", "selfish_mining"),
];

const RULE_ALIASES: &[Alias] = &[
    ("vote", "believe_leaders", "unelected_leader"),
    ("register", "short_write", "write_quorum_minus_one"),
    ("register", "first_answer", "first_reply"),
    ("register", "no_choosing", "no_version_comparison"),
    ("register", "partial_failed", "partial_write_fails"),
    ("register", "no_check", "no_version_check"),
    ("paxos", "quorums_apart", "disjoint_quorums"),
    ("paxos", "ignore_learnt", "ignore_accepted_values"),
    ("raft", "count_old_terms", "commit_old_terms"),
    ("raft", "change_uncommitted", "early_membership_change"),
    ("raft", "trust_lease", "ignore_clock_drift"),
    ("kafka_isr", "unclean", "unclean_election"),
    ("kafka_isr", "cut_at_commit", "truncate_to_high_watermark"),
    ("kafka_isr", "rejoin_at_commit", "rejoin_at_high_watermark"),
    ("pbft", "too_few", "too_few_nodes"),
    ("pbft", "no_proof", "no_view_change_proof"),
    ("pbft", "first_answer", "first_reply"),
    ("broadcast", "too_few", "too_few_nodes"),
    ("broadcast", "one_honest", "small_quorum"),
    ("broadcast", "no_ready", "skip_ready"),
    ("blockchain", "unchecked", "skip_validation"),
    ("blockchain", "half", "half_stake_quorum"),
    ("queue", "forgetful", "no_deduplication"),
];

/// The form of ids to convert to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IdForm {
    Current,
    Former,
}

impl IdForm {
    /// Returns this form of `id` if it is among the (former, current) `pairs`, and otherwise `id`.
    fn of(self, id: &str, mut pairs: impl Iterator<Item = (&'static str, &'static str)>) -> &str {
        let pair = pairs.find(|(former, current)| id == *former || id == *current);
        pair.map_or(id, |(former, current)| match self {
            IdForm::Current => current,
            IdForm::Former => former,
        })
    }
}

/// Converts all ids of a scenario to `form`. Ids that were never renamed are left as they are.
pub fn convert(form: IdForm, protocol: &mut String, params: &mut Params, rules: &mut [String]) {
    let convert_protocol = |form: IdForm| {
        let pairs = PROTOCOL_ALIASES.iter().copied();
        form.of(protocol, pairs).to_owned()
    };
    let (current_protocol, converted) = (convert_protocol(IdForm::Current), convert_protocol(form));
    *protocol = converted;
    let convert_id = |id: &str, table: &[Alias]| {
        let aliases = table.iter().filter(|alias| alias.0 == current_protocol);
        let pairs = aliases.map(|&(_, former, current)| (former, current));
        form.of(id, pairs).to_owned()
    };
    for (id, mut value) in std::mem::take(params) {
        if let ParamValue::Text(option) = &mut value {
            *option = convert_id(option, VALUE_ALIASES);
        }
        params.insert(convert_id(&id, PARAM_ALIASES), value);
    }
    for rule in rules {
        *rule = convert_id(rule, RULE_ALIASES);
    }
}
