//! Words the lines of a status.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::ids::ClientId;
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{Count, Tally};
use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::view_model::blocktree::Confirmation;
use quorate_run::properties::violations::describe_value;
use quorate_run::prospect::Obstacle;

use super::brief_text::describe_briefly;
use super::condition_text::describe_condition;
use super::load_text::{describe_load, describe_outage};
use super::reason_text::{Tense, describe_discard, describe_obstacle, vote_unit};
use super::{Dissent, Remark, Status, StatusLine, Vocabulary};
use crate::spotlight::{Caveat, Commit, Progress, Severity, Succession};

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
    /// The sentences that explain the headline.
    pub body: String,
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
            remarks: self.remarks_message().map(|remarks| render(&remarks, lang)),
            advice: advice.map(|advice| render(&advice.to_message(&self.vocabulary), lang)),
        }
    }

    /// Returns at most one short sentence for each side, without reasons or advice.
    pub fn brief_text(&self, lang: Lang) -> StatusText {
        let lines = self.main_lines.iter().map(|line| {
            let (headline, body) = describe_briefly(line, &self.vocabulary);
            LineText {
                severity: line.severity(),
                headline: render_capitalized(&headline, lang),
                body: body.map_or_else(String::new, |body| render_capitalized(&body, lang)),
            }
        });
        StatusText {
            lines: lines.collect(),
            remarks: None,
            advice: None,
        }
    }

    /// Returns the line below the others as plain text: the remarks and the advice.
    pub fn detail(&self, lang: Lang) -> Option<String> {
        let advice = self.advice.as_ref();
        let advice = advice.map(|advice| advice.to_message(&self.vocabulary));
        let parts = self.remarks_message().into_iter().chain(advice);
        Some(render(&parts.reduce(sentences)?, lang))
    }

    fn remarks_message(&self) -> Option<LocalizedMsg> {
        let remarks = self.remarks.iter().map(|remark| match *remark {
            Remark::Converged {
                write,
                all_up: true,
            } => msg!("status.converged", value = write),
            Remark::Converged { write, .. } => msg!("status.converged.running", value = write),
            Remark::StillCommitted(write) => {
                msg!("status.still_committed", request = request_name(write))
            }
            Remark::Dissent(dissent) => describe_dissent(dissent),
            Remark::LostKeys(ref lost) => describe_outage(lost),
        });
        remarks.reduce(sentences)
    }

    /// Returns the lines as plain text, separated by line breaks and without the advice.
    pub fn to_plain_text(&self, lang: Lang) -> String {
        let lines = self.text(lang).lines.into_iter();
        let lines = lines.map(|line| render(&sentences(line.headline, line.body), lang));
        lines.collect::<Vec<_>>().join("\n")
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
        StatusLine::NoQuorumAnywhere => (msg!("status.blocked"), msg!("status.no_side")),
        StatusLine::AllDown => (msg!("status.blocked"), msg!("status.all_down")),
        StatusLine::Unavailable => (msg!("status.blocked"), msg!("status.unavailable")),
        StatusLine::PartlyAvailable(lost) => (
            msg!("status.partly_available"),
            sentences(describe_outage(lost), msg!("status.keys_lost.elsewhere")),
        ),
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
            command,
            progress: Progress::Committed(commit),
            succession: Some(succession),
            id,
            ..
        } => describe_successive(commit, *succession, id.client, *command, vocabulary),
        StatusLine::Request {
            id,
            command,
            progress,
            caveat,
            ..
        } => describe_progress(progress, *caveat, id.client, *command, vocabulary),
        StatusLine::Violated(state) => (
            msg!("status.violated", property = state.property.name),
            state.reason.clone(),
        ),
        StatusLine::Quiz => (msg!("status.quiz"), msg!("status.quiz.body")),
        StatusLine::YourMove(node) => (msg!("play.status"), msg!("play.status.body", node = *node)),
    }
}

