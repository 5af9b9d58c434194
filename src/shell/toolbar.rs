//! The controls of the bar that inject faults and choose the layout.

use quorate_core::i18n::{Lang, TextKey, render, render_capitalized, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_session::suggestion::FilledButton;
use quorate_session::{Intent, MenuId, PendingTool, PointerMode, Session};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use yew::prelude::*;

use super::overflow_row::{Priority, RowItem, tool_class};
use crate::context::Button;
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::steady_label;

/// A tool that changes what a click on the stage does.
struct PointerTool {
    id: &'static str,
    icon: Icon,
    label: TextKey,
    /// The label while the tool would undo its own effect on the selection.
    reverse_label: Option<TextKey>,
    hint: TextKey,
    mode: PointerMode,
    priority: Priority,
}

const POINTER_TOOLS: &[PointerTool] = &[
    PointerTool {
        id: "tool-kill",
        icon: Icon::Kill,
        label: key!("stage.kill"),
        reverse_label: Some(key!("stage.restart")),
        hint: key!("tools.kill_hint"),
        mode: PointerMode::Armed(PendingTool::Kill),
        priority: Priority::Highest,
    },
    PointerTool {
        id: "tool-vote-no",
        icon: Icon::VoteNo,
        label: key!("tools.vote_no"),
        reverse_label: Some(key!("tools.vote_yes")),
        hint: key!("tools.vote_no_hint"),
        mode: PointerMode::Armed(PendingTool::VoteNo),
        priority: Priority::Rare,
    },
    PointerTool {
        id: "tool-byzantine",
        icon: Icon::Mask,
        label: key!("node.equivocate"),
        reverse_label: None,
        hint: key!("tools.equivocate_hint"),
        mode: PointerMode::Armed(PendingTool::Equivocate),
        priority: Priority::Rare,
    },
    PointerTool {
        id: "tool-partition",
        icon: Icon::Partition,
        label: key!("tools.partition"),
        reverse_label: None,
        hint: key!("tools.partition_hint"),
        mode: PointerMode::Partition,
        priority: Priority::Highest,
    },
    PointerTool {
        id: "tool-cut",
        icon: Icon::Cut,
        label: key!("tools.cut"),
        reverse_label: Some(key!("tools.heal_link")),
        hint: key!("tools.cut_hint"),
        mode: PointerMode::Armed(PendingTool::Cut),
        priority: Priority::Medium,
    },
];

impl PointerTool {
    /// Returns the tool's button, unless the protocol lacks the tool. Like the tool's key, the button acts
    /// on the selection if it can.
    fn row_item(
        &self,
        session: &Session,
        offered: &[OfferedTool],
        filled: FilledButton,
    ) -> Option<RowItem> {
        let lang = session.lang();
        let pressed = session.active_run().pointer() == self.mode;
        let intent = match self.mode {
            PointerMode::Armed(tool) => {
                let (_, action) = offered.iter().find(|(offered, _)| *offered == tool)?;
                match action {
                    _ if pressed => Intent::DisarmTool,
                    Some(action) => Intent::ApplyAction(*action),
                    None => Intent::ArmTool(tool),
                }
            }
            _ => Intent::PartitionMode(!pressed),
        };
        let labels = [self.label, self.reverse_label.unwrap_or(self.label)];
        let is_reversal = is_reversal(&intent);
        let label = steady_label(self.icon, labels[usize::from(is_reversal)], labels, lang);
        let is_filled = filled == FilledButton::Tool(self.mode) && !pressed && !is_reversal;
        let button = html! {
            <Button id={self.id} class={tool_class(is_filled)} {intent} {pressed} hint={t(lang, self.hint)}>
                { label }
            </Button>
        };
        let named = session.active_run().constraints().chrome.named_controls;
        let item = RowItem::new(self.id, self.priority, button);
        Some(item.named(self.label, named).filled(is_filled))
    }
}

/// Returns the test id of the button that enters `mode`.
pub(super) fn tool_id(mode: PointerMode) -> Option<&'static str> {
    let tool = POINTER_TOOLS.iter().find(|tool| tool.mode == mode)?;
    Some(tool.id)
}

/// Returns the label of the button that enters `mode`.
pub(super) fn tool_label(mode: PointerMode) -> Option<TextKey> {
    let tool = POINTER_TOOLS.iter().find(|tool| tool.mode == mode)?;
    Some(tool.label)
}

/// A tool that acts on a node or a link, and what it would do to the selection.
type OfferedTool = (PendingTool, Option<Action>);

