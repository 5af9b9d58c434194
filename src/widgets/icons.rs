//! Outline icons on a 24×24 grid. They are decorative, so the enclosing button must have its own
//! label.

use yew::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Icon {
    Back,
    Branches,
    BrokenShield,
    Close,
    Cut,
    Dice,
    Down,
    Download,
    Folder,
    Forward,
    Bookmark,
    Kill,
    Library,
    Mask,
    Members,
    Menu,
    More,
    Chart,
    Intersection,
    Pause,
    Play,
    Present,
    Replay,
    Heal,
    Help,
    Search,
    Share,
    SidePanel,
    Partition,
    Check,
    Undo,
    VoteNo,
    Up,
    Warning,
    Edit,
}

impl Icon {
    /// Returns the stroked path and the filled path.
    fn paths(self) -> (&'static str, &'static str) {
        match self {
            Icon::Back => ("M6 6v12", "M18 6.5v11L9.5 12z"),
            Icon::Branches => (
                "M6 4v16M6 14c8 0 11-2 11-7M15.2 5.5a1.8 1.8 0 1 0 3.6 0 1.8 1.8 0 1 0-3.6 0",
                "",
            ),
            Icon::BrokenShield => (
                "M12 3l7.5 2.8v5.7c0 4.7-3.2 8-7.5 9.5-4.3-1.5-7.5-4.8-7.5-9.5V5.8zM12.5 7l-2.3 4.5h3.6L11.5 16",
                "",
            ),
            Icon::Close => ("M6 6l12 12M18 6L6 18", ""),
            Icon::Cut => (
                "M3.5 7a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0M3.5 17a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0M8.2 8.3L20 16.5M8.2 15.7L20 7.5",
                "",
            ),
            Icon::Dice => ("M4 4h16v16H4zM8 8h1M11.5 12h1M15 16h1", ""),
            Icon::Down => ("M6 9.5l6 6 6-6", ""),
            Icon::Download => ("M12 4v11M7.5 10.5L12 15l4.5-4.5M5 19.5h14", ""),
            Icon::Folder => ("M3.5 6h6l2 2.5h9V19h-17z", ""),
            Icon::Forward => ("M18 6v12", "M6 6.5v11l8.5-5.5z"),
            Icon::Bookmark => ("M7 4h10v16l-5-4-5 4zM12 7.5v5M9.5 10h5", ""),
            Icon::Kill => ("M12 3.5v8M7.3 6.5a7.5 7.5 0 1 0 9.4 0", ""),
            Icon::Library => (
                "M4 5h4.5v14H4zM8.5 5H13v14H8.5zM14.5 6.2l3.7-1 3.3 13-3.7 1z",
                "",
            ),
            Icon::Mask => (
                "M3 8c4-2.5 6.5-1.5 9 0 2.5-1.5 5-2.5 9 0 0 6-3 9-6 8.5-1.8-.3-2.2-2-3-2s-1.2 1.7-3 2C6 17 3 14 3 8zM7 11h2M15 11h2",
                "",
            ),
            Icon::Members => (
                "M6 8a3 3 0 1 0 6 0 3 3 0 1 0-6 0M3 19.5c0-7 12-7 12 0M18.5 7v6M15.5 10h6",
                "",
            ),
            Icon::Menu => ("M4.5 7h15M4.5 12h15M4.5 17h15", ""),
            Icon::More => ("M4.5 12h1M11.5 12h1M18.5 12h1", ""),
            Icon::Intersection => (
                "M3 12a6 6 0 1 0 12 0 6 6 0 1 0-12 0M9 12a6 6 0 1 0 12 0 6 6 0 1 0-12 0",
                "",
            ),
            Icon::Pause => ("M9 6.5v11M15 6.5v11", ""),
            Icon::Play => ("", "M8 5.5v13l10.5-6.5z"),
            Icon::Present => ("M3 5h18v11H3zM12 16v4M8 20h8", ""),
            Icon::Replay => ("M5 12a7.5 7.5 0 1 0 2.4-5.5L5 9M5 4.5V9h4.5", ""),
            Icon::Heal => ("M9.5 4h5v5.5H20v5h-5.5V20h-5v-5.5H4v-5h5.5z", ""),
            Icon::Help => (
                "M12 3.5a8.5 8.5 0 1 0 0 17a8.5 8.5 0 1 0 0-17M9.6 9.7c0-3.2 4.9-3.2 4.9-.1 0 1.9-2.5 1.9-2.5 3.9M12 16.5v.1",
                "",
            ),
            Icon::Search => (
                "M4.5 11a6.5 6.5 0 1 0 13 0 6.5 6.5 0 1 0-13 0M16 16l4.5 4.5",
                "",
            ),
            Icon::Chart => ("M4 4v16h16M7 16c3 0 4-9 7-9 2 0 3 2 6 2", ""),
            Icon::Share => ("M12 15V4M8 7.5L12 3.5l4 4M8 11H5.5v9h13v-9H16", ""),
            Icon::SidePanel => ("M3.5 5h17v14h-17zM14.5 5v14", ""),
            Icon::Partition => (
                "M13 3l-2.5 5L14 12l-3.5 4 2.5 5M3 12a2 2 0 1 0 4 0 2 2 0 1 0-4 0M17 12a2 2 0 1 0 4 0 2 2 0 1 0-4 0",
                "",
            ),
            Icon::Check => ("M5 12.5l4.5 4.5L19 7.5", ""),
            Icon::VoteNo => ("M12 4a8 8 0 1 0 0 16a8 8 0 1 0 0-16M8 12h8", ""),
            Icon::Undo => ("M8.5 5L4 9.5 8.5 14M4.5 9.5H14a5 5 0 0 1 0 10H9", ""),
            Icon::Up => ("M6 14.5l6-6 6 6", ""),
            Icon::Warning => ("M12 4l9 15.5H3zM12 10v4.5M12 17v.1", ""),
            Icon::Edit => ("M4.5 19.5l1-4.5L15.5 5l3.5 3.5L9 18.5zM13.5 7l3.5 3.5", ""),
        }
    }
}

pub fn outline_icon(icon: Icon) -> Html {
    let (stroked, filled) = icon.paths();
    html! {
        <svg class="svg-icon" viewBox="0 0 24 24" aria-hidden="true" focusable="false">
            <path d={stroked} />
            <path class="solid" d={filled} />
        </svg>
    }
}
