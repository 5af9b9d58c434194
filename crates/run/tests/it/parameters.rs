//! Generates `docs/parameters.md` from the protocols' specifications. To update it, run
//! `UPDATE_EXPECT=1 cargo test -p quorate-run parameters`.

use std::fmt::Write as _;

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_protocols::PropertyKind;
use quorate_protocols::params::{ParamKind, ParamSpec, ParamValue, Params, YES};
use quorate_protocols::view_model::{Promise, Rule, Spec};
use quorate_run::{PROTOCOLS, spec_of};
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::repo_path;

#[test]
fn parameter_reference_is_up_to_date() {
    expect_test::expect_file![repo_path("docs/parameters.md")].assert_eq(&document());
}

const HEAD: &str = "\
# Parameters

What `params` and `broken_rules` of a [scenario](scenario-format.md) can name, and at the end the guarantees for
`promises`. Written by `UPDATE_EXPECT=1 cargo test -p quorate-run parameters` from the table that the page's settings are made of.

A time is in milliseconds, or has a unit, such as `\"2s\"`. A switch is `true` or `false`; files that the page has saved
say `\"yes\"` or `\"no\"` for that. Where a range or a default has a number of nodes after it, it follows that number.
**With** names the settings without which a parameter does nothing.
";

fn document() -> String {
    let mut out = HEAD.to_owned();
    for (protocol, name, _) in PROTOCOLS {
        let _ = write!(out, "\n## `{protocol}`: {}\n\n", en(*name));
        out.push_str("| parameter | values | default | what it is |\n|---|---|---|---|\n");
        let specs = variants(protocol);
        for param in &specs[0].1.params {
            let _ = writeln!(out, "| `{}` | {}", param.id, row(param, &specs));
        }
        out.push_str("\n| rule | what happens when it is broken | can break |\n|---|---|---|\n");
        for rule in rules(&specs) {
            let breaks = rule.breaks.iter().map(|id| format!("`{id}`"));
            let breaks = breaks.collect::<Vec<_>>().join(", ");
            let _ = writeln!(
                out,
                "| `{}` | {} | {breaks} |",
                rule.id,
                about(rule.name, rule.hint)
            );
        }
    }
    out + &guarantees()
}

const GUARANTEES: &str = "
## Guarantees

What `promises` of a file can name. One that holds always is `holds` or `broken`. One that must come true once is
`pending`, then `reached`. One that must come true in the end is `holds` while nothing is owed, `pending` while it
still can, `waits` while a fault stands in its way, or `broken`. In brackets: only with some settings; with others
it is `not_made`. A program of your own gives `agreement` if it uses `decide`, and `one_leader` if it uses `lead`.

| guarantee | must hold | what it says | protocols |
|---|---|---|---|
";

/// Renders the table of properties and the protocols that guarantee them.
fn guarantees() -> String {
    let mut all: Vec<(Promise, Vec<String>)> = Vec::new();
    for (protocol, ..) in PROTOCOLS {
        let specs = variants(protocol);
        let promises = || specs.iter().flat_map(|(_, spec)| &spec.promises);
        for promise in promises().filter(|promise| promise.guaranteed) {
            let at = all.iter().position(|(known, _)| known.id == promise.id);
            let at = at.unwrap_or_else(|| {
                all.push((*promise, Vec::new()));
                all.len() - 1
            });
            let made = |spec: &Spec| spec.promises.contains(promise);
            let name = match specs.iter().all(|(_, spec)| made(spec)) {
                true => format!("`{protocol}`"),
                false => format!("(`{protocol}`)"),
            };
            if !all[at].1.contains(&name) {
                all[at].1.push(name);
            }
        }
    }
    let mut out = GUARANTEES.to_owned();
    for (promise, protocols) in all {
        let when = match promise.id.kind() {
            PropertyKind::Always => "always",
            PropertyKind::Eventually => "in the end",
            PropertyKind::Sometimes => "once",
        };
        let what = about(promise.name, promise.hint);
        let _ = writeln!(
            out,
            "| `{}` | {when} | {what} | {} |",
            promise.id,
            protocols.join(", ")
        );
    }
    out
}

