//! Renders panels on the server from real runs and checks their text.

use std::rc::Rc;

use quorate_app::context::AppContext;
use quorate_app::inspector::{Inspector, InspectorProps, properties};
use quorate_app::shell::FullStatus;
use quorate_app::widgets::number_field::NumberField;
use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_run::probe::diagnose;
use quorate_run::{Run, catalog};
use quorate_session::{PanelData, PointerMode, Selection};
use quorate_sim::action::Action;
use quorate_view::facts::details::node_state;
use yew::prelude::*;

/// Renders `content` and returns its text, without tags and with whitespace collapsed.
fn render_text(lang: Lang, content: Html) -> String {
    let html = render_html(lang, content);
    let mut text = String::new();
    let mut in_tag = false;
    for c in html.chars() {
        match c {
            '<' => {
                in_tag = true;
                text.push(' ');
            }
            '>' => in_tag = false,
            _ if in_tag => {}
            _ => text.push(c),
        }
    }
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[derive(Clone, PartialEq, Properties)]
struct PanelProps {
    lang: Lang,
    content: Html,
}

#[component]
fn Panel(props: &PanelProps) -> Html {
    let context = AppContext {
        lang: props.lang,
        on_intent: Callback::noop(),
    };
    html! { <ContextProvider<AppContext> {context}>{ props.content.clone() }</ContextProvider<AppContext>> }
}

fn render_html(lang: Lang, content: Html) -> String {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime without any drivers can always be built");
    let props = PanelProps { lang, content };
    let renderer = yew::LocalServerRenderer::<Panel>::with_props(props).hydratable(false);
    tokio::task::LocalSet::new().block_on(&runtime, renderer.render())
}

/// Runs the default scenario until `millis`, applying `actions` at 300 ms or at `millis` if that is
/// earlier.
fn default_run(actions: &[Action], millis: u64) -> Run {
    let mut run =
        quorate_run::open(&catalog::default_scenario()).expect("the default scenario is valid");
    run.advance_to(Micros::from_millis(millis.min(300)));
    for action in actions {
        run.act(*action).expect("the action is valid");
    }
    run.advance_to(Micros::from_millis(millis));
    run
}

fn inspector(selection: Selection, run: &Run, lang: Lang) -> String {
    let panel_data = PanelData::capture(run, Some(Rc::new(diagnose(run))));
    let now = panel_data.position.at;
    let node_state = match selection {
        Selection::Node(id) => node_state(run, id),
        _ => None,
    };
    let props = InspectorProps {
        selection,
        cluster: panel_data.cluster,
        protocol: panel_data.protocol,
        node_state,
        message: None,
        now,
        pointer: PointerMode::Select,
        next_value: 8,
        node_actions: Html::default(),
    };
    render_text(lang, html! { <Inspector ..props /> })
}

fn properties_text(run: &Run) -> String {
    let panel_data = PanelData::capture(run, None);
    render_text(
        Lang::En,
        properties::property_list(&panel_data.properties, Lang::En),
    )
}

fn history(run: &Run, lang: Lang) -> String {
    let panel_data = PanelData::capture(run, None);
    render_text(lang, properties::history(&panel_data.history, false, lang))
}

fn status_text(run: &Run, lang: Lang) -> String {
    let panel_data = PanelData::capture(run, Some(Rc::new(diagnose(run))));
    render_text(
        lang,
        html! { <FullStatus status={(*panel_data.status).clone()} /> },
    )
}

fn number_field(error: Option<&'static str>) -> String {
    render_html(
        Lang::En,
        html! {
            <NumberField id="nodes" label="Nodes" min={1} max={9} value={5} {error}
                on_change={Callback::noop()} />
        },
    )
}

#[test]
fn node_panel_shows_state_and_actions() {
    let run = default_run(&[Action::Kill(NodeId(3))], 400);
    let crashed = inspector(Selection::Node(NodeId(3)), &run, Lang::En);
    assert!(crashed.starts_with("Node 4"), "{crashed}");
    assert!(
        crashed.contains("Restart") && !crashed.contains("Kill"),
        "{crashed}"
    );
    for text in ["Persistent state", "Volatile state Lost in the crash."] {
        assert!(crashed.contains(text), "{crashed}");
    }
    let leader = inspector(Selection::Node(NodeId(0)), &run, Lang::Zh);
    assert!(leader.starts_with("节点 1 协调者 "), "{leader}");
}

#[test]
fn missing_or_empty_selection_lists_the_nodes() {
    let run = default_run(&[], 100);
    let missing_node = Selection::Node(NodeId(60));
    let empty_set = Selection::Nodes(NodeSet::EMPTY);
    for selection in [missing_node, empty_set] {
        let text = inspector(selection, &run, Lang::En);
        assert!(text.starts_with("Select a node"), "{text}");
        assert!(text.contains("Node 1 coordinator"), "{text}");
        assert!(text.contains("Node 5"), "{text}");
    }
}

#[test]
fn client_panel_offers_only_supported_requests() {
    let run = default_run(&[], 100);
    let client = inspector(Selection::Client(ClientId(0)), &run, Lang::En);
    assert!(client.contains("Client A waiting"), "{client}");
    assert!(client.contains("Write x = 8"), "{client}");
    assert!(client.contains("read x"), "{client}");

    let run = quorate_run::open(&catalog::vote("peer", 5)).expect("the scenario is valid");
    let client = inspector(Selection::Client(ClientId(0)), &run, Lang::En);
    assert!(
        !client.contains("read x"),
        "this protocol does not support reads: {client}"
    );
}

#[test]
fn history_distinguishes_pending_from_acknowledged() {
    let early = history(&default_run(&[], 100), Lang::En);
    assert!(early.ends_with("write x = 7 pending"), "{early}");
    let late = history(&default_run(&[], 400), Lang::Zh);
    assert!(late.ends_with("写入 x = 7 153 毫秒 查看 已确认"), "{late}");
}

#[test]
fn property_list_shows_each_status() {
    let run = default_run(&[], 400);
    let text = properties_text(&run);
    assert!(text.contains("Agreement holds"), "{text}");
    assert!(text.contains("Something is committed observed"), "{text}");
}

#[test]
fn status_line_reports_blocked_and_voting() {
    let kills = [2, 3, 4].map(|node| Action::Kill(NodeId(node)));
    let text = status_text(&default_run(&kills, 400), Lang::En);
    assert!(text.contains("No majority."), "{text}");
    let text = status_text(&default_run(&[], 150), Lang::Zh);
    assert!(text.contains("收集选票。"), "{text}");
}

#[test]
fn status_line_leads_with_violation() {
    let scenario = catalog::by_id("vote-count-replies-only").expect("the scenario is built in");
    let mut run = quorate_run::open(&scenario).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(5_000));
    let text = status_text(&run, Lang::En);
    assert!(text.contains("Guarantee violated: “Agreement”."), "{text}");
    assert!(!text.contains("Committed"), "{text}");
}

#[test]
fn number_field_shows_escaped_error() {
    assert!(number_field(None).contains(r#"aria-valuenow="5""#));
    assert!(!number_field(None).contains("aria-invalid"));
    let error = number_field(Some("no <b>more</b>"));
    assert!(error.contains("aria-invalid"));
    assert!(
        error.contains("no &lt;b&gt;more"),
        "the error must be escaped: {error}"
    );
}