fn describe_progress(
    progress: &Progress,
    caveat: Option<Caveat>,
    client: ClientId,
    command: Command,
    vocabulary: &Vocabulary,
) -> Wording {
    let request = request_name(command);
    match progress {
        Progress::Sent => (
            msg!("status.request_sent"),
            msg!("status.request_sent.body", request = request),
        ),
        Progress::Waiting { node: None } => (
            msg!("status.waiting"),
            msg!("status.waiting.body", client = client, request = request),
        ),
        Progress::Waiting { node: Some(node) } => (
            msg!("status.waiting"),
            msg!("status.waiting.on_node", node = *node, request = request),
        ),
        Progress::Voting(view) => describe_vote(view, vocabulary),
        Progress::Confirming(confirmation) => (
            msg!("status.confirming"),
            describe_confirmation(*confirmation, request),
        ),
        Progress::Blocked(Some(obstacle)) => (
            msg!("status.blocked"),
            describe_obstacle(obstacle, request, Tense::Present, vocabulary),
        ),
        Progress::Blocked(None) => (
            msg!("status.blocked"),
            msg!("status.blocked.body", request = request),
        ),
        Progress::TimedOut { obstacle, has_fate } => {
            let headline = match has_fate {
                true => msg!("status.not_committed"),
                false if command.is_write() => msg!("status.outcome_unknown"),
                false => msg!("status.timed_out"),
            };
            let body = match obstacle {
                Some(obstacle @ Obstacle::StaleLeader { .. }) => {
                    describe_obstacle(obstacle, request, Tense::Past, vocabulary)
                }
                Some(obstacle) => sentences(
                    describe_obstacle(obstacle, request, Tense::Past, vocabulary),
                    explain_silence(caveat, client)
                        .unwrap_or(msg!("status.gave_up", client = client)),
                ),
                None if *has_fate => {
                    msg!("status.still_pending", client = client, request = request)
                }
                None => msg!("status.gave_up_on", client = client, request = request),
            };
            (headline, body)
        }
        Progress::Acknowledged { has_fate: true } => (
            msg!("status.acknowledged"),
            msg!("status.acknowledged.pending", request = request),
        ),
        Progress::Acknowledged { has_fate: false } => (
            msg!("status.acknowledged"),
            msg!(
                "status.acknowledged.body",
                client = client,
                request = request
            ),
        ),
        Progress::Read(value) => {
            let value = describe_value(command.key().expect("a read has a key"), *value);
            match caveat {
                Some(Caveat::Stale(newer)) => (
                    msg!("status.stale_read"),
                    msg!(
                        "status.stale_read.body",
                        client = client,
                        value = value,
                        newer = newer
                    ),
                ),
                _ => (
                    msg!("status.answered"),
                    msg!("status.read", client = client, value = value),
                ),
            }
        }
        Progress::Failed => (
            msg!("status.failed"),
            msg!("status.failed.body", client = client, request = request),
        ),
        Progress::Committed(commit) => describe_commit(commit, client, request, vocabulary),
        Progress::Discarded {
            cause,
            obstacle,
            is_client_unaware,
            ..
        } => {
            let mut body = describe_discard(*cause, obstacle.as_ref(), request, vocabulary);
            // The sentence about a stale leader fills the line.
            let is_full = matches!(obstacle, Some(Obstacle::StaleLeader { .. }));
            if *is_client_unaware && !is_full {
                let unaware = msg!("status.client_unaware", client = client);
                body = sentences(body, explain_silence(caveat, client).unwrap_or(unaware));
            }
            (msg!("status.discarded"), body)
        }
        Progress::Lost { replaced_by } => {
            let body = match replaced_by.filter(|other| other.is_write()) {
                Some(other) => msg!(
                    "status.lost.replaced",
                    request = request,
                    other = request_name(other)
                ),
                None => msg!("status.lost.body", request = request),
            };
            (msg!("status.lost"), body)
        }
    }
}

