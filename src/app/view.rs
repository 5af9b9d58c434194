//! The page layout: the stage and the panels around it.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_run::MessageId;
use quorate_session::practice::Practice;
use quorate_session::{Hidden, Intent, PanelData, PointerMode, Selection, Side, View};
use yew::prelude::*;

use super::App;
use super::compare::describe_differences;
use crate::context::{AppContext, Button};
use crate::course::{closing_slide, slide_card};
use crate::editor::ProgramPanel;
use crate::figure::{FigureStage, origin_bar};
use crate::practice::practice_card;
use crate::shell::{intro, replica_bar};
use crate::stage::compare::SideScope;
use crate::stage::{ClientRequests, StageHandle, StageView};

/// Values of the root element's `data-*` attributes, for tests and benchmarks.
pub(super) struct RunAttributes {
    /// The hash of the run, which is equal for equal runs.
    pub hash: String,
    /// The number of events before the cursor.
    pub step: String,
    pub time_us: String,
    /// The number of events simulated so far.
    pub end_step: String,
    /// The number of messages in flight.
    pub in_flight: String,
}

impl App {
    pub(super) fn render_root(&self) -> Html {
        let content = match self.parent {
            Some(_) => self.deferred(|code| code.embedded),
            None => self.render_page(),
        };
        let replay_percent = self.session.active_run().replay_percent();
        html! {
            <ContextProvider<AppContext> context={self.context()}>
                { content }
                if let Some(percent) = replay_percent {
                    { crate::shell::replay_progress(percent, &self.context()) }
                }
            </ContextProvider<AppContext>>
        }
    }

    pub(super) fn context(&self) -> AppContext {
        AppContext {
            lang: self.session.lang(),
            on_intent: self.on_intent.clone(),
        }
    }

    fn render_page(&self) -> Html {
        let session = &self.session;
        let run = self.run_attributes();
        let view = session.view();
        let intro_prompt = session.intro_prompt();
        let practice = session.practice();
        let is_in_round = practice.and_then(Practice::round).is_some();
        let hidden = session.active_run().hidden();
        let class = classes!(
            "app",
            self.is_panel_docked().then_some("with-panel"),
            (self.presentation.controls_visible || session.is_menu_open())
                .then_some("pointer-active"),
            session.presentation().blacked_out.then_some("blacked-out"),
            session
                .active_run()
                .intersection
                .is_some()
                .then_some("with-intersection"),
            self.editor_text().is_some().then_some("with-editor"),
            practice.map(|_| "with-practice"),
            is_in_round.then_some("in-round"),
            matches!(hidden, Hidden::UnknownTo(_)).then_some("at-decision"),
            intro_prompt.is_some().then_some("with-intro"),
            intro_prompt
                .as_ref()
                .is_some_and(|prompt| prompt.shows_click_hint)
                .then_some("click-hint"),
            intro_prompt
                .as_ref()
                .is_some_and(|prompt| prompt.shows_partition_hint)
                .then_some("partition-hint"),
        );
        html! {
            <div {class} data-view={view.id()} data-testid="run" data-has-all-content={session.has_all_content().to_string()} data-hash={run.hash} data-step={run.step}
                data-time-us={run.time_us} data-end-step={run.end_step} data-in-flight={run.in_flight} data-branch={session.active_run().panels.branch.0.to_string()}
                data-playing={session.active_run().playing.to_string()}>
                { self.header() }
                <main class="workspace" id="stage-area" tabindex="-1">
                    if view == View::Explore { { self.toolbar() } }
                    if view == View::Explore { { replica_bar(session.active_run(), &self.context()) } }
                    { self.caption_area(Html::default()) }
                    { self.stages() }
                    if intro_prompt.is_none() { { self.deferred(|code| code.panels) } }
                </main>
                if let Some(prompt) = intro_prompt {
                    { intro::intro_footer(session, &prompt, &self.context()) }
                } else {
                    { self.status_bar() }
                }
                <p class="sr-only" aria-live="polite" data-testid="live-status">{ &self.live_status.text }</p>
                <p class="sr-only" aria-live="polite" data-testid="announcement">{ &self.announcement }</p>
                { self.deferred(|code| code.overlays) }
            </div>
        }
    }

