//! Maps the stage's size in pixels to logical units.

use crate::geometry::Rect;

/// The size of the drawing area in units, and its scale in pixels per unit.
///
/// The scale grows with the stage, so that nodes are large on a projector. It has a lower bound
/// that keeps captions legible on a phone, where the viewport has fewer units instead.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Viewport {
    pub width: f64,
    pub height: f64,
    /// Pixels per unit.
    pub scale: f64,
    /// The height, in units, that each client's box reserves for buttons, or 0 for no buttons.
    pub client_button_height: f64,
}

/// The area, in square pixels, at which one unit is one pixel.
const REFERENCE_AREA: f64 = 760.0 * 480.0;
/// The shorter side, in pixels, at which one unit is at most one pixel.
const REFERENCE_SIDE: f64 = 390.0;
const MIN_SCALE: f64 = 0.84;
const MAX_SCALE: f64 = 2.4;
/// Page font scales below this value do not affect the viewport.
const LARGE_FONT_THRESHOLD: f64 = 1.12;
/// The viewport scale at which stage text matches the page's default font size.
const PAGE_FONT_RATIO: f64 = 1.15;
/// Scaling up for large fonts stops when the shorter side is down to this many units.
const MIN_SIDE_UNITS: f64 = 300.0;
/// Lower bound on each side, so that a hidden or unmeasured stage still has a valid layout.
const MIN_SIDE_PIXELS: f64 = 120.0;
const MAX_SIDE_PIXELS: f64 = 20_000.0;

impl Viewport {
    pub fn from_pixels(width: f64, height: f64) -> Viewport {
        let sanitize = |pixels: f64| {
            if pixels.is_finite() {
                pixels.clamp(MIN_SIDE_PIXELS, MAX_SIDE_PIXELS)
            } else {
                MIN_SIDE_PIXELS
            }
        };
        let (width, height) = (sanitize(width), sanitize(height));
        let scale = (width * height / REFERENCE_AREA)
            .sqrt()
            .clamp(MIN_SCALE, MAX_SCALE)
            // A long, thin stage is limited by its shorter side.
            .min((width.min(height) / REFERENCE_SIDE).max(MIN_SCALE));
        Viewport {
            width: width / scale,
            height: height / scale,
            scale,
            client_button_height: 0.0,
        }
    }

    /// Scales up so that stage text matches the page's font, which is `font_scale` times its default
    /// size (as in presentation mode), as far as there is space.
    pub fn with_font_scale(self, font_scale: f64) -> Viewport {
        let (width, height) = (self.width * self.scale, self.height * self.scale);
        if font_scale < LARGE_FONT_THRESHOLD {
            return self;
        }
        let max_scale = width.min(height) / MIN_SIDE_UNITS;
        let scale = self
            .scale
            .max((font_scale * PAGE_FONT_RATIO).min(max_scale));
        Viewport {
            width: width / scale,
            height: height / scale,
            scale,
            client_button_height: 0.0,
        }
    }

    pub fn bounds(self) -> Rect {
        Rect {
            x: 0.0,
            y: 0.0,
            w: self.width,
            h: self.height,
        }
    }

    /// Returns whether the viewport is too narrow to put clients beside the nodes.
    pub(crate) fn is_portrait(self) -> bool {
        self.width < self.height * 1.15
    }

    /// Returns the value of the SVG `viewBox` attribute.
    pub fn view_box(self) -> String {
        format!("0 0 {:.2} {:.2}", self.width, self.height)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scaling_keeps_aspect_ratio_and_legibility() {
        for (width, height) in [
            (812., 560.),
            (1300., 760.),
            (390., 420.),
            (2500., 1400.),
            (300., 900.),
        ] {
            let viewport = Viewport::from_pixels(width, height);
            assert!((viewport.width / viewport.height - width / height).abs() < 1e-9);
            assert!(
                viewport.scale >= MIN_SCALE,
                "13-unit text must be about 11 pixels or larger"
            );
        }
        assert!(
            Viewport::from_pixels(1300., 760.).scale > 1.5,
            "a projector gets a larger scale"
        );
        assert!(Viewport::from_pixels(f64::NAN, 0.).width > 0.0);
    }

    #[test]
    fn font_scale_enlarges_stage_within_limits() {
        let normal = Viewport::from_pixels(1920., 560.);
        let presented = normal.with_font_scale(1.58);
        assert!(presented.scale > normal.scale * 1.2, "{}", presented.scale);
        assert!(presented.height >= 300.0 - 1e-9);
        assert!((presented.width / presented.height - 1920. / 560.).abs() < 1e-9);
        let laptop = Viewport::from_pixels(812., 560.);
        assert_eq!(
            laptop.with_font_scale(1.1),
            laptop,
            "a near-default font scale has no effect"
        );
    }
}
