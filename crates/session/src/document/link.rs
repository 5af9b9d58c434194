//! Converts a restore point to the fragment of a link, and back.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_run::BranchId;
use quorate_sim::scenario::quiz::Narration;
use quorate_sim::scenario::{Scenario, permalink};

use super::{Document, Moment, Origin, RestorePoint, Viewpoint};
use crate::active_run::SavedPlayState;
use crate::active_run::presets::Presets;
use crate::extension::LinkParts;
use crate::files::OpenedScenario;
use crate::share::url::UrlFragment;

impl RestorePoint {
    /// Returns the fragment of a link to this restore point. The patterns name every field, so that a new
    /// one does not compile until it is put in links or left out for a reason.
    pub(crate) fn to_fragment(&self, parts: &LinkParts, presets: &Presets) -> UrlFragment {
        let RestorePoint {
            document,
            moment,
            viewpoint,
            // The recipient starts paused.
            play_state: _,
        } = self;
        let Document {
            origin,
            second,
            // Encoded by `self.tree()` below.
            scenario: _,
            branches: _,
            // The extension has put what a link keeps of it in `parts`.
            extension: _,
            // These record how the sender got here. The recipient sees ordinary branches and actions.
            run: _,
            displaced_params: _,
            counterexample: _,
            presented: _,
            interventions: _,
        } = document;
        let Moment {
            cursor,
            // Encoded by `self.tree()` below.
            branch: _,
        } = moment;
        let Viewpoint {
            layout,
            // The recipient starts with nothing selected.
            selection: _,
            key: _,
            // The share dialog says that a link shows only one of two branches.
            compared_branch: _,
            pane: _,
        } = viewpoint;

        let fragment = UrlFragment {
            extras: parts.extras.clone(),
            layout: Some(*layout),
            ..UrlFragment::default()
        };
        if let Some(scenario) = &parts.substitute {
            return UrlFragment {
                scenario: permalink::encode(scenario),
                ..fragment
            };
        }
        let narration = origin.file(presets).map(|file| Narration::from_file(&file));
        let narration = narration.as_ref().and_then(permalink::encode_narration);
        UrlFragment {
            scenario: permalink::encode_run(&self.tree()),
            position: *cursor,
            comparison: second.as_deref().map(encode_setup),
            narration: narration.or_else(|| parts.narration.clone()),
            ..fragment
        }
    }

    /// Builds a restore point from a link's run, position and *narration*, the title and captions that it
    /// carries.
    pub(crate) fn from_fragment(
        fragment: &UrlFragment,
        presets: &Presets,
    ) -> Result<RestorePoint, LocalizedMsg> {
        let tree = permalink::decode_tree(&fragment.scenario)?;
        let planned = tree.branches[0].schedule.iter().filter(|it| !it.manual);
        let scenario = Scenario {
            schedule: planned.map(|entry| entry.timed_action).collect(),
            ..tree.setup
        };
        let narration = fragment.narration.as_deref();
        let narration = narration.map(permalink::decode_narration).transpose()?;
        let origin = match (presets.find_linked(&scenario, &narration), narration) {
            (Some(preset), _) => Origin::Preset(preset.id.to_owned()),
            (None, Some(narration)) => {
                let file = narration.into_file(scenario.clone())?;
                Origin::File(Rc::new(OpenedScenario::unchecked(file)))
            }
            (None, None) => Origin::Custom,
        };
        Ok(RestorePoint {
            document: Document {
                origin,
                branches: tree.branches.into(),
                ..Document::new(scenario)
            },
            moment: Moment {
                branch: BranchId(tree.active as u32),
                cursor: fragment.position,
            },
            viewpoint: Viewpoint::default(),
            play_state: SavedPlayState {
                is_playing: fragment.play,
                tour: None,
            },
        })
    }
}

fn encode_setup(setup: &Scenario) -> String {
    permalink::encode(&Scenario {
        schedule: Vec::new(),
        ..setup.clone()
    })
}
