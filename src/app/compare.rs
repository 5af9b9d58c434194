//! Labels for the side-by-side comparison of two runs.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_protocols::params::{ParamKind, ParamSpec, ParamValue, YES};
use quorate_protocols::view_model::Spec;
use quorate_session::Side;
use quorate_session::active_run::presets::said;

use super::App;
use crate::dialogs::branches::name_of;

impl App {
    /// Returns the name of the side's example program or branch, if it has one.
    pub(super) fn side_name(&self, side: Side) -> Option<String> {
        let first = self.session.stage();
        let second = &first.comparison.second()?.stage;
        if first.program() == second.program() {
            return self.lane_name(side);
        }
        let program = match side {
            Side::First => first.program()?,
            Side::Second => second.program()?,
        };
        let example = self.session.offers().with_program(program)?;
        Some(said(self.session.lang(), &example.name).to_owned())
    }

    fn lane_name(&self, side: Side) -> Option<String> {
        let session = &self.session;
        let parted = session.stage().comparison.second()?.fork.as_ref()?;
        let lane = match side {
            Side::First => session.stage().shown.lane,
            Side::Second => parted.lane,
        };
        let found = session
            .stage()
            .shown
            .lanes
            .iter()
            .find(|other| other.id == lane);
        found.map(|lane| name_of(lane, session.lang()))
    }

    /// Describes where the compared branches fork and which nodes and clients differ now.
    pub(super) fn parting_words(&self) -> Option<String> {
        let session = &self.session;
        let beside = session.stage().comparison.second()?;
        let parted = beside.fork.as_ref()?;
        let lang = session.lang();
        let mut words = render(&say!("branches.parted_words", at = parted.moment.at), lang);
        words.push(' ');
        let (nodes, clients) = session
            .stage()
            .comparison
            .differences(&session.stage().shown.stage);
        let mut what = Vec::new();
        if !nodes.is_empty() {
            what.push(render(&say!("branches.nodes", nodes = nodes), lang));
        }
        for client in clients {
            what.push(render(&say!("peer.client", who = client), lang));
        }
        words += &if what.is_empty() {
            t(lang, key!("branches.same_now")).to_owned()
        } else {
            render(
                &say!("branches.differ", what = what.join(", ").as_str()),
                lang,
            )
        };
        Some(words)
    }
}

/// Summarizes the parameters and disabled rules that distinguish `side` from `other`. Each is a
/// protocol description and the ids of its disabled rules.
pub fn differences(side: (&Spec, &[String]), other: (&Spec, &[String]), lang: Lang) -> String {
    let ((spec, broken), (other, kept)) = (side, other);
    let mut words = vec![t(lang, spec.name).to_owned()];
    if spec.id == other.id {
        let differs = |param: &&ParamSpec| {
            let same = |o: &ParamSpec| o.id == param.id && o.value == param.value;
            // Program source is too long for a label.
            let is_short = !param.hidden && param.kind != ParamKind::Program;
            is_short && !other.params.iter().any(same)
        };
        for param in spec.params.iter().filter(differs) {
            words.push(format!("{} {}", t(lang, param.name), value(param, lang)));
        }
    }
    let alone = |id: &str| {
        let named = |ids: &[String]| ids.iter().any(|broken| broken == id);
        named(broken) && !(spec.id == other.id && named(kept))
    };
    let rules = spec.rules.iter().filter(|rule| alone(rule.id));
    words
        .extend(rules.map(|rule| render(&say!("compare.broken", name = t(lang, rule.name)), lang)));
    words.join(" · ")
}

fn value(param: &ParamSpec, lang: Lang) -> String {
    match (&param.value, &param.kind) {
        (ParamValue::Word(word), ParamKind::Choice(words)) => {
            let label = words.iter().find(|(known, _)| known == word);
            label.map_or(word.clone(), |(_, label)| t(lang, *label).to_owned())
        }
        (ParamValue::Word(word), ParamKind::Switch) if word == YES => {
            t(lang, key!("compare.on")).into()
        }
        (ParamValue::Word(_), ParamKind::Switch) => t(lang, key!("compare.off")).into(),
        (ParamValue::Word(word), _) => word.clone(),
        (ParamValue::Number(number), _) => number.to_string(),
    }
}
