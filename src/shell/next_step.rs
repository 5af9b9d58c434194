//! The pill beside the sentence. It has a suggestion, or says what to do with the armed tool or with the
//! node that was chosen for the next request.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::{key, msg};
use quorate_protocol_api::replica_choice::ReplicaChoice;
use quorate_session::suggestion::Suggestion;
use quorate_session::{ActiveRun, Intent, PendingTool, PointerMode, RequestDraft, Session};
use quorate_sim::action::Action;
use yew::prelude::*;

use super::sentence_separator;
use super::toolbar::{tool_id, tool_label};
use crate::context::Button;
use crate::plugin::Link;
use crate::stage::draft_button_id;
use crate::widgets::{inline_markup, inline_passage};

/// Renders the pill. `lesson` is what the last suggestion offers.
pub(crate) fn next_step(session: &Session, lesson: Option<&Link>) -> Option<Html> {
    let (active, lang) = (session.active_run(), session.lang());
    let suggestion = session
        .shown_suggestion()
        .map(|suggestion| suggestion_view(suggestion, lesson, session));
    Some(match active.pointer() {
        PointerMode::Select => match active.recipient() {
            Some(node) => recipient_prompt(node, lang),
            None => html! { <div class="prompt">{ suggestion? }</div> },
        },
        PointerMode::Partition => partition_prompt(active, lang),
        PointerMode::Replicas(draft) => {
            let choice = active.replica_choice(draft).ok()?;
            replica_prompt(draft, &choice, active.selection().nodes(), lang)
        }
        PointerMode::Armed(tool) => tool_prompt(tool, suggestion, lang),
    })
}

fn suggestion_view(suggestion: Suggestion, lesson: Option<&Link>, session: &Session) -> Html {
    let lang = session.lang();
    let text = suggestion.describe(&session.active_run().panels().cluster);
    html! {
        <>
            <span data-testid="suggestion">
                <b class="lead-in">{ t(lang, key!("suggestion.next")) }</b>{ sentence_separator(lang) }
                { inline_markup(&render(&text, lang)) }
            </span>
            if let Some(link) = lesson.filter(|_| suggestion == Suggestion::Lesson) {
                <Button id={link.id} class="primary" intent={link.intent.clone()}>{ t(lang, link.label) }</Button>
            }
        </>
    }
}

/// Returns the controls that may get the focus after a prompt: its tool, or else the menu that has it.
fn opener(mode: PointerMode) -> Option<String> {
    tool_id(mode).map(|id| format!("{id} more-tools"))
}

fn recipient_prompt(node: NodeId, lang: Lang) -> Html {
    html! {
        <div key="recipient" class="prompt" data-testid="recipient-prompt"
            data-opener={format!("node-{}", node.display_number())}>
            { inline_passage(render(&msg!("tools.recipient", node = node), lang).into()) }
            <Button id="recipient-cancel" intent={Intent::ChooseRecipient(None)}>
                { t(lang, key!("tools.cancel")) }
            </Button>
        </div>
    }
}

fn partition_prompt(active: &ActiveRun, lang: Lang) -> Html {
    let selected = active.selection().nodes();
    let node_count = active.focused().panels().cluster.nodes.len();
    let is_proper_subset = (1..node_count).contains(&usize::from(selected.len()));
    let prompt = if selected.is_empty() {
        t(lang, key!("tools.choose_partition")).to_owned()
    } else {
        render(&msg!("tools.selected_nodes", nodes = selected), lang)
    };
    html! {
        <div key="partition" class="prompt" data-testid="partition-prompt"
            data-opener={opener(PointerMode::Partition)}>
            // The buttons come last, so that they stay in place when the text changes.
            { inline_passage(html! {
                <>{ prompt }if is_proper_subset { <span class="sr-only">{ t(lang, key!("tools.find_apply")) }</span> }</>
            }) }
            if selected.is_empty() && active.repairs().contains(&Action::HealAll) {
                <Button id="heal-network" intent={Intent::ApplyAction(Action::HealAll)}>
                    { t(lang, key!("tools.heal_network")) }
                </Button>
            } else {
                <Button id="partition-confirm" class="primary" intent={Intent::PartitionSelection}
                    disabled={!is_proper_subset}>
                    { t(lang, key!("tools.apply_partition")) }
                </Button>
            }
            <Button id="partition-cancel" intent={Intent::PartitionMode(false)}>
                { t(lang, key!("tools.cancel")) }
            </Button>
        </div>
    }
}

fn replica_prompt(
    draft: RequestDraft,
    choice: &ReplicaChoice,
    chosen: NodeSet,
    lang: Lang,
) -> Html {
    let count = chosen.len();
    let prompt = match count {
        0 => msg!("tools.choose_replicas", quorum = choice.label()),
        _ => msg!(
            "tools.chosen_replicas",
            count = count,
            quorum = choice.verdict(chosen)
        ),
    };
    html! {
        <div key="replicas" class="prompt" data-testid="replica-prompt"
            data-opener={draft_button_id(draft)}>
            { inline_passage(render(&prompt, lang).into()) }
            <Button id="replicas-send" class="primary" intent={Intent::SendToSelection} disabled={count == 0}>
                { t(lang, key!("tools.send")) }
            </Button>
            <Button id="replicas-cancel" intent={Intent::ChooseReplicas(None)}>
                { t(lang, key!("tools.cancel")) }
            </Button>
        </div>
    }
}

/// A tool stays armed for further clicks, so its way out remains beside a `suggestion` that follows its use.
fn tool_prompt(tool: PendingTool, suggestion: Option<Html>, lang: Lang) -> Html {
    let prompt = match tool {
        PendingTool::Kill => key!("tools.choose_node"),
        PendingTool::VoteNo => key!("tools.choose_voter"),
        PendingTool::Cut => key!("tools.choose_link"),
        PendingTool::Equivocate => key!("tools.choose_liar"),
    };
    let mode = PointerMode::Armed(tool);
    let done = match tool_label(mode).filter(|_| suggestion.is_some()) {
        Some(tool) => msg!("tools.done_with", tool = tool),
        None => msg!("tools.done"),
    };
    html! {
        <div key="tool" class="prompt" data-testid="tool-prompt" data-opener={opener(mode)}>
            // The status has announced the suggestion, and the focus needs the tool's own words.
            <span class={classes!(suggestion.is_some().then_some("sr-only"))}>
                { inline_passage(t(lang, prompt).into()) }
            </span>
            <>{ suggestion }</>
            <Button id="tool-cancel" intent={Intent::DisarmTool}>{ render(&done, lang) }</Button>
        </div>
    }
}
