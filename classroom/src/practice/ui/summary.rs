//! The summary of a round: the score, and the rules that were missed.

use quorate_app::context::{AppContext, Button};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_session::Intent;
use yew::prelude::*;

use crate::landing::state::Page;
use crate::practice::state::{DecisionResult, Round};

pub(super) fn summary(round: &Round, context: &AppContext) -> Html {
    let results = round.results();
    let count = |is_correct| {
        let results = results.iter();
        results
            .filter(|result| result.is_correct == Some(is_correct))
            .count() as u32
    };
    let (correct, wrong) = (count(true), count(false));
    let heading = match correct + wrong {
        0 => msg!("play.round_over"),
        _ => msg!(
            "play.score",
            correct = correct,
            total = results.len() as u32
        ),
    };
    html! {
        <>
            <h2 class="verdict" data-testid="practice-score">{ render(&heading, context.lang) }</h2>
            <ol class="rule-list">{ for results.iter().map(|result| result_item(result, context)) }</ol>
            if round.will_repeat_missed_rule() {
                <p class="aside">{ context.t(key!("play.will_repeat")) }</p>
            }
            <div class="practice-buttons">
                { context.button(
                    "practice-again",
                    "primary",
                    key!("play.another_round"),
                    Intent::from(round.restart_intent()),
                ) }
                <Button id="practice-library" intent={Intent::from(Page::Practice)}>
                    { context.t(key!("play.to_library")) }
                </Button>
            </div>
        </>
    }
}

fn result_item(result: &DecisionResult, context: &AppContext) -> Html {
    let (status, mark, label) = match result.is_correct {
        Some(true) => ("passed", "✓", key!("play.result.correct")),
        Some(false) => ("wrong", "✗", key!("play.result.wrong")),
        None => ("not-reached", "–", key!("play.result.revealed")),
    };
    let missed = result
        .rules
        .iter()
        .filter(|_| result.is_correct == Some(false));
    html! {
        <li data-status={status}>
            <i aria-hidden="true">{ mark }</i>
            <div>
                <span class="rule-statement">{ context.t(result.point.title) }</span>
                <span class="sr-only">{ context.t(label) }</span>
                for rule in missed {
                    <div>
                        { render(&msg!("play.missed_rule", rule = rule.statement), context.lang) }
                        { " " }<cite>{ render(&(rule.source)(), context.lang) }</cite>
                    </div>
                }
            </div>
        </li>
    }
}
