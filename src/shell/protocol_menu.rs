//! The menu of protocols. It opens with the main ones, and lists the others under **More**.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_protocol_api::definition::MenuPlace;
use quorate_run::registry;
use quorate_session::{Intent, MenuId};
use quorate_view::stage::protocol_choices::{ProtocolChoice, protocol_choices};
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::widgets::icons::{Icon, outline_icon};

/// The protocol on screen.
pub(crate) struct RunningProtocol {
    pub id: &'static str,
    /// The name of the variant, such as Multi-Paxos.
    pub name: TextKey,
    /// The id of the preset that describes the run, if the menu offers one.
    pub preset: Option<&'static str>,
}

pub(crate) fn protocol_menu(
    running: &RunningProtocol,
    open_menu: Option<MenuId>,
    context: &AppContext,
) -> Html {
    let choices = protocol_choices(registry::protocols().map(|protocol| protocol.id));
    let is_running = |choice: &ProtocolChoice| choice.matches(running.id, running.preset);
    let current = choices.iter().copied().find(is_running);
    let name = current
        .filter(|choice| choice.name() != choice.protocol.name)
        .map_or(running.name, ProtocolChoice::name);
    let (more, main): (Vec<_>, Vec<_>) = choices
        .into_iter()
        .partition(|choice| matches!(choice.place(), MenuPlace::More(_)));
    let item = |choice: &ProtocolChoice| item(*choice, is_running(choice), context);
    let family = |members: &[ProtocolChoice]| {
        let name = context.t(members[0].protocol.family.name());
        html! {
            <div role="group" aria-label={name}>
                <p class="eyebrow" aria-hidden="true">{ name }</p>
                { for members.iter().map(item) }
            </div>
        }
    };
    let list = match open_menu {
        Some(MenuId::Protocols) => Some(html! {
            <div key="main" class="menu-list" data-testid="protocols">
                { for main.iter().map(item) }
                <hr key="rule" />
                <Button key="more" id="more-protocols" intent={Intent::Menu(Some(MenuId::MoreProtocols))}>
                    { context.t(key!("bar.more")) }<span aria-hidden="true">{ "›" }</span>
                </Button>
            </div>
        }),
        Some(MenuId::MoreProtocols) => Some(html! {
            <div key="more" class="menu-list more-protocols" data-testid="protocols">
                <Button id="main-protocols" intent={Intent::Menu(Some(MenuId::Protocols))}>
                    { "‹ " }{ context.t(key!("menu.back")) }
                </Button>
                <div class="families">
                    { for more.chunk_by(|a, b| a.protocol.family == b.protocol.family).map(family) }
                </div>
            </div>
        }),
        _ => None,
    };
    let is_open = list.is_some();
    html! {
        <div class="menu protocol-picker" data-testid="protocol-picker" data-protocol={current.map(ProtocolChoice::id)}>
            <Button id="cluster-protocol" intent={Intent::Menu((!is_open).then_some(MenuId::Protocols))}
                expanded={is_open} hint={context.t(key!("settings.protocol"))}>
                <span>{ context.t(name) }</span>{ outline_icon(Icon::Down) }
            </Button>
            { list }
        </div>
    }
}

fn item(choice: ProtocolChoice, is_running: bool, context: &AppContext) -> Html {
    let intent = match choice.other_preset() {
        _ if is_running => Intent::Menu(None),
        Some(preset) => Intent::OpenMode(choice.protocol.id, preset.id),
        None => Intent::OpenSandbox(choice.protocol.id),
    };
    html! {
        <Button key={choice.id()} id={format!("protocol-{}", choice.id())} {intent} pressed={is_running}>
            <span>{ context.t(choice.name()) }</span>
            if let MenuPlace::More(purpose) = choice.place() { <small>{ context.t(purpose) }</small> }
        </Button>
    }
}
