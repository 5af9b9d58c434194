//! Protocol-independent display data derived from a run.
//!
//! Renderers, exporters and assertions use these types and never see a protocol's own state or
//! messages. They are built by functions that take a [`Run`](quorate_run::Run), at its *cursor*, the position
//! that is currently shown.
//!
//! The modules form a pipeline, and each imports only those before it.
//!
//! 1. [`facts`] reads the run, and judges nothing.
//! 2. [`outcome`] turns facts into verdicts, such as that a write is blocked.
//! 3. [`spotlight`] chooses the requests and attempts that the screen is about, and has them judged.
//! 4. [`wording`] puts each verdict into words.
//! 5. The presenters arrange those words: [`stage`] for the picture, [`status`] for the sentence above it,
//!    [`diagram`] for the views of the past, and [`playback`] for the pace and the captions. Last, [`expect`]
//!    checks a scenario's assertions against them.

// A test reads the order from these declarations. The blank lines keep rustfmt from sorting them.
pub mod facts;

pub mod outcome;

pub mod spotlight;

pub mod wording;

pub mod stage;

pub mod status;

pub mod diagram;

pub mod playback;

pub mod expect;
