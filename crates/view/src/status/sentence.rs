//! Condenses a status into the sentence above the stage: what has just happened, and what to do next.
//!
//! It leaves out what the stage shows anyway, such as a running count, so it changes seldom enough to
//! be read.

use quorate_core::i18n::{Lang, TextKey, render, render_capitalized};
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::PropertyId;

use super::text::describe_line;
use super::{Advice, LineText, Remark, Status, StatusLine, StatusText};
use crate::outcome::{
    Activity, Commit, Condition, Reason, RequestOutcome, RequestProgress, RequestSummary, Severity,
};
use crate::wording::side::{describe_side, describe_sides};
use crate::wording::voting::{describe_election, describe_internal_vote};
use crate::wording::{Clause, sentence, sentences};

/// Who reads the sentence.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reader {
    /// The user, who is told the result of their last action and one next step.
    User,
    /// The audience of a presentation, which is shown the last fault or one clause for each side, without remarks or advice.
    Audience,
}

impl Clause {
    fn render(&self, lang: Lang) -> LineText {
        let render = |part: &Option<LocalizedMsg>| {
            let text = part.as_ref().map(|part| render_capitalized(part, lang));
            text.unwrap_or_default()
        };
        LineText {
            severity: self.severity,
            headline: render(&self.lead),
            body: render(&self.body),
        }
    }
}

impl Status {
    /// Returns the sentence in `lang`. In the result, `lines` has its clauses and `advice` has the next step.
    pub fn sentence(&self, reader: Reader, lang: Lang) -> StatusText {
        let clauses = match reader {
            _ if let Some(contrast) = &self.contrast => contrast.clauses(&self.vocabulary).into(),
            _ if self.is_stalemate => self.clauses_for_stalemate(),
            Reader::Audience if self.news().next().is_some() => self.clauses_for_audience(),
            Reader::User | Reader::Audience => self.clauses_for_user(),
        };
        let is_for_user = reader == Reader::User;
        let mut remarks = self.remarks.iter();
        let remark = remarks.find(|remark| is_for_user && remark.is_essential());
        let advice = self.advice.as_ref().filter(|_| is_for_user);
        let mut requests = self.lines.iter().filter_map(StatusLine::request);
        let is_about_write = requests.all(|request| request.command.is_write());
        let next_step = advice.and_then(|advice| advice.next_step(is_about_write));
        StatusText {
            lines: clauses.iter().map(|clause| clause.render(lang)).collect(),
            remarks: remark.map(|remark| render(&remark.describe(&self.vocabulary, lang), lang)),
            advice: next_step.map(|advice| render(&advice.to_message(self.is_sharded), lang)),
        }
    }

    /// Says in two or three words what has gone wrong, without blaming a protocol that may have promised nothing.
    /// Returns `None` for a violation after `time`, or before the last request or fault.
    pub fn violation_tag(&self, time: Micros) -> Option<TextKey> {
        let mut lines = self.lines.iter();
        let line = lines.find(|line| line.severity() == Severity::Violation)?;
        let StatusLine::Violated { state, is_earlier } = line else {
            let is_lost = line.request().is_some();
            return Some(if is_lost {
                key!("tour.write_lost")
            } else {
                key!("tour.violated")
            });
        };
        let mut requests = self.requests.entries.iter();
        let has_stale_read = requests.any(|it| {
            matches!(
                it.outcome,
                RequestSummary::Read {
                    missed: Some(_),
                    ..
                }
            )
        });
        let tag = match state.property.id {
            PropertyId::Linearizable if has_stale_read => key!("tour.stale_read"),
            PropertyId::Linearizable => key!("tour.wrong_answer"),
            PropertyId::Agreement => key!("tour.disagreement"),
            _ => key!("tour.violated"),
        };
        let is_due = state.violated_at.is_none_or(|it| it.at <= time);
        (is_due && !is_earlier).then_some(tag)
    }

    /// Returns one line that names a recent request and what has become of it. Unless it has succeeded or the
    /// sentence is about it, the line also says why.
    pub(crate) fn report_on(&self, request: &RequestOutcome) -> Option<LocalizedMsg> {
        let mut entries = self.requests.entries.iter();
        let entry = entries.find(|entry| entry.id == request.id)?;
        let (title, outcome) = (entry.title(), entry.describe_outcome());
        let line = msg!("what_if.outcome", request = title, outcome = outcome);
        let mut shown = self.lines.iter().filter_map(StatusLine::request);
        if entry.outcome.has_succeeded() || shown.any(|it| it.id == request.id) {
            return Some(line);
        }
        let why = match (request.progress.activity(), request.reason) {
            (Some(Activity::Waiting { node: None }), None) => msg!("what_if.unattended"),
            _ => request.statement(&self.vocabulary).1,
        };
        Some(sentences(sentence(line), why))
    }

    /// Returns the lines that say more than the condition in which the last fault has left a side, from left to right.
    fn news(&self) -> impl Iterator<Item = &StatusLine> {
        let is_after_request = self.last_fault.is_some_and(|it| !it.has_met_request);
        let lines = self.lines_left_to_right().into_iter();
        lines.filter(move |line| match line {
            StatusLine::Condition(_) | StatusLine::Ready { .. } => false,
            // An earlier success would seem to say that the fault is harmless.
            StatusLine::Request(RequestOutcome {
                progress: RequestProgress::Committed(Commit::Stored),
                reason: None | Some(Reason::LeaseExpired),
                attempt: None,
                ..
            }) => !is_after_request,
            _ => true,
        })
    }