fn describe_commit(
    commit: &Commit,
    client: ClientId,
    request: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> Wording {
    let decided = vocabulary.decided.clone();
    match *commit {
        Commit::Quorum(ref view) => (decided, describe_quorum(&view.tally, request, vocabulary)),
        Commit::Stored(holders) if holders.is_empty() => {
            (decided, msg!("status.took_effect", request = request))
        }
        Commit::Stored(holders) => (
            decided,
            msg!("status.stored", holders = holders, request = request),
        ),
        Commit::NotSwapped => (
            msg!("status.not_swapped"),
            msg!("status.not_swapped.body", request = request),
        ),
        Commit::AfterTimeout => (
            decided,
            msg!("status.after_timeout", client = client, request = request),
        ),
        Commit::Provisional {
            confirmations: None,
        } => (
            msg!("status.provisional"),
            msg!("status.provisional.old", request = request),
        ),
        Commit::Provisional {
            confirmations: Some(confirmations),
        } => (
            msg!("status.provisional"),
            msg!(
                "status.provisional.body",
                request = request,
                count = confirmations
            ),
        ),
        Commit::Exposed(holders) => (
            decided,
            msg!("status.exposed", holders = holders, request = request),
        ),
        Commit::Outranked(other) => (
            decided,
            msg!(
                "status.outranked",
                request = request,
                other = request_name(other)
            ),
        ),
        Commit::MissingFromLeader(node) => {
            let role = vocabulary.leader;
            let body = msg!(
                "status.leader_lacks_write",
                role = role,
                node = node,
                request = request
            );
            (msg!("status.at_risk"), body)
        }
    }
}

/// Describes one of two writes that took effect one after the other.
fn describe_successive(
    commit: &Commit,
    succession: Succession,
    client: ClientId,
    command: Command,
    vocabulary: &Vocabulary,
) -> Wording {
    let request = request_name(command);
    let was_retried = matches!(
        succession,
        Succession::Second {
            was_retried: true,
            ..
        }
    );
    let body = match commit {
        Commit::Quorum(view) if was_retried => msg!(
            "status.quorum.retried",
            request = request,
            count = view.tally.count_label(),
            unit = vote_unit(&view.tally)
        ),
        Commit::Quorum(view) => describe_quorum(&view.tally, request, vocabulary),
        Commit::AfterTimeout => msg!("status.after_timeout", client = client, request = request),
        _ => msg!("status.written_by", client = client, request = request),
    };
    match succession {
        Succession::First { .. } => (msg!("status.first"), body),
        Succession::Overtaken { by } => (
            msg!("status.overtaken"),
            msg!(
                "status.overtaken.body",
                request = request_name(command),
                other = request_name(by)
            ),
        ),
        Succession::Second { replaces: None, .. } => (msg!("status.second"), body),
        Succession::Second {
            replaces: Some(other),
            ..
        } => {
            let replacement = msg!("status.replaces", other = request_name(other));
            (msg!("status.second"), sentences(body, replacement))
        }
    }
}

fn describe_quorum(tally: &Tally, request: LocalizedMsg, vocabulary: &Vocabulary) -> LocalizedMsg {
    let (count, unit, nodes) = (
        tally.count_label(),
        vote_unit(tally),
        tally.counted_voters(),
    );
    if vocabulary.names_collector {
        msg!(
            "status.quorum.at_node",
            node = tally.collector,
            request = request,
            count = count,
            unit = unit,
            nodes = nodes
        )
    } else {
        msg!(
            "status.quorum",
            request = request,
            count = count,
            unit = unit,
            nodes = nodes
        )
    }
}

/// Says why a client has not learned the outcome, if there is more to it than a timeout.
fn explain_silence(caveat: Option<Caveat>, client: ClientId) -> Option<LocalizedMsg> {
    match caveat? {
        Caveat::TimedOut {
            deposed: Some(node),
        } => Some(msg!("status.deposed", node = node, client = client)),
        Caveat::NodeGaveUp(node) => Some(msg!("status.node_gave_up", node = node, client = client)),
        Caveat::TimedOut { deposed: None } | Caveat::Stale(_) => None,
    }
}

fn describe_dissent(Dissent { node, view, leader }: Dissent) -> LocalizedMsg {
    msg!("status.dissent", node = node, view = view, leader = leader)
}

fn describe_vote(view: &TallyView, vocabulary: &Vocabulary) -> Wording {
    let phase = vocabulary.phases[view.tally.phase];
    (
        msg!("status.phase", name = phase),
        describe_count(view, vocabulary),
    )
}

/// Describes a vote in progress, such as "Votes for x = 7: 2 of 5, 3 needed."
fn describe_count(view: &TallyView, vocabulary: &Vocabulary) -> LocalizedMsg {
    let (mut title, count) = (view.title.clone(), view.tally.count_label());
    if vocabulary.names_collector {
        title = msg!(
            "stage.tally.at_node",
            title = title,
            node = view.tally.collector
        );
    }
    match view.tally.counts()[..] {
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

fn describe_confirmation(confirmation: Confirmation, request: LocalizedMsg) -> LocalizedMsg {
    match confirmation {
        Confirmation::Blocks { depth, required } => msg!(
            "status.confirming.blocks",
            request = request,
            count = depth,
            required = required
        ),
        Confirmation::Checkpoint {
            height,
            votes,
            required,
        } if votes >= required => msg!(
            "status.confirming.inclusion",
            request = request,
            height = height
        ),
        Confirmation::Checkpoint {
            height,
            votes,
            required,
        } => msg!(
            "status.confirming.checkpoint",
            request = request,
            height = height,
            count = votes,
            required = required
        ),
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
