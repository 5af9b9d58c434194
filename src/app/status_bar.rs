//! The area below the workspace: the status lines.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::{ComparisonSide, View};
use yew::prelude::*;

use super::App;
use crate::plugin::Slot;
use crate::shell::{HoldNotice, RewindNotice, StatusLineView};

impl App {
    /// Renders the status. A presentation has only text here: its
    /// caption, if it has one, and otherwise the status.
    pub(super) fn status_bar(&self) -> Html {
        let session = &self.session;
        let is_presenting = session.view() == View::Present;
        let caption = is_presenting.then(|| self.prepared_text()).flatten();
        let is_side_by_side = caption.is_none() && session.active_run().second().is_some();
        let is_rewound = session.active_run().can_return_to_present();
        let hold = session.active_run().hold().filter(|_| !is_side_by_side);
        let class = classes!(
            "status-bar",
            is_side_by_side.then_some("side-by-side"),
            (is_rewound || hold.is_some()).then_some("with-hold"),
        );
        html! {
            <section {class} aria-label={t(session.lang(), key!("status.label"))}>
                { self.slot(Slot::Status, caption.unwrap_or_else(|| self.status_lines())) }
                if is_rewound {
                    <RewindNotice />
                } else if let Some(hold) = hold {
                    <HoldNotice {hold} />
                }
                if is_presenting {
                    { self.presentation_corner() }
                }
            </section>
        }
    }

    /// Renders a status line for each run.
    pub fn status_lines(&self) -> Html {
        let session = &self.session;
        let active = session.active_run();
        let audience_prompt = (session.view() == View::Present).then(|| {
            if active.constraints().chrome.offers_choices {
                key!("presentation.show_of_hands")
            } else {
                key!("presentation.quiz_prompt")
            }
        });
        let line = |side| {
            let toast = session.toasts().latest().cloned();
            let is_own = side == active.own_side();
            let Some(status) = active.visible_status(side) else {
                return self.presented_text("hidden-status", Html::default());
            };
            html! {
                <StatusLineView {status} {audience_prompt}
                    toast={toast.filter(|_| side == ComparisonSide::First)}
                    chosen_request={active.on_side(side).panels().chosen_request}
                    is_interactive={is_own && self.parent.is_none()} />
            }
        };
        html! {
            <>
                { line(ComparisonSide::First) }
                if active.second().is_some() { { line(ComparisonSide::Second) } }
            </>
        }
    }
}