/// Returns the protocol's default specification, followed by one for each change of a single
/// parameter, labeled with that change.
fn variants(protocol: &str) -> Vec<(String, Spec)> {
    let with = |set: &[(&str, ParamValue)]| {
        let set = set
            .iter()
            .map(|(id, value)| ((*id).to_owned(), value.clone()));
        let scenario = Scenario {
            params: Params::from_iter(set),
            ..catalog::plain(protocol)
        };
        spec_of(&scenario).ok()
    };
    let plain = with(&[]).expect("the default parameters are valid");
    let mut all = vec![(String::new(), plain.clone())];
    for param in &plain.params {
        let words: Vec<&str> = match &param.kind {
            ParamKind::Choice(words) => words.iter().map(|(word, _)| *word).collect(),
            ParamKind::Switch => vec![YES, "no"],
            ParamKind::Number { max, .. } if param.id != "nodes" => {
                // Use the maximum, to reveal parameters that a small value hides.
                let spec = with(&[(param.id, ParamValue::Number(*max))]);
                all.extend(spec.map(|spec| (format!("`{}: {max}`", param.id), spec)));
                continue;
            }
            ParamKind::Number { .. } | ParamKind::Program => continue,
        };
        for word in words {
            let value = ParamValue::Word(word.to_owned());
            let shown = match (&param.kind, word) {
                (ParamKind::Switch, YES) => "true",
                (ParamKind::Switch, _) => "false",
                _ => word,
            };
            if let Some(spec) = with(&[(param.id, value)]) {
                all.push((format!("`{}: {shown}`", param.id), spec));
            }
        }
    }
    let nodes = plain.params.iter().find(|param| param.id == "nodes");
    let more = nodes.map(|nodes| ParamValue::Number(number(&nodes.value) + 2));
    let more = more.and_then(|more| with(&[("nodes", more)]));
    all.extend(more.map(|spec| (NODES.to_owned(), spec)));
    all
}

/// The label of the variant that has two more nodes.
const NODES: &str = "nodes";

fn number(value: &ParamValue) -> u32 {
    match value {
        ParamValue::Number(number) => *number,
        ParamValue::Word(_) => 0,
    }
}

/// Renders the cells of a parameter's table row that follow its name.
fn row(param: &ParamSpec, specs: &[(String, Spec)]) -> String {
    let find = |spec: &Spec| {
        spec.params
            .iter()
            .find(|other| other.id == param.id)
            .cloned()
    };
    let plain = &specs[0].1;
    let nodes = plain.params.iter().find(|param| param.id == "nodes");
    let nodes = nodes.map_or(0, |nodes| number(&nodes.value));
    let other = specs.iter().find(|(set, _)| set == NODES);
    let other = other
        .and_then(|(_, spec)| find(spec))
        .filter(|_| param.id != "nodes");
    let follows = |same: bool| match same {
        true => String::new(),
        false => format!(" ({nodes} nodes)"),
    };
    let values = match &param.kind {
        ParamKind::Number { min, max } => {
            let unit = if param.id.ends_with("_ms") { " ms" } else { "" };
            let same = other.as_ref().is_none_or(|other| other.kind == param.kind);
            format!("{min} to {max}{unit}{}", follows(same))
        }
        ParamKind::Switch => "switch".to_owned(),
        ParamKind::Program => "text of up to 20,000 characters, or a list of lines".to_owned(),
        ParamKind::Choice(words) => {
            let words = words
                .iter()
                .map(|(word, label)| format!("`{word}`: {}", en(*label)));
            words.collect::<Vec<_>>().join("<br>")
        }
    };
    let default = match (&param.kind, &param.value) {
        (ParamKind::Switch, value) => (*value == ParamValue::switch(true)).to_string(),
        (ParamKind::Program, _) => "a write to a majority".to_owned(),
        (_, ParamValue::Word(word)) => format!("`{word}`"),
        (_, ParamValue::Number(number)) => {
            let same = other
                .as_ref()
                .is_none_or(|other| other.value == param.value);
            format!("{number}{}", follows(same))
        }
    };
    let mut what = about(param.name, param.hint);
    if param.hidden {
        let shown = specs
            .iter()
            .filter(|(_, spec)| find(spec).is_some_and(|param| !param.hidden));
        let shown: Vec<&str> = shown
            .map(|(set, _)| set.as_str())
            .filter(|set| *set != NODES)
            .collect();
        if !shown.is_empty() {
            let _ = write!(what, " **With** {}.", shown.join(" or "));
        }
    }
    format!("{values} | {default} | {what} |")
}

/// Returns the rules that can be disabled in at least one variant.
fn rules(specs: &[(String, Spec)]) -> Vec<Rule> {
    let mut rules: Vec<Rule> = Vec::new();
    for rule in specs.iter().flat_map(|(_, spec)| &spec.rules) {
        if !rules.iter().any(|known| known.id == rule.id) {
            rules.push(*rule);
        }
    }
    rules
}

fn about(name: TextKey, hint: TextKey) -> String {
    let text = format!("{}. {}", en(name).trim_end_matches(['.', '?']), en(hint));
    text.replace('|', "\\|")
        .replace('\n', " ")
        .trim_end()
        .to_owned()
}

fn en(key: TextKey) -> &'static str {
    t(Lang::En, key)
}
