//! The page. The only part, with `main`, that knows the browser.
//!
//! [`app::App`] draws the [`Session`](quorate_session::Session), and does what only a browser can; everything
//! else draws plain data and sends back [`Intent`](quorate_session::Intent)s. Once for each revision of the run the panels get new data;
//! between two revisions only the canvases and the clock are touched, by the animation loop.
//!
//! For tests in a browser, `data-testid` names what stays the same in every language. Each
//! [`context::Button`] has its `id` as that. What tells most:
//! - `run`, the root, with `data-view`, `data-hash` (the same for equal runs), `data-step` and `data-at`
//!   (the moment shown), `data-end` (the last step run), `data-in-flight` and `data-playing`;
//! - `stage` with `data-islands` ("1 2 3|4 5") and `data-faults`; in it `node-1`… with `data-condition` =
//!   up, paused or down, and `client-A`…;
//! - `verdict` with `data-kind` = idle, working, committed, blocked, broken or, while a question is open,
//!   asked; `play`, `step-on`, `step-back`, `speed`, and `timeline`, a slider in milliseconds;
//! - `card` with `data-lesson` and `data-beat`, `option-1`…, `learn-skip`, `learn-next`;
//! - `learn`, `explore`, `present`, `library`, and `menu` with `share`, `files`, `language` and others;
//! - `promises` with rows that have `data-promise` and `data-standing`; `hunt` with `data-stand`.
//!
//! `tests/e2e/support/app.mjs` uses them.

pub mod app;
pub mod browser;
pub mod context;
pub mod course;
pub mod diagram;
pub mod dialogs;
pub mod editor;
pub mod files;
pub mod inspector;
pub mod intersection;
pub mod library;
pub mod search;
pub mod settings;
pub mod shell;
pub mod speaker;
pub mod stage;
pub mod widgets;
pub mod worker;
