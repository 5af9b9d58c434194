//! Localized labels and summaries for the search dialog.

use quorate_check::cluster::budgets::Budgets;
use quorate_core::i18n::{Lang, TextKey, render, render_capitalized, t};
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::catalog;
use quorate_run::search::{
    Counterexample, Coverage, LIVENESS_FAULTS, LibraryStart, MissedViolation, PassReport,
    PassStrategy, PropertyGroup, StopReason,
};

/// Returns the label of a fault budget, the limit on how many faults of one kind a search injects.
pub fn budget_label(kind: BudgetKind) -> TextKey {
    match kind {
        BudgetKind::Drop => key!("search.budget.drops"),
        BudgetKind::Duplicate => key!("search.budget.duplicates"),
        BudgetKind::Timeout => key!("search.budget.timeouts"),
        BudgetKind::Kill => key!("search.budget.kills"),
        BudgetKind::Restart => key!("search.budget.restarts"),
        BudgetKind::Pause => key!("search.budget.pauses"),
        BudgetKind::Retry => key!("search.budget.retries"),
        BudgetKind::Cut => key!("search.budget.cuts"),
        BudgetKind::Admin => key!("search.budget.admin_commands"),
        BudgetKind::Tick => key!("search.budget.ticks"),
        BudgetKind::Skew => key!("search.budget.skews"),
        BudgetKind::LoseDisk => key!("search.budget.disks"),
        BudgetKind::Byzantine => key!("search.budget.byzantine"),
    }
}

/// The fault budgets (limits on the number of injected faults) shown most prominently, in display
/// order.
pub const PRIMARY_BUDGETS: [BudgetKind; 10] = [
    BudgetKind::Kill,
    BudgetKind::Restart,
    BudgetKind::LoseDisk,
    BudgetKind::Byzantine,
    BudgetKind::Timeout,
    BudgetKind::Retry,
    BudgetKind::Duplicate,
    BudgetKind::Admin,
    BudgetKind::Tick,
    BudgetKind::Skew,
];

fn property_group_label(group: PropertyGroup) -> TextKey {
    match group {
        PropertyGroup::Safety => key!("search.topic.safety"),
        PropertyGroup::Linearizability => key!("search.topic.history"),
        PropertyGroup::Liveness => key!("search.topic.liveness"),
    }
}

fn strategy_label(strategy: PassStrategy) -> TextKey {
    match strategy {
        PassStrategy::BreadthFirst => key!("search.strategy.bfs"),
        PassStrategy::Beam => key!("search.strategy.beam"),
    }
}

pub(crate) fn stop_reason_label(reason: StopReason) -> TextKey {
    match reason {
        StopReason::AllStatesVisited => key!("search.ended.exhausted"),
        StopReason::AllPropertiesViolated => key!("search.ended.found"),
        StopReason::StateLimit => key!("search.ended.state_limit"),
        StopReason::MemoryLimit => key!("search.ended.memory_limit"),
        StopReason::SamplingFinished => key!("search.ended.sampled"),
        StopReason::Cancelled => key!("search.ended.stopped"),
    }
}

/// Returns a one-line summary of what a search pass covered.
pub fn coverage_summary(pass: &PassReport, lang: Lang) -> String {
    let group = t(lang, property_group_label(pass.group));
    let stop_reason = t(lang, stop_reason_label(pass.stop_reason));
    if pass.states == 0 {
        return render_capitalized(&msg!("search.covered.none", topic = group), lang);
    }
    let message = msg!(
        "search.covered.pass",
        topic = group,
        strategy = t(lang, strategy_label(pass.strategy)),
        states = &*format_thousands(pass.states.into()),
        depth = pass.depth.saturating_sub(1),
        stop_reason = stop_reason
    );
    render_capitalized(&message, lang)
}

/// Says how another search could find what this one has not.
///
/// Higher limits help only once every state within the present ones has been checked. Until then, they
/// add states that the search cannot reach.
pub fn search_advice(coverage: &Coverage, lang: Lang) -> Option<String> {
    if coverage.was_cancelled() {
        return None;
    }
    if !coverage.is_complete() {
        return Some(t(lang, key!("search.advice.narrow")).to_owned());
    }
    // Skip the rare fault kinds: their budgets always run out, and raising them seldom finds more.
    let mut exhausted = coverage.exhausted_budgets.clone();
    exhausted.retain(|kind| PRIMARY_BUDGETS.contains(kind));
    let advice = if exhausted.is_empty() {
        msg!("search.advice.requests")
    } else {
        let list = format_budget_kinds(&exhausted, lang);
        msg!("search.advice.widen", list = list)
    };
    Some(render(&advice, lang))
}

