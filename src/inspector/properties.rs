//! The status of each property, and the history of client operations.

use quorate_core::i18n::{Lang, command, render, span, t, written};
use quorate_core::op::{Command, Response};
use quorate_core::{key, say};
use quorate_run::view_model::{Moment, PromiseState, Seen, Standing};
use quorate_session::{Intent, Tool};
use yew::prelude::*;

use crate::context::Button;

pub fn promises(promises: &[PromiseState], lang: Lang) -> Html {
    html! {
        <section class="card" data-panel="promises" data-testid="promises">
            <div class="card-head">
                <h2 class="eyebrow">{ t(lang, key!("promises.title")) }</h2>
                <Button id="hunt-open" wants={Intent::Use(Tool::Hunt)} class="small"
                    hint={t(lang, key!("tools.hunt_hint"))}>
                    { t(lang, key!("tools.hunt")) }
                </Button>
            </div>
            <ul class="rows">{ for promises.iter().map(|state| promise_row(state, lang)) }</ul>
        </section>
    }
}

fn promise_row(state: &PromiseState, lang: Lang) -> Html {
    let (class, word, key) = match state.standing {
        Standing::Holds => ("ok", "holds", key!("promises.holds")),
        Standing::Pending => ("wait", "pending", key!("promises.pending")),
        Standing::Waits => ("wait", "waits", key!("promises.waits")),
        Standing::Reached => ("ok", "reached", key!("promises.reached")),
        Standing::Broken => ("bad", "broken", key!("promises.broken")),
        Standing::NotMade => ("plain", "not_made", key!("promises.not_made")),
    };
    // A missed deadline has a time but no event.
    let to_break = |moment: Moment| match moment.step {
        0 => Intent::GoToTime(moment.at),
        step => Intent::GoToStep(step),
    };
    html! {
        <li key={state.promise.id.as_str()} class={classes!("row", "promise", word)} data-promise={state.promise.id.as_str()}
            data-standing={word}>
            <details>
                <summary>
                    <span>{ t(lang, state.promise.name) }</span>
                    <span class={classes!("pill", class)}>{ t(lang, key) }</span>
                </summary>
                <p class="soft small-text">{ t(lang, state.promise.hint) }</p>
            </details>
            <p class="why-line">{ render(&state.why, lang) }</p>
            if let Some(moment) = state.broken_at {
                <Button id="jump-to-break" wants={to_break(moment)} class="small">
                    { render(&match state.standing {
                        Standing::NotMade => say!("promises.jump_there", at = moment.at),
                        _ => say!("promises.jump", at = moment.at),
                    }, lang) }
                </Button>
            }
        </li>
    }
}

/// Renders the client operations, newest first. Clients are named only if there are several.
pub fn history(history: &[Seen], many_clients: bool, lang: Lang) -> Html {
    let newest_first = history.iter().rev();
    html! {
        <section class="card" data-panel="promises" data-testid="history">
            <h2 class="eyebrow">{ t(lang, key!("history.title")) }</h2>
            <p class="soft" hidden={!history.is_empty()}>{ t(lang, key!("history.empty")) }</p>
            <ul class="rows">
                { for newest_first.map(|seen| history_row(seen, many_clients, lang)) }
            </ul>
        </section>
    }
}

fn history_row(seen: &Seen, many_clients: bool, lang: Lang) -> Html {
    let (class, word, state) = match seen.answered {
        None => (
            "wait",
            "waiting",
            t(lang, key!("history.waiting")).to_owned(),
        ),
        Some((_, Response::Done { value })) => match (seen.command, value) {
            (Command::Read { key }, Some(value)) => ("ok", "answered", written(key, value)),
            (Command::Read { .. }, None) => (
                "ok",
                "answered",
                t(lang, key!("history.nothing_there")).to_owned(),
            ),
            _ => (
                "ok",
                "committed",
                t(lang, key!("history.committed")).to_owned(),
            ),
        },
        Some((_, Response::Swapped { worked: true })) => (
            "ok",
            "committed",
            t(lang, key!("history.swapped")).to_owned(),
        ),
        Some((_, Response::Swapped { worked: false })) => (
            "plain",
            "answered",
            t(lang, key!("history.not_swapped")).to_owned(),
        ),
        Some((_, Response::Failed)) => ("no", "failed", t(lang, key!("history.failed")).to_owned()),
        Some((_, Response::Unsure)) => {
            ("wait", "unsure", t(lang, key!("history.unsure")).to_owned())
        }
        Some((_, Response::Redirect(_) | Response::Busy)) => (
            "wait",
            "waiting",
            t(lang, key!("history.waiting")).to_owned(),
        ),
    };
    let what = match seen.command {
        Command::Write { .. } => format!(
            "{} {}",
            t(lang, key!("history.write")),
            command(seen.command, lang)
        ),
        _ => command(seen.command, lang),
    };
    let took = match seen.answered {
        Some((at, _)) => render(
            &say!("history.took", at = seen.asked, span = at.minus(seen.asked)),
            lang,
        ),
        None => render(&say!("history.since", at = seen.asked), lang),
    };
    html! {
        <li key={format!("{}-{}", seen.client.0, seen.number)}
            class={classes!("row", "seen", seen.clashes.then_some("clash"))} data-testid="history-row"
            data-seen={word} data-clash={seen.clashes.then_some("")} title={took}>
            <span>
                if many_clients {
                    <span class="who">{ seen.client.letter() }</span>
                }
                { what }
                <span class="soft small-text">{ span_if(seen, lang) }</span>
                if seen.clashes {
                    <span class="clash-sign">{ t(lang, key!("history.clash")) }</span>
                }
            </span>
            <span class="row-end">
                // Jumps to the response message, whose causes explain the result.
                if seen.answered.is_some() {
                    <Button id="show-answer" wants={Intent::ShowAnswer(seen.client, seen.number)}
                        class="tiny" hint={t(lang, key!("history.look_hint"))}>
                        { t(lang, key!("history.look")) }
                    </Button>
                }
                <span class={classes!("pill", class)}>{ state }</span>
            </span>
        </li>
    }
}

/// Returns the operation's latency, or an empty string while it is pending.
fn span_if(seen: &Seen, lang: Lang) -> String {
    match seen.answered {
        Some((at, _)) => span(at.minus(seen.asked), lang),
        None => String::new(),
    }
}
