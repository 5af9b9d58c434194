//! Describes the two groups of the quorum intersection tutorial to the renderer.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::quorum::Quorum;

use super::example_run::{ExampleOutcome, OTHER_VALUE, QUORUM_VALUE};
use super::{QuorumPicker, TutorialStep};
use crate::overlap::design::{Design, Preset};
use crate::overlap::picture::{Group, GroupPair, NodeText};

/// The values that the two groups vote for.
const VALUES: [u32; 2] = [QUORUM_VALUE, OTHER_VALUE];

impl QuorumPicker {
    pub fn render_data(&self) -> GroupPair {
        let nodes = NodeSet::all(self.rule.nodes).iter();
        let grid_columns = self.grid_columns();
        GroupPair {
            nodes: nodes.map(|node| self.node_text(node)).collect(),
            grid_columns,
            has_zones: self.design.as_ref().and_then(Design::preset) == Some(Preset::Zones),
            groups: self.groups(),
            separation_ms: self.separation_ms.filter(|_| grid_columns.is_none()),
        }
    }

    /// Returns the number of columns, if the nodes form a grid. Its quorums are never pulled apart, since
    /// their places show why they meet.
    pub fn grid_columns(&self) -> Option<u8> {
        let (first, second) = (&self.rule.first.quorum, &self.rule.second.quorum);
        first.grid_width().or(second.grid_width())
    }

    fn is_split_brain(&self) -> bool {
        self.step == TutorialStep::TwoOfFive && self.is_revealed() && self.shared().is_empty()
    }

    fn node_text(&self, node: NodeId) -> NodeText {
        let stored = self
            .example_run
            .as_ref()
            .map(|run| run.stored[node.index()]);
        let mut decided = [self.first, self.second].into_iter().zip(VALUES);
        let decided = decided.find(|(group, _)| self.is_split_brain() && group.contains(node));
        let value = stored.and_then(|stored| stored.value);
        let value = value.or(decided.map(|(_, value)| value));
        let version = stored.and_then(|stored| stored.version);
        let version = version.map(|it| msg!("register.version", n = it.timestamp, node = it.node));
        let votes = self.rule.first.quorum.weight_of(NodeSet::EMPTY.with(node));
        let weight = (votes > 1).then(|| msg!("intersection.node_votes", count = votes));
        NodeText {
            value: value.map(|value| msg!("intersection.node_value", value = write(value))),
            note: version.or(weight),
        }
    }

    fn groups(&self) -> [Group; 2] {
        let [first_title, second_title] = self.titles();
        let mut first = group(self.first, &self.rule.first.quorum, first_title);
        let mut second = group(self.second, &self.rule.second.quorum, second_title);
        let committed = Some(msg!("decided_name.committed"));
        if self.is_split_brain() {
            (first.result, second.result) = (committed.clone(), committed.clone());
        }
        let outcome = self.example_run.as_ref().map(|example| example.outcome);
        if let Some(ExampleOutcome::Votes { yes, .. }) = outcome {
            first.result = committed;
            (second.yes, second.result) = (NodeSet::EMPTY, None);
            if self.is_revealed() {
                (second.yes, second.no) = (yes, self.second.difference(yes));
                second.result = Some(if second.no.is_empty() {
                    msg!("area.reached")
                } else {
                    msg!("stage.verdict.no_majority")
                });
            }
        }
        [first, second]
    }

    fn titles(&self) -> [LocalizedMsg; 2] {
        match self.step {
            TutorialStep::ThreeOfFive => [msg!("intersection.first"), msg!("intersection.second")],
            TutorialStep::TwoOfFive | TutorialStep::Vote => {
                VALUES.map(|value| msg!("tally.votes", command = write(value)))
            }
            TutorialStep::CustomRule => self.requirement_labels(),
            TutorialStep::Read => [
                msg!("tally.store", command = write(QUORUM_VALUE)),
                msg!("tally.read", command = Command::Read { key: Key(0) }),
            ],
        }
    }
}

fn group(members: NodeSet, quorum: &Quorum, title: LocalizedMsg) -> Group {
    Group {
        members,
        yes: members,
        no: NodeSet::EMPTY,
        quorum: quorum.clone(),
        title,
        result: quorum.is_met(members).then(|| msg!("area.reached")),
    }
}

fn write(value: u32) -> Command {
    Command::Write { key: Key(0), value }
}
