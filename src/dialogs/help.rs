//! The keyboard shortcuts dialog.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::Intent;
use quorate_session::input::keys::SHORTCUTS;
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::dialog::Dialog;
use crate::widgets::inline_markup;

#[derive(Properties, PartialEq)]
pub(crate) struct HelpDialogProps {
    pub open: bool,
}

#[component]
pub(crate) fn HelpDialog(props: &HelpDialogProps) -> Html {
    let (open, lang) = (props.open, use_app_context().lang);
    html! {
        <Dialog id="help-dialog" {open} title={t(lang, key!("help.title"))} close_intent={Intent::CloseHelp}>
          if open {
            <p>{ inline_markup(t(lang, key!("help.mouse"))) }</p>
            <dl class="keys">
                for (keys, text) in SHORTCUTS {
                    <div key={text.name()} class="field">
                        <dt>
                            for key in *keys {
                                <kbd key={*key}>{ *key }</kbd>
                            }
                        </dt>
                        <dd>{ t(lang, *text) }</dd>
                    </div>
                }
            </dl>
          }
        </Dialog>
    }
}
