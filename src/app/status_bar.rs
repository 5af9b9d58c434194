//! The area below the workspace: status lines, playback controls and the timeline.

use quorate_core::i18n::{render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_session::{Hidden, Intent, PanelData, View};
use yew::prelude::*;

use super::App;
use crate::context::Button;
use crate::diagram::TimelineView;
use crate::shell::{PlaybackControls, StatusLineView};
use crate::widgets::icons::{Icon, outline_icon};

impl App {
    /// Renders a status line for each run, and the playback controls.
    pub(super) fn status_lines(&self) -> Html {
        let session = &self.session;
        let active = session.active_run();
        let (hidden, is_asking) = (active.hidden(), active.is_asking());
        let audience_prompt = (session.view() == View::Present).then(|| {
            if active.option_count() > 0 || matches!(hidden, Hidden::UnknownTo(_)) {
                key!("presentation.show_of_hands")
            } else {
                key!("presentation.quiz_prompt")
            }
        });
        let hide_spoilers = matches!(hidden, Hidden::Answer(_) | Hidden::Outcome);
        let line = |panels: &PanelData, toast, controls: Html| {
            let status = hidden.conceal(&panels.status, active.run().position().at);
            html! {
                <StatusLineView {status} protocol={panels.protocol.clone()}
                    exploring={session.view() == View::Explore} {audience_prompt} {hide_spoilers} {toast}>
                    { controls }
                </StatusLineView>
            }
        };
        let controls = html! {
            <PlaybackControls playing={active.playing} awaiting_answer={is_asking} view={session.view()}
                speed={session.speed_control().speed} auto_speed={session.speed_control().automatic} />
        };
        let toast = session.toasts().latest().cloned();
        let lines = match active.comparison.second() {
            None => line(&active.panels, toast, controls),
            Some(second) => html! {
                <>
                    { line(&active.panels, toast, Html::default()) }
                    { controls }
                    { line(&second.active_run.panels, None, Html::default()) }
                </>
            },
        };
        let class = classes!(
            "status-bar",
            active
                .comparison
                .second()
                .is_some()
                .then_some("side-by-side")
        );
        html! { <section {class} aria-label={t(session.lang(), key!("status.label"))}>{ lines }</section> }
    }

    pub(super) fn timeline_footer(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let expanded = session.timeline_expanded();
        let (icon, label) = if expanded {
            (Icon::Down, key!("timeline.hide"))
        } else {
            (Icon::Up, key!("timeline.show"))
        };
        html! {
            <footer class="timeline-bar" aria-label={t(lang, key!("panel.time"))}>
                <span class="clock" data-testid="clock" ref={self.clock.clone()} />
                { if expanded { self.timeline_header() } else { html! { <div hidden={true} /> } } }
                <TimelineView handle={self.timeline.clone()} nodes={session.active_run().panels.cluster.nodes.len()}
                    clients={session.active_run().panels.cluster.clients.len()} now={session.active_run().panels.position.at} end={session.active_run().panels.end.at}
                    collapsed={!expanded} />
                <Button id="timeline-toggle" class="quiet square" intent={Intent::ExpandTimeline(!expanded)} label={t(lang, label)} pressed={expanded}>
                    { outline_icon(icon) }
                </Button>
            </footer>
        }
    }

    /// Renders the event counter, the last event, and the undo and redo buttons.
    fn timeline_header(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let panels = &session.active_run().panels;
        let count = msg!(
            "playback.event",
            n = panels.position.step,
            total = panels.end.step
        );
        let last = panels
            .last_event
            .as_ref()
            .map(|event| render_capitalized(&event.description, lang));
        html! {
            <div class="timeline-header">
                <span class="event-count" data-testid="event-count">{ render(&count, lang) }</span>
                <span class="last-event" data-testid="last-event">{ last }</span>
                <Button id="undo" class="quiet small" intent={Intent::Undo}>{ outline_icon(Icon::Undo) }{ t(lang, key!("playback.undo")) }</Button>
                <Button id="redo" class="quiet small" intent={Intent::Redo}>{ t(lang, key!("playback.redo")) }</Button>
            </div>
        }
    }
}
