//! The background jobs of "Be a node": preparing a round's next question, and searching for the
//! consequence of a wrong choice.
//!
//! The jobs that should be running are derived from the state. They therefore resume by themselves
//! after a reload, or when the user returns to a round.

use quorate_session::BrowserEffect;
use quorate_session::jobs::{JobId, JobIds};
use serde::{Deserialize, Serialize};

use super::{FeedbackStatus, Phase, Practice, Round};
use crate::extension::jobs::Job;
use crate::practice::{self, Consequence, DecisionSite, PreparedQuestion, QuestionRequest};

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum PracticeJob {
    PrepareQuestion(QuestionRequest),
    FindConsequence {
        decision: DecisionSite,
        choice: usize,
    },
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum PracticeOutput {
    Question(PreparedQuestion),
    Consequence(Consequence),
}

impl PracticeJob {
    pub(crate) fn run(self) -> Option<PracticeOutput> {
        match self {
            PracticeJob::PrepareQuestion(request) => {
                practice::generate(&request).map(PracticeOutput::Question)
            }
            PracticeJob::FindConsequence { decision, choice } => {
                practice::find_consequence(&decision, choice).map(PracticeOutput::Consequence)
            }
        }
    }
}

#[derive(Default)]
pub(crate) struct RunningJobs(Vec<(JobId, PracticeJob)>);

impl RunningJobs {
    /// Starts the jobs that `practice` waits for, and cancels all others.
    pub(crate) fn sync(
        &mut self,
        practice: Option<&Practice>,
        job_ids: &mut JobIds,
        effects: &mut Vec<BrowserEffect>,
    ) {
        let awaited = practice.map_or_default(Practice::awaited_jobs);
        let obsolete = self.0.extract_if(.., |(_, job)| !awaited.contains(job));
        effects.extend(obsolete.map(|(id, _)| BrowserEffect::CancelJob(id)));
        for job in awaited {
            if self.0.iter().all(|(_, running)| *running != job) {
                let id = job_ids.start(Job::Practice(job.clone()), effects);
                self.0.push((id, job));
            }
        }
    }

    /// Removes and returns the job with this id, if it is one of these.
    pub(crate) fn finish(&mut self, id: JobId) -> Option<PracticeJob> {
        let index = self.0.iter().position(|(running, _)| *running == id)?;
        Some(self.0.remove(index).1)
    }
}

impl Practice {
    fn awaited_jobs(&self) -> Vec<PracticeJob> {
        let search = match &self.phase {
            Phase::Answered(turn, feedback) if feedback.status == FeedbackStatus::Searching => {
                let decision = turn.question().decision.clone();
                let choice = feedback.response.choice();
                choice.map(|choice| PracticeJob::FindConsequence { decision, choice })
            }
            _ => None,
        };
        let request = self.round().and_then(Round::pending_request).cloned();
        let preparation = request.map(PracticeJob::PrepareQuestion);
        search.into_iter().chain(preparation).collect()
    }

    /// Stores the output of an awaited job, which is `None` if the job failed.
    pub(crate) fn finish_job(&mut self, job: &PracticeJob, output: Option<PracticeOutput>) {
        match (job, &mut self.phase) {
            (PracticeJob::PrepareQuestion(_), _) => {
                if let Some(round) = self.round_mut() {
                    round.set_next(match output {
                        Some(PracticeOutput::Question(prepared)) => Some(prepared),
                        _ => None,
                    });
                }
            }
            (PracticeJob::FindConsequence { choice, .. }, Phase::Answered(turn, feedback)) => {
                feedback.status = match output {
                    Some(PracticeOutput::Consequence(consequence)) => {
                        turn.add_consequence(*choice, consequence);
                        FeedbackStatus::Playing
                    }
                    _ => FeedbackStatus::SearchFailed,
                };
            }
            (PracticeJob::FindConsequence { .. }, _) => {}
        }
    }
}
