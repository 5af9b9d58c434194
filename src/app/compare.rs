//! Labels for the side-by-side comparison of two runs.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, msg};
use quorate_protocol_api::definition::MODE_PARAM;
use quorate_protocol_api::params::{ParamKind, ParamSpec, ParamValue, YES};
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::last_common_position;
use quorate_session::Pane;
use quorate_view::stage::cluster_sizes::NODES_PARAM;

use super::App;
use crate::dialogs::branches::branch_name;

impl App {
    /// Returns the name of the example program or branch shown in `pane`, if it has one.
    pub(super) fn pane_name(&self, pane: Pane) -> Option<String> {
        let first = self.session.active_run();
        let second = first.second()?;
        if first.program() == second.program() {
            return self.branch_name(pane);
        }
        let program = match pane {
            Pane::First => first.program()?,
            Pane::Second => second.program()?,
        };
        let example = self.session.presets().find_by_program(program)?;
        Some(example.name.in_lang(self.session.lang()).to_owned())
    }

    fn branch_name(&self, pane: Pane) -> Option<String> {
        let session = &self.session;
        let active = session.active_run();
        let compared = active.compared_branch()?;
        let branch = if pane == active.own_pane() {
            active.panels().branch
        } else {
            compared
        };
        let mut branches = active.panels().branches.iter();
        let found = branches.find(|candidate| candidate.id == branch);
        found.map(|branch| branch_name(branch, session.lang()))
    }

    /// Describes where the compared branches fork and which nodes and clients differ now.
    pub(super) fn fork_summary(&self) -> Option<String> {
        let session = &self.session;
        let compared = session.active_run().compared_branch()?;
        let panels = session.active_run().panels();
        let fork_point = last_common_position(&panels.branches, compared, panels.branch);
        let lang = session.lang();
        let mut summary = render(
            &msg!("branches.fork_description", time = fork_point.at),
            lang,
        );
        summary.push(' ');
        let (nodes, clients) = session.active_run().differences();
        let mut differing = Vec::new();
        if !nodes.is_empty() {
            differing.push(render(&msg!("branches.nodes", nodes = nodes), lang));
        }
        for client in clients {
            differing.push(render(&msg!("endpoint.client", client = client), lang));
        }
        summary += &if differing.is_empty() {
            t(lang, key!("branches.same_now")).to_owned()
        } else {
            render(
                &msg!(
                    "branches.differ",
                    differences = differing.join(", ").as_str()
                ),
                lang,
            )
        };
        Some(summary)
    }
}

/// Summarizes the parameters and disabled rules that distinguish `pane` from `other`. Each of the
/// two arguments is a protocol description and the ids of its disabled rules.
pub(crate) fn describe_differences(
    pane: (&ProtocolInfo, &[String]),
    other: (&ProtocolInfo, &[String]),
    lang: Lang,
) -> String {
    let (protocol, disabled) = pane;
    let (other, other_disabled) = other;
    let mut parts = vec![t(lang, protocol.name).to_owned()];
    if protocol.id == other.id {
        let differs = |param: &&ParamSpec| {
            // A parameter that only one pane shows follows from another difference. Quorums are
            // the exception, since they are hidden when they are blank.
            let has_other_value = |theirs: &ParamSpec| {
                let is_comparable = !theirs.hidden || theirs.kind == ParamKind::Quorums;
                theirs.id == param.id && is_comparable && theirs.value != param.value
            };
            // Program source is too long for a label.
            let is_short = !param.hidden && param.kind != ParamKind::Program;
            is_short && other.params.iter().any(has_other_value)
        };
        for param in protocol.params.iter().filter(differs) {
            let value = format_value(param, lang);
            if let (NODES_PARAM, ParamValue::Number(count)) = (param.id, &param.value) {
                parts.push(render(&msg!("compare.nodes", count = *count), lang));
            } else if param.id != MODE_PARAM {
                parts.push(render(
                    &msg!("compare.param", name = param.name, value = value),
                    lang,
                ));
            } else if value != t(lang, protocol.name) {
                // The mode comes first, as in the protocol picker.
                parts.insert(0, value);
            }
        }
    }
    let is_disabled_only_here = |id: &str| {
        let contains_id = |ids: &[String]| ids.iter().any(|disabled| disabled == id);
        contains_id(disabled) && !(protocol.id == other.id && contains_id(other_disabled))
    };
    let rules = protocol
        .rules
        .iter()
        .filter(|rule| is_disabled_only_here(rule.id));
    parts
        .extend(rules.map(|rule| render(&msg!("compare.broken", name = t(lang, rule.name)), lang)));
    parts.join(" · ")
}

fn format_value(param: &ParamSpec, lang: Lang) -> String {
    match (&param.value, &param.kind) {
        (ParamValue::Text(text), ParamKind::Choice(choices)) => {
            let label = choices.iter().find(|(id, _)| id == text);
            label.map_or(text.clone(), |(_, label)| t(lang, *label).to_owned())
        }
        (ParamValue::Text(text), ParamKind::Switch) if text == YES => {
            t(lang, key!("compare.on")).into()
        }
        (ParamValue::Text(_), ParamKind::Switch) => t(lang, key!("compare.off")).into(),
        (ParamValue::Text(text), _) => text.clone(),
        (ParamValue::Number(number), _) => number.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use quorate_run::protocol_info;
    use quorate_sim::scenario::Scenario;

    use super::*;

    #[test]
    fn label_has_quorums_that_the_other_pane_lacks() {
        let mut scenario = Scenario::new("register");
        let majority = protocol_info(&scenario).unwrap();
        scenario.set_param("write_quorums", ParamValue::Text("1 and 3".to_owned()));
        let sets = protocol_info(&scenario).unwrap();
        assert_eq!(
            describe_differences((&sets, &[][..]), (&majority, &[][..]), Lang::En),
            "Read/write register · Write quorums: 1 and 3"
        );
    }
}