    fn clauses_for_stalemate(&self) -> Vec<Clause> {
        let mut lead = Some(msg!("sentence.neither_decides"));
        let clause = |line| Clause {
            lead: lead.take(),
            ..self.clause(line)
        };
        self.news().map(clause).collect()
    }

    fn clauses_for_user(&self) -> Vec<Clause> {
        let lines = self.lines_left_to_right();
        let conditions: Vec<&Condition> = lines.iter().copied().filter_map(condition).collect();
        let news: Vec<&StatusLine> = self.news().collect();
        let fault = self.last_fault.map(|it| it.kind.describe());
        match (&news[..], &conditions[..], fault) {
            ([], [it], _) if it.has_recovered() => {
                vec![self.clause(&self.lines[0])]
            }
            ([], _, Some(fault)) => {
                let has_told_cuts = self.last_fault.is_some_and(|it| it.kind.is_cut());
                describe_sides(&conditions, fault, has_told_cuts, &self.vocabulary)
            }
            ([], _, None) => lines.iter().map(|line| self.clause(line)).collect(),
            (.., fault) => {
                let fault = fault.filter(|_| !self.answers_fault(news[0], &conditions));
                let mut clauses: Vec<Clause> =
                    news.into_iter().map(|line| self.clause(line)).collect();
                if let Some(fault) = fault {
                    // A verdict opens the sentence.
                    let index = if clauses[0].lead.is_some() {
                        clauses.len()
                    } else {
                        0
                    };
                    clauses.insert(index, Clause::plain(fault));
                }
                clauses
            }
        }
    }

    /// Returns the lines in the order in which the stage shows their sides, which is that of the clauses.
    pub fn lines_left_to_right(&self) -> Vec<&StatusLine> {
        let mut lines = Vec::from_iter(&self.lines);
        if self.is_first_line_on_right {
            lines.reverse();
        }
        lines
    }

    /// Returns whether the sentence can omit the last fault, because `line` already shows its consequence.
    fn answers_fault(&self, line: &StatusLine, conditions: &[&Condition]) -> bool {
        let has_met_request = self.last_fault.is_some_and(|fault| fault.has_met_request);
        // A fault is never why a request has succeeded.
        let progress = line.request().map(|request| &request.progress);
        let is_success = matches!(line.severity(), Severity::Neutral | Severity::Success)
            || matches!(
                progress,
                Some(RequestProgress::Committed(Commit::Exposed(_)))
            );
        let is_cause = self
            .last_fault
            .is_some_and(|fault| fault.is_repair || !is_success);
        line.request().is_none() || has_met_request && is_cause && conditions.is_empty()
    }

    fn clauses_for_audience(&self) -> Vec<Clause> {
        let mut lines = self.lines_left_to_right();
        // These are about the whole cluster, and follow a lost write.
        if let [
            _,
            StatusLine::Violated { .. } | StatusLine::UnderLoad { .. },
        ] = lines[..]
        {
            lines.truncate(1);
        }
        let clause = |line: &StatusLine| match line {
            // The stage shows the evidence, unless that is past or the order of two requests.
            StatusLine::Violated {
                state,
                is_earlier: false,
            } if state.property.id != PropertyId::Linearizable => Clause {
                body: None,
                ..self.clause(line)
            },
            _ => self.clause(line),
        };
        lines.into_iter().map(clause).collect()
    }

    fn clause(&self, line: &StatusLine) -> Clause {
        let vocabulary = &self.vocabulary;
        let is_result =
            |it: &&StatusLine| matches!(it, StatusLine::Request(_) | StatusLine::Elected { .. });
        let is_shared = self.lines.iter().filter(is_result).count() > 1;
        let (lead, body) = match line {
            StatusLine::Condition(condition) => return describe_side(condition, vocabulary),
            StatusLine::Request(request) => {
                return request.clause(is_shared, vocabulary);
            }
            StatusLine::Elected { election, .. } => return describe_election(election, vocabulary),
            StatusLine::Vote(vote) => (None, Some(describe_internal_vote(vote, vocabulary))),
            StatusLine::Quiz => (Some(describe_line(line, vocabulary).0), None),
            // The clause of a lost write has given the evidence.
            StatusLine::Violated { .. } if self.lines[0].request().is_some() => {
                (Some(describe_line(line, vocabulary).0), None)
            }
            _ => {
                let (lead, body) = describe_line(line, vocabulary);
                (Some(lead), Some(body))
            }
        };
        Clause {
            severity: line.severity(),
            lead,
            body,
        }
    }
}

fn condition(line: &StatusLine) -> Option<&Condition> {
    match line {
        StatusLine::Condition(condition) => Some(condition),
        _ => None,
    }
}

impl Remark {
    /// Returns whether the remark belongs in the sentence. It does not if the stage, or manual mode's list of
    /// undelivered messages, already shows the fact.
    fn is_essential(&self) -> bool {
        !matches!(self, Remark::ReadQuorum(_) | Remark::WaitingMessages(_))
    }
}

impl Advice {
    /// Returns the part of the advice that asks the user to do something, or says why nothing helps.
    fn next_step(&self, is_about_write: bool) -> Option<Advice> {
        let mut step = self.clone();
        match &mut step {
            Advice::Available {
                must_select,
                tolerance,
                serving,
            } => {
                *tolerance = None;
                (*must_select && !serving.is_empty()).then_some(step)
            }
            Advice::Settled(_) => is_about_write.then_some(step),
            _ => Some(step),
        }
    }
}
