//! Puts the lines of a status into words.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::Subject;
use quorate_run::record::{Misreport, MisreportKind};

use super::load_text::{describe_load, describe_outage};
use super::{Dissent, Remark, Status, StatusLine};
use crate::outcome::{NoVote, NoVoteCause, Severity, StaleLeader};
use crate::wording::obstacle::describe_doubt;
use crate::wording::side::{describe_census, describe_condition, describe_lost_quorum};
use crate::wording::voting::{describe_count, describe_phase};
use crate::wording::{Statement, Vocabulary, sentences};

/// A status in one language.
#[derive(Clone, PartialEq, Debug)]
pub struct StatusText {
    pub lines: Vec<LineText>,
    /// The remarks, which precede the advice on the same line.
    pub remarks: Option<String>,
    pub advice: Option<String>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct LineText {
    pub severity: Severity,
    /// A few words, such as "Blocked."
    pub headline: String,
    /// The sentence that explains the headline.
    pub body: String,
}

impl LineText {
    /// Returns the headline and the body as running text.
    pub fn joined(&self, lang: Lang) -> String {
        if self.headline.is_empty() || self.body.is_empty() {
            return format!("{}{}", self.headline, self.body);
        }
        render(&sentences(self.headline.clone(), self.body.clone()), lang)
    }
}

impl Status {
    pub fn text(&self, lang: Lang) -> StatusText {
        let lines = self.lines.iter().map(|line| {
            let (headline, body) = describe_line(line, &self.vocabulary);
            LineText {
                severity: line.severity(),
                headline: render_capitalized(&headline, lang),
                body: render_capitalized(&body, lang),
            }
        });
        let advice = self.advice.as_ref();
        StatusText {
            lines: lines.collect(),
            remarks: self
                .remarks_message(lang)
                .map(|remarks| render(&remarks, lang)),
            advice: advice.map(|advice| render(&advice.to_message(self.is_sharded), lang)),
        }
    }

    /// Returns the remarks and the advice as one line of plain text, or `None` if there are none.
    pub fn detail(&self, lang: Lang) -> Option<String> {
        let advice = self.advice.as_ref();
        let advice = advice.map(|advice| advice.to_message(self.is_sharded));
        let parts = self.remarks_message(lang).into_iter().chain(advice);
        Some(render(&parts.reduce(sentences)?, lang))
    }

    fn remarks_message(&self, lang: Lang) -> Option<LocalizedMsg> {
        let remarks = self
            .remarks
            .iter()
            .map(|remark| remark.describe(&self.vocabulary, lang));
        remarks.reduce(sentences)
    }

