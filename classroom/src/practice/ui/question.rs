//! A question: the node's state, the incoming message and the possible responses.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::non_breaking;
use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::rules::Operand;
use quorate_session::Intent;
use yew::prelude::*;

use crate::practice::state::PracticeIntent;
use crate::practice::{Choice, Question};

pub(super) fn question(question: &Question, context: &AppContext) -> Html {
    let lang = context.lang;
    let choice = |(index, choice): (usize, &Choice)| {
        html! {
            <Button key={index} id={format!("choice-{}", index + 1)} class="option"
                intent={Intent::from(PracticeIntent::Choose(index))}>
                <kbd>{ index + 1 }</kbd><span>{ non_breaking(&render(&choice.text, lang)) }</span>
            </Button>
        }
    };
    let rules = question.record.checks.iter().map(|check| check.rule);
    html! {
        <>
            // The rules then read a tally. Without this remark, a student might add the sender to it.
            if question.message.is_empty() { <p class="muted">{ context.t(key!("practice.after_message")) }</p> }
            <div class="known-values">
                { field_column(&msg!("play.your_state", node = question.node), &question.state, lang) }
                { field_column(&question.message_title, &question.message, lang) }
            </div>
            <h2 class="question" data-testid="practice-question">{ non_breaking(&render(&question.prompt, lang)) }</h2>
            <div class="options">{ for question.choices.iter().enumerate().map(choice) }</div>
            <div class="aside question-help">
                <details data-testid="practice-rules">
                    <summary>{ context.t(key!("play.show_rules")) }</summary>
                    <ul>{ for rules.map(|rule| html! { <li>{ context.t(rule.statement) }</li> }) }</ul>
                </details>
                { context.button(
                    "practice-reveal",
                    "link",
                    key!("learn.reveal"),
                    Intent::from(PracticeIntent::Reveal),
                ) }
            </div>
        </>
    }
}

fn field_column(title: &LocalizedMsg, fields: &[Operand], lang: Lang) -> Html {
    html! {
        <section>
            <h2>{ non_breaking(&render_capitalized(title, lang)) }</h2>
            <dl>
                for field in fields {
                    <div>
                        <dt><code>{ field.name }</code></dt>
                        <dd>
                            for value in &field.values {
                                <div>{ non_breaking(&render(value, lang)) }</div>
                            }
                        </dd>
                    </div>
                }
            </dl>
        </section>
    }
}
