//! The row above the stage: the fault injection tools, the active tool's prompt and the layout
//! switcher.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::ids::NodeSet;
use quorate_core::{key, msg};
use quorate_session::{Intent, PendingTool, PointerMode};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct ToolbarProps {
    pub pointer: PointerMode,
    /// The actions that repair all current faults.
    pub repairs: Vec<Action>,
    /// The nodes selected for one side of a partition.
    pub selected_nodes: NodeSet,
    pub node_count: usize,
    pub can_vote_no: bool,
    /// The rest of the row, which gives way to a prompt.
    pub children: Html,
}

#[component]
pub(crate) fn Toolbar(props: &ToolbarProps) -> Html {
    let context = use_app_context();
    let toggle =
        |id: &'static str, icon: Icon, label: TextKey, hint: TextKey, mode: PointerMode| {
            let pressed = props.pointer == mode;
            let intent = match mode {
                PointerMode::Armed(_) if pressed => Intent::DisarmTool,
                PointerMode::Armed(tool) => Intent::ArmTool(tool),
                PointerMode::Partition | PointerMode::Select => Intent::PartitionMode(!pressed),
            };
            html! {
                <Button {id} class="tool" {intent} {pressed} hint={context.t(hint)}>
                    { outline_icon(icon) }<span>{ context.t(label) }</span>
                </Button>
            }
        };
    html! {
        <nav class="tools" aria-label={context.t(key!("tools.label"))} data-testid="tools">
            { toggle("tool-kill", Icon::Kill, key!("stage.kill"), key!("tools.kill_hint"), PointerMode::Armed(PendingTool::Kill)) }
            if props.can_vote_no {
                { toggle("tool-vote-no", Icon::VoteNo, key!("tools.vote_no"), key!("tools.vote_no_hint"), PointerMode::Armed(PendingTool::VoteNo)) }
            }
            { toggle("tool-partition", Icon::Partition, key!("tools.partition"), key!("tools.partition_hint"), PointerMode::Partition) }
            if props.pointer.is_partitioning() {
                { partition_prompt(props, context.lang) }
            } else {
                { toggle("tool-cut", Icon::Cut, key!("tools.cut"), key!("tools.cut_hint"), PointerMode::Armed(PendingTool::Cut)) }
                <Button id="heal" class="tool" intent={Intent::ApplyActions(props.repairs.clone())}
                    hint={context.t(key!("tools.heal_hint"))} disabled={props.repairs.is_empty()}>
                    { outline_icon(Icon::Heal) }<span>{ context.t(key!("tools.heal")) }</span>
                </Button>
                <Button id="reset" class="tool" intent={Intent::ResetRun} hint={context.t(key!("settings.reset_hint"))}>
                    { outline_icon(Icon::Undo) }<span>{ context.t(key!("bar.reset")) }</span>
                </Button>
                { props.pointer.armed().map_or_else(|| props.children.clone(), |tool| tool_prompt(tool, context.lang)) }
            }
        </nav>
    }
}

fn partition_prompt(props: &ToolbarProps, lang: Lang) -> Html {
    let (selected, node_count) = (props.selected_nodes, props.node_count);
    let is_proper_subset = (1..node_count).contains(&usize::from(selected.len()));
    let prompt = if selected.is_empty() {
        t(lang, key!("tools.choose_partition")).to_owned()
    } else {
        render(&msg!("tools.selected_nodes", nodes = selected), lang)
    };
    html! {
        <div class="prompt" data-testid="partition-prompt">
            if selected.is_empty() && props.repairs.contains(&Action::HealAll) {
                <Button id="heal-network" intent={Intent::ApplyAction(Action::HealAll)}>{ t(lang, key!("tools.heal_network")) }</Button>
            } else {
                <Button id="partition-confirm" class="primary" intent={Intent::PartitionSelection} disabled={!is_proper_subset}>
                    { t(lang, key!("tools.apply_partition")) }
                </Button>
            }
            <span>{ prompt }</span>
            <Button id="partition-cancel" class="quiet" intent={Intent::PartitionMode(false)}>{ t(lang, key!("tools.cancel")) }</Button>
        </div>
    }
}

fn tool_prompt(tool: PendingTool, lang: Lang) -> Html {
    let prompt = match tool {
        PendingTool::Kill => key!("tools.choose_node"),
        PendingTool::VoteNo => key!("tools.choose_voter"),
        PendingTool::Cut => key!("tools.choose_link"),
    };
    html! {
        <div class="prompt" data-testid="tool-prompt">
            <span>{ t(lang, prompt) }</span>
            <Button id="tool-cancel" class="quiet" intent={Intent::DisarmTool}>{ t(lang, key!("tools.done")) }</Button>
        </div>
    }
}

/// Returns a button for each of the `offered` layouts, if there is a choice.
pub(crate) fn layout_switcher(current: LayoutName, offered: Vec<LayoutName>, lang: Lang) -> Html {
    if offered.len() < 2 {
        return Html::default();
    }
    let current = if offered.contains(&current) {
        current
    } else {
        LayoutName::Ring
    };
    let layout = |layout: LayoutName| {
        let name = match layout {
            LayoutName::Ring => key!("layout.ring"),
            LayoutName::Chart => key!("layout.flow"),
            LayoutName::Logs => key!("layout.logs"),
        };
        html! {
            <Button key={layout.name()} id={format!("layout-{}", layout.name())} intent={Intent::Layout(layout)}
                pressed={layout == current}>{ t(lang, name) }</Button>
        }
    };
    html! {
        <div class="layouts segmented-control" role="group" aria-label={t(lang, key!("tools.layout"))}>{ for offered.into_iter().map(layout) }</div>
    }
}
