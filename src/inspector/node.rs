//! The node panel: role, state, timers and fault injection controls.

use std::rc::Rc;

use quorate_core::i18n::{Lang, headline, render, t};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::{key, say};
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::{NodeDetail, Stage};
use quorate_session::Intent;
use quorate_sim::action::Action;
use yew::prelude::*;

use super::byzantine::Lies;
use super::votes::ballot;
use super::{field_rows, row};
use crate::context::{Button, Page, use_page};
use crate::widgets::{chosen_option, tone_class};

/// Test ids of the buttons that fire a timer.
const RINGS: [&str; 4] = ["ring-0", "ring-1", "ring-2", "ring-more"];

/// Clock skew options in thousandths. Positive values make timers slower.
const SKEWS: [i16; 5] = [-500, -200, 0, 500, 1_000];

#[derive(Properties, PartialEq)]
pub struct NodePanelProps {
    pub detail: NodeDetail,
    pub now: Micros,
    pub stage: Rc<Stage>,
}

#[component]
pub fn NodePanel(props: &NodePanelProps) -> Html {
    let (detail, now, stage) = (&props.detail, props.now, &props.stage);
    let page = &use_page();
    let lang = page.lang;
    let who = detail.id;
    // A running node needs no badge.
    let condition = match detail.condition {
        Condition::Up => None,
        Condition::Paused => Some(("wait", key!("node.paused"))),
        Condition::Down => Some(("bad", key!("node.down"))),
    };
    let (pause, pause_label) = match detail.condition {
        Condition::Paused => (Action::Resume(who), key!("node.resume")),
        Condition::Up | Condition::Down => (Action::Pause(who), key!("node.pause")),
    };
    html! {
        <>
            <div class="panel-head">
                <h2>{ headline(&say!("peer.node", who = who), lang) }</h2>
                <span class={classes!("pill", tone_class(detail.face.tone))} data-testid="role"
                    hidden={detail.condition == Condition::Down}>
                    { render(&detail.face.role, lang) }
                </span>
                if let Some((class, name)) = condition {
                    <span class={classes!("pill", class)} data-testid="condition">{ t(lang, name) }</span>
                }
                <span class="pill bad" hidden={!stage.is_cut_off(who)}>{ t(lang, key!("node.cut_off")) }</span>
                <span class="pill bad" hidden={detail.stories.is_empty()}>{ t(lang, key!("stage.lies")) }</span>
            </div>
            if let Some(tally) = detail.face.tally.as_ref().filter(|tally| !tally.blocks) {
                { ballot(tally, stage, lang) }
            }
            <div class="actions">
                if detail.condition == Condition::Down {
                    <Button id="restart" wants={Intent::Act(Action::Restart(who))} class="primary"
                        hint={t(lang, key!("node.restart_hint"))}>
                        { t(lang, key!("node.restart")) }
                    </Button>
                } else {
                    <Button id="kill" wants={Intent::Act(Action::Kill(who))} class="danger"
                        hint={t(lang, key!("node.kill_hint"))}>
                        { t(lang, key!("node.kill")) }
                    </Button>
                }
                <Button id="lose-disk" wants={Intent::Act(Action::LoseDisk(who))}
                    hint={t(lang, key!("node.lose_disk_hint"))} disabled={detail.disk_lost}>
                    { t(lang, key!("node.lose_disk")) }
                </Button>
                <Button id="pause" wants={Intent::Act(pause)} hint={t(lang, key!("node.pause_hint"))}
                    disabled={detail.condition == Condition::Down}>
                    { t(lang, pause_label) }
                </Button>
                <Button id="isolate" wants={Intent::Act(Action::Isolate(who))}
                    hint={t(lang, key!("node.isolate_hint"))}>
                    { t(lang, key!("node.isolate")) }
                </Button>
            </div>
            <dl>
                { field_rows(&detail.face.fields, lang) }
                for (at, (name, due)) in detail.timers.iter().enumerate() {
                    <div key={at} class="field timer">
                        <dt>{ render(name, lang) }</dt>
                        <dd>
                            { render(&say!("node.timer_left", left = due.minus(now)), lang) }
                            <Button id={RINGS[at.min(3)]} class="tiny" hint={t(lang, key!("node.ring_hint"))}
                                wants={Intent::Act(Action::Ring { node: who, timer: at as u8 })}
                                disabled={detail.condition != Condition::Up}>
                                { t(lang, key!("node.ring")) }
                            </Button>
                        </dd>
                    </div>
                }
                if detail.condition == Condition::Down {
                    { row(t(lang, key!("node.seen_on_disk")), t(lang, if detail.disk_lost { key!("stage.disk_lost") } else { key!("node.disk_only") })) }
                }
            </dl>
            if !detail.orders.is_empty() && detail.condition == Condition::Up {
                { orders(detail, lang) }
            }
            if !detail.is_service && detail.condition != Condition::Down {
                <Lies key={who.0} detail={detail.clone()} stage={stage.clone()} />
            }
            { skew(who, detail.skew_permille, page) }
        </>
    }
}

/// Renders the admin commands that the node accepts.
fn orders(detail: &NodeDetail, lang: Lang) -> Html {
    let tell = |order| {
        Intent::Act(Action::Order {
            node: detail.id,
            order,
        })
    };
    html! {
        <details class="orders" data-testid="orders">
            <summary>{ t(lang, key!("node.orders")) }</summary>
            <div class="actions">
                for (at, (words, order)) in detail.orders.iter().enumerate() {
                    <Button key={at} id="order" wants={tell(*order)}>{ headline(words, lang) }</Button>
                }
            </div>
        </details>
    }
}

fn skew(node: NodeId, runs: i16, page: &Page) -> Html {
    let lang = page.lang;
    let at = SKEWS.iter().position(|permille| *permille == runs);
    let at = at.unwrap_or(SKEWS.len() / 2);
    let onchange = page.on_intent.reform(move |event: Event| {
        let permille = SKEWS
            .get(chosen_option(&event))
            .copied()
            .unwrap_or_default();
        Intent::Act(Action::Skew { node, permille })
    });
    html! {
        <>
            <label class="param">
                <span>{ t(lang, key!("node.skew")) }</span>
                <select data-testid="skew" data-at={at.to_string()} {onchange}>
                    for permille in SKEWS {
                        <option key={permille} selected={permille == runs}>
                            { skew_name(permille, lang) }
                        </option>
                    }
                </select>
            </label>
            <p class="soft small-text" hidden={runs == 0}>{ t(lang, key!("node.skew_hint")) }</p>
        </>
    }
}

fn skew_name(permille: i16, lang: Lang) -> String {
    let percent = i64::from(permille.unsigned_abs() / 10);
    match permille {
        0 => t(lang, key!("node.skew_none")).to_owned(),
        1.. => render(&say!("node.skew_slow", percent = percent), lang),
        _ => render(&say!("node.skew_fast", percent = percent), lang),
    }
}
