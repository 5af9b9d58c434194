//! Downloads the missing parts, and completes the link and the intents that wait for them.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_sim::scenario::permalink;

use super::{LateParts, Session};
use crate::active_run::presets::Presets;
use crate::document::RestorePoint;
use crate::download::{DownloadIntent, Part};
use crate::share::url::UrlFragment;
use crate::{BrowserEffect, Document, Edit, Intent, RunId, ToastKind};

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Status {
    /// The part is embedded or has been downloaded.
    #[default]
    Complete,
    InProgress,
    Failed,
}

#[derive(Default)]
pub(super) struct Downloads {
    /// Indexed by [`Part`].
    statuses: [Status; Part::ALL.len()],
    /// The intents that need a missing part, oldest first.
    waiting: Vec<Intent>,
    pub early_link: Option<EarlyLink>,
}

/// A link whose run is shown before the late parts have arrived.
pub(super) enum EarlyLink {
    /// The user has the whole run. It only lacks its name, if it is a built-in example.
    Open(UrlFragment, RunId),
    /// The link may ask a question, which only the extension can tell. Until it has, the run stays at
    /// its start, and the user's actions wait. The string is the link's URL.
    Held(UrlFragment, Option<String>),
}

/// Returns a link to the start of the run, if `link` may have a question about it.
pub(super) fn before_question(link: &UrlFragment) -> Option<UrlFragment> {
    let narration = link.narration.as_deref().map(permalink::decode_narration);
    let has_question = matches!(narration, Some(Ok(it)) if it.question.is_some());
    if !has_question && link.extras.is_empty() {
        return None;
    }
    let tree = permalink::decode_tree(&link.scenario).ok()?;
    Some(UrlFragment {
        scenario: permalink::encode(&tree.scenario(0)),
        lang: link.lang,
        layout: link.layout,
        ..UrlFragment::default()
    })
}

/// Returns `true` if an intent need not wait while a link is held. The selection and the tools work,
/// because the next click depends on them, and only the resulting actions wait.
fn applies_to_held_link(intent: &Intent) -> bool {
    intent.is_incidental()
        || matches!(
            intent,
            Intent::Language(_)
                | Intent::Theme(_)
                | Intent::Menu(_)
                | Intent::Select(_)
                | Intent::ArmTool(_)
                | Intent::DisarmTool
                | Intent::PartitionMode(_)
                | Intent::PartitionSelection
        )
}

impl Session {
    /// Returns `true` unless some content is still to be downloaded.
    pub fn has_all_content(&self) -> bool {
        self.downloads.statuses == [Status::Complete; Part::ALL.len()]
    }

    /// Returns `true` while the screen shows only the start of a link, so that the URL has more than
    /// the session's state.
    pub fn is_holding_link(&self) -> bool {
        matches!(self.downloads.early_link, Some(EarlyLink::Held(..)))
    }

    /// Adds the code that was missing when the session started. Does nothing if it was not.
    pub fn install(&mut self, late: LateParts) {
        if self.tools.is_none() {
            (self.tools, self.extension) = (Some(late.tools), late.extension);
            self.refresh();
        }
    }

    /// Returns the part that an intent has to wait for.
    pub(super) fn missing_part(&self, intent: &Intent) -> Option<Part> {
        let is_held = self.is_holding_link() && !applies_to_held_link(intent);
        let part = is_held.then_some(Part::Late).or(Part::needed_by(intent))?;
        (self.downloads.statuses[part as usize] != Status::Complete).then_some(part)
    }

    /// Postpones an intent until `part` has arrived.
    pub(super) fn wait_for(&mut self, part: Part, intent: Intent) {
        self.downloads.waiting.push(match intent {
            // A held run is paused, but may be playing by the time that this is applied.
            Intent::TogglePlay => Intent::Play(true),
            intent => intent,
        });
        self.on_download(DownloadIntent::Start(part));
    }

    /// Postpones the actions that a tool has made on a held link.
    pub(super) fn postpone_held_actions(&mut self) {
        let held = self.player.held_actions.as_mut().map(std::mem::take);
        if let Some(actions) = held.filter(|actions| !actions.is_empty()) {
            self.wait_for(Part::Late, Intent::ApplyActions(actions));
        }
    }

    pub(super) fn on_download(&mut self, intent: DownloadIntent) {
        let (downloads, player) = (&mut self.downloads, &mut self.player);
        match intent {
            DownloadIntent::Start(part) => {
                let status = &mut downloads.statuses[part as usize];
                if std::mem::replace(status, Status::InProgress) != Status::InProgress {
                    player.effects.push(BrowserEffect::Download(part));
                }
                player.toasts.dismiss(key!("download.failed"));
                if self.is_awaited(part) {
                    let text = msg!("download.waiting");
                    self.player.toasts.add(ToastKind::Info, text, None);
                }
            }
            DownloadIntent::Failed(part) => {
                downloads.statuses[part as usize] = Status::Failed;
                // Someone who reads English does not miss the Chinese messages.
                if part == Part::Late || self.is_awaited(part) {
                    let retry = Intent::Download(DownloadIntent::Start(part));
                    let action = Some((key!("download.retry"), retry));
                    let toasts = &mut self.player.toasts;
                    toasts.dismiss(key!("download.waiting"));
                    toasts.add(ToastKind::Error, msg!("download.failed"), action);
                }
            }
            DownloadIntent::Finished(part) => self.on_download_finished(part),
        }
    }

    fn is_awaited(&self, part: Part) -> bool {
        let mut waiting = self.downloads.waiting.iter();
        waiting.any(|intent| self.missing_part(intent) == Some(part))
            || (part == Part::Late && self.is_holding_link())
    }

    fn on_download_finished(&mut self, part: Part) {
        if self.is_awaited(part) {
            self.player.toasts.dismiss(key!("download.waiting"));
        }
        self.downloads.statuses[part as usize] = Status::Complete;
        // These are made from the scenarios, and in both languages.
        self.player.presets = Rc::new(Presets::all());
        self.player.active_run.forget_captions();
        if let Some(link) = self.downloads.early_link.take_if(|_| part == Part::Late) {
            if let Err(error) = self.complete_link(link) {
                self.player.reject_link(error);
            }
            self.refresh();
        }
        for intent in std::mem::take(&mut self.downloads.waiting) {
            match self.missing_part(&intent) {
                Some(_) => self.downloads.waiting.push(intent),
                None => self.apply(intent),
            }
        }
    }

    fn complete_link(&mut self, link: EarlyLink) -> Result<(), LocalizedMsg> {
        match link {
            EarlyLink::Open(link, run) if run == self.active_run.id() => {
                let linked = RestorePoint::from_fragment(&link, &self.presets)?;
                let document = Document {
                    origin: linked.document.origin,
                    ..self.active_run.document().clone()
                };
                self.player.amend(Edit::Open(Box::new(document)))?;
                self.player.forget_earlier_runs();
            }
            EarlyLink::Open(..) => {}
            EarlyLink::Held(link, url) => {
                (self.opening_url, self.player.held_actions) = (url, None);
                // The language has been set, and the user may have changed it since.
                self.open_link(&UrlFragment { lang: None, ..link })?;
            }
        }
        Ok(())
    }
}