/// Returns `true` if a tool would undo its own effect on the selection.
fn is_reversal(intent: &Intent) -> bool {
    match *intent {
        Intent::ApplyAction(Action::Restart(_) | Action::Heal { .. }) => true,
        Intent::ApplyAction(action @ Action::Admin { node, .. }) => {
            action == Action::vote_yes(node)
        }
        _ => false,
    }
}

/// Returns the controls that inject and repair faults.
pub(crate) fn fault_tools(session: &Session) -> Vec<RowItem> {
    let active = session.active_run();
    let lang = session.lang();
    let named = active.constraints().chrome.named_controls;
    let repairs = active.repairs();
    let is_healthy = repairs.is_empty();
    let filled = session.filled_button();
    let is_heal_filled = filled == FilledButton::Heal;
    let heal = html! {
        <Button id="heal" class={tool_class(is_heal_filled)} intent={Intent::ApplyActions(repairs)}
            hint={t(lang, key!("tools.heal_hint"))} disabled={is_healthy}>
            { outline_icon(Icon::Heal) }<span>{ t(lang, key!("tools.heal")) }</span>
        </Button>
    };
    let reset = html! {
        <Button id="reset" class="tool" intent={Intent::ResetRun} hint={t(lang, key!("settings.reset_hint"))}>
            { outline_icon(Icon::Undo) }<span>{ t(lang, key!("bar.reset")) }</span>
        </Button>
    };
    let offered = active.offered_tools();
    let tools = POINTER_TOOLS.iter();
    let mut items: Vec<_> = tools
        .filter_map(|tool| tool.row_item(session, &offered, filled))
        .collect();
    items.extend(active.member_commands().map(|commands| {
        let is_open = session.open_menu() == Some(MenuId::Members);
        let menu = members_menu(&commands, is_open, lang);
        RowItem::new("members", Priority::Rare, menu)
            .named(key!("tools.members"), named)
            .with_menu(MenuId::Members)
    }));
    items.extend([
        RowItem::new("heal", Priority::Highest, heal)
            .named(key!("tools.heal"), named)
            .filled(is_heal_filled),
        RowItem::new("reset", Priority::Medium, reset).named(key!("bar.reset"), named),
    ]);
    items
}

fn members_menu(commands: &[(LocalizedMsg, Action)], is_open: bool, lang: Lang) -> Html {
    html! {
        <div class="menu members-menu">
            <Button id="tool-members" class="tool" intent={Intent::Menu((!is_open).then_some(MenuId::Members))}
                expanded={is_open} hint={t(lang, key!("tools.members_hint"))}>
                { outline_icon(Icon::Members) }<span>{ t(lang, key!("tools.members")) }</span>
            </Button>
            if is_open {
                <div class="menu-list" data-testid="members-menu">
                    if commands.is_empty() { <p class="muted">{ t(lang, key!("tools.members_need_leader")) }</p> }
                    for (label, action) in commands {
                        <Button id="member-command" intent={Intent::ApplyAction(*action)}>
                            { render_capitalized(label, lang) }
                        </Button>
                    }
                </div>
            }
        </div>
    }
}

/// Returns a button for each of the `offered` layouts, if there is a choice. `is_fallback` says
/// that the stage shows rings in place of the `chosen` one.
pub(crate) fn layout_switcher(
    chosen: LayoutName,
    is_fallback: bool,
    offered: Vec<LayoutName>,
    lang: Lang,
) -> Html {
    if offered.len() < 2 {
        return Html::default();
    }
    let shown = if offered.contains(&chosen) && !is_fallback {
        chosen
    } else {
        LayoutName::Ring
    };
    let layout = |layout: LayoutName| {
        let name = match layout {
            LayoutName::Ring => key!("layout.ring"),
            LayoutName::Chart => key!("layout.flow"),
            LayoutName::Logs => key!("layout.logs"),
        };
        let lacks_room = is_fallback && layout == chosen;
        let label = if lacks_room {
            msg!("layout.no_room", layout = name)
        } else {
            name.into()
        };
        let hint = lacks_room.then(|| t(lang, key!("layout.no_room_hint")));
        html! {
            <Button key={layout.name()} id={format!("layout-{}", layout.name())} intent={Intent::Layout(layout)}
                pressed={layout == shown} {hint}>{ render(&label, lang) }</Button>
        }
    };
    html! {
        <div class="layouts segmented-control" role="group" aria-label={t(lang, key!("tools.layout"))}>
            { for offered.into_iter().map(layout) }
        </div>
    }
}
