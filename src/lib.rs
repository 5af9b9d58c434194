//! Quorate runs real quorum protocols, shows every message, and lets anyone break the cluster.
//!
//! From the inside out: [`protocol`] is what nodes do, [`sim`] the world they do it in, [`check`]
//! what must hold, [`scenario`] what a run is made from, and [`run`] a run one can move about in.
//! [`sweep`] runs a scenario with many seeds, [`hunt`] searches for how a run can break, [`theory`] has the
//! formulas, [`numbers`] holds both against each other, [`lesson`] teaches with runs, and [`library`] knows real systems.
//! [`script`] is the small Python in which anyone writes a protocol.
//! [`text`] has the languages, [`view`] says where things stand on the screen, and `ui` is the page.

#![forbid(unsafe_code)]

pub mod check;
pub mod export;
pub mod hunt;
pub mod lesson;
pub mod library;
pub mod numbers;
pub mod protocol;
pub mod run;
pub mod scenario;
pub mod script;
pub mod session;
pub mod sim;
pub mod sweep;
pub mod text;
pub mod theory;
#[cfg(feature = "page")]
pub mod ui;
pub mod view;
