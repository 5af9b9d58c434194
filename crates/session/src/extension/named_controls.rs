//! The toolbar's controls that an instruction on screen mentions. They stay visible even in a narrow toolbar,
//! instead of moving into its menu.

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;

/// The labels of the controls that may move into the toolbar's menu when space is short.
const LABELS: [TextKey; 10] = [
    key!("stage.kill"),
    key!("tools.vote_no"),
    key!("tools.partition"),
    key!("tools.cut"),
    key!("tools.members"),
    key!("tools.heal"),
    key!("bar.reset"),
    key!("playback.step"),
    key!("manual.switch"),
    key!("panel.details"),
];

/// The set of toolbar controls that an instruction mentions, as in "Press **Kill**".
#[derive(Clone, Copy, Default)]
pub struct NamedControls([bool; LABELS.len()]);

impl NamedControls {
    /// Finds the controls whose labels `text` has in bold or in quotation marks.
    pub fn in_text(text: &str, lang: Lang) -> NamedControls {
        let is_named = |label: &str| {
            let mut parts = text.split(['*', '“', '”']);
            parts.any(|part| part == label)
        };
        NamedControls(LABELS.map(|label| is_named(t(lang, label))))
    }

    /// Returns `true` if the set has the control with this label.
    pub fn contains(self, label: TextKey) -> bool {
        LABELS.into_iter().zip(self.0).any(|it| it == (label, true))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_marked_labels_name_a_control() {
        let text = "Partition nothing. Click **Members**, or “Cut link”.";
        let named = NamedControls::in_text(text, Lang::En);
        let found = LABELS.into_iter().filter(|label| named.contains(*label));
        assert!(found.eq([key!("tools.cut"), key!("tools.members")]));
    }
}
