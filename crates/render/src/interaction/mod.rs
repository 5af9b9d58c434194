//! Geometry of user input: hit testing, cut gestures and keyboard navigation.

pub mod cut;
pub mod hit;
pub mod keyboard_nav;
