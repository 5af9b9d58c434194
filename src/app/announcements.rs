//! Screen reader announcements for changes that the status line may not report: selecting an
//! object, applying an action and stepping by one event.

use quorate_core::i18n::{render, render_capitalized, t};
use quorate_session::{Announcement, Selection};
use quorate_view::{last_event, message_detail};

use super::App;
use crate::inspector;
use crate::stage::{client_aria_label, node_aria_label};
use crate::widgets::endpoint_name;

impl App {
    pub(super) fn announcement_text(&self, announcement: Announcement) -> String {
        let lang = self.session.lang();
        match announcement {
            Announcement::Selection => self.describe_selection(),
            Announcement::LastEvent => {
                let event = last_event(self.session.active_run().focused().run());
                event.map_or(String::new(), |event| {
                    render_capitalized(&event.description, lang)
                })
            }
            Announcement::Text(key) => t(lang, key).to_owned(),
        }
    }

    fn describe_selection(&self) -> String {
        let lang = self.session.lang();
        let selection = self.session.active_run().selection();
        let focused = self.session.active_run().focused();
        let cluster = &focused.panels().cluster;
        let description = match selection {
            Selection::Node(id) => {
                let node = cluster.nodes.get(id.index());
                node.map(|node| node_aria_label(node, cluster, false, lang))
            }
            Selection::Client(id) => {
                let client = cluster.clients.get(id.index());
                client.map(|client| client_aria_label(&[], client, lang))
            }
            Selection::Message(id) => message_detail(focused.run(), id).map(|detail| {
                let (from, to) = (detail.key.from, detail.key.to);
                let label = render(&detail.view.label, lang);
                let (from, to) = (endpoint_name(from, lang), endpoint_name(to, lang));
                format!("{label}: {from} → {to}")
            }),
            Selection::Link(..) | Selection::Nodes(_) | Selection::Nothing => None,
        };
        description.unwrap_or_else(|| inspector::title(selection, lang))
    }
}
