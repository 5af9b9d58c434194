//! The frame around the stage: the top bar, the status and the bar of controls.

mod cluster_controls;
mod controls;
mod hint_bar;
mod hold_notice;
mod logo;
mod menu;
mod overflow_row;
mod prompt;
mod replay_progress;
mod replica_bar;
pub(crate) mod request_row;
mod rewind_notice;
pub mod skeleton;
pub mod status_line;
mod tab_list;
mod toolbar;
mod top_bar;

pub(crate) use cluster_controls::ClusterControls;
pub(crate) use controls::{PlaybackControls, clock_text, manual_switch, speed_picker};
pub(crate) use hint_bar::hint_bar;
pub(crate) use hold_notice::HoldNotice;
pub use logo::{logo, mini_gauge};
pub(crate) use menu::Menu;
pub use menu::menu_item;
pub(crate) use overflow_row::{OverflowRow, Priority, RowItem};
pub(crate) use prompt::prompt;
pub(crate) use replay_progress::replay_progress;
pub(crate) use replica_bar::{has_replica_bar, replica_bar};
pub(crate) use rewind_notice::RewindNotice;
pub use status_line::StatusLineView;
pub use status_line::{sentence_separator, status_announcement, toast_view};
pub(crate) use tab_list::{TabList, tab_id};
pub(crate) use toolbar::{fault_tools, layout_switcher};
pub(crate) use top_bar::TopBar;
