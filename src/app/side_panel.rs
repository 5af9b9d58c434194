//! The tabbed side panel and the contents of its tabs.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_render::export::flowchart::flowchart;
use quorate_session::extension::{Controls, PanelDefault};
use quorate_session::{Intent, Panel, Selection, Tool, View};
use quorate_view::diagram::message_detail;
use quorate_view::facts::details::{message_contents, node_state};
use quorate_view::stage::Layer;
use yew::prelude::*;

use super::App;
use crate::browser::clipboard;
use crate::context::Button;
use crate::inspector::received_matrix::ReceivedMatrix;
use crate::inspector::{Inspector, InspectorProps, properties};
use crate::plugin::Outlet;
use crate::rules::step_rules;
use crate::sequence::{MermaidDiagram, SequenceView};
use crate::settings::Settings;
use crate::shell::{TabList, tab_id};
use crate::widgets::Switch;
use crate::widgets::icons::{Icon, outline_icon};

impl App {
    pub(super) fn shown_panel(&self) -> Option<Panel> {
        self.session.shown_panel(self.is_wide_screen)
    }

    /// Returns `true` if the side panel is **Details**, which has tabs and a button in the toolbar.
    pub(super) fn has_details(&self) -> bool {
        self.session.view() != View::Guided
            && !self.has_slide_layout()
            && self.offers(Controls::Details)
    }

    pub(super) fn side_panel(&self) -> Html {
        let Some(tab) = self.shown_panel() else {
            return html! { <aside hidden={true} /> };
        };
        let lang = self.session.lang();
        let content = match tab {
            Panel::Sequence => self.sequence_tab(),
            Panel::Inspect => self.inspect_tab(),
            Panel::Check => self.outlet(Outlet::CheckTab, self.check_tab()),
            Panel::Settings => self.settings_tab(),
            Panel::Extension(name, _) => self.outlet(Outlet::Panel(name), Html::default()),
        };
        // A panel of the extension takes the whole side panel.
        let has_tabs = self.has_details() && !matches!(tab, Panel::Extension(..));
        let default = self.session.active_run().constraints().chrome.panel;
        let is_part_of_scene = default == PanelDefault::Prepared(Some(tab))
            || default == PanelDefault::Pinned(tab)
            || (self.has_slide_layout() && tab == Panel::Sequence);
        let id = tab_id(tab);
        html! {
            <aside class={classes!("side-panel", is_part_of_scene.then_some("part-of-scene"))} data-panel={id}
                data-testid="panel" aria-label={t(lang, key!("panel.label"))}>
                <div key="head" class={classes!("side-panel-head", (!has_tabs).then_some("no-tabs"))}
                    hidden={is_part_of_scene}>
                    if has_tabs { <TabList selected={tab} /> }
                    <Button id="panel-close" class="quiet square" intent={Intent::Panel(None)}
                        label={t(lang, key!("dialog.close"))}>
                        { outline_icon(Icon::Close) }
                    </Button>
                </div>
                // The key resets the scroll position when the tab changes.
                <div key={id} id="panel-body" class="side-panel-body" tabindex="0" role={has_tabs.then_some("tabpanel")}
                    aria-labelledby={has_tabs.then(|| format!("tab-{id}"))}>
                    { content }
                </div>
                if has_tabs {
                    <p key="foot" class="side-panel-foot">{ t(lang, key!("stage.time")) }{ self.clock() }</p>
                }
            </aside>
        }
    }

    pub(super) fn has_received_card(&self) -> bool {
        let cluster = &self.session.active_run().panels().cluster;
        self.session.view() == View::Guided
            && !cluster.received_values.is_empty()
            && cluster.shows(Layer::ReceivedValues)
            && self.shown_panel().is_none()
    }

    /// Renders the values that nodes have received in a Byzantine run.
    pub(super) fn received_values_card(&self) -> Html {
        let received = &self.session.active_run().panels().cluster.received_values;
        html! {
            <aside class="received-card floating right" aria-label={t(self.session.lang(), key!("received.title"))}>
                <ReceivedMatrix rows={received.clone()} />
            </aside>
        }
    }

    fn sequence_tab(&self) -> Html {
        let cluster = &self.session.active_run().focused().panels().cluster;
        html! {
            <SequenceView handle={self.sequence.clone()} has_flowchart={cluster.flow.is_some()}
                on_copy={self.on_copy_mermaid.clone()} />
        }
    }

