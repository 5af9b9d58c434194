//! Screen reader announcements for selections, actions and single steps, which may not change the
//! status line.

use quorate_core::i18n::{headline, render, t};
use quorate_session::{News, Selection};

use super::App;
use crate::inspector;
use crate::stage::{client_name, node_name};
use crate::widgets::peer_name;

impl App {
    pub(super) fn words_on(&self, news: News) -> String {
        let lang = self.session.lang();
        match news {
            News::Choice => self.choice(),
            News::Event => {
                let event = self.session.stage().run().last_event();
                event.map_or(String::new(), |event| headline(&event.what, lang))
            }
            News::Words(key) => t(lang, key).to_owned(),
        }
    }

    fn choice(&self) -> String {
        let (lang, selection) = (self.session.lang(), self.session.stage().selection);
        let looked_at = self.session.stage().focused();
        let stage = &looked_at.shown.stage;
        let words = match selection {
            Selection::Node(id) => {
                let node = stage.nodes.get(id.index());
                node.map(|node| node_name(node, stage, false, lang))
            }
            Selection::Client(id) => {
                let client = stage.clients.get(id.index());
                client.map(|client| client_name(client, lang))
            }
            Selection::Message(no) => looked_at.run().message(no).map(|detail| {
                let (from, to) = (detail.key.from, detail.key.to);
                let label = render(&detail.face.label, lang);
                let (from, to) = (peer_name(from, lang), peer_name(to, lang));
                format!("{label}: {from} → {to}")
            }),
            Selection::Link(..) | Selection::Nodes(_) | Selection::Nothing => None,
        };
        words.unwrap_or_else(|| inspector::title(selection, lang))
    }
}