    /// Renders the cards and panels beside the stage.
    pub(super) fn panels(&self) -> Html {
        let (session, context) = (&self.session, self.context());
        html! {
            <>
                { self.left_panel() }
                if session.view() == View::Learn { { self.received_values_card() } }
                if session.view() == View::Present { { slide_card(session, &context) } }
                <>{ session.practice().map(|practice| practice_card(practice, &context)) }</>
                { self.side_panel() }
            </>
        }
    }

    /// Renders everything that can cover the page.
    pub(super) fn overlays(&self) -> Html {
        let session = &self.session;
        html! {
            <>
                if let Some(lecture) = session.closing_lecture() {
                    { closing_slide(lecture, session.public_page(), &self.context()) }
                }
                { self.intersection() }
                { self.dialogs() }
            </>
        }
    }

    pub(super) fn figure(&self) -> Html {
        html! { if let Some(figure) = self.session.figure() { <FigureStage figure={figure.clone()} /> } }
    }

    pub(super) fn run_attributes(&self) -> RunAttributes {
        let session = &self.session;
        let run = session.active_run().run();
        let panels = &session.active_run().panels;
        RunAttributes {
            hash: format!("{:016x}", run.hash()),
            step: panels.position.step.to_string(),
            time_us: run.position().at.0.to_string(),
            end_step: panels.end.step.to_string(),
            in_flight: session.active_run().in_flight.len().to_string(),
        }
    }

    /// Renders the stage, or two stages side by side.
    pub(super) fn stages(&self) -> Html {
        let session = &self.session;
        if session.figure().is_some() {
            return self.deferred(|code| code.figure);
        }
        let Some(second) = session.active_run().comparison.second() else {
            return self.render_stage(&session.active_run().panels, &self.stage);
        };
        let column = |side, panels: &PanelData, other: &PanelData, handle| {
            let (first, second) = (
                &session.active_run().initial_scenario.disabled_rules[..],
                &second.active_run.initial_scenario.disabled_rules[..],
            );
            let (disabled, other_disabled) = match side {
                Side::First => (first, second),
                Side::Second => (second, first),
            };
            let setup = || {
                describe_differences(
                    (&panels.protocol, disabled),
                    (&other.protocol, other_disabled),
                    session.lang(),
                )
            };
            let name = self.side_name(side).unwrap_or_else(setup);
            let id = match side {
                Side::First => "side-first",
                Side::Second => "side-second",
            };
            html! {
                <SideScope side={Some(side)} key={id}>
                    <section class="side" data-testid={id}>
                        <Button id="side" class="side-name" intent={Intent::Select(Selection::Nothing)}
                            hint={t(session.lang(), key!("compare.side_hint"))} pressed={side == session.active_run().comparison.side}>{ name }</Button>
                        { self.render_stage(panels, handle) }
                    </section>
                </SideScope>
            }
        };
        html! {
            <div class="compared-runs">
                <p class="fork-note" data-testid="fork-summary" hidden={second.compared_branch.is_none()}>{ self.fork_summary() }</p>
                { column(Side::First, &session.active_run().panels, &second.active_run.panels, &self.stage) }
                { column(Side::Second, &second.active_run.panels, &session.active_run().panels, &self.second_stage) }
            </div>
        }
    }

