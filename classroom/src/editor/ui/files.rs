//! The editor's controls for `.py` files and for saved versions of the program.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use yew::prelude::*;

use crate::editor::state::ProgramIntent;

pub(super) fn buttons(context: &AppContext) -> Html {
    html! {
        <>
            <Button id="program-open" class="quiet file" intent={Intent::Files(FilesIntent::Browse)}
                label={context.t(key!("editor.open_hint"))}>
                { outline_icon(Icon::Folder) }<span>{ context.t(key!("editor.open")) }</span>
            </Button>
            <Button id="program-download" class="quiet file" intent={Intent::from(ProgramIntent::Download)}
                label={context.t(key!("editor.download_hint"))}>
                { outline_icon(Icon::Download) }<span>{ context.t(key!("editor.download")) }</span>
            </Button>
        </>
    }
}

pub(super) fn unsaved_notice(context: &AppContext) -> Html {
    html! {
        <p class="editor-notice" role="alert" data-testid="program-unsaved">{ context.t(key!("editor.not_saved")) }</p>
    }
}

pub(super) fn versions_notice(count: usize, context: &AppContext) -> Html {
    html! {
        <div class="editor-notice" data-testid="program-versions">
            <span role="status" title={context.t(key!("editor.versions.hint"))}>
                { render(&msg!("editor.versions", count = count as u32), context.lang) }
            </span>
            <Button id="program-switch-version" class="small" intent={Intent::from(ProgramIntent::SwitchVersion)}>
                { context.t(key!("editor.versions.switch")) }
            </Button>
            <Button id="program-keep-version" class="small" intent={Intent::from(ProgramIntent::KeepVersion)}>
                { context.t(key!("editor.versions.keep")) }
            </Button>
        </div>
    }
}
