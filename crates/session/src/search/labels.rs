//! Localized labels and summaries for the search dialog.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_core::i18n::{Lang, TextKey, headline, render, t};
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_protocols::PropertyId;
use quorate_protocols::view_model::Spec;
use quorate_run::search::{Ended, PassReport, Topic, Way};

/// Returns the label of a fault budget.
pub fn budget(cost: Cost) -> TextKey {
    match cost {
        Cost::Drop => key!("hunt.budget.drops"),
        Cost::Duplicate => key!("hunt.budget.duplicates"),
        Cost::Timeout => key!("hunt.budget.timeouts"),
        Cost::Kill => key!("hunt.budget.kills"),
        Cost::Restart => key!("hunt.budget.restarts"),
        Cost::Pause => key!("hunt.budget.pauses"),
        Cost::Retry => key!("hunt.budget.retries"),
        Cost::Cut => key!("hunt.budget.cuts"),
        Cost::Order => key!("hunt.budget.orders"),
        Cost::Tick => key!("hunt.budget.ticks"),
        Cost::Skew => key!("hunt.budget.skews"),
        Cost::LoseDisk => key!("hunt.budget.disks"),
        Cost::Lie => key!("hunt.budget.liars"),
    }
}

/// The main fault budgets, in display order.
pub const USUAL: [Cost; 9] = [
    Cost::Kill,
    Cost::Restart,
    Cost::LoseDisk,
    Cost::Lie,
    Cost::Timeout,
    Cost::Duplicate,
    Cost::Order,
    Cost::Tick,
    Cost::Skew,
];

/// Fault budgets that affect only liveness properties.
pub const RARE: [Cost; 4] = [Cost::Drop, Cost::Cut, Cost::Pause, Cost::Retry];

pub fn topic(topic: Topic) -> TextKey {
    match topic {
        Topic::Values => key!("hunt.topic.values"),
        Topic::History => key!("hunt.topic.history"),
        Topic::Answers => key!("hunt.topic.answers"),
    }
}

pub fn way(way: Way) -> TextKey {
    match way {
        Way::Near => key!("hunt.way.near"),
        Way::Far => key!("hunt.way.far"),
    }
}

pub fn ended(ended: Ended) -> TextKey {
    match ended {
        Ended::Everything => key!("hunt.ended.everything"),
        Ended::Found => key!("hunt.ended.found"),
        Ended::States => key!("hunt.ended.states"),
        Ended::Memory => key!("hunt.ended.memory"),
        Ended::Chance => key!("hunt.ended.chance"),
        Ended::Stopped => key!("hunt.ended.stopped"),
    }
}

/// Returns a one-line summary of what a search pass covered.
pub fn covered(pass: &PassReport, lang: Lang) -> String {
    let topic = t(lang, topic(pass.topic));
    let why = t(lang, ended(pass.ended));
    if pass.states == 0 {
        return headline(&say!("hunt.covered.none", topic = topic), lang);
    }
    let say = say!(
        "hunt.covered.line",
        topic = topic,
        way = t(lang, way(pass.way)),
        states = &*grouped(pass.states.into()),
        depth = pass.depth.saturating_sub(1),
        ended = why
    );
    headline(&say, lang)
}

/// Formats the applicable budgets as a list of items such as "nodes killed: 1".
pub fn budgets(budgets: &Budgets, offered: &[Cost], lang: Lang) -> String {
    let all = USUAL.iter().chain(&RARE);
    let each = all.filter(|cost| offered.contains(cost)).map(|cost| {
        let what = t(lang, budget(*cost));
        let count = u32::from(budgets.of(*cost));
        render(&say!("hunt.most", what = what, count = count), lang)
    });
    list(&each.collect::<Vec<_>>(), lang)
}

/// Formats the names of these budgets as a list, in display order.
pub fn costs(costs: &[Cost], lang: Lang) -> String {
    let all = USUAL.iter().chain(&RARE);
    let each = all
        .filter(|cost| costs.contains(cost))
        .map(|cost| t(lang, budget(*cost)).to_owned());
    list(&each.collect::<Vec<_>>(), lang)
}

/// Returns the name of a property. Workers report only its id.
pub fn promise(spec: &Spec, id: PropertyId) -> Say {
    let known = spec.promises.iter().find(|promise| promise.id == id);
    Say::from(known.map_or(key!("event.thinned"), |promise| promise.name))
}

pub fn promises(spec: &Spec, ids: &[PropertyId], lang: Lang) -> String {
    let each = ids.iter().map(|id| render(&promise(spec, *id), lang));
    list(&each.collect::<Vec<_>>(), lang)
}

pub fn list(items: &[String], lang: Lang) -> String {
    let between = match lang {
        Lang::En => ", ",
        Lang::Zh => "、",
    };
    items.join(between)
}

/// Formats a number with thousands separators.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::grouped;

    #[test]
    fn thousands_are_set_apart() {
        let spelt = [0, 17, 300, 4_096, 300_000, 1_234_567].map(grouped);
        assert_eq!(spelt, ["0", "17", "300", "4,096", "300,000", "1,234,567"]);
    }
}
