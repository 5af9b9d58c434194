//! The rules that a node checked in one step, with their values and outcomes.

use quorate_core::i18n::{Lang, TextKey, render, render_capitalized, t};
use quorate_core::key;
use quorate_protocol_api::rules::{DecisionRecord, Operand, RuleCheck, RuleStatus};
use quorate_session::ActiveRun;
use yew::prelude::*;

/// Renders the rules behind the selected or latest step, if the protocol names its rules.
pub(crate) fn step_rules(active: &ActiveRun, lang: Lang) -> Html {
    if !active.focused().run().has_rules() {
        return Html::default();
    }
    let note = |key| html! { <p class="muted">{ t(lang, key) }</p> };
    // Finding the rules replays part of the run, and they would change too fast to be read.
    let content = if active.is_playing() {
        note(key!("rules_tab.playing"))
    } else if let Some(step) = active.step_rules() {
        html! {
            <>
                <h3 data-testid="rules-handler">{ render_capitalized(&step.handler, lang) }</h3>
                if step.decisions.is_empty() {
                    { step.explanation.map(|key| html! { <p>{ t(lang, key) }</p> }) }
                    { note(key!("rules_tab.no_rules")) }
                }
                { for step.decisions.iter().map(|record| decision_point(record, lang)) }
            </>
        }
    } else {
        note(key!("rules_tab.no_step"))
    };
    html! {
        <section class="card step-rules" data-testid="rules">
            <h2 class="eyebrow">{ t(lang, key!("rules_tab.title")) }</h2>
            { content }
        </section>
    }
}

/// Renders a question that the handler answered, its answer and its rules.
fn decision_point(record: &DecisionRecord, lang: Lang) -> Html {
    let answer = match record.answer() {
        Some(true) => key!("rules_tab.yes"),
        Some(false) => key!("rules_tab.no"),
        None => RuleStatus::NotReached.label(),
    };
    let is_reached = record.answer().is_some();
    html! {
        <div class={classes!("decision-point", (!is_reached).then_some("not-reached"))}>
            <h4><span>{ t(lang, record.point.title) }</span><b>{ t(lang, answer) }</b></h4>
            if is_reached { { rule_list(record, lang) } }
        </div>
    }
}

/// Renders what each rule found to be the case, with the values that it read and its source.
pub fn rule_list(record: &DecisionRecord, lang: Lang) -> Html {
    html! { <ul class="rule-list">{ for record.checks.iter().map(|check| rule(check, lang)) }</ul> }
}

fn rule(check: &RuleCheck, lang: Lang) -> Html {
    let (status, mark) = match check.status {
        RuleStatus::Passed => ("passed", "✓"),
        RuleStatus::Failed => ("failed", "•"),
        RuleStatus::Overridden => ("overridden", "!"),
        RuleStatus::Disabled => ("disabled", "!"),
        RuleStatus::NotReached => ("not-reached", "–"),
    };
    let is_broken = matches!(check.status, RuleStatus::Overridden | RuleStatus::Disabled);
    html! {
        <li data-testid="rule" data-status={status}>
            <i aria-hidden="true">{ mark }</i>
            <div>
                <span class="rule-statement">{ t(lang, check.fact()) }</span>{ " " }
                <b class={if is_broken { "rule-status" } else { "sr-only" }}>{ t(lang, check.status.label()) }</b>
                { " " }
                <cite>{ render(&(check.rule.source)(), lang) }</cite>
                <div class="operands">
                    { operand_group(key!("rules_tab.message"), &check.message, lang) }
                    { operand_group(key!("rules_tab.node"), &check.state, lang) }
                </div>
            </div>
        </li>
    }
}

/// Renders the values that a rule read from the message, or those that it read from the node.
fn operand_group(label: TextKey, operands: &[Operand], lang: Lang) -> Html {
    html! {
        if !operands.is_empty() {
            <div><small>{ t(lang, label) }</small>{ for operands.iter().map(|value| operand(value, lang)) }</div>
        }
    }
}

fn operand(operand: &Operand, lang: Lang) -> Html {
    let values = operand.values.iter().map(|value| render(value, lang));
    let values: Vec<String> = values.collect();
    html! { <span><code>{ operand.name }</code>{ " " }{ values.join("; ") }</span> }
}
