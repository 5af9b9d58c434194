//! Words the lines of a status.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{Count, TallyOutcome};
use quorate_protocol_api::view_model::TallyView;

use super::condition_text::{describe_census, describe_condition};
use super::load_text::{describe_load, describe_outage};
use super::reason_text::describe_doubt;
use super::request_text::describe_progress;
use super::{Dissent, Remark, Status, StatusLine, Vocabulary};
use crate::spotlight::Severity;

/// A status in one language.
#[derive(Clone, PartialEq, Debug)]
pub struct StatusText {
    pub lines: Vec<LineText>,
    /// The remarks, which lead the line of advice.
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
            let body = self.explain(line).unwrap_or(body);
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

    /// Returns the body of a request's line, if its progress alone would mislead.
    pub(super) fn explain(&self, line: &StatusLine) -> Option<LocalizedMsg> {
        let StatusLine::Request { id, command, .. } = line else {
            return None;
        };
        let (_, explanation) = self.explanations.iter().find(|(of, _)| of == id)?;
        Some(explanation.describe(*command))
    }

    /// Returns the line below the others as plain text: the remarks and the advice.
    pub fn detail(&self, lang: Lang) -> Option<String> {
        let advice = self.advice.as_ref();
        let advice = advice.map(|advice| advice.to_message(self.is_sharded));
        let parts = self.remarks_message(lang).into_iter().chain(advice);
        Some(render(&parts.reduce(sentences)?, lang))
    }

    fn remarks_message(&self, lang: Lang) -> Option<LocalizedMsg> {
        let remarks = self.remarks.iter().map(|remark| remark.describe(lang));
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
    pub(super) fn describe(&self, lang: Lang) -> LocalizedMsg {
        match *self {
            Remark::ReadQuorum(nodes) => msg!("status.read_quorum", nodes = nodes),
            Remark::Chosen {
                command,
                ref position,
            } => msg!(
                "status.chosen_unlearned",
                request = request_name(command),
                position = position.clone()
            ),
            Remark::Simplification(note) | Remark::NoElectionYet(note) => note.into(),
            Remark::EarlierSlot { write, latest } => {
                msg!("status.earlier_slot", write = write, latest = latest)
            }
            Remark::CommittedAnyway(write) => {
                msg!("status.committed_anyway", request = request_name(write))
            }
            Remark::DiscardedUnnoticed { client, write } => msg!(
                "status.discarded_unnoticed",
                request = request_name(write),
                client = client
            ),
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

/// A headline and its body.
pub(super) type Wording = (LocalizedMsg, LocalizedMsg);

pub(super) fn describe_line(line: &StatusLine, vocabulary: &Vocabulary) -> Wording {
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
        StatusLine::Vote(view) if view.tally.subject.is_election() => (
            msg!("status.electing", role = role),
            describe_count(view, vocabulary),
        ),
        StatusLine::Vote(view) => describe_vote(view, vocabulary),
        StatusLine::Dissent(dissent) => (msg!("status.waiting"), describe_dissent(*dissent)),
        StatusLine::Request {
            doubt: Some(doubt), ..
        } => (
            msg!("status.in_doubt.headline"),
            msg!(
                "status.in_doubt",
                nodes = doubt.known_to,
                write = doubt.write
            ),
        ),
        StatusLine::Request {
            id,
            command,
            progress,
            caveat,
            doubt: None,
        } => describe_progress(progress, *caveat, id.client, *command, vocabulary),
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

pub(super) fn describe_vote(view: &TallyView, vocabulary: &Vocabulary) -> Wording {
    let phase = vocabulary.phases[view.tally.phase];
    (
        msg!("status.phase", name = phase),
        describe_count(view, vocabulary),
    )
}

/// Describes a vote in progress, such as "Votes for x = 7: 2 of 5, 3 needed."
pub(super) fn describe_count(view: &TallyView, vocabulary: &Vocabulary) -> LocalizedMsg {
    let mut title = view.title.clone();
    let count = view.tally.count_label();
    if vocabulary.names_collector {
        title = msg!(
            "stage.tally.at_node",
            title = title,
            node = view.tally.collector
        );
    }
    match view.tally.counts()[..] {
        _ if view.tally.outcome == TallyOutcome::Stored => {
            msg!("status.tally.older_term", title = title, count = count)
        }
        [
            Count {
                required: Some(required),
                ..
            },
        ] => {
            msg!(
                "status.tally.needed",
                title = title,
                count = count,
                required = required
            )
        }
        _ => msg!("status.tally", title = title, count = count),
    }
}

/// Names a request within a sentence. Anything but a plain write is quoted.
pub(super) fn request_name(command: Command) -> LocalizedMsg {
    match command {
        Command::Write { .. } => msg!("value.command", command = command),
        _ => msg!("status.quoted_request", command = command),
    }
}

pub(super) fn sentences(first: impl Into<MsgArg>, second: impl Into<MsgArg>) -> LocalizedMsg {
    msg!(
        "status.sentences",
        first = first.into(),
        second = second.into()
    )
}
