//! The stage component by itself.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_app::context::AppContext;
use quorate_app::stage::{StageHandle, StageView};
use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros};
use quorate_core::op::{Command, Key};
use quorate_render::layout::StageLayout;
use quorate_session::Selection;
use quorate_session::active_run::sandbox;
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::{ClusterView, cluster_view};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::prelude::*;

use crate::create_root;
use crate::dom::wait_until;

thread_local! {
    /// The layout with which the stage was last rendered.
    static LAYOUT: RefCell<Option<Rc<StageLayout>>> = const { RefCell::new(None) };
}

#[component]
fn LayoutRecorder() -> Html {
    let layout = use_context::<Rc<StageLayout>>();
    LAYOUT.set(layout);
    Html::default()
}

#[derive(PartialEq, Properties)]
struct TestStageProps {
    cluster: Rc<ClusterView>,
}

#[component]
fn TestStage(props: &TestStageProps) -> Html {
    let handle = use_memo((), |()| StageHandle::default());
    let context = AppContext {
        lang: Lang::En,
        on_intent: Callback::noop(),
    };
    // A hidden stage has the default size, in which the flowchart fits.
    html! {
        <ContextProvider<AppContext> {context}>
            <div hidden=true>
                <StageView handle={(*handle).clone()} cluster={props.cluster.clone()} selection={Selection::Nothing}
                    layout={LayoutName::Chart} picks_nodes=false reduced_motion=true
                    overlay={html! { <LayoutRecorder /> }} />
            </div>
        </ContextProvider<AppContext>>
    }
}

/// Raft's leader fills the collector's box before a request arrives, so the request changes only
/// the chart's client. A reply to any other client is drawn like a heartbeat.
#[wasm_bindgen_test]
async fn cached_layout_follows_the_request_on_the_chart() {
    let mut run = quorate_run::open(&sandbox::scenario("raft")).expect("the sandbox is valid");
    while cluster_view(&run).coordinator.is_none() {
        run.step_forward();
    }
    run.advance_to(run.position().at.saturating_add(Micros::from_millis(300)));
    let props = |run: &quorate_run::Run| TestStageProps {
        cluster: Rc::new(cluster_view(run)),
    };
    let root = create_root();
    let mut stage =
        yew::Renderer::<TestStage>::with_root_and_props(root.clone(), props(&run)).render();
    wait_until("the stage is rendered", || {
        LAYOUT.with_borrow(Option::is_some)
    })
    .await;

    let write = Action::Request {
        client: ClientId(0),
        node: cluster_view(&run).coordinator,
        command: Command::Write {
            key: Key(0),
            value: 1,
        },
        replicas: None,
    };
    run.act(write).expect("the client is idle");
    for _ in 0..20 {
        run.step_forward();
        stage.update(props(&run));
        let is_current = |shown: Rc<StageLayout>| {
            let mut current = StageLayout::clone(&shown);
            current.focus_on(&cluster_view(&run));
            shown.flow.is_some() && shown.flow == current.flow
        };
        // Yew yields to the browser during a slow render, so a frame may come before the new layout.
        wait_until("the layout shows the current request", || {
            LAYOUT.with_borrow(Clone::clone).is_some_and(is_current)
        })
        .await;
    }
    let routing = cluster_view(&run).chart_routing(0);
    assert_eq!(routing.and_then(|it| it.client), Some(ClientId(0)));
    stage.destroy();
    root.remove();
}
