//! What one can do to the cluster, and what is wrong with it now.

use quorate_core::i18n::{Lang, headline, render, t};
use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::{Stage, cut_off};
use quorate_session::input::keys::mending;
use quorate_session::intersection::OverlapIntent;
use quorate_session::{Arm, Intent, Panel, Selection, Session, Tool};
use quorate_sim::scenario::file::Layout;
use yew::prelude::*;

use crate::context::{Button, Page};
use crate::widgets::icons::{Sign, sign};

pub fn tools(session: &Session, page: &Page) -> Html {
    let stage = &session.stage;
    let tool = |id: &'static str,
                icon: Sign,
                key: &'static str,
                hint: &'static str,
                wants: Intent,
                on: bool| {
        html! {
            <Button {id} class="tool" {wants} pressed={on} hint={page.t(hint)}>
                { sign(icon) }<span>{ page.t(key) }</span>
            </Button>
        }
    };
    let chosen = match stage.selection {
        Selection::Node(node) => stage.shown.stage.nodes.get(node.index()),
        _ => None,
    };
    let kill = match chosen.map(|node| node.condition) {
        Some(Condition::Down) => "stage.restart",
        _ => "stage.kill",
    };
    let settings = session.panel == Some(Panel::Settings);
    let open = Intent::Panel((!settings).then_some(Panel::Settings));
    let numbers = Intent::Panel(Some(Panel::Numbers(0)));
    html! {
        <nav class="tools float left" aria-label={page.t("tools.label")} data-testid="tools">
            { tool("tool-kill", Sign::Kill, kill, "tools.kill_hint", Intent::Arm(Arm::Kill), stage.arm == Some(Arm::Kill)) }
            { tool("split", Sign::Split, "tools.split", "tools.split_hint", Intent::Splitting(!stage.splitting), stage.splitting) }
            { tool("tool-cut", Sign::Cut, "tools.cut", "tools.cut_hint", Intent::Arm(Arm::Cut), stage.arm == Some(Arm::Cut)) }
            { tool("request", Sign::Request, "tools.request", "tools.request_hint", Intent::RequestNext, false) }
            <hr />
            { tool("compare", Sign::Compare, "tools.compare", "tools.compare_hint", Intent::Use(Tool::Compare), stage.beside.is_some()) }
            { tool("branches", Sign::Branches, "tools.branches", "transport.branches", Intent::Use(Tool::Branches), false) }
            <hr />
            { tool("hunt-open", Sign::Break, "tools.hunt", "tools.hunt_hint", Intent::Use(Tool::Hunt), false) }
            { tool("overlap-open", Sign::Overlap, "overlap.tool", "overlap.tool_hint", Intent::Overlap(OverlapIntent::OfRun(0)), false) }
            { tool("numbers-open", Sign::Numbers, "numbers.title", "numbers.hint", numbers, false) }
            { tool("settings-open", Sign::Settings, "tools.settings", "tools.settings_hint", open, settings) }
        </nav>
    }
}

/// How the stage is laid out.
pub fn layouts(shown: Layout, has_logs: bool, lang: Lang) -> Html {
    let offered = Layout::ALL
        .into_iter()
        .filter(|layout| *layout != Layout::Logs || has_logs);
    let layout = |layout: Layout| {
        let name = match layout {
            Layout::Ring => "layout.ring",
            Layout::Chart => "layout.chart",
            Layout::Logs => "layout.logs",
        };
        html! {
            <Button key={layout.word()} id={format!("layout-{}", layout.word())} wants={Intent::Layout(layout)}
                pressed={layout == shown}>{ t(lang, name) }</Button>
        }
    };
    html! {
        <div class="layouts views" role="group" aria-label={t(lang, "tools.layout")}>{ for offered.map(layout) }</div>
    }
}

/// What is wrong now with a way to mend all of it; or, while something is being chosen, what to choose.
pub fn faults(session: &Session) -> Html {
    let (shown, lang) = (&session.stage, session.lang);
    let stage = &shown.shown.stage;
    if shown.splitting {
        let chosen = shown.selection.nodes();
        let some = !chosen.is_empty() && usize::from(chosen.len()) < stage.nodes.len();
        let prompt = match chosen.is_empty() {
            true => t(lang, "tools.choose").to_owned(),
            false => render(&say!("tools.chosen", nodes = chosen), lang),
        };
        return html! {
            <div class="faults asks" data-testid="splitting">
                <span>{ prompt }</span>
                <Button id="cut-off" wants={Intent::CutOff} disabled={!some}>{ t(lang, "tools.cut_off") }</Button>
                <Button id="cut-cancel" class="quiet" wants={Intent::Splitting(false)}>{ t(lang, "tools.cancel") }</Button>
            </div>
        };
    }
    if let Some(arm) = shown.arm {
        let prompt = match arm {
            Arm::Kill => "tools.choose_node",
            Arm::Cut => "tools.choose_link",
        };
        return html! {
            <div class="faults asks" data-testid="armed">
                <span>{ t(lang, prompt) }</span>
                <Button id="arm-cancel" class="quiet" wants={Intent::Disarm}>{ t(lang, "tools.cancel") }</Button>
            </div>
        };
    }
    let wrong: Vec<String> = wrong(stage).iter().map(|say| headline(say, lang)).collect();
    html! {
        <div class="faults" data-testid="faults" hidden={wrong.is_empty()}>
            <span>{ wrong.join(" ") }</span>
            <Button id="heal" wants={Intent::ActTogether(mending(stage))} hint={t(lang, "tools.heal_hint")}>
                { t(lang, "tools.heal") }
            </Button>
        </div>
    }
}

/// What is wrong with the nodes and between them, in at most three sentences.
fn wrong(stage: &Stage) -> Vec<Say> {
    let of = |condition: Condition| -> NodeSet {
        let nodes = stage
            .nodes
            .iter()
            .filter(|node| node.condition == condition);
        nodes.map(|node| node.id).collect()
    };
    let (down, paused) = (of(Condition::Down), of(Condition::Paused));
    // Of a node that is down nobody expects to hear.
    let apart = cut_off(&stage.islands).iter();
    let apart = apart
        .fold(NodeSet::EMPTY, |all, side| all.union(*side))
        .difference(down);
    let mut wrong = Vec::new();
    if !down.is_empty() {
        wrong.push(say!("faults.down", nodes = down));
    }
    if !paused.is_empty() {
        wrong.push(say!("faults.paused", nodes = paused));
    }
    match first_link(stage) {
        _ if !apart.is_empty() => wrong.push(say!("faults.apart", nodes = apart)),
        Some((from, to)) if stage.faults.len() <= 2 => {
            wrong.push(say!("faults.link", from = from, to = to));
        }
        Some(_) if !stage.is_split() => wrong.push(say!("faults.links")),
        _ => {}
    }
    wrong
}

/// The first link between nodes that is not as it should be.
fn first_link(stage: &Stage) -> Option<(NodeId, NodeId)> {
    stage
        .faults
        .iter()
        .find_map(|fault| match (fault.from, fault.to) {
            (Peer::Node(from), Peer::Node(to)) => Some((from.min(to), from.max(to))),
            _ => None,
        })
}
