//! Easing functions. Inputs are clamped to `0..=1`.

/// Starts and ends slowly.
pub fn glide(part: f64) -> f64 {
    let part = part.clamp(0.0, 1.0);
    part * part * (3.0 - 2.0 * part)
}

/// Starts fast and ends slowly.
pub fn ease(part: f64) -> f64 {
    1.0 - libm::pow(1.0 - part.clamp(0.0, 1.0), 3.0)
}
