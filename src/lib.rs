//! The Quorate web app: a Yew front end for [`Session`](quorate_session::Session). No other crate
//! uses browser APIs.
//!
//! `app::App` owns the session, renders it and performs its side effects. Every other component
//! renders plain data and dispatches [`Intent`](quorate_session::Intent)s. Panels receive new data
//! once per revision of the run. Between revisions, the animation loop updates only the canvases
//! and the clock.
//!
//! # Test hooks
//!
//! Browser tests (in `tests/browser` and `tests/e2e`) find elements by `data-testid`, which does not
//! depend on the language. A `context::Button` uses its `id`. The main ones are:
//!
//! - `run`: the root. Has `data-view`, `data-hash` (equal for equal runs), `data-step` and
//!   `data-time-us` (the cursor), `data-end-step` (the last simulated step), `data-in-flight`,
//!   `data-branch` and `data-playing`.
//! - `stage`: has `data-components` (partition components, such as `1 2 3|4 5`) and `data-faults`.
//!   Contains `client-A`… and `node-1`…, whose `data-status` is `up`, `paused` or `down`.
//! - `status-line`: the status line. `data-kind` is `idle`, `working`, `committed`, `blocked`,
//!   `broken`, `lost`, or `quiz` while a quiz question is open. Contains `status-headline` and
//!   `status-body`, `second-headline` and `second-body` if there are two lines, and `status-detail`.
//! - `sequence-row`: a row of the sequence diagram. `data-kind` is `message`, `reply`, `decision`,
//!   `shortfall`, `network` or `note`, `data-fold` is `closed` or `open` if it stands for a story, and
//!   `data-lost` counts its lost messages.
//! - `play`, `step-forward`, `step-back`, `speed` and `timeline` (a slider in milliseconds).
//! - `card`, with `data-lesson` and `data-step`; `option-1`…, `learn-skip` and `learn-next`.
//! - `learn`, `explore`, `present`, `library`, `share`, and `menu`, which contains `files`, `undo`
//!   and `language`.
//! - `cluster-protocol` and `cluster-nodes` in the top bar; `tool-kill`, `tool-partition`, `heal` and
//!   `reset` in the toolbar; `write-A` and `read-A` on a client.
//! - `panel`: the side panel, with `data-panel` and the tabs `tab-sequence`, `tab-inspect`,
//!   `tab-check` and `tab-settings`.
//! - `practice`: the card of "Be a node", with `data-phase`; `choice-1`…, `decide-again` and
//!   `practice-next`.
//! - `figure`: the questions about a figure, such as `question-electable` and `evidence-1`. Its cells
//!   are `cell-NODE-INDEX`.
//! - `properties`: the property list. Rows have `data-property` and `data-status`.
//! - `search`: the counterexample search, with `data-status`.

pub mod app;
pub mod browser;
pub mod context;
mod course;
mod dialogs;
mod editor;
mod experiments;
mod figure;
pub mod files;
mod grading;
pub mod inspector;
pub mod intersection;
mod library;
mod practice;
mod rules;
mod search;
mod sequence;
pub mod settings;
pub mod shell;
pub mod speaker;
mod stage;
mod timeline;
pub mod widgets;
pub mod worker;
