//! Chooses the words of a node: its name and role, its value or term, and its notes.

use quorate_core::i18n::{format_command, render, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_view::{Layer, NodeDetail, NodeFill, NodeLook, Standing, UnappliedWrite};

use super::down_label;
use super::marks::{NodeText, Note};
use super::node::NodePainter;
use crate::text_metrics::shortenings;

/// In a larger cluster, only some nodes would have room for the word "Node", so none has it.
const MAX_NAMED_NODES: usize = 16;

impl NodePainter<'_> {
    pub(super) fn text(&self, node: &NodeDetail, look: &NodeLook) -> NodeText {
        let number = node.id.display_number().to_string();
        let name = self.say(&msg!("stage.node", node = node.id));
        // A program's default role, "Node", would only repeat the name.
        let role = self.role(node).map(|role| self.say(&role));
        let role = role.filter(|role| !name.starts_with(role));
        let role = role.as_deref().map_or_else(Vec::new, shortenings);
        let with_role = role.iter().flat_map(|role| {
            [&name, &number].map(|name| {
                self.say(&msg!(
                    "stage.with_role",
                    name = name.as_str(),
                    role = role.as_str()
                ))
            })
        });
        let mut text = NodeText {
            name_with_role: with_role.collect(),
            name: vec![name],
            number,
            role,
            notes: Vec::from_iter(self.status(node).map(|it| self.note(&[it]))),
            ..NodeText::default()
        };
        // Nothing else matters about a node outside the cluster, unless it disrupts it with elections.
        if node.standing.is_member() || node.view.kind == RoleKind::Candidate {
            self.add_state(&mut text, node, look);
        }
        // Nodes that are too small for a value leave it to the summary of their group.
        let has_room = self.layout.has_room_for_words(node.id);
        if !has_room || self.cluster.nodes.len() > MAX_NAMED_NODES {
            text.name.clear();
            text.name_with_role.clear();
        }
        if !has_room {
            text.headline.clear();
        } else if text.headline.is_empty() && !text.role.is_empty() && !self.has_row_label(node) {
            // A service or a worker has no value, and its role is all there is to say about it.
            text.headline = std::mem::take(&mut text.role);
            text.name_with_role.clear();
        }
        text
    }

    /// Adds the headline, and the notes that follow the node's status.
    fn add_state(&self, text: &mut NodeText, node: &NodeDetail, look: &NodeLook) {
        if let Some(load) = self.load(node) {
            let time = load
                .service_time
                .map(|time| self.say(&msg!("load.service_time", time = time)));
            let busy = load
                .busy_percent
                .filter(|_| node.status != NodeStatus::Down);
            text.headline = busy.map_or_else(Vec::new, |percent| {
                vec![
                    self.say(&msg!("load.busy", percent = percent)),
                    format!("{percent}%"),
                ]
            });
            text.filler.extend(time);
            return;
        }
        let labels = &node.labels;
        // Either of the values of a node that has voted for both rivals would deny the other.
        let pair = self.cluster.spotlight.pair.as_ref();
        let is_two_faced = look.split_rim.is_some()
            && node.is_byzantine()
            && pair.is_some_and(|pair| pair.double_voters.contains(node.id));
        if is_two_faced {
            return;
        }
        let value = labels.value.as_ref().map(|value| self.say(value));
        let term = self.term(node).map(|term| self.say(term));
        let has_log_beside = self.layout.log_grid.is_some();
        let has_election = (self.counts.iter()).any(|it| it.attempt.tally.subject.is_election());
        let undecided = labels.write.as_ref().and_then(UnappliedWrite::label);
        let is_term_first =
            has_election && !matches!(look.fill, NodeFill::Undecided | NodeFill::UndecidedRival);
        let is_remark_repeated = node.is_refusing && look.remark == [msg!("stage.voted_no")];
        let vote = Some(&labels.vote).filter(|_| self.cluster.shows(Layer::Votes));
        let mut remarks = [Some(&look.remark).filter(|_| !is_remark_repeated), vote]
            .into_iter()
            .flatten();
        let remark = remarks.find(|remark| !remark.is_empty());
        text.notes.extend(remark.map(|remark| self.note(remark)));
        text.notes
            .extend(labels.promise.clone().map(|it| self.note(&[it])));
        text.notes.extend(self.lost_write(node));
        match (term, undecided) {
            // The cells of a log show what the node has stored.
            (term, _) if has_log_beside => {
                text.headline
                    .extend(value.iter().flat_map(|value| value_wordings(value)));
                text.filler.extend(term);
            }
            (Some(term), undecided) if is_term_first || value.is_none() && undecided.is_none() => {
                text.headline = vec![term];
                text.filler
                    .extend(undecided.map(|it| self.say(&it)).or(value.clone()));
            }
            (term, Some(undecided)) => {
                let label = self.say(&undecided);
                // What precedes a colon, such as the ballot of a value in Paxos, goes into a note.
                let (origin, stored) = label.rsplit_once([':', '：']).unzip();
                text.headline = value_wordings(stored.unwrap_or(&label).trim_start());
                text.filler = match (&labels.value, origin) {
                    (Some(applied), _) => self.last_decided(applied),
                    (None, Some(ballot)) => vec![
                        self.say(&msg!("stage.accepted_under", ballot = ballot)),
                        ballot.to_owned(),
                    ],
                    (None, None) => Vec::from_iter(term),
                };
            }
            (term, None) => {
                text.headline = value
                    .as_deref()
                    .map_or_else(|| self.no_value(node), value_wordings);
                text.filler.extend(term);
            }
        }
        if labels.write.is_none() {
            self.add_caption(text, node, value.as_deref());
        }
    }

    fn last_decided(&self, value: &LocalizedMsg) -> Vec<String> {
        let decided = self.cluster.vocabulary.decided;
        let wordings = [
            msg!(
                "stage.last_decided",
                value = value.clone(),
                decided = decided
            ),
            msg!("stage.last_decided.short", value = value.clone()),
        ];
        self.note(&wordings).wordings
    }

    fn no_value(&self, node: &NodeDetail) -> Vec<String> {
        let could_have_one = node.stores_data
            && node.standing != Standing::Witness
            && node.status != NodeStatus::Down
            && self.cluster.flow.is_some();
        Vec::from_iter(could_have_one.then(|| t(self.lang, key!("flow.empty")).to_owned()))
    }

    /// Returns the struck-out write that the node has stored in vain, unless a cell of its log shows it.
    fn lost_write(&self, node: &NodeDetail) -> Option<Note> {
        let Some(UnappliedWrite::Lost(command)) = node.labels.write else {
            return None;
        };
        let logs = node
            .view
            .log
            .iter()
            .filter(|_| self.layout.log_grid.is_some());
        let is_in_cell = logs
            .flat_map(|log| &log.entries)
            .any(|it| it.command == command);
        (!is_in_cell).then(|| Note {
            wordings: vec![format_command(command, self.lang)],
            is_struck: true,
        })
    }

    /// Adds the protocol's own caption, without what the other lines already say. It shares the line of a
    /// single note if it can, as in "old, v1".
    fn add_caption(&self, text: &mut NodeText, node: &NodeDetail, value: Option<&str>) {
        // The caption of a register's replica is its value with the version.
        let is_shown = !self.cluster.has_read_quorums || self.cluster.shows(Layer::Versions);
        let Some(caption) = node.view.caption.as_ref().filter(|_| is_shown) else {
            return;
        };
        let caption = self.say(caption);
        let rest = value.and_then(|value| caption.strip_prefix(value));
        let rest = rest.filter(|rest| !rest.starts_with(|c: char| c.is_ascii_digit()));
        let rest = rest.unwrap_or(&caption).trim_start_matches([' ', '·']);
        let notes = text.notes.iter().flat_map(|note| &note.wordings);
        let mut said = notes
            .chain(&text.headline)
            .chain(&text.role)
            .chain(&text.filler);
        if rest.is_empty() || said.any(|other| other == rest) {
            return;
        }
        let version = rest
            .strip_prefix(['(', '（'])
            .and_then(|it| it.strip_suffix([')', '）']));
        let wordings = shortenings(
            version
                .filter(|_| self.cluster.has_read_quorums)
                .unwrap_or(rest),
        );
        match &mut text.notes[..] {
            [only] if self.cluster.has_read_quorums => {
                let pairs = only
                    .wordings
                    .iter()
                    .filter_map(|note| Some(self.join([note.clone(), wordings.last()?.clone()])));
                only.wordings = pairs.chain(only.wordings.clone()).collect();
            }
            _ => text.notes.push(wordings.into()),
        }
    }

    /// Returns what is wrong with the node, or else what is special about its vote.
    fn status(&self, node: &NodeDetail) -> Option<LocalizedMsg> {
        match node.status {
            _ if !node.standing.is_member() => node.standing.label(),
            NodeStatus::Down => Some(down_label(node).into()),
            NodeStatus::Paused => Some(msg!("stage.paused")),
            _ if node.is_byzantine() => Some(msg!("stage.equivocates")),
            _ if node.is_refusing => Some(msg!("stage.refusing")),
            NodeStatus::Up => node.standing.label(),
        }
    }

    pub(super) fn term<'n>(&self, node: &'n NodeDetail) -> Option<&'n LocalizedMsg> {
        let is_shown = self.cluster.shows(Layer::Terms) && node.standing != Standing::Witness;
        node.labels.term.as_ref().filter(|_| is_shown)
    }

    /// Returns the node's role, unless it is the one that most nodes have.
    fn role(&self, node: &NodeDetail) -> Option<LocalizedMsg> {
        let role = node.labels.role.clone();
        match node.view.kind {
            _ if node.status == NodeStatus::Down => None,
            // In a load test, every node coordinates some request.
            RoleKind::Coordinator | RoleKind::Follower if self.cluster.load.is_some() => None,
            _ if !self.cluster.shows(Layer::Roles) => None,
            kind if !node.standing.is_member() && kind != RoleKind::Candidate => None,
            RoleKind::Follower | RoleKind::Voted => {
                let is_in_focus = [self.focus.selected, self.focus.played].contains(&Some(node.id));
                // Where services do part of the work, the other nodes are not replicas either.
                let is_specialized = node.is_service
                    || !node.stores_data
                    || node.standing == Standing::Witness
                    || !self.cluster.unlinked_groups.is_empty();
                (is_in_focus || is_specialized).then_some(role)
            }
            // Without a count, the stage says only what the node believes.
            _ if node.is_stale_leader && !self.counts.is_empty() => {
                Some(msg!("flow.role.stale", role = role))
            }
            _ => Some(role),
        }
    }

    fn say(&self, message: &LocalizedMsg) -> String {
        render(message, self.lang)
    }

    fn note(&self, wordings: &[LocalizedMsg]) -> Note {
        Vec::from_iter(wordings.iter().map(|it| self.say(it))).into()
    }

    /// Joins short phrases with commas.
    pub(super) fn join(&self, phrases: impl IntoIterator<Item = String>) -> String {
        let join = |first: String, second: String| {
            self.say(&msg!(
                "stage.and",
                first = first.as_str(),
                second = second.as_str()
            ))
        };
        phrases.into_iter().reduce(join).unwrap_or_default()
    }
}

/// Returns a value in full, without its spaces, and without the name of its key. A unit alone would be read
/// with the node's number, so it is not among the wordings.
fn value_wordings(value: &str) -> Vec<String> {
    let last_word = value.rsplit(' ').next();
    let short = last_word.filter(|word| !word.chars().all(char::is_alphabetic));
    let wordings = [value.to_owned(), value.replace(" = ", "=")];
    wordings
        .into_iter()
        .chain(short.map(str::to_owned))
        .collect()
}
