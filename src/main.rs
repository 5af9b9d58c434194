//! The page: mounts the user interface into the document, or the speaker's window. In a worker the same
//! program searches for how a run can break.

use quorate_app::app::App;
use quorate_app::browser::crash;
use quorate_app::{speaker, worker};

fn main() {
    if worker::is_worker() {
        return worker::work();
    }
    crash::install();
    // Not the body: mounting there would wipe whatever else lives in it.
    let root = gloo::utils::document()
        .get_element_by_id("page")
        .expect("index.html has an element with the id page");
    if speaker::is_here() {
        yew::Renderer::<speaker::Speaker>::with_root(root).render();
    } else {
        yew::Renderer::<App>::with_root(root).render();
    }
}