    /// Returns the lines as plain text, separated by line breaks and without the advice.
    pub fn to_plain_text(&self, lang: Lang) -> String {
        let lines = self.text(lang).lines.into_iter();
        let lines = lines.map(|line| line.joined(lang));
        lines.collect::<Vec<_>>().join("\n")
    }
}

impl Remark {
    pub(super) fn describe(&self, vocabulary: &Vocabulary, lang: Lang) -> LocalizedMsg {
        match *self {
            Remark::Misreport(misreport) => describe_misreport(misreport),
            Remark::ReadQuorum(nodes) => msg!("status.read_quorum", nodes = nodes),
            Remark::Write(ref remark) => remark.describe(vocabulary),
            Remark::QuorumLost(ref condition) => describe_lost_quorum(condition),
            Remark::NoVote(NoVote { node, cause }) => match cause {
                NoVoteCause::Rule(reason) => msg!("status.no_vote", node = node, reason = reason),
                NoVoteCause::Spent(write) => msg!("status.spent_vote", node = node, write = write),
                NoVoteCause::Rival(rival) => msg!("status.rival_vote", node = node, rival = rival),
            },
            Remark::StaleLeader(StaleLeader { node, successor }) => {
                msg!(
                    "status.stale_leader",
                    node = node,
                    successor = successor,
                    role = vocabulary.leader
                )
            }
            Remark::Simplification(note) | Remark::NoElectionYet(note) => note.into(),
            Remark::Replies(ref replies) => replies.describe(),
            Remark::InDoubt(ref doubt) => describe_doubt(doubt),
            Remark::Dissent(dissent) => describe_dissent(dissent),
            Remark::UntestedLiar(node) => msg!("status.untested_liar", node = node),
            Remark::Lied(ref lies) => lies.describe(),
            Remark::TwoFaced {
                node,
                groups: [first, second],
            } => {
                msg!(
                    "status.two_faced",
                    node = node,
                    first = first,
                    second = second
                )
            }
            Remark::Liars(nodes) => msg!("status.liars", nodes = nodes),
            Remark::LostKeys(ref lost) => describe_outage(lost),
            Remark::LastEvent(ref event) => {
                let (headline, body) = event.describe();
                sentences(headline, render_capitalized(&body, lang))
            }
            Remark::WaitingMessages(count) => msg!("status.manual.waiting", count = count as u32),
        }
    }
}

pub(super) fn describe_line(line: &StatusLine, vocabulary: &Vocabulary) -> Statement {
    let role = vocabulary.leader;
    match line {
        StatusLine::Ready { leader: None } => (msg!("status.idle"), msg!("status.idle.body")),
        StatusLine::Ready { leader: Some(node) } => (
            msg!("status.idle"),
            msg!("status.idle.with_leader", node = *node, role = role),
        ),
        StatusLine::Condition(condition) => describe_condition(condition, vocabulary),
        StatusLine::Elected {
            election,
            condition,
        } => (
            msg!(
                "status.idle.with_leader",
                node = election.tally.collector,
                role = role
            ),
            describe_census(condition),
        ),
        StatusLine::NoQuorumAnywhere => (msg!("status.blocked"), msg!("status.no_side")),
        StatusLine::AllDown => (msg!("status.blocked"), msg!("status.all_down")),
        StatusLine::Unavailable => (msg!("status.blocked"), msg!("status.unavailable")),
        StatusLine::PartlyAvailable(lost) => {
            (msg!("status.partly_available"), describe_outage(lost))
        }
        StatusLine::UnderLoad { load, running } => {
            (msg!("status.under_load"), describe_load(load, *running))
        }
        StatusLine::NoLeader => (
            msg!("status.no_leader", role = role),
            msg!("status.no_leader.body", role = role),
        ),
        StatusLine::Vote(view) if matches!(view.tally.subject, Subject::ViewChange { .. }) => (
            msg!("status.changing_view"),
            describe_count(view, vocabulary),
        ),
        StatusLine::Vote(view) if view.tally.subject.is_election() => (
            msg!("status.electing", role = role),
            describe_count(view, vocabulary),
        ),
        StatusLine::Vote(view) => describe_phase(view, vocabulary),
        StatusLine::Dissent(dissent) => (msg!("status.waiting"), describe_dissent(*dissent)),
        StatusLine::Request(request) => request.statement(vocabulary),
        StatusLine::Violated { state, is_earlier } => {
            let headline = if *is_earlier {
                msg!("status.violated_earlier", property = state.property.name)
            } else {
                msg!("status.violated", property = state.property.name)
            };
            (headline, state.reason.clone())
        }
        StatusLine::LastEvent(event) => event.describe(),
        StatusLine::Quiz => (msg!("status.quiz"), msg!("status.quiz.body")),
        StatusLine::YourMove(node) => (msg!("play.status"), msg!("play.status.body", node = *node)),
    }
}

fn describe_dissent(Dissent { node, view, leader }: Dissent) -> LocalizedMsg {
    msg!("status.dissent", node = node, view = view, leader = leader)
}

fn describe_misreport(misreport: Misreport) -> LocalizedMsg {
    let node = misreport.node;
    let report = match misreport.kind {
        MisreportKind::SilentVoters(voters) => {
            msg!(
                "status.misreport.silent_voters",
                node = node,
                voters = voters
            )
        }
        MisreportKind::TooFewVotes(voters) => {
            msg!(
                "status.misreport.too_few_votes",
                node = node,
                count = voters.len()
            )
        }
        MisreportKind::EarlyCommit(write) => {
            msg!(
                "status.misreport.early_commit",
                node = node,
                command = write
            )
        }
    };
    msg!(
        "status.misreport",
        time = misreport.position.at,
        report = report
    )
}
