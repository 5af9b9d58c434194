//! The fault injection toolbar, the layout switcher and the summary of current faults.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, headline, render, t};
use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::{Stage, cut_off};
use quorate_session::input::commands::heal_all;
use quorate_session::intersection::OverlapIntent;
use quorate_session::{Arm, Intent, Panel, PointerMode, Tool};
use quorate_sim::scenario::file::Layout;
use yew::prelude::*;

use crate::context::{Button, use_page};
use crate::widgets::icons::{Sign, sign};

#[derive(Properties, PartialEq)]
pub struct ToolsProps {
    pub pointer: PointerMode,
    /// The selected node is down, so the kill tool restarts it.
    pub selected_node_down: bool,
    pub comparing: bool,
    pub settings_open: bool,
}

#[component]
pub fn Tools(props: &ToolsProps) -> Html {
    let page = use_page();
    let tool =
        |id: &'static str, icon: Sign, key: TextKey, hint: TextKey, wants: Intent, on: bool| {
            html! {
                <Button {id} class="tool" {wants} pressed={on} hint={page.t(hint)}>
                    { sign(icon) }<span>{ page.t(key) }</span>
                </Button>
            }
        };
    let kill = if props.selected_node_down {
        key!("stage.restart")
    } else {
        key!("stage.kill")
    };
    let settings = props.settings_open;
    let open = Intent::Panel((!settings).then_some(Panel::Settings));
    let numbers = Intent::Panel(Some(Panel::Numbers(0)));
    html! {
        <nav class="tools float left" aria-label={page.t(key!("tools.label"))} data-testid="tools">
            { tool("tool-kill", Sign::Kill, kill, key!("tools.kill_hint"), Intent::Arm(Arm::Kill), props.pointer.armed() == Some(Arm::Kill)) }
            { tool("split", Sign::Split, key!("tools.split"), key!("tools.split_hint"), Intent::Splitting(!props.pointer.is_partitioning()), props.pointer.is_partitioning()) }
            { tool("tool-cut", Sign::Cut, key!("tools.cut"), key!("tools.cut_hint"), Intent::Arm(Arm::Cut), props.pointer.armed() == Some(Arm::Cut)) }
            { tool("request", Sign::Request, key!("tools.request"), key!("tools.request_hint"), Intent::RequestNext, false) }
            <hr />
            { tool("compare", Sign::Compare, key!("tools.compare"), key!("tools.compare_hint"), Intent::Use(Tool::Compare), props.comparing) }
            { tool("branches", Sign::Branches, key!("tools.branches"), key!("transport.branches"), Intent::Use(Tool::Branches), false) }
            <hr />
            { tool("hunt-open", Sign::Break, key!("tools.hunt"), key!("tools.hunt_hint"), Intent::Use(Tool::Hunt), false) }
            { tool("overlap-open", Sign::Overlap, key!("overlap.tool"), key!("overlap.tool_hint"), Intent::Overlap(OverlapIntent::OfRun(0)), false) }
            { tool("numbers-open", Sign::Numbers, key!("numbers.title"), key!("numbers.hint"), numbers, false) }
            { tool("settings-open", Sign::Settings, key!("tools.settings"), key!("tools.settings_hint"), open, settings) }
        </nav>
    }
}

pub fn layouts(shown: Layout, has_logs: bool, lang: Lang) -> Html {
    let offered = Layout::ALL
        .into_iter()
        .filter(|layout| *layout != Layout::Logs || has_logs);
    let layout = |layout: Layout| {
        let name = match layout {
            Layout::Ring => key!("layout.ring"),
            Layout::Chart => key!("layout.chart"),
            Layout::Logs => key!("layout.logs"),
        };
        html! {
            <Button key={layout.word()} id={format!("layout-{}", layout.word())} wants={Intent::Layout(layout)}
                pressed={layout == shown}>{ t(lang, name) }</Button>
        }
    };
    html! {
        <div class="layouts views" role="group" aria-label={t(lang, key!("tools.layout"))}>{ for offered.map(layout) }</div>
    }
}

#[derive(Properties, PartialEq)]
pub struct FaultsProps {
    pub stage: Rc<Stage>,
    pub pointer: PointerMode,
    pub selected_nodes: NodeSet,
}

/// Lists the current faults with a button that heals them, or prompts for a tool's target.
#[component]
pub fn Faults(props: &FaultsProps) -> Html {
    let (stage, lang) = (&props.stage, use_page().lang);
    if props.pointer.is_partitioning() {
        let chosen = props.selected_nodes;
        let some = !chosen.is_empty() && usize::from(chosen.len()) < stage.nodes.len();
        let prompt = match chosen.is_empty() {
            true => t(lang, key!("tools.choose")).to_owned(),
            false => render(&say!("tools.chosen", nodes = chosen), lang),
        };
        return html! {
            <div class="faults asks" data-testid="splitting">
                <span>{ prompt }</span>
                <Button id="cut-off" wants={Intent::CutOff} disabled={!some}>{ t(lang, key!("tools.cut_off")) }</Button>
                <Button id="cut-cancel" class="quiet" wants={Intent::Splitting(false)}>{ t(lang, key!("tools.cancel")) }</Button>
            </div>
        };
    }
    if let Some(arm) = props.pointer.armed() {
        let prompt = match arm {
            Arm::Kill => key!("tools.choose_node"),
            Arm::Cut => key!("tools.choose_link"),
        };
        return html! {
            <div class="faults asks" data-testid="armed">
                <span>{ t(lang, prompt) }</span>
                <Button id="arm-cancel" class="quiet" wants={Intent::Disarm}>{ t(lang, key!("tools.cancel")) }</Button>
            </div>
        };
    }
    let wrong: Vec<String> = wrong(stage).iter().map(|say| headline(say, lang)).collect();
    html! {
        <div class="faults" data-testid="faults" hidden={wrong.is_empty()}>
            <span>{ wrong.join(" ") }</span>
            <Button id="heal" wants={Intent::ActTogether(heal_all(stage))} hint={t(lang, key!("tools.heal_hint"))}>
                { t(lang, key!("tools.heal")) }
            </Button>
        </div>
    }
}

/// Describes the current node and link faults in at most three sentences.
fn wrong(stage: &Stage) -> Vec<Say> {
    let of = |condition: Condition| -> NodeSet {
        let nodes = stage
            .nodes
            .iter()
            .filter(|node| node.condition == condition);
        nodes.map(|node| node.id).collect()
    };
    let (down, paused) = (of(Condition::Down), of(Condition::Paused));
    // Crashed nodes are not also reported as partitioned.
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

/// Returns the endpoints of the first faulty link between two nodes.
fn first_link(stage: &Stage) -> Option<(NodeId, NodeId)> {
    stage
        .faults
        .iter()
        .find_map(|fault| match (fault.from, fault.to) {
            (Peer::Node(from), Peer::Node(to)) => Some((from.min(to), from.max(to))),
            _ => None,
        })
}
