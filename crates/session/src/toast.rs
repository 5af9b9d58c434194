//! Short notices: what was refused, what was done, and how to take it back.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::Say;

use crate::Intent;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ToastKind {
    Info,
    Refused,
    Broke,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Toast {
    pub id: u32,
    pub kind: ToastKind,
    pub text: Say,
    /// A button: its label's key and what it does.
    pub action: Option<(TextKey, Intent)>,
    /// How long it stays, in milliseconds of showing.
    pub left_ms: f64,
}

/// How many are shown at once; older ones give way.
const TOASTS_MAX: usize = 3;

/// The notices on show.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Toasts {
    shown: Vec<Toast>,
    next_id: u32,
}

impl Toasts {
    pub fn add(&mut self, kind: ToastKind, text: Say, action: Option<(TextKey, Intent)>) {
        // The same words again replace the old ones, so that a held key does not fill the page.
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

    /// Stays until somebody closes it, or opens another run.
    pub fn add_to_read(&mut self, text: Say) {
        self.add(ToastKind::Refused, text, None);
        if let Some(toast) = self.shown.last_mut() {
            toast.left_ms = f64::INFINITY;
        }
    }

    /// A new run begins: what was said about the old one is gone.
    pub fn clear(&mut self) {
        self.shown.clear();
    }

    /// Whoever goes on has read what would go away by itself.
    pub fn read(&mut self) {
        self.shown.retain(|toast| toast.left_ms.is_infinite());
    }

    pub fn close(&mut self, id: u32) {
        self.shown.retain(|toast| toast.id != id);
    }

    /// Something was undone: what offered that would undo more.
    pub fn undone(&mut self) {
        let offers = |toast: &Toast| matches!(toast.action, Some((_, Intent::Undo)));
        self.shown.retain(|toast| !offers(toast));
    }

    /// Lets time pass; true when one went away.
    pub fn pass(&mut self, ms: f64) -> bool {
        let before = self.shown.len();
        for toast in &mut self.shown {
            toast.left_ms -= ms;
        }
        self.shown.retain(|toast| toast.left_ms > 0.0);
        self.shown.len() != before
    }

    /// The one to show.
    pub fn latest(&self) -> Option<&Toast> {
        self.shown.last()
    }

    /// Whether one goes away by itself.
    pub fn is_passing(&self) -> bool {
        self.shown.iter().any(|toast| toast.left_ms.is_finite())
    }
}
