//! The page layout: top bar, stage, floating panels, status line and timeline.

use quorate_core::i18n::{render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_protocols::view_model::{NodeStatus, StatusKind};
use quorate_session::active_run::presets::localized_text;
use quorate_session::{Intent, Panel, PanelData, Selection, Side, View};
use yew::prelude::*;

use super::App;
use super::compare::describe_differences;
use crate::context::{AppContext, Button};
use crate::course::{closing_slide, lettered_options, presentation_header};
use crate::diagram::TimelineView;
use crate::dialogs::experiments::experiments_panel;
use crate::editor::ProgramPanel;
use crate::inspector::received_matrix::ReceivedMatrix;
use crate::inspector::{Inspector, InspectorProps, properties};
use crate::shell::{
    FaultSummary, PlaybackControls, StatusLineView, Toolbar, TopBar, intro, layout_switcher,
};
use crate::stage::compare::SideScope;
use crate::stage::{StageHandle, StageView};
use crate::widgets::icons::{Icon, outline_icon};

/// Values of the root element's `data-*` attributes, for tests and benchmarks.
pub(super) struct RunAttributes {
    pub hash: String,
    pub step: String,
    pub time_us: String,
    pub end_step: String,
    pub in_flight: String,
}

impl App {
    pub(super) fn render_root(&self) -> Html {
        let content = match self.parent {
            Some(_) => self.render_embedded(),
            None => self.render_page(),
        };
        html! { <ContextProvider<AppContext> context={self.context()}>{ content }</ContextProvider<AppContext>> }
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
        let class = classes!(
            "app",
            self.is_timeline_expanded().then_some("timeline-expanded"),
            session
                .active_run()
                .comparison
                .second()
                .is_some()
                .then_some("comparing"),
            self.has_diagram().then_some("with-diagram"),
            self.presentation
                .controls_visible
                .then_some("pointer-active"),
            session
                .presentation()
                .is_blacked_out()
                .then_some("blacked-out"),
            session
                .active_run()
                .intersection
                .is_some()
                .then_some("with-intersection"),
            self.editor().is_some().then_some("with-editor"),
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
            <div {class} data-view={view.id()} data-testid="run" data-hash={run.hash} data-step={run.step}
                data-time-us={run.time_us} data-end-step={run.end_step} data-in-flight={run.in_flight} data-playing={session.active_run().playing.to_string()}>
                if view == View::Present {
                    { presentation_header(session, &self.context()) }
                } else {
                    <header hidden={true} />
                }
                <TopBar {view} theme={session.theme()} properties={session.active_run().panels.properties.clone()} hide_spoilers={session.lesson().is_answer_hidden()} panel={session.panel()} run_name={session.run_name()} is_intro={intro_prompt.is_some()} />
                <main class="workspace" id="stage-area" tabindex="-1">
                    <div class="captions">{ self.caption() }</div>
                    { self.stages() }
                    { if self.has_diagram() { self.diagram() } else { Html::default() } }
                    if intro_prompt.is_none() {
                        { self.left_panel() }
                        { self.right_panel() }
                    }
                </main>
                if let Some(prompt) = intro_prompt {
                    { intro::intro_footer(session, &prompt, &self.context()) }
                } else {
                    { self.status_lines() }
                    { self.timeline_footer() }
                }
                <p class="sr-only" aria-live="polite" data-testid="live-status">{ &self.live_status.text }</p>
                <p class="sr-only" aria-live="polite" data-testid="announcement">{ &self.announcement }</p>
                if let Some(lecture) = session.closing_lecture() {
                    { closing_slide(lecture, session.public_page(), &self.context()) }
                }
                { self.intersection() }
                { self.dialogs() }
            </div>
        }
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
        let Some(second) = session.active_run().comparison.second() else {
            return self.render_stage(&session.active_run().panels, &self.stage);
        };
        let column = |side, panels: &PanelData, other: &PanelData, handle| {
            let (first, second) = (
                &session.active_run().base.disabled_rules[..],
                &second.active.base.disabled_rules[..],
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
                            hint={t(session.lang(), key!("compare.side_hint"))} pressed={side == session.active_run().comparison.side()}>{ name }</Button>
                        { self.render_stage(panels, handle) }
                    </section>
                </SideScope>
            }
        };
        html! {
            <div class="sides">
                <p class="fork-note" data-testid="fork-summary" hidden={second.fork.is_none()}>{ self.fork_summary() }</p>
                { column(Side::First, &session.active_run().panels, &second.active.panels, &self.stage) }
                { column(Side::Second, &second.active.panels, &session.active_run().panels, &self.second_stage) }
            </div>
        }
    }

    fn render_stage(&self, panels: &PanelData, handle: &StageHandle) -> Html {
        let session = &self.session;
        let diagnosis = panels
            .diagnosis
            .as_ref()
            .filter(|_| !session.lesson().is_answer_hidden());
        let live_nodes =
            diagnosis.map(|diagnosis| diagnosis.serving_nodes(panels.cluster.running_nodes()));
        html! {
            <StageView {live_nodes} cluster={panels.cluster.clone()} handle={handle.clone()} layout={session.active_run().layout} is_intro={session.active_run().mode.intro().is_some()}
                selection={session.active_run().selection} partitioning={session.active_run().pointer.is_partitioning()} reduced_motion={session.reduced_motion()}
                paused={!session.active_run().playing} />
        }
    }

    fn left_panel(&self) -> Html {
        let session = &self.session;
        let is_visible = session.view() == View::Learn;
        // Keep the card mounted while a trial is watched, so that the exercise keeps its inputs.
        let is_mounted = is_visible || session.active_run().position.step().is_none();
        html! {
            <>
                <aside class="lesson-card floating left" hidden={!is_visible} aria-label={t(session.lang(), key!("bar.learn"))}>
                    if is_mounted { { self.lesson_card() } }
                </aside>
                { self.editor().unwrap_or_default() }
                { self.tools() }
            </>
        }
    }

    /// Renders the editor if the run uses a scripted protocol and the view allows editing.
    fn editor(&self) -> Option<Html> {
        let session = &self.session;
        let active = session.active_run();
        let source = active.program().filter(|_| session.view() != View::Learn)?;
        let draft = active.editor.draft();
        let text = draft.map_or(source, |draft| &draft.text).to_owned();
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
        let preset = session.presets().find_by_scenario(&active.base);
        let description = preset.filter(|preset| preset.id != active.panels.protocol.id);
        let description = description
            .map(|preset| localized_text(session.lang(), &preset.description).to_owned());
        Some(html! {
            <ProgramPanel {text} exercise={active.mode.task_attempt().cloned()} solved={session.solved_tasks().clone()} description={description.map(AttrValue::from)} verification_status={session.search().verification().status(session.active_run())} verifying={session.search().verification().is_running()} replaying={session.active_run().counterexample().is_some()} faulty_line={session.search().verification().faulty_line(session.active_run())} error={draft.and_then(|draft| draft.error.clone())} active_lines={active_lines.collect::<Vec<_>>()}
                examples={group.map(|group| group.scenarios.clone()).unwrap_or_default()} />
        })
    }

    fn tools(&self) -> Html {
        let session = &self.session;
        match session.view() {
            View::Learn => Html::default(),
            View::Explore => {
                let active = session.active_run();
                let selected_node = match active.selection {
                    Selection::Node(node) => active.panels.cluster.nodes.get(node.index()),
                    _ => None,
                };
                let selected_node_down =
                    selected_node.is_some_and(|node| node.status == NodeStatus::Down);
                html! {
                    <>
                        <Toolbar pointer={active.pointer} {selected_node_down} comparing={active.comparison.second().is_some()}
                            settings_open={session.panel() == Some(Panel::Settings)} />
                        if session.active_run().panels.cluster.blocktree.is_none() {
                            { layout_switcher(session.active_run().layout, session.active_run().panels.cluster.has_logs(), session.lang()) }
                        }
                        <div class="fault-area" data-testid="fault-area">
                            <FaultSummary cluster={active.panels.cluster.clone()} pointer={active.pointer} selected_nodes={active.selection.nodes()} />
                        </div>
                    </>
                }
            }
            View::Present if session.lesson().is_run_unchanged() => {
                lettered_options(&session.active_run().position, session.lang())
            }
            View::Present => Html::default(),
        }
    }

    fn is_timeline_expanded(&self) -> bool {
        // A phone in landscape is too short for the expanded timeline.
        const MIN_HEIGHT_PX: f64 = 500.0;
        let session = &self.session;
        let height = gloo::utils::window().inner_height().ok();
        let height = height.and_then(|height| height.as_f64());
        let is_short = height.is_some_and(|height| height < MIN_HEIGHT_PX);
        // The experiments panel and the editor also need the space.
        let has_experiments = matches!(session.panel(), Some(Panel::Experiments(_)));
        let has_editor = session.active_run().program().is_some();
        let by_default =
            session.view() == View::Explore && !is_short && !has_experiments && !has_editor;
        session.timeline_expanded().unwrap_or(by_default)
    }

    /// Renders the open panel, the inspector for the selection, or the received-values matrix.
    fn right_panel(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let is_side_panel = |panel: &Panel| *panel != Panel::Menu;
        let panel = session.panel().filter(is_side_panel);
        if panel.is_none()
            && (session.active_run().selection == Selection::Nothing
                || session.active_run().pointer.is_partitioning())
        {
            let received = &session.active_run().panels.cluster.received_values;
            if received.is_empty() || session.view() == View::Present {
                return html! { <aside hidden={true} /> };
            }
            return html! {
                <aside class="panel floating right" data-panel="received-values" aria-label={t(lang, key!("received.title"))}>
                    <ReceivedMatrix rows={received.clone()} />
                </aside>
            };
        }
        let (content, id) = match panel {
            None => (self.inspector(), "inspector"),
            Some(Panel::Settings) => (self.settings(), "settings"),
            Some(Panel::About) => (self.about(), "about"),
            Some(Panel::Experiments(index)) => (
                experiments_panel(index, self.is_dark(), self.context()),
                "experiments",
            ),
            Some(_) => (self.properties_panel(), "properties"),
        };
        let close = match panel {
            None => Intent::Select(Selection::Nothing),
            Some(_) => Intent::Panel(None),
        };
        html! {
            <aside class="panel floating right" data-panel={id} data-testid="panel" aria-label={t(lang, key!("panel.right"))}>
                <Button id="panel-close" class="quiet square close" intent={close} label={t(lang, key!("dialog.close"))}>
                    { outline_icon(Icon::Close) }
                </Button>
                { content }
            </aside>
        }
    }

    fn inspector(&self) -> Html {
        let session = &self.session;
        let focused = session.active_run().focused();
        let panels = &focused.panels;
        let message = match session.active_run().selection {
            Selection::Message(number) => focused.run().message(number),
            _ => None,
        };
        let props = InspectorProps {
            selection: session.active_run().selection,
            cluster: panels.cluster.clone(),
            protocol: panels.protocol.clone(),
            message,
            now: session.active_run().inspector_time,
            partitioning: session.active_run().pointer.is_partitioning(),
            next_value: session.active_run().next_value(),
        };
        html! { <Inspector ..props /> }
    }

    fn properties_panel(&self) -> Html {
        let session = &self.session;
        let panels = &session.active_run().focused().panels;
        html! {
            <>
                { properties::property_list(&panels.properties, session.lang()) }
                { properties::history(&panels.history, panels.cluster.clients.len() > 1, session.lang()) }
            </>
        }
    }

    /// Renders a status line for each run, and the playback controls.
    pub(super) fn status_lines(&self) -> Html {
        let session = &self.session;
        let audience_prompt =
            (session.view() == View::Present).then(|| match session.lesson().option_count() {
                0 => key!("presentation.quiz_prompt"),
                _ => key!("presentation.show_of_hands"),
            });
        let line = |panels: &PanelData, toast, controls: Html| {
            // A blocked or violated status would give away the answer to most questions.
            let kind = panels.cluster.summary.status.kind;
            let reveals_answer = matches!(kind, StatusKind::Blocked | StatusKind::Violated);
            let guessed = session.active_run().position.answer.is_some();
            let awaiting_answer = session.lesson().is_asking()
                || session.lesson().is_answer_hidden() && !guessed && reveals_answer;
            html! {
                <StatusLineView summary={panels.cluster.summary.clone()} protocol={panels.protocol.clone()} {awaiting_answer}
                    exploring={session.view() == View::Explore} {audience_prompt} hide_spoilers={session.lesson().is_answer_hidden()} {toast}>
                    { controls }
                </StatusLineView>
            }
        };
        let controls = html! {
            <PlaybackControls playing={session.active_run().playing} awaiting_answer={session.lesson().is_asking()} view={session.view()}
                speed={session.speed_control().speed} auto_speed={session.speed_control().automatic} />
        };
        let toast = session.toasts().latest().cloned();
        let lines = match session.active_run().comparison.second() {
            None => line(&session.active_run().panels, toast, controls),
            Some(second) => html! {
                <>
                    { line(&session.active_run().panels, toast, Html::default()) }
                    { controls }
                    { line(&second.active.panels, None, Html::default()) }
                </>
            },
        };
        let class = classes!(
            "status-bar",
            session
                .active_run()
                .comparison
                .second()
                .is_some()
                .then_some("side-by-side")
        );
        html! { <section {class} aria-label={t(session.lang(), key!("status.label"))}>{ lines }</section> }
    }

    fn timeline_footer(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let expanded = self.is_timeline_expanded();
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
