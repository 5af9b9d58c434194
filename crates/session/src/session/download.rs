//! Downloads the missing parts, and completes the link and the intents that wait for them.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_sim::scenario::permalink;

use super::{LateParts, Session};
use crate::active_run::presets::Presets;
use crate::document::RestorePoint;
use crate::download::{DownloadIntent, Part};
use crate::extension::{Chrome, Constraints};
use crate::share::url::UrlFragment;
use crate::{BrowserEffect, Document, Edit, Hidden, Intent, RunId, ToastKind};

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum DownloadStatus {
    /// The part is embedded or has been downloaded.
    #[default]
    Complete,
    InProgress,
    Failed,
}

#[derive(Default)]
pub(super) struct Downloads {
    /// Indexed by [`Part`].
    statuses: [DownloadStatus; Part::ALL.len()],
    /// The intents that need a missing part, oldest first.
    waiting: Vec<Intent>,
    pub early_link: Option<EarlyLink>,
}

/// A link whose run is shown before [`Part::Late`] has been downloaded.
pub(super) enum EarlyLink {
    /// The link's run is fully open. If it is a built-in example, it gets its name once the
    /// scenarios have been downloaded.
    Open(UrlFragment, RunId),
    /// The link may contain a question, which only the extension can interpret. So as not to reveal
    /// the answer, the run stays at its start and accepts no input until the extension has been
    /// downloaded.
    Locked {
        link: UrlFragment,
        /// The run that shows the start.
        run: RunId,
        url: Option<String>,
    },
}

/// If `link` may contain a question, returns a link to only the start of its run, which cannot reveal the
/// answer.
pub(super) fn before_question(link: &UrlFragment) -> Option<UrlFragment> {
    if !link.may_have_question() {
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

pub(super) fn locked_link_constraints() -> Constraints {
    Constraints {
        hidden: Hidden::Outcome,
        is_borrowed: true,
        chrome: Chrome {
            controls: Some(&[]),
            ..Chrome::default()
        },
        ..Constraints::default()
    }
}

/// Returns `true` if `intent` is allowed while a link is [locked](EarlyLink::Locked): it does not affect the
/// run, or it leaves the link for the home screen.
pub(super) fn applies_to_locked_link(intent: &Intent) -> bool {
    intent.is_incidental()
        || matches!(
            intent,
            Intent::Language(_)
                | Intent::OverrideLanguage(_)
                | Intent::Theme(_)
                | Intent::Menu(_)
                | Intent::GoHome
        )
}

impl Session {
    /// Returns `true` unless some content is still to be downloaded.
    pub fn has_all_content(&self) -> bool {
        self.downloads.statuses == [DownloadStatus::Complete; Part::ALL.len()]
    }

    /// Returns `true` while a link that may contain a question waits for the extension to be downloaded.
    ///
    /// So as not to reveal the answer, the run stays at its start and accepts no input. The rest of the link,
    /// such as its position and its question, is then only in the URL and not yet applied to the session.
    pub fn is_link_locked(&self) -> bool {
        matches!(self.downloads.early_link, Some(EarlyLink::Locked { run, .. }) if run == self.active_run.id())
    }

    /// Adds the code that was missing when the session started. Does nothing if the session already has it.
    pub fn install(&mut self, late: LateParts) {
        if self.tools.is_none() {
            (self.tools, self.extension) = (Some(late.tools), late.extension);
            self.refresh();
        }
    }

    /// Returns the part that an intent has to wait for.
    pub(super) fn missing_part(&self, intent: &Intent) -> Option<Part> {
        let part = Part::needed_by(intent)?;
        (self.downloads.statuses[part as usize] != DownloadStatus::Complete).then_some(part)
    }

    /// Postpones an intent until `part` has arrived.
    pub(super) fn wait_for(&mut self, part: Part, intent: Intent) {
        self.downloads.waiting.push(intent);
        self.on_download(DownloadIntent::Start(part));
    }

    pub(super) fn on_download(&mut self, intent: DownloadIntent) {
        match intent {
            DownloadIntent::Start(part) => {
                let status = &mut self.downloads.statuses[part as usize];
                if std::mem::replace(status, DownloadStatus::InProgress)
                    != DownloadStatus::InProgress
                {
                    self.player.effects.push(BrowserEffect::Download(part));
                }
            }
            DownloadIntent::Failed(part) => {
                self.downloads.statuses[part as usize] = DownloadStatus::Failed;
            }
            DownloadIntent::Finished(part) => self.on_download_finished(part),
        }
        self.show_download_notice();
    }

    /// Says which download has failed, or else that the user's request waits for one.
    fn show_download_notice(&mut self) {
        let has_failed =
            |part: &Part| self.downloads.statuses[*part as usize] == DownloadStatus::Failed;
        // Someone who reads English does not miss the Chinese messages.
        let is_missed = |part: &Part| *part == Part::Late || self.is_awaited(*part);
        let failed = Part::ALL.into_iter().filter(has_failed).find(is_missed);
        let toasts = &mut self.player.toasts;
        toasts.dismiss(key!("download.failed"));
        toasts.dismiss(key!("download.waiting"));
        if let Some(part) = failed {
            let retry = Intent::Download(DownloadIntent::Start(part));
            let action = Some((key!("download.retry"), retry));
            toasts.add_for_page(ToastKind::Error, msg!("download.failed"), action);
        } else if !self.downloads.waiting.is_empty() {
            toasts.add_for_page(ToastKind::Info, msg!("download.waiting"), None);
        }
    }

    fn is_awaited(&self, part: Part) -> bool {
        let mut waiting = self.downloads.waiting.iter();
        waiting.any(|intent| self.missing_part(intent) == Some(part))
    }

    /// Returns `true` if the download of [`Part::Late`] has failed, and has not been restarted.
    pub fn has_download_failed(&self) -> bool {
        self.downloads.statuses[Part::Late as usize] == DownloadStatus::Failed
    }

    fn on_download_finished(&mut self, part: Part) {
        self.downloads.statuses[part as usize] = DownloadStatus::Complete;
        // Presets and generated captions are built from the scenarios, in both languages, so any
        // download makes them stale.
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
            EarlyLink::Locked { link, run, url } if run == self.active_run.id() => {
                self.opening_url = url;
                // The language has been set, and the user may have changed it since.
                self.open_link(&UrlFragment { lang: None, ..link })?;
            }
            // The user has moved on to another run.
            EarlyLink::Open(..) | EarlyLink::Locked { .. } => {}
        }
        Ok(())
    }
}
