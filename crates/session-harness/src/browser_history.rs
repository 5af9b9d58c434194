//! A simulation of the history of a browser tab.

use quorate_session::navigation::{HistoryEffect, HistoryEntry};
use quorate_session::{BrowserEffect, Session};

pub struct BrowserHistory {
    entries: Vec<HistoryEntry>,
    /// The index of the current entry.
    current: usize,
    /// The session has asked to go back, which a browser does asynchronously.
    is_going_back: bool,
}

impl BrowserHistory {
    pub fn new(url: String) -> BrowserHistory {
        let entries = vec![HistoryEntry { index: None, url }];
        BrowserHistory {
            entries,
            current: 0,
            is_going_back: false,
        }
    }

    pub fn current(&self) -> &HistoryEntry {
        &self.entries[self.current]
    }

    /// Returns the number of entries that Back can reach.
    pub fn back_count(&self) -> usize {
        self.current
    }

    pub fn is_going_back(&self) -> bool {
        self.is_going_back
    }

    /// Performs the history effects and returns the others.
    pub fn perform(&mut self, mut effects: Vec<BrowserEffect>) -> Vec<BrowserEffect> {
        effects.retain(|effect| {
            let BrowserEffect::History(effect) = effect else {
                return true;
            };
            assert!(!self.is_going_back, "{effect:?} races with going back");
            match effect {
                HistoryEffect::Push(entry) => self.push(entry.clone()),
                HistoryEffect::Replace(entry) => self.entries[self.current] = entry.clone(),
                HistoryEffect::Back(entry) => {
                    let previous = self
                        .current
                        .checked_sub(1)
                        .expect("going back stays on the site");
                    assert_eq!(self.entries[previous].index, entry.index);
                    self.is_going_back = true;
                }
            }
            false
        });
        effects
    }

    /// Goes back if the session has asked for that. Returns the session's other effects.
    pub fn finish_going_back(&mut self, session: &mut Session) -> Vec<BrowserEffect> {
        let mut effects = Vec::new();
        while std::mem::take(&mut self.is_going_back) {
            effects.extend(self.go(-1, session));
        }
        effects
    }

    /// Moves by `offset` entries, like `history.go`. Does nothing if there is no such entry.
    pub fn go(&mut self, offset: isize, session: &mut Session) -> Vec<BrowserEffect> {
        match self.current.checked_add_signed(offset) {
            Some(target) if target < self.entries.len() => {
                self.current = target;
                self.notify(session)
            }
            _ => Vec::new(),
        }
    }

    /// Follows a link to another fragment of the current page.
    pub fn follow_fragment(&mut self, fragment: &str, session: &mut Session) -> Vec<BrowserEffect> {
        let page = self.current().url.split('#').next().unwrap_or_default();
        self.push(HistoryEntry {
            index: None,
            url: format!("{page}#{fragment}"),
        });
        self.notify(session)
    }

    fn push(&mut self, entry: HistoryEntry) {
        self.current += 1;
        self.entries.truncate(self.current);
        self.entries.push(entry);
    }

    fn notify(&mut self, session: &mut Session) -> Vec<BrowserEffect> {
        let effects = session.on_history_change(self.current());
        self.perform(effects)
    }
}
