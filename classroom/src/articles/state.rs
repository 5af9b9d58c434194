//! Remembers the row of an article from which the user has opened a run.

use super::{Article, Destination, Row};
use crate::activity::Scene;
use crate::experiments::state::{ExperimentIntent, ExperimentStart};
use crate::extension::Controller;
use crate::landing::state::{OpenPage, Page};
use crate::lesson::state::LearnIntent;

/// Opens one of a row's runs.
#[derive(Clone, PartialEq, Debug)]
pub struct OpenRun {
    row: OpenPage,
    destination: Destination,
}

impl OpenRun {
    pub fn new(article: &Article, row: &'static Row, destination: Destination) -> OpenRun {
        OpenRun {
            row: OpenPage {
                page: Page::Article(article.number),
                target: Some(&row.id),
            },
            destination,
        }
    }
}

impl Scene<'_> {
    /// Returns the row from which the run on screen was opened.
    pub fn article_row(self) -> Option<&'static Row> {
        let OpenPage {
            page: Page::Article(number),
            target,
        } = self.opened_from?
        else {
            return None;
        };
        super::by_number(number)?
            .rows()
            .find(|row| Some(row.id.as_str()) == target)
    }
}

impl Controller<'_> {
    pub(crate) fn open_run(&mut self, run: OpenRun) {
        match run.destination {
            Destination::Scenario(scenario) => self.player.open_preset(scenario.id),
            Destination::LessonStep(step) => self.on_learn(LearnIntent::GoTo(step)),
            Destination::System(system) => self.open_system(system),
            Destination::Experiment {
                index,
                slider_values,
                x,
            } => self.on_experiment(ExperimentIntent::OpenAt(ExperimentStart {
                index,
                slider_values,
                x,
            })),
        }
        self.state_mut().opened_from = Some(run.row);
    }
}
