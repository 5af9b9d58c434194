//! The toolbar above the stage: the fault injection tools, the search and a menu of other tools.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_session::{Intent, PendingTool, PointerMode, Tool};
use quorate_sim::action::Action;
use yew::prelude::*;

use super::menu::tools_menu;
use crate::context::{Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct FaultToolsProps {
    pub pointer: PointerMode,
    /// The actions that repair all current faults.
    pub repairs: Vec<Action>,
}

/// The Kill, Partition, Cut link and Heal all buttons. The first three are toggles.
#[component]
pub(crate) fn FaultTools(props: &FaultToolsProps) -> Html {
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
        <>
            { toggle("tool-kill", Icon::Kill, key!("stage.kill"), key!("tools.kill_hint"), PointerMode::Armed(PendingTool::Kill)) }
            { toggle("tool-partition", Icon::Partition, key!("tools.partition"), key!("tools.partition_hint"), PointerMode::Partition) }
            { toggle("tool-cut", Icon::Cut, key!("tools.cut"), key!("tools.cut_hint"), PointerMode::Armed(PendingTool::Cut)) }
            <Button id="heal" class="tool" intent={Intent::ApplyActions(props.repairs.clone())}
                hint={context.t(key!("tools.heal_hint"))} disabled={props.repairs.is_empty()}>
                { outline_icon(Icon::Heal) }<span>{ context.t(key!("tools.heal")) }</span>
            </Button>
        </>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ToolbarProps {
    pub pointer: PointerMode,
    /// The actions that repair all current faults.
    pub repairs: Vec<Action>,
    pub is_comparing: bool,
    pub is_menu_open: bool,
}

#[component]
pub(crate) fn Toolbar(props: &ToolbarProps) -> Html {
    let context = use_app_context();
    html! {
        <nav class="tools" aria-label={context.t(key!("tools.label"))} data-testid="tools">
            <FaultTools pointer={props.pointer} repairs={props.repairs.clone()} />
            <Button id="search-open" class="tool spacer" intent={Intent::OpenTool(Tool::Search)} hint={context.t(key!("tools.search_hint"))}>
                { outline_icon(Icon::BrokenShield) }<span>{ context.t(key!("tools.search")) }</span>
            </Button>
            { tools_menu(props.is_menu_open, props.is_comparing, &context) }
        </nav>
    }
}
