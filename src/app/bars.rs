//! The bar at the top of the page, and the one bar of a presentation.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::badge::Badge;
use quorate_session::extension::Controls;
use quorate_session::{Intent, MenuId, Panel, View};
use quorate_view::stage::cluster_sizes::ClusterSizes;
use yew::prelude::*;

use super::App;
use crate::context::Button;
use crate::plugin::Outlet;
use crate::shell::{Menu, RunningProtocol, SizeControls, TopBar, menu_item, protocol_menu};

impl App {
    pub(super) fn header(&self) -> Html {
        let session = &self.session;
        let view = self.session.view();
        if view == View::Present {
            return html! { if self.has_slide_layout() { { self.presenter_bar() } } };
        }
        let active = session.active_run();
        let chrome = active.constraints().chrome;
        let section = chrome.section.unwrap_or(view.id());
        let has_run = !chrome.replaces_run;
        let examples = self.links.examples.clone().filter(|_| self.explores_run());
        let badge =
            Badge::new(active.focused().panels()).filter(|_| self.offers(Controls::Warning));
        html! {
            <TopBar links={self.links.clone()} {section} {examples} {has_run} title={self.run_title()}
                {badge} menu={self.menu()}>
                { self.cluster_controls() }
            </TopBar>
        }
    }

    /// Returns the name of the run, unless the protocol picker already shows it.
    fn run_title(&self) -> Option<String> {
        let session = &self.session;
        let protocol = t(session.lang(), session.active_run().panels().protocol.name);
        self.explores_run()
            .then(|| session.run_name())
            .filter(|name| name != protocol)
    }

    /// Returns `true` if the top bar has the cluster's controls.
    fn explores_run(&self) -> bool {
        self.session.view() == View::Explore && self.offers(Controls::Cluster)
    }

    /// Returns `true` if the activity on screen wants these controls.
    pub(super) fn offers(&self, controls: Controls) -> bool {
        let chrome = self.session.active_run().constraints().chrome;
        !chrome.replaces_run && chrome.offers(controls)
    }

    /// Returns the sizes of the selected run, if the page has controls for them.
    pub(super) fn offered_sizes(&self) -> Option<ClusterSizes> {
        let focused = self.session.active_run().focused().panels();
        (self.explores_run() || self.presents_sandbox() && self.offers(Controls::Cluster))
            .then(|| ClusterSizes::new(&focused.protocol, &focused.cluster))
    }

    /// Renders the controls for the protocol and the sizes of the selected run, if they are offered.
    fn cluster_controls(&self) -> Option<Html> {
        let sizes = self.offered_sizes()?;
        let focused = self.session.active_run().focused().panels();
        let running = RunningProtocol {
            id: focused.protocol.id,
            name: focused.protocol.name,
            preset: sizes.preset,
        };
        let menu = protocol_menu(&running, self.session.open_menu(), &self.context());
        Some(
            html! { <>{ menu }<SizeControls {sizes} is_quorum_on_stage={self.shows_flowchart()} /></> },
        )
    }

    /// Renders all controls of a presentation, above a slide or else below the stage. They have a row of
    /// their own, so that they cover nothing when they appear.
    pub(super) fn presenter_bar(&self) -> Html {
        let session = &self.session;
        let lang = self.session.lang();
        let is_below_stage = !self.has_slide_layout();
        html! {
            <header class={classes!("presenter-bar", is_below_stage.then_some("control-bar"))}
                data-testid="presenter-bar">
                <h1 class="sr-only">{ session.document_title() }</h1>
                { self.control_row() }
                if is_below_stage { { self.cluster_controls().unwrap_or_else(|| self.presentation_position()) } }
                <Button id="present-end" intent={Intent::View(View::Guided)}
                    hint={t(lang, key!("keys.end_presentation"))}>
                    { t(lang, key!("presentation.end")) }
                </Button>
                { self.menu() }
            </header>
        }
    }

    fn menu(&self) -> Html {
        let session = &self.session;
        let can_replay = session.view() == View::Explore && session.active_run().has_left_tour();
        let replay = t(session.lang(), key!("tour.replay_example"));
        let active = session.active_run();
        let offers_rules = session.view() == View::Present
            && self.offers(Controls::Details)
            && !active.constraints().chrome.covers_stage
            && !active.focused().panels().protocol.rules.is_empty();
        let rules = t(session.lang(), key!("settings.rules"));
        html! {
            <Menu view={session.view()} theme={session.theme()} is_open={session.open_menu() == Some(MenuId::Main)}>
                if offers_rules { { menu_item("break-rule", Intent::Panel(Some(Panel::Settings)), rules, "") } }
                if can_replay { { menu_item("tour-replay", Intent::ReplayTour, replay, "") } }
                { self.outlet(Outlet::Menu, Html::default()) }
            </Menu>
        }
    }
}
