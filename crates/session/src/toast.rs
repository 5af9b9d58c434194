//! Toast notifications: errors, confirmations and offers to undo.
//!
//! No toast has a timer, since readers need different amounts of time. It stays until the user closes it or
//! does something else.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use crate::Intent;
use crate::active_run::CommandContextId;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ToastKind {
    Info,
    Error,
    /// A property was violated.
    Violation,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Toast {
    pub id: u32,
    pub kind: ToastKind,
    pub text: LocalizedMsg,
    /// The label and intent of the toast's button.
    pub action: Option<(TextKey, Intent)>,
    /// Whether the toast outlasts the user's next action.
    is_persistent: bool,
    scope: Scope,
}

impl Toast {
    fn offers_undo(&self) -> bool {
        matches!(self.action, Some((_, Intent::Undo)))
    }
}

/// What a toast refers to. The toast is dismissed when the user leaves that run, branch or pane.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Scope {
    /// The whole page, whichever run is open.
    Page,
    Run,
    /// One branch of the run, or one pane of a comparison.
    Context(CommandContextId),
}

/// Adding a toast beyond this limit evicts the oldest.
const MAX_TOASTS: usize = 3;

/// The active toasts, oldest first.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Toasts {
    active: Vec<Toast>,
    next_id: u32,
}

impl Toasts {
    pub fn add(&mut self, kind: ToastKind, text: LocalizedMsg, action: Option<(TextKey, Intent)>) {
        // Replace a toast with the same text, so that key repeat does not create duplicates.
        self.active.retain(|toast| toast.text != text);
        if self.active.len() == MAX_TOASTS {
            let oldest = self
                .active
                .iter()
                .position(|toast| toast.scope != Scope::Page);
            self.active.remove(oldest.unwrap_or_default());
        }
        self.next_id += 1;
        self.active.push(Toast {
            id: self.next_id,
            kind,
            text,
            is_persistent: false,
            action,
            scope: Scope::Run,
        });
    }

    pub fn error(&mut self, text: LocalizedMsg) {
        self.add(ToastKind::Error, text, None);
    }

    /// Reports a change of run, with a button that returns to the previous one.
    pub fn offer_previous_run(&mut self, text: LocalizedMsg) {
        let undo = Some((key!("toast.undo"), Intent::Undo));
        self.add(ToastKind::Info, text, undo);
    }

    /// Shows `text` with an undo button. If the newest toast already has such a button, combines both texts in
    /// one toast.
    pub(crate) fn add_to_undo_offer(&mut self, text: LocalizedMsg) {
        let text = match self.active.pop_if(|toast| toast.offers_undo()) {
            Some(offer) => msg!("status.sentences", first = text, second = offer.text),
            None => text,
        };
        self.offer_previous_run(text);
    }

    /// Adds an error that stays until the user closes it or opens another run.
    pub fn add_persistent(&mut self, text: LocalizedMsg) {
        self.add(ToastKind::Error, text, None);
        if let Some(toast) = self.active.last_mut() {
            toast.is_persistent = true;
        }
    }

    /// Makes the toast that was just added end when the user leaves this branch or pane.
    pub(crate) fn tie_latest_to(&mut self, context: CommandContextId) {
        if let Some(toast) = self.active.last_mut() {
            toast.scope = Scope::Context(context);
        }
    }

    /// Dismisses the toasts about other branches and panes.
    pub(crate) fn dismiss_other_contexts(&mut self, current: CommandContextId) {
        self.active.retain(|toast| match toast.scope {
            Scope::Context(context) => context == current,
            Scope::Page | Scope::Run => true,
        });
    }

    /// Adds a toast about the page, which stays until it is dismissed or the user closes it.
    pub(crate) fn add_for_page(
        &mut self,
        kind: ToastKind,
        text: LocalizedMsg,
        action: Option<(TextKey, Intent)>,
    ) {
        self.add(kind, text, action);
        if let Some(toast) = self.active.last_mut() {
            toast.is_persistent = true;
            toast.scope = Scope::Page;
        }
    }

    /// Dismisses all toasts about the run.
    pub fn clear(&mut self) {
        self.active.retain(|toast| toast.scope == Scope::Page);
    }

    /// Dismisses the toasts that last only until the user's next action.
    pub fn dismiss_transient(&mut self) {
        self.active.retain(|toast| toast.is_persistent);
    }

    /// Dismisses the toasts that show this message.
    pub fn dismiss(&mut self, message: TextKey) {
        self.active.retain(|toast| toast.text.key != message);
    }

    pub(crate) fn close(&mut self, id: u32) {
        self.active.retain(|toast| toast.id != id);
    }

    /// Dismisses toasts with an undo button. After another edit or an undo, that button would undo
    /// something else.
    pub(crate) fn dismiss_undo_offers(&mut self) {
        self.active.retain(|toast| !toast.offers_undo());
    }

    /// Returns the newest toast, which is the one displayed.
    pub fn latest(&self) -> Option<&Toast> {
        self.active.last()
    }
}
