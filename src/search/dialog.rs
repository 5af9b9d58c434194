//! The search dialog: bounds, progress and results.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_run::search::Progress;
use quorate_session::Intent;
use quorate_session::search::state::{Desk, Status};
use quorate_session::search::{HuntIntent, labels};
use yew::prelude::*;

use super::bounds::bounds;
use super::cards::{coverage, failure, findings};
use crate::context::{Button, use_page};
use crate::dialogs::help::Dialog;

#[derive(Properties, PartialEq)]
pub struct SearchDialogProps {
    /// The session copies this on write, so a change never alters the previous props.
    pub desk: Rc<Desk>,
    pub open: bool,
    /// The search is about the current run.
    pub here: bool,
}

#[component]
pub fn SearchDialog(props: &SearchDialogProps) -> Html {
    let (desk, open, here) = (&*props.desk, props.open, props.here);
    let page = &use_page();
    let lang = page.lang;
    let stand = match &desk.status {
        Status::SetUp => "set-up",
        Status::Starting | Status::Searching => "searching",
        Status::Paused => "paused",
        Status::Found => "found",
        Status::Done => "done",
        Status::Failed(_) => "failed",
        Status::Left => "left",
    };
    html! {
        <Dialog id="hunt-sheet" {open} title={t(lang, key!("hunt.title"))}
            closes={Intent::Hunt(HuntIntent::Close)}>
            if open {
                <div class="hunt" data-testid="hunt" data-stand={stand}>
                    { elsewhere(desk, here, lang) }
                    { findings(desk, lang) }
                    { match &desk.status {
                        Status::SetUp => bounds(page, desk),
                        Status::Failed(failed) => failure(failed, lang),
                        Status::Left => html! { <p class="hunt-note">{ t(lang, key!("hunt.kept")) }</p> },
                        _ => progress(desk, lang),
                    } }
                    { coverage(desk, lang) }
                    { what_next(desk, lang) }
                    // Announces status changes only, not every progress update.
                    <p class="sr-only" role="status" data-testid="hunt-said">{ said(desk, lang) }</p>
                </div>
            }
        </Dialog>
    }
}

/// Offers to return to the searched run if another one is open.
fn elsewhere(desk: &Desk, here: bool, lang: Lang) -> Html {
    let subject = desk.subject.as_ref();
    let away = subject.filter(|_| !here && desk.status != Status::SetUp);
    html! {
        <div class="hunt-away" hidden={away.is_none()}>
            if let Some(subject) = away {
                <p>
                    { render(&say!("hunt.elsewhere", at = subject.job.from), lang) }
                    { " " }
                    <Button id="hunt-go-there" wants={Intent::Hunt(HuntIntent::GoThere)} class="small">
                        { t(lang, key!("hunt.go_there")) }
                    </Button>
                </p>
            }
        </div>
    }
}

fn progress(desk: &Desk, lang: Lang) -> Html {
    let Some(now) = desk.progress else {
        let starting = desk.status == Status::Starting || desk.status == Status::Searching;
        return html! { <p class="hunt-note" hidden={!starting}>{ t(lang, key!("hunt.starting")) }</p> };
    };
    if desk.status == Status::Done {
        return html! { <div hidden=true /> };
    }
    let share = u64::from(now.states) * 100 / u64::from(now.most.max(1));
    let searching = say!(
        "hunt.searching",
        pass = u32::from(now.pass),
        passes = u32::from(now.passes),
        topic = t(lang, labels::topic(now.topic)),
        way = t(lang, labels::way(now.way))
    );
    html! {
        <div class="hunt-progress" data-testid="hunt-progress">
            <p class="hunt-line">{ render(&searching, lang) }</p>
            <progress max="100" value={share.to_string()} aria-label={t(lang, key!("hunt.count.share"))} />
            { counts(&now, desk, lang) }
        </div>
    }
}

fn counts(now: &Progress, desk: &Desk, lang: Lang) -> Html {
    let most = say!("hunt.count.of", most = &*labels::grouped(now.most.into()));
    let speed = desk
        .speed
        .map_or_else(|| "–".to_owned(), |speed| labels::grouped(speed.into()));
    let shown = [
        (
            "hunt-states",
            labels::grouped(now.states.into()),
            key!("hunt.count.states"),
            Some(render(&most, lang)),
        ),
        (
            "hunt-depth",
            now.depth.saturating_sub(1).to_string(),
            key!("hunt.count.depth"),
            None,
        ),
        ("hunt-speed", speed, key!("hunt.count.speed"), None),
        (
            "hunt-waiting",
            labels::grouped(now.waiting.into()),
            key!("hunt.count.waiting"),
            None,
        ),
        (
            "hunt-memory",
            labels::grouped(desk.memory >> 20),
            key!("hunt.count.memory"),
            None,
        ),
    ];
    html! {
        <dl class="hunt-counts">
            for (id, number, what, more) in shown {
                <div key={id}>
                    <dd data-testid={id}>{ number }</dd>
                    <dt>
                        { t(lang, what) }
                        if let Some(more) = more {
                            <span class="soft">{ " " }{ more }</span>
                        }
                    </dt>
                </div>
            }
        </dl>
    }
}

/// Renders the buttons that apply to the current status.
fn what_next(desk: &Desk, lang: Lang) -> Html {
    let stop = ("hunt-stop", key!("hunt.stop"), HuntIntent::Stop);
    let go_on = |label| ("hunt-go-on", label, HuntIntent::GoOn);
    let again = |less, label| ("hunt-again", label, HuntIntent::Again { less });
    let set_up = ("hunt-set-up", key!("hunt.begin_anew"), HuntIntent::SetUp);
    // `main` says whether the first button is styled as primary.
    let (main, buttons) = match &desk.status {
        Status::SetUp => (
            true,
            vec![("hunt-begin", key!("hunt.begin"), HuntIntent::Begin)],
        ),
        Status::Starting => (false, vec![stop]),
        Status::Searching => {
            let pause = ("hunt-pause", key!("hunt.pause"), HuntIntent::Pause);
            (false, vec![pause, stop])
        }
        Status::Paused => (true, vec![go_on(key!("hunt.go_on")), stop]),
        Status::Found => (false, vec![go_on(key!("hunt.go_on_searching")), stop]),
        Status::Done => (false, vec![again(false, key!("hunt.again")), set_up]),
        Status::Left => (true, vec![again(false, key!("hunt.again")), set_up]),
        Status::Failed(failed) if failed.began => {
            (true, vec![again(true, key!("hunt.failed.less")), set_up])
        }
        Status::Failed(_) => (true, vec![again(false, key!("hunt.failed.again")), set_up]),
    };
    html! {
        <div class="hunt-next">
            for (at, (id, label, intent)) in buttons.into_iter().enumerate() {
                <Button key={at} {id} wants={Intent::Hunt(intent)}
                    class={classes!((main && at == 0).then_some("primary"))}>
                    { t(lang, label) }
                </Button>
            }
        </div>
    }
}

/// Returns the status text for screen readers.
fn said(desk: &Desk, lang: Lang) -> String {
    let key = match desk.status {
        Status::SetUp => return String::new(),
        Status::Starting => key!("hunt.starting"),
        Status::Searching => key!("hunt.said.searching"),
        Status::Paused => key!("hunt.said.paused"),
        Status::Left => key!("hunt.kept"),
        Status::Failed(_) => key!("hunt.failed"),
        Status::Found | Status::Done if !desk.findings.is_empty() => key!("hunt.found"),
        Status::Found | Status::Done => key!("hunt.nothing"),
    };
    t(lang, key).to_owned()
}
