//! Renders panels on the server from real runs and checks their text.

use std::rc::Rc;

use quorate_app::context::Page;
use quorate_app::inspector::{Inspector, InspectorProps, properties};
use quorate_app::shell::Verdict;
use quorate_app::widgets::number_field::NumberField;
use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_run::Run;
use quorate_run::probe::advice_on;
use quorate_session::{Selection, Shown};
use quorate_sim::action::Action;
use quorate_sim::scenario::catalog;
use yew::prelude::*;

/// Renders `shown` and returns its text, without tags and with whitespace collapsed.
fn words(lang: Lang, shown: Html) -> String {
    let html = html(lang, shown);
    let mut words = String::new();
    let mut within = false;
    for c in html.chars() {
        match c {
            '<' => {
                within = true;
                words.push(' ');
            }
            '>' => within = false,
            _ if within => {}
            _ => words.push(c),
        }
    }
    words.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[derive(Clone, PartialEq, Properties)]
struct PanelProps {
    lang: Lang,
    shown: Html,
}

#[component]
fn Panel(props: &PanelProps) -> Html {
    let page = Page {
        lang: props.lang,
        on_intent: Callback::noop(),
    };
    html! { <ContextProvider<Page> context={page}>{ props.shown.clone() }</ContextProvider<Page>> }
}

fn html(lang: Lang, shown: Html) -> String {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime without any drivers can always be built");
    let props = PanelProps { lang, shown };
    let renderer = yew::LocalServerRenderer::<Panel>::with_props(props).hydratable(false);
    tokio::task::LocalSet::new().block_on(&runtime, renderer.render())
}

/// Runs the default scenario until `millis`, applying `actions` at 300 ms or at `millis` if that is
/// earlier.
fn opening(actions: &[Action], millis: u64) -> Run {
    let mut player = quorate_run::open(&catalog::opening()).expect("the default scenario is valid");
    player.advance_to(Micros::from_millis(millis.min(300)));
    for action in actions {
        player.act(*action).expect("the action is valid");
    }
    player.advance_to(Micros::from_millis(millis));
    player
}

fn inspector(selection: Selection, player: &Run, lang: Lang) -> String {
    let shown = Shown::of(player, Some(Rc::new(advice_on(player))));
    let now = shown.moment.at;
    let props = InspectorProps {
        selection,
        stage: shown.stage,
        spec: shown.spec,
        message: None,
        now,
        splitting: false,
        next_value: 8,
    };
    words(lang, html! { <Inspector ..props /> })
}

fn promises(player: &Run) -> String {
    let shown = Shown::of(player, None);
    words(Lang::En, properties::promises(&shown.promises, Lang::En))
}

fn history(player: &Run, lang: Lang) -> String {
    let shown = Shown::of(player, None);
    words(lang, properties::history(&shown.history, false, lang))
}

fn verdict(player: &Run, lang: Lang) -> String {
    let shown = Shown::of(player, Some(Rc::new(advice_on(player))));
    words(
        lang,
        html! { <Verdict scene={shown.stage.scene.clone()} spec={shown.spec} /> },
    )
}

fn number(refused: Option<&'static str>) -> String {
    html(
        Lang::En,
        html! {
            <NumberField id="nodes" label="Nodes" min={1} max={9} value={5} {refused}
                on_change={Callback::noop()} />
        },
    )
}

#[test]
fn a_node_shows_what_it_has_and_what_can_be_done() {
    let player = opening(&[Action::Kill(NodeId(3))], 400);
    let dead = inspector(Selection::Node(NodeId(3)), &player, Lang::En);
    assert!(dead.starts_with("Node 4"), "{dead}");
    assert!(dead.contains("Restart") && !dead.contains("Kill"), "{dead}");
    assert!(dead.contains("only what is on disk"), "{dead}");
    let leader = inspector(Selection::Node(NodeId(0)), &player, Lang::Zh);
    assert!(leader.starts_with("节点 1 协调者 "), "{leader}");
}

#[test]
fn what_is_no_longer_there_gives_way_to_the_hint() {
    let player = opening(&[], 100);
    let gone = Selection::Node(NodeId(60));
    let none_yet = Selection::Nodes(NodeSet::EMPTY);
    for selection in [gone, none_yet] {
        let hint = inspector(selection, &player, Lang::En);
        assert!(hint.starts_with("Inspector Click a"), "{hint}");
    }
}

#[test]
fn a_client_can_be_asked_for_what_the_protocol_serves() {
    let player = opening(&[], 100);
    let client = inspector(Selection::Client(ClientId(0)), &player, Lang::En);
    assert!(client.contains("Client A waiting"), "{client}");
    assert!(client.contains("Write x = 8"), "{client}");
    assert!(
        !client.contains("read x"),
        "this protocol does not support reads: {client}"
    );
}

#[test]
fn the_history_tells_waiting_from_committed() {
    let early = history(&opening(&[], 100), Lang::En);
    assert!(early.ends_with("write x = 7 waiting"), "{early}");
    let late = history(&opening(&[], 400), Lang::Zh);
    assert!(late.ends_with("写入 x = 7 153 毫秒 查看 已提交"), "{late}");
}

#[test]
fn promises_say_how_they_stand_and_why() {
    let player = opening(&[], 400);
    let seen = promises(&player);
    assert!(seen.contains("All nodes agree holds"), "{seen}");
    assert!(seen.contains("Something is committed seen"), "{seen}");
}

#[test]
fn the_verdict_says_what_is_possible() {
    let kills = [2, 3, 4].map(|node| Action::Kill(NodeId(node)));
    let said = verdict(&opening(&kills, 400), Lang::En);
    assert!(said.contains("Blocked."), "{said}");
    let said = verdict(&opening(&[], 150), Lang::Zh);
    assert!(said.contains("收集选票。"), "{said}");
}

#[test]
fn a_broken_promise_comes_first() {
    let story = catalog::ENTRIES
        .iter()
        .find(|entry| entry.id == "count-replies-only");
    let scenario = story.expect("the scenario is in the catalog").scenario();
    let mut player = quorate_run::open(&scenario).expect("the scenario is valid");
    player.advance_to(Micros::from_millis(5_000));
    let said = verdict(&player, Lang::En);
    assert!(said.contains("A guarantee is broken."), "{said}");
    assert!(said.contains("Meanwhile:"), "{said}");
}

#[test]
fn a_number_says_why_it_was_refused() {
    assert!(number(None).contains(r#"aria-valuenow="5""#));
    assert!(!number(None).contains("aria-invalid"));
    let refused = number(Some("no <b>more</b>"));
    assert!(refused.contains("aria-invalid"));
    assert!(
        refused.contains("no &lt;b&gt;more"),
        "the error must be escaped: {refused}"
    );
}
