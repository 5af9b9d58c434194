//! The page layout: top bar, stage, floating panels, status line and timeline.

use quorate_core::i18n::{headline, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::{Condition, VerdictKind};
use quorate_session::active_run::presets::said;
use quorate_session::{Intent, Panel, Selection, Shown, Side, View};
use yew::prelude::*;

use super::App;
use super::compare::differences;
use crate::context::{Button, Page};
use crate::course::{closing, head, letters};
use crate::diagram::TimelineView;
use crate::dialogs::experiments::numbers;
use crate::editor::Program;
use crate::inspector::received_matrix::HeardTable;
use crate::inspector::{Inspector, InspectorProps, properties};
use crate::shell::{Bar, Controls, Faults, Tools, Verdict, intro, layouts};
use crate::stage::compare::OnSide;
use crate::stage::{StageHandle, StageView};
use crate::widgets::icons::{Sign, sign};

/// Values of the root element's `data-*` attributes, for tests and benchmarks.
pub(super) struct RunFacts {
    pub hash: String,
    pub step: String,
    pub at: String,
    pub end: String,
    pub in_flight: String,
}

impl App {
    pub(super) fn draw(&self) -> Html {
        let inside = match self.around {
            Some(_) => self.draw_embedded(),
            None => self.draw_page(),
        };
        html! { <ContextProvider<Page> context={self.page()}>{ inside }</ContextProvider<Page>> }
    }

    pub(super) fn page(&self) -> Page {
        Page {
            lang: self.session.lang(),
            on_intent: self.on_intent.clone(),
        }
    }

    fn draw_page(&self) -> Html {
        let session = &self.session;
        let run = self.facts();
        let view = session.view();
        let welcome = session.intro_prompt();
        let class = classes!(
            "app",
            self.is_tall().then_some("tall"),
            session
                .stage()
                .comparison
                .second()
                .is_some()
                .then_some("comparing"),
            self.has_diagram().then_some("with-diagram"),
            self.wall.awake.then_some("awake"),
            session.presentation().is_black().then_some("black"),
            session.stage().overlap.is_some().then_some("overlapping"),
            self.program().is_some().then_some("writing"),
            welcome.is_some().then_some("welcoming"),
            welcome
                .as_ref()
                .is_some_and(|told| told.touch)
                .then_some("touch"),
            welcome
                .as_ref()
                .is_some_and(|told| told.draw)
                .then_some("draw"),
        );
        html! {
            <div {class} data-view={view.word()} data-testid="run" data-hash={run.hash} data-step={run.step}
                data-at={run.at} data-end={run.end} data-in-flight={run.in_flight} data-playing={if session.stage().playing { "yes" } else { "no" }}>
                if view == View::Present {
                    { head(session, &self.page()) }
                } else {
                    <header hidden={true} />
                }
                <Bar {view} theme={session.theme()} promises={session.stage().shown.promises.clone()} secret={session.lesson().is_secret()} panel={session.panel()} run={session.run_name()} plain={welcome.is_some()} />
                <main class="ground" id="stage-area" tabindex="-1">
                    <div class="captions">{ self.caption() }</div>
                    { self.stages() }
                    { if self.has_diagram() { self.diagram() } else { Html::default() } }
                    if welcome.is_none() {
                        { self.left() }
                        { self.right() }
                    }
                </main>
                if let Some(told) = welcome {
                    { intro::welcome(session, &told, &self.page()) }
                } else {
                    { self.verdict_line() }
                    { self.time() }
                }
                <p class="sr-only" aria-live="polite" data-testid="spoken">{ &self.spoken.text }</p>
                <p class="sr-only" aria-live="polite" data-testid="told">{ &self.told }</p>
                if let Some(lecture) = session.closing_lecture() {
                    { closing(lecture, session.public_page(), &self.page()) }
                }
                { self.overlap() }
                { self.sheets() }
            </div>
        }
    }

    pub(super) fn facts(&self) -> RunFacts {
        let session = &self.session;
        let player = session.stage().run();
        let shown = &session.stage().shown;
        RunFacts {
            hash: format!("{:016x}", player.hash()),
            step: shown.moment.step.to_string(),
            at: player.moment().at.0.to_string(),
            end: shown.end.step.to_string(),
            in_flight: session.stage().dots.len().to_string(),
        }
    }

    /// Renders the stage, or two stages side by side.
    pub(super) fn stages(&self) -> Html {
        let session = &self.session;
        let Some(beside) = session.stage().comparison.second() else {
            return self.stage_of(&session.stage().shown, &self.stage);
        };
        let column = |side, shown: &Shown, other: &Shown, handle| {
            let (first, second) = (
                &session.stage().base.broken_rules[..],
                &beside.stage.base.broken_rules[..],
            );
            let (broken, kept) = match side {
                Side::First => (first, second),
                Side::Second => (second, first),
            };
            let setup = || differences((&shown.spec, broken), (&other.spec, kept), session.lang());
            let name = self.side_name(side).unwrap_or_else(setup);
            let id = match side {
                Side::First => "side-first",
                Side::Second => "side-second",
            };
            html! {
                <OnSide side={Some(side)} key={id}>
                    <section class="side" data-testid={id}>
                        <Button id="side" class="side-name" wants={Intent::Select(Selection::Nothing)}
                            hint={t(session.lang(), key!("compare.side_hint"))} pressed={side == session.stage().comparison.side()}>{ name }</Button>
                        { self.stage_of(shown, handle) }
                    </section>
                </OnSide>
            }
        };
        html! {
            <div class="sides">
                <p class="parting" data-testid="parting" hidden={beside.fork.is_none()}>{ self.parting_words() }</p>
                { column(Side::First, &session.stage().shown, &beside.stage.shown, &self.stage) }
                { column(Side::Second, &beside.stage.shown, &session.stage().shown, &self.second) }
            </div>
        }
    }

    fn stage_of(&self, shown: &Shown, handle: &StageHandle) -> Html {
        let session = &self.session;
        let advice = shown
            .advice
            .as_ref()
            .filter(|_| !session.lesson().is_secret());
        let able = advice.map(|advice| advice.can_go_on(shown.stage.up()));
        html! {
            <StageView {able} stage={shown.stage.clone()} handle={handle.clone()} layout={session.stage().layout} plain={session.stage().mode.intro().is_some()}
                selection={session.stage().selection} splitting={session.stage().pointer.is_partitioning()} reduced_motion={session.reduced_motion()}
                stands_still={!session.stage().playing} />
        }
    }

    fn left(&self) -> Html {
        let session = &self.session;
        let is_here = session.view() == View::Learn;
        // Keep the card mounted while a trial is watched, so that the exercise keeps its inputs.
        let is_kept = is_here || session.stage().learning.beat().is_none();
        html! {
            <>
                <aside class="lesson-card float left" hidden={!is_here} aria-label={t(session.lang(), key!("bar.learn"))}>
                    if is_kept { { self.card() } }
                </aside>
                { self.program().unwrap_or_default() }
                { self.tools() }
            </>
        }
    }

    /// Renders the editor if the run uses a scripted protocol and the view allows editing.
    fn program(&self) -> Option<Html> {
        let session = &self.session;
        let stage = session.stage();
        let runs = stage.program().filter(|_| session.view() != View::Learn)?;
        let draft = stage.editor.draft();
        let text = draft.map_or(runs, |draft| &draft.text).to_owned();
        let nodes = stage.shown.stage.nodes.iter();
        let at = nodes.flat_map(|node| {
            node.lines
                .iter()
                .map(|(line, waits)| (node.id, *line, *waits))
        });
        let shelf = session
            .offers()
            .shelves
            .iter()
            .find(|shelf| shelf.protocol == stage.shown.spec.id);
        let offer = session.offers().of(&stage.base);
        let about = offer.filter(|offer| offer.id != stage.shown.spec.id);
        let about = about.map(|offer| said(session.lang(), &offer.about).to_owned());
        Some(html! {
            <Program {text} exercise={stage.mode.exercise().cloned()} solved={session.solved_exercises().clone()} about={about.map(AttrValue::from)} attack={session.search().verification().status(session.stage())} attacking={session.search().verification().is_running()} watching={session.stage().counterexample().is_some()} mend={session.search().verification().faulty_line(session.stage())} wrong={draft.and_then(|draft| draft.error.clone())} at={at.collect::<Vec<_>>()}
                examples={shelf.map(|shelf| shelf.stories.clone()).unwrap_or_default()} />
        })
    }

    fn tools(&self) -> Html {
        let session = &self.session;
        match session.view() {
            View::Learn => Html::default(),
            View::Explore => {
                let stage = session.stage();
                let selected_node = match stage.selection {
                    Selection::Node(node) => stage.shown.stage.nodes.get(node.index()),
                    _ => None,
                };
                let selected_node_down =
                    selected_node.is_some_and(|node| node.condition == Condition::Down);
                html! {
                    <>
                        <Tools pointer={stage.pointer} {selected_node_down} comparing={stage.comparison.second().is_some()}
                            settings_open={session.panel() == Some(Panel::Settings)} />
                        if session.stage().shown.stage.blocktree.is_none() {
                            { layouts(session.stage().layout, session.stage().shown.stage.has_logs(), session.lang()) }
                        }
                        <div class="faults-here" data-testid="faults-here">
                            <Faults stage={stage.shown.stage.clone()} pointer={stage.pointer} selected_nodes={stage.selection.nodes()} />
                        </div>
                    </>
                }
            }
            View::Present if session.lesson().is_on_lesson() => {
                letters(&session.stage().learning, session.lang())
            }
            View::Present => Html::default(),
        }
    }

    fn is_tall(&self) -> bool {
        // A phone in landscape is too short for the expanded timeline.
        const LOW: f64 = 500.0;
        let session = &self.session;
        let height = gloo::utils::window().inner_height().ok();
        let height = height.and_then(|height| height.as_f64());
        let is_low = height.is_some_and(|height| height < LOW);
        // The experiments panel and the editor also need the space.
        let numbers = matches!(session.panel(), Some(Panel::Numbers(_)));
        let writes = session.stage().program().is_some();
        let usual = session.view() == View::Explore && !is_low && !numbers && !writes;
        session.timeline_expanded().unwrap_or(usual)
    }

    /// Renders the open panel, the inspector for the selection, or the received-values matrix.
    fn right(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let beside = |panel: &Panel| *panel != Panel::Menu;
        let panel = session.panel().filter(beside);
        if panel.is_none()
            && (session.stage().selection == Selection::Nothing
                || session.stage().pointer.is_partitioning())
        {
            let heard = &session.stage().shown.stage.heard;
            if heard.is_empty() || session.view() == View::Present {
                return html! { <aside hidden={true} /> };
            }
            return html! {
                <aside class="panel float right" data-panel="heard" aria-label={t(lang, key!("heard.title"))}>
                    <HeardTable heard={heard.clone()} />
                </aside>
            };
        }
        let (inside, id) = match panel {
            None => (self.inspector(), "inspect"),
            Some(Panel::Settings) => (self.settings(), "settings"),
            Some(Panel::About) => (self.about(), "about"),
            Some(Panel::Numbers(about)) => (numbers(about, self.is_dark(), self.page()), "numbers"),
            Some(_) => (self.promises(), "promises"),
        };
        let close = match panel {
            None => Intent::Select(Selection::Nothing),
            Some(_) => Intent::Panel(None),
        };
        html! {
            <aside class="panel float right" data-panel={id} data-testid="panel" aria-label={t(lang, key!("panel.right"))}>
                <Button id="panel-close" class="quiet square close" wants={close} label={t(lang, key!("dialog.close"))}>
                    { sign(Sign::Close) }
                </Button>
                { inside }
            </aside>
        }
    }

    fn inspector(&self) -> Html {
        let session = &self.session;
        let looked_at = session.stage().focused();
        let shown = &looked_at.shown;
        let message = match session.stage().selection {
            Selection::Message(no) => looked_at.run().message(no),
            _ => None,
        };
        let props = InspectorProps {
            selection: session.stage().selection,
            stage: shown.stage.clone(),
            spec: shown.spec.clone(),
            message,
            now: session.stage().slow_now,
            splitting: session.stage().pointer.is_partitioning(),
            next_value: session.stage().next_value(),
        };
        html! { <Inspector ..props /> }
    }

    fn promises(&self) -> Html {
        let session = &self.session;
        let shown = &session.stage().focused().shown;
        html! {
            <>
                { properties::promises(&shown.promises, session.lang()) }
                { properties::history(&shown.history, shown.stage.clients.len() > 1, session.lang()) }
            </>
        }
    }

    /// Renders a status line for each run, and the playback controls.
    pub(super) fn verdict_line(&self) -> Html {
        let session = &self.session;
        let wall =
            (session.view() == View::Present).then(|| match session.lesson().option_count() {
                0 => key!("wall.think"),
                _ => key!("wall.hands"),
            });
        let line = |shown: &Shown, notice, controls: Html| {
            // A blocked or violated status would give away the answer to most questions.
            let kind = shown.stage.scene.verdict.kind;
            let tells = matches!(kind, VerdictKind::Blocked | VerdictKind::Broken);
            let guessed = session.stage().learning.answer.is_some();
            let waits =
                session.lesson().is_asking() || session.lesson().is_secret() && !guessed && tells;
            html! {
                <Verdict scene={shown.stage.scene.clone()} spec={shown.spec.clone()} {waits}
                    free={session.view() == View::Explore} {wall} secret={session.lesson().is_secret()} {notice}>
                    { controls }
                </Verdict>
            }
        };
        let controls = html! {
            <Controls playing={session.stage().playing} asking={session.lesson().is_asking()} view={session.view()}
                speed={session.pace().speed} automatic_pace={session.pace().automatic} />
        };
        let notice = session.toasts().latest().cloned();
        let lines = match session.stage().comparison.second() {
            None => line(&session.stage().shown, notice, controls),
            Some(beside) => html! {
                <>
                    { line(&session.stage().shown, notice, Html::default()) }
                    { controls }
                    { line(&beside.stage.shown, None, Html::default()) }
                </>
            },
        };
        let class = classes!(
            "verdicts",
            session
                .stage()
                .comparison
                .second()
                .is_some()
                .then_some("two")
        );
        html! { <section {class} aria-label={t(session.lang(), key!("verdict.label"))}>{ lines }</section> }
    }

    fn time(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let tall = self.is_tall();
        let (icon, label) = match tall {
            true => (Sign::Down, key!("time.less")),
            false => (Sign::Up, key!("time.more")),
        };
        html! {
            <footer class="time" aria-label={t(lang, key!("panel.time"))}>
                <span class="clock" data-testid="clock" ref={self.clock.clone()} />
                { if tall { self.over_the_lines() } else { html! { <div hidden={true} /> } } }
                <TimelineView handle={self.timeline.clone()} nodes={session.stage().shown.stage.nodes.len()}
                    clients={session.stage().shown.stage.clients.len()} now={session.stage().shown.moment.at} end={session.stage().shown.end.at}
                    thin={!tall} />
                <Button id="pull" class="quiet square" wants={Intent::PullUp(!tall)} label={t(lang, label)} pressed={tall}>
                    { sign(icon) }
                </Button>
            </footer>
        }
    }

    /// Renders the event counter, the last event, and the undo and redo buttons.
    fn over_the_lines(&self) -> Html {
        let session = &self.session;
        let lang = session.lang();
        let shown = &session.stage().shown;
        let count = say!(
            "transport.event",
            n = shown.moment.step,
            of = shown.end.step
        );
        let last = shown
            .last_event
            .as_ref()
            .map(|event| headline(&event.what, lang));
        html! {
            <div class="last">
                <span data-testid="event-count">{ render(&count, lang) }</span>
                <span data-testid="last-event">{ last }</span>
                <Button id="undo" class="quiet small" wants={Intent::Undo}>{ sign(Sign::Undo) }{ t(lang, key!("transport.undo")) }</Button>
                <Button id="redo" class="quiet small" wants={Intent::Redo}>{ t(lang, key!("transport.redo")) }</Button>
            </div>
        }
    }
}
