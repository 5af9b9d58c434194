//! Reads everything that the audience and the presenter see, as named parts that can be compared.

use std::collections::BTreeMap;

use quorate_classroom::activity::Activity;
use quorate_classroom::extension::ClassroomSession as _;
use quorate_core::i18n::Lang;
use quorate_session::{Pane, Session};
use quorate_session_harness::screen::ScreenReader;
use quorate_sim::scenario::file::LayoutName;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Part {
    /// The stage, the status and the sequence diagram.
    Stage,
    /// The button of a request at which playback has paused by itself.
    Hold,
    /// The scenario of the current branch, and the cursor.
    Run,
    Branches,
    SecondSetup,
    /// The selected pane, and the branch beside the current one.
    Pane,
    /// The name of the run, its caption and its tour.
    Narration,
    WhatIf,
    Counterexample,
    View,
    Layout,
    /// The selected object and key, and the timers that manual mode offers for that object.
    Selection,
    Speed,
    /// The tab that the user has opened in the side panel.
    Panel,
    /// The page that covers the run.
    Page,
    /// The section in the top bar, and the links back to a page or a figure.
    WayBack,
    /// The position in the course, as the lesson's card and the speaker window show it.
    Course,
    /// The card of a challenge, a round, a figure or a task.
    Card,
    Editor,
}

pub type Screen = BTreeMap<Part, String>;

pub fn read(session: &Session) -> Screen {
    let mut screen = read_visualizer(session);
    if session.has_extension() {
        screen.extend(read_classroom(session));
    }
    screen
}

fn text(values: impl std::fmt::Debug) -> String {
    format!("{values:?}")
}

fn read_visualizer(session: &Session) -> Screen {
    let active = session.active_run();
    let run = session.active_run().run();
    let mut reader = ScreenReader::default();
    // Whether they are drawn follows from the view and the tour, which are parts of their own.
    reader.always_has_unused_clients = true;
    let stage = reader.read(session);
    // The hint and the hold are parts of their own.
    let is_stage = |line: &&str| !line.starts_with("  hint") && !line.starts_with("  button");
    let unwrapped = stage.replace("\n          |", " |");
    let lines = unwrapped.lines().filter(is_stage);
    let (timers, stage): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with("  timers"));
    let branches = active.panels().branches.iter();
    let branches: Vec<_> = branches.map(|it| (it.parent, &it.name)).collect();
    let second_setup = active.document().second.as_ref().map(|_| {
        let second = active.in_pane(Pane::Second);
        (second.run().scenario(), second.now())
    });
    let narration = (
        session.run_name(),
        session.caption(),
        session.is_live_demo(),
        session.tour().map(|tour| tour.end),
    );
    let replay = active.counterexample();
    // The fuzzer also selects what does not exist, and layouts that the protocol lacks.
    let selection = Some(active.selection()).filter(|it| active.contains(*it));
    let selection = selection.unwrap_or_default();
    let has_layout = active.layout() != LayoutName::Logs || active.panels().cluster.has_logs();
    let layout = if has_layout {
        active.layout()
    } else {
        LayoutName::Ring
    };
    let speed = session.speed_control();
    let pane = (active.selected_pane(), active.compared_branch());
    Screen::from([
        (Part::Stage, stage.join("\n")),
        (Part::Hold, text(active.hold())),
        (
            Part::Run,
            text((run.position(), run.hash(), run.scenario())),
        ),
        (Part::Branches, text((active.panels().branch, branches))),
        (Part::SecondSetup, text(second_setup)),
        (Part::Pane, text(pane)),
        (Part::Narration, text(narration)),
        (
            Part::WhatIf,
            text((active.what_if(), active.what_if_report(Lang::En))),
        ),
        (
            Part::Counterexample,
            text(replay.map(|it| it.caption(active.now()))),
        ),
        (Part::View, text(session.view())),
        (Part::Layout, text(layout)),
        (
            Part::Selection,
            text((selection, active.selected_key(), timers)),
        ),
        (Part::Panel, text(session.panel())),
        (Part::Speed, text((speed.speed, speed.automatic))),
    ])
}

fn read_classroom(session: &Session) -> Screen {
    let classroom = session.classroom();
    let scene = session.scene();
    let way_back = (
        classroom.section(session),
        scene.way_back(session),
        scene.origin.map(|figure| figure.grid()),
    );
    let course = (
        session.document_title(),
        scene
            .position
            .map(|it| (it.save(), it.is_standalone, &it.exercise)),
        scene.slide_counter(),
        scene.slide_caption(session.presets()),
        scene.presented_question().map(|step| &step.question.prompt),
        scene.closing_lecture().is_some(),
        scene.intersection.is_some(),
    );
    let card = match scene.activity {
        Activity::Sandbox => String::new(),
        Activity::Lesson => text(scene.shown_position().is_some()),
        Activity::Challenge(attempt) => text((&attempt.challenge().text, attempt.status())),
        Activity::Practice(practice) => serde_json::json!(practice).to_string(),
        Activity::Figure(figure) => text((figure.grid(), &figure.mode, figure.headline())),
        Activity::Task(attempt) => text((&attempt.task.id, attempt.hints, attempt.solved)),
    };
    Screen::from([
        (Part::Page, text(classroom.page.map(|open| open.page))),
        (Part::WayBack, text(way_back)),
        (Part::Course, text(course)),
        (Part::Card, card),
        (Part::Editor, text(scene.editor_text())),
    ])
}
