//! Easing functions. Inputs are clamped to `0..=1`.

/// Starts and ends slowly.
pub(crate) fn smoothstep(t: f64) -> f64 {
    let t = t.clamp(0.0, 1.0);
    t * t * (3.0 - 2.0 * t)
}

/// Starts fast and ends slowly.
pub(crate) fn ease_out_cubic(t: f64) -> f64 {
    1.0 - libm::pow(1.0 - t.clamp(0.0, 1.0), 3.0)
}
