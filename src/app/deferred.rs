//! The parts of the app that neither the intro nor the stage of a run needs. A release build
//! downloads their code after its first screen, and leaves them out of the page until then.

use std::error::Error;

use quorate_core::Deferred;
use quorate_session::SavedState;
use yew::prelude::*;

use super::{App, reload};
use crate::{speaker, worker};

#[derive(Clone, Copy)]
pub(crate) struct DeferredCode {
    pub serve_jobs: fn(),
    pub speaker_window: fn() -> Html,
    /// The app starts with all its code if there is saved state.
    pub(super) take_saved_state: fn() -> Option<SavedState>,
    pub(super) embedded: fn(&App) -> Html,
    pub(super) panels: fn(&App) -> Html,
    pub(super) overlays: fn(&App) -> Html,
    pub(super) figure: fn(&App) -> Html,
    pub(super) paint: fn(&mut App),
    pub(super) refresh_export: fn(&mut App),
}

const CODE: DeferredCode = DeferredCode {
    serve_jobs: worker::serve_jobs,
    speaker_window: speaker::speaker_view,
    take_saved_state: reload::take_saved_state,
    embedded: App::render_embedded,
    panels: App::panels,
    overlays: App::overlays,
    figure: App::figure,
    paint: App::paint_panels,
    refresh_export: App::refresh_export,
};

pub(crate) static DEFERRED: Deferred<DeferredCode> = Deferred::new(CODE);

/// Downloads and installs all deferred code. This is the only split point: the attribute makes the
/// function `async`, and marks what it refers to for the second wasm module.
#[cfg(feature = "external-content")]
#[wasm_split_helpers::wasm_split(deferred, fallible)]
pub(crate) fn load() -> Result<(), Box<dyn Error>> {
    DEFERRED.install(CODE);
    quorate_session::download::install_deferred();
    Ok(())
}

#[cfg(not(feature = "external-content"))]
pub(crate) async fn load() -> Result<(), Box<dyn Error>> {
    Ok(())
}

impl App {
    /// Renders a deferred view, or nothing while its code is missing.
    pub(super) fn deferred(&self, view: fn(&DeferredCode) -> fn(&App) -> Html) -> Html {
        DEFERRED
            .get()
            .map_or_else(Html::default, |code| view(code)(self))
    }
}