    /// Copies a diagram as the page shows it, and reports whether that succeeded.
    pub(super) fn copy_mermaid(&self, diagram: MermaidDiagram, on_done: Callback<bool>) {
        let active = self.session.active_run();
        let lang = self.session.lang();
        let text = match diagram {
            MermaidDiagram::Sequence => Some(self.sequence.mermaid(active.focused().run(), lang)),
            MermaidDiagram::Flowchart => flowchart(&active.focused().panels().cluster, lang),
        };
        match text {
            Some(text) => clipboard::copy(&text, move |copied| on_done.emit(copied)),
            None => on_done.emit(false),
        }
    }

    /// Renders the state of the selection and the rules behind its latest step. Without a
    /// selection, the rules come first, because the state is only a list of nodes.
    fn inspect_tab(&self) -> Html {
        let session = &self.session;
        let active = session.active_run();
        let rules = step_rules(active, session.lang());
        // A presenter who asks for the rules has no room for anything else.
        if session.view() == View::Present
            && session.panel() == Some(Panel::Inspect)
            && active.focused().run().has_rules()
        {
            return rules;
        }
        let received = &active.focused().panels().cluster.received_values;
        match active.selection() {
            Selection::Nothing if !received.is_empty() => {
                html! { <><ReceivedMatrix rows={received.clone()} />{ rules }</> }
            }
            Selection::Nothing => html! { <>{ rules }{ self.inspector() }</> },
            Selection::Node(_) | Selection::Message(_) => {
                html! { <>{ self.inspector() }{ rules }</> }
            }
            Selection::Client(_) | Selection::Link(..) | Selection::Nodes(_) => self.inspector(),
        }
    }

    fn inspector(&self) -> Html {
        let session = &self.session;
        let focused = session.active_run().focused();
        let panels = focused.panels();
        let run = focused.run();
        let (node_state, message) = match session.active_run().selection() {
            Selection::Node(id) => (node_state(run, id), None),
            Selection::Message(id) => {
                (None, message_detail(run, id).zip(message_contents(run, id)))
            }
            _ => (None, None),
        };
        let props = InspectorProps {
            selection: session.active_run().selection(),
            cluster: panels.cluster.clone(),
            protocol: panels.protocol.clone(),
            node_state,
            message,
            now: session.active_run().inspector_time(),
            pointer: session.active_run().pointer(),
            next_value: session.active_run().next_value(),
            node_actions: match session.active_run().selection() {
                // The extension works with the user's own run.
                Selection::Node(node) if session.active_run().is_focused() => {
                    self.outlet(Outlet::NodeActions(node), Html::default())
                }
                _ => Html::default(),
            },
        };
        html! { <Inspector ..props /> }
    }

    fn check_tab(&self) -> Html {
        let session = &self.session;
        let panels = session.active_run().focused().panels();
        html! {
            <>
                { properties::property_list(&panels.properties, session.lang()) }
                if self.has_details() {
                    <section class="card">
                        <h2 class="eyebrow">{ t(session.lang(), key!("status.label")) }</h2>
                        { self.full_status(session.active_run().selected_pane()) }
                    </section>
                }
                { properties::history(&panels.history, panels.cluster.clients.len() > 1, session.lang()) }
            </>
        }
    }

    /// Renders the description of the run and its settings or, if two runs are compared, the
    /// settings of the selected one.
    fn settings_tab(&self) -> Html {
        let active = self.session.active_run();
        let context = self.context();
        let focused = active.focused();
        // Any other setting would replace the run that is being presented.
        let has_only_rules = self.session.view() == View::Present;
        html! {
            <>
                { self.about() }
                <Settings scenario={focused.initial_scenario().clone()} protocol={focused.panels().protocol.clone()}
                    error={active.param_error().cloned()} {has_only_rules}>
                    { self.outlet(Outlet::ClusterNote, Html::default()) }
                    <div class="collapsible" title={context.t(key!("settings.compare_hint"))}>
                        <Switch id="compare" on={active.second().is_some()}
                            onchange={context.callback(Intent::OpenTool(Tool::Compare))}>
                            { context.t(key!("settings.compare")) }
                        </Switch>
                        <p class="muted small-text" hidden={active.second().is_none()}>
                            { context.t(key!("settings.compare_hint")) }
                        </p>
                    </div>
                </Settings>
            </>
        }
    }
}
