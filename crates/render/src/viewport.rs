//! Maps the stage's size in pixels to logical units.

use crate::geometry::Rect;

/// The size of the drawing area in units, and its scale in pixels per unit.
///
/// The scale grows with the stage, so that nodes are large on a projector. It has a lower bound
/// that keeps captions legible on a phone, where the viewport has fewer units instead.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Frame {
    pub width: f64,
    pub height: f64,
    pub scale: f64,
}

/// The area, in square pixels, at which one unit is one pixel.
const USUAL_AREA: f64 = 760.0 * 480.0;
const SCALE_MIN: f64 = 0.84;
const SCALE_MAX: f64 = 2.4;
/// Page font scales below this value do not affect the viewport.
const LARGE_TYPE: f64 = 1.12;
/// The viewport scale at which stage text matches the page's default font size.
const WORDS_OF_PAGE: f64 = 1.15;
/// Scaling up for large fonts stops when the shorter side is down to this many units.
const UNITS_MIN: f64 = 300.0;
/// Lower bound on each side, so that a hidden or unmeasured stage still has a valid layout.
const PIXELS_MIN: f64 = 120.0;

impl Frame {
    pub fn of_pixels(width: f64, height: f64) -> Frame {
        let sane = |pixels: f64| {
            if pixels.is_finite() {
                pixels.clamp(PIXELS_MIN, 20_000.0)
            } else {
                PIXELS_MIN
            }
        };
        let (width, height) = (sane(width), sane(height));
        let scale = (width * height / USUAL_AREA)
            .sqrt()
            .clamp(SCALE_MIN, SCALE_MAX)
            // A long, thin stage is limited by its shorter side.
            .min((width.min(height) / 390.0).max(SCALE_MIN));
        Frame {
            width: width / scale,
            height: height / scale,
            scale,
        }
    }

    /// Scales up so that stage text matches the page's font, which is `times` times its default
    /// size (as in presentation mode), as far as there is space.
    pub fn with_type(self, times: f64) -> Frame {
        let (width, height) = (self.width * self.scale, self.height * self.scale);
        if times < LARGE_TYPE {
            return self;
        }
        let room = width.min(height) / UNITS_MIN;
        let scale = self.scale.max((times * WORDS_OF_PAGE).min(room));
        Frame {
            width: width / scale,
            height: height / scale,
            scale,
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
    pub fn is_portrait(self) -> bool {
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
    fn the_aspect_is_kept_and_text_stays_legible() {
        for (width, height) in [
            (812., 560.),
            (1300., 760.),
            (390., 420.),
            (2500., 1400.),
            (300., 900.),
        ] {
            let frame = Frame::of_pixels(width, height);
            assert!((frame.width / frame.height - width / height).abs() < 1e-9);
            assert!(
                frame.scale >= SCALE_MIN,
                "13-unit text must be about 11 pixels or larger"
            );
        }
        assert!(
            Frame::of_pixels(1300., 760.).scale > 1.5,
            "a projector gets a larger scale"
        );
        assert!(Frame::of_pixels(f64::NAN, 0.).width > 0.0);
    }

    #[test]
    fn words_grow_with_large_type_as_far_as_there_is_room() {
        let usual = Frame::of_pixels(1920., 560.);
        let presented = usual.with_type(1.58);
        assert!(presented.scale > usual.scale * 1.2, "{}", presented.scale);
        assert!(presented.height >= 300.0 - 1e-9);
        assert!((presented.width / presented.height - 1920. / 560.).abs() < 1e-9);
        let laptop = Frame::of_pixels(812., 560.);
        assert_eq!(
            laptop.with_type(1.1),
            laptop,
            "a near-default font scale has no effect"
        );
    }
}