/// Says which guarantee the run itself violates, and why the search has not found that.
pub fn missed_summary(missed: &MissedViolation, lang: Lang) -> String {
    let property = missed.name.clone();
    let violation = msg!("search.missed", property = property, time = missed.at);
    let label = |kind| budget_label(kind).into();
    let exclusions = missed.exclusions.iter().map(|it| it.to_message(label));
    let summary = exclusions.fold(violation, |first, second| {
        msg!("status.sentences", first = first, second = second)
    });
    render(&summary, lang)
}

/// Formats the applicable budgets as a list of items such as "nodes killed: 1".
pub fn format_budgets(budgets: &Budgets, applicable: &[BudgetKind], lang: Lang) -> String {
    let kinds = PRIMARY_BUDGETS.iter().chain(&LIVENESS_FAULTS);
    let items = kinds.filter(|kind| applicable.contains(kind)).map(|kind| {
        let label = t(lang, budget_label(*kind));
        let count = u32::from(budgets.get(*kind));
        render(&msg!("search.limit", label = label, count = count), lang)
    });
    join_list(&items.collect::<Vec<_>>(), lang)
}

/// Formats the names of these budgets as a list, in display order.
pub fn format_budget_kinds(selected: &[BudgetKind], lang: Lang) -> String {
    let kinds = PRIMARY_BUDGETS.iter().chain(&LIVENESS_FAULTS);
    let items = kinds
        .filter(|kind| selected.contains(kind))
        .map(|kind| t(lang, budget_label(*kind)).to_owned());
    join_list(&items.collect::<Vec<_>>(), lang)
}

/// Returns the protocol's name for a property, or the property's id if the protocol does not list it.
pub fn property_name(protocol: &ProtocolInfo, id: PropertyId) -> LocalizedMsg {
    let property = protocol
        .properties
        .iter()
        .find(|property| property.id == id);
    property.map_or_else(
        || msg!("value.text", text = id.as_str()),
        |property| property.name.into(),
    )
}

/// Returns the name of the property that a counterexample violates.
///
/// A property can cover both a paper's definition and a stronger check, and only replaying the
/// counterexample shows which of them failed. Without that result, the property's general name is
/// used.
pub fn violation_name(protocol: &ProtocolInfo, counterexample: &Counterexample) -> LocalizedMsg {
    let schedule = counterexample.schedule.as_ref();
    if let Some(symptom) = schedule.and_then(|schedule| schedule.symptom.as_ref()) {
        return symptom.name.clone();
    }
    let mut properties = protocol.properties.iter();
    match properties.find(|property| property.id == counterexample.property) {
        Some(property) => property.with_general_name().name.into(),
        None => property_name(protocol, counterexample.property),
    }
}

/// Returns the sentences that describe a counterexample whose steps start at `time`.
pub fn counterexample_summary(counterexample: &Counterexample, time: Micros) -> Vec<LocalizedMsg> {
    let count = counterexample.steps.len() as u32;
    if count == 0 && !counterexample.is_liveness {
        return vec![msg!("search.found.at_start", time = time)];
    }
    let mut sentences = vec![msg!("search.found.steps", count = count, time = time)];
    if counterexample.is_liveness {
        sentences.push(msg!("search.found.liveness"));
    }
    if count > 0 && counterexample.schedule.is_none() {
        sentences.push(msg!("search.found.unschedulable"));
    }
    sentences
}

pub fn format_properties(protocol: &ProtocolInfo, ids: &[PropertyId], lang: Lang) -> String {
    let items = ids
        .iter()
        .map(|id| render(&property_name(protocol, *id), lang));
    join_list(&items.collect::<Vec<_>>(), lang)
}

/// Returns the title of the built-in scenario that `start` names as another starting point for a search, or
/// its id if it has no title.
pub fn library_title(start: &LibraryStart, lang: Lang) -> String {
    let entry = catalog::available().find(|entry| entry.id == start.id);
    let title = entry.and_then(|entry| entry.file().title);
    title.map_or_else(|| start.id.clone(), |title| title.in_lang(lang).to_owned())
}

pub(crate) fn join_list(items: &[String], lang: Lang) -> String {
    let separator = match lang {
        Lang::En => ", ",
        Lang::Zh => "、",
    };
    items.join(separator)
}

/// Formats a number with thousands separators.
pub fn format_thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::format_thousands;

    #[test]
    fn thousands_are_separated_by_commas() {
        let formatted = [0, 17, 300, 4_096, 300_000, 1_234_567].map(format_thousands);
        assert_eq!(
            formatted,
            ["0", "17", "300", "4,096", "300,000", "1,234,567"]
        );
    }
}
