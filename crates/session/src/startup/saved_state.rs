//! State that survives a reload. The run itself is stored as a link.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::{parse, permalink};
use serde::{Deserialize, Serialize};

use super::open_link;
use crate::active_run::history::Checkpoint;
use crate::active_run::sandbox;
use crate::extension::{LinkParts, SavedFields};
use crate::files::{FileHashes, OpenedScenario};
use crate::navigation::HistoryEntry;
use crate::navigation::history::History;
use crate::playback::mode::PlaybackMode;
use crate::playback::speed::Speed;
use crate::playback::tour::Tour;
use crate::share::links;
use crate::share::url::UrlFragment;
use crate::{Player, Selection, Side, View};

/// The session state to restore after a reload, stored as JSON.
#[derive(Serialize, Deserialize)]
pub struct SavedState {
    /// A link that encodes the run and the position in it.
    pub link: String,
    /// The encoded scenario that Reset returns to, if the link has the user's earlier actions in
    /// its plan, as that of a what-if run does.
    initial_scenario: Option<String>,
    /// The fragment of a link to the presented run, if `link` has a what-if copy of it.
    presented_run: Option<String>,
    /// The file that the run was opened from, as JSON. A link has only its texts.
    source_file: Option<String>,
    view: View,
    speed: Speed,
    auto_speed: bool,
    layout: LayoutName,
    #[serde(default)]
    side: Side,
    selection: Selection,
    tour_end: Option<Micros>,
    /// When the presentation started, in milliseconds since the Unix epoch.
    pub presentation_start_ms: f64,
    pub(crate) history: Option<History>,
    #[serde(default)]
    pub(crate) file_hashes: FileHashes,
    #[serde(flatten)]
    pub(crate) extension: SavedFields,
}

impl SavedState {
    pub(crate) fn capture(
        link: String,
        source_file: Option<String>,
        player: &Player,
        presentation_start_ms: f64,
        history: Option<History>,
        extension: SavedFields,
    ) -> SavedState {
        let initial = &player.active_run.initial_scenario;
        let is_in_link = initial.schedule == player.active_run.run.initial_scenario().schedule;
        let presented = player.presented_run();
        let presented = presented.map(|run| links::fragment(run, &LinkParts::default()));
        SavedState {
            link,
            presented_run: presented.map(|fragment| fragment.encode()),
            source_file,
            initial_scenario: (!is_in_link).then(|| permalink::encode(initial)),
            view: player.view,
            speed: player.speed_control().speed,
            auto_speed: player.speed_control().automatic,
            layout: player.active_run.layout,
            side: player.active_run.comparison.side,
            selection: player.active_run.selection,
            tour_end: player
                .active_run
                .tour
                .filter(|tour| !tour.is_left)
                .map(|tour| tour.end),
            presentation_start_ms,
            history,
            file_hashes: player.files.hashes.clone(),
            extension,
        }
    }

    /// Returns the browser's history entry at the time when the state was saved.
    pub fn entry(&self) -> Option<HistoryEntry> {
        self.history.as_ref()?.current_entry()
    }

    /// Restores what the link lacks.
    pub(crate) fn restore(&self, player: &mut Player) {
        if let Some(Ok(scenario)) = self.initial_scenario.as_deref().map(permalink::decode) {
            player.active_run.is_default_sandbox = sandbox::is_default(&scenario);
            player.active_run.initial_scenario = Rc::new(scenario);
        }
        player.enter_view(self.view);
        player.playback.speed_control.speed = self.speed;
        player.playback.speed_control.automatic = self.auto_speed;
        player.active_run.layout = self.layout;
        player.active_run.tour = self.tour_end.map(Tour::new);
        player.active_run.select_side(self.side);
        if player.active_run.contains(self.selection) {
            player.active_run.selection = self.selection;
        }
        player.side_panel.follow_selection(true);
        if let Some(json) = &self.source_file
            && let Ok(file) = parse::scenario_file(json.as_bytes())
        {
            let file = OpenedScenario::unchecked(file);
            player.active_run.set_source_file(Some(file));
        }
        self.restore_presented_run(player);
    }

    /// Makes the active run a what-if run again, if it was one.
    fn restore_presented_run(&self, player: &mut Player) {
        let fragment = self.presented_run.as_deref().and_then(UrlFragment::parse);
        let Some(Ok((mut presented, _))) = fragment.as_ref().map(open_link) else {
            return;
        };
        let copy = &mut player.active_run;
        copy.mode = PlaybackMode::WhatIf;
        presented.layout = copy.layout;
        presented.set_source_file(copy.source_file.clone());
        if let Err(error) = presented.inherit_comparison(copy, player.clock) {
            player.toasts.error(error);
        }
        let before = Checkpoint::of(&presented);
        player.history.record_change(before, copy);
        player.history.park(presented);
    }
}
