//! Toast notifications: errors, confirmations and offers to undo.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::Say;

use crate::Intent;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ToastKind {
    Info,
    Refused,
    /// A property was violated.
    Broke,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Toast {
    pub id: u32,
    pub kind: ToastKind,
    pub text: Say,
    /// The label and intent of the toast's button.
    pub action: Option<(TextKey, Intent)>,
    /// Remaining display time. Infinite for a toast that must be closed explicitly.
    pub left_ms: f64,
}

/// Adding a toast beyond this limit evicts the oldest.
const TOASTS_MAX: usize = 3;

/// The active toasts, oldest first.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Toasts {
    shown: Vec<Toast>,
    next_id: u32,
}

impl Toasts {
    pub fn add(&mut self, kind: ToastKind, text: Say, action: Option<(TextKey, Intent)>) {
        // Replace a toast with the same text, so that key repeat does not create duplicates.
        self.shown.retain(|toast| toast.text != text);
        if self.shown.len() == TOASTS_MAX {
            self.shown.remove(0);
        }
        self.next_id += 1;
        self.shown.push(Toast {
            id: self.next_id,
            kind,
            text,
            left_ms: if action.is_some() { 12_000.0 } else { 6_000.0 },
            action,
        });
    }

    pub(crate) fn error(&mut self, text: Say) {
        self.add(ToastKind::Refused, text, None);
    }

    /// Reports a change of run, with a button that returns to the previous one.
    pub(crate) fn offer_previous_run(&mut self, text: Say) {
        let undo = Some((key!("toast.take_back"), Intent::TakeBackReopen));
        self.add(ToastKind::Info, text, undo);
    }

    /// Adds an error that stays until the user closes it or opens another run.
    pub fn add_to_read(&mut self, text: Say) {
        self.add(ToastKind::Refused, text, None);
        if let Some(toast) = self.shown.last_mut() {
            toast.left_ms = f64::INFINITY;
        }
    }

    pub fn clear(&mut self) {
        self.shown.clear();
    }

    /// Dismisses all toasts that would expire on their own.
    pub fn read(&mut self) {
        self.shown.retain(|toast| toast.left_ms.is_infinite());
    }

    pub fn close(&mut self, id: u32) {
        self.shown.retain(|toast| toast.id != id);
    }

    /// Dismisses toasts with an undo button. After an undo, that button would undo an unrelated
    /// action.
    pub fn undone(&mut self) {
        let offers = |toast: &Toast| matches!(toast.action, Some((_, Intent::Undo)));
        self.shown.retain(|toast| !offers(toast));
    }

    /// Advances the timers. Returns `true` if a toast expired.
    pub fn pass(&mut self, ms: f64) -> bool {
        let before = self.shown.len();
        for toast in &mut self.shown {
            toast.left_ms -= ms;
        }
        self.shown.retain(|toast| toast.left_ms > 0.0);
        self.shown.len() != before
    }

    /// Returns the newest toast, which is the one displayed.
    pub fn latest(&self) -> Option<&Toast> {
        self.shown.last()
    }

    /// Returns `true` if any toast has a running timer.
    pub fn is_passing(&self) -> bool {
        self.shown.iter().any(|toast| toast.left_ms.is_finite())
    }
}
