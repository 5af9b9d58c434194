//! The speed that the user has chosen. It multiplies the [pace](quorate_view::playback::pace).

use serde::{Deserialize, Serialize};

/// A setting of the speed control.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub enum Speed {
    Quarter,
    Half,
    #[default]
    One,
    Two,
    Four,
    Max,
}

impl Speed {
    pub const ALL: [Speed; 6] = [
        Speed::Quarter,
        Speed::Half,
        Speed::One,
        Speed::Two,
        Speed::Four,
        Speed::Max,
    ];

    pub(crate) fn factor(self) -> f64 {
        match self {
            Speed::Quarter => 0.25,
            Speed::Half => 0.5,
            Speed::One => 1.0,
            Speed::Two => 2.0,
            Speed::Four | Speed::Max => 4.0,
        }
    }

    /// Returns the language-independent label, or `None` for the maximum speed, whose label is
    /// translated.
    pub fn label(self) -> Option<&'static str> {
        match self {
            Speed::Quarter => Some("¼×"),
            Speed::Half => Some("½×"),
            Speed::One => Some("1×"),
            Speed::Two => Some("2×"),
            Speed::Four => Some("4×"),
            Speed::Max => None,
        }
    }

    pub(crate) fn faster(self) -> Speed {
        Speed::ALL[(self as usize + 1).min(Speed::ALL.len() - 1)]
    }

    pub(crate) fn slower(self) -> Speed {
        Speed::ALL[(self as usize).saturating_sub(1)]
    }
}

#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct SpeedControl {
    pub speed: Speed,
    /// Whether playback dwells on decisions and fast-forwards through waits.
    pub automatic: bool,
}

impl Default for SpeedControl {
    fn default() -> Self {
        SpeedControl {
            speed: Speed::One,
            automatic: true,
        }
    }
}