    fn render_stage(&self, panels: &PanelData, handle: &StageHandle) -> Html {
        let session = &self.session;
        let practice = session.practice();
        let open_turn = practice
            .filter(|practice| practice.is_at_decision())
            .and_then(Practice::turn);
        let incoming_message = open_turn.map(|turn| MessageId(turn.question().message_id));
        let has_buttons = session.view() != View::Learn
            && self.parent.is_none()
            && practice.and_then(Practice::round).is_none();
        let requests = has_buttons.then(|| ClientRequests {
            key: session.active_run().request_key(),
            next_value: session.active_run().next_value(),
            supports_read: panels.protocol.supports_read,
        });
        let is_editable = session.view() == View::Explore
            && self.parent.is_none()
            && session.active_run().pointer == PointerMode::Select;
        let editable_logs = is_editable
            .then(|| session.active_run().editable_logs())
            .flatten();
        html! {
            <StageView has_action_bar={self.parent.is_some()} {editable_logs} slide={session.slide()} {requests} {incoming_message} played_node={practice.and_then(Practice::node)} cluster={panels.cluster.clone()} handle={handle.clone()} layout={session.active_run().layout} is_intro={session.activity().is_intro()}
                selection={session.active_run().selection} partitioning={session.active_run().pointer.is_partitioning()} reduced_motion={session.reduced_motion()}
                shown_attempt={session.active_run().shown_attempt} selected_key={session.active_run().selected_key} paused={!session.active_run().playing} is_under_load={session.active_run().is_under_load()} />
        }
    }

    fn left_panel(&self) -> Html {
        let session = &self.session;
        let is_visible = session.view() == View::Learn;
        // Keep the lesson card mounted while the user watches an exercise's test run, so that the
        // exercise keeps its inputs.
        let is_mounted = is_visible || session.active_run().position.step().is_none();
        html! {
            <>
                <aside class="lesson-card floating left" hidden={!is_visible} aria-label={t(session.lang(), key!("bar.learn"))}>
                    if is_mounted { { self.lesson_card() } }
                </aside>
                { self.editor().unwrap_or_default() }
            </>
        }
    }

    /// Returns the editor's text if the run uses a protocol written in Python and the view allows
    /// editing.
    fn editor_text(&self) -> Option<&str> {
        let text = self.session.active_run().editor_text();
        text.filter(|_| self.session.view() != View::Learn)
    }

    fn editor(&self) -> Option<Html> {
        let session = &self.session;
        let active = session.active_run();
        let text = self.editor_text()?.to_owned();
        let draft = active.editor.draft();
        let nodes = active.panels.cluster.nodes.iter();
        let active_lines = nodes.flat_map(|node| {
            node.source_lines
                .iter()
                .map(|(line, is_blocked)| (node.id, *line, *is_blocked))
        });
        let group = session
            .presets()
            .groups
            .iter()
            .find(|group| group.protocol == active.panels.protocol.id);
        let preset = session.presets().find_by_scenario(&active.initial_scenario);
        let description = preset.filter(|preset| preset.id != active.panels.protocol.id);
        let description =
            description.map(|preset| preset.description.in_lang(session.lang()).to_owned());
        let check = active
            .activity
            .task()
            .and_then(|attempt| attempt.check.as_ref());
        let replaying = active.counterexample().is_some()
            || check.is_some_and(|check| check.watched_failure().is_some());
        Some(html! {
            <ProgramPanel {text} other_versions={session.other_program_versions().len()} unsaved={session.programs().is_unsaved()}
                attempt={active.activity.task().cloned()} solved={session.solved_tasks().clone()} description={description.map(AttrValue::from)} verification_status={session.search().program_status(session.active_run())} verifying={session.search().is_verifying_program()}
                {replaying} faulty_line={quorate_session::search::faulty_line(session.active_run())} error={draft.and_then(|draft| draft.error.clone())} active_lines={active_lines.collect::<Vec<_>>()}
                examples={group.map(|group| group.scenarios.clone()).unwrap_or_default()} />
        })
    }

    /// Renders the captions above the stage. They can scroll, so they must be focusable.
    pub(super) fn caption_area(&self, quiz: Html) -> Html {
        let label = t(self.session.lang(), key!("panel.captions"));
        let origin = self
            .session
            .active_run()
            .origin
            .as_ref()
            .filter(|_| self.parent.is_none());
        let origin = origin.map(|origin| origin_bar(origin, &self.context()));
        html! { <div class="captions" role="group" tabindex="0" aria-label={label}>{ quiz }{ origin }{ self.caption() }</div> }
    }
}
