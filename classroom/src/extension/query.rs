//! Opens the content that a URL's query asks for.

use quorate_content::Content;
use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_grader::task::{self, Task};
use quorate_session::startup::Query;

use super::Controller;
use crate::homework::state::task::TaskAttempt;
use crate::landing::state::Page;
use crate::lecture::Lecture;
use crate::lecture::state::capture as lecture;
use crate::lesson::StepIndex;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::design::Field;
use crate::practice::Topic;

/// The query parameters that select the classroom's content.
pub(super) const PARAMS: [&str; 13] = [
    "page",
    "lesson",
    "lecture",
    "minutes",
    "task",
    "challenge",
    "practice",
    "after",
    "round",
    Field::Write.param(),
    Field::Read.param(),
    Field::Uptime.param(),
    Field::ReadShare.param(),
];

/// Returns a sentence on when one of [`PARAMS`] applies.
pub(super) fn requirement(name: &str) -> Option<TextKey> {
    Some(match name {
        "minutes" => key!("url.minutes"),
        "challenge" => key!("url.challenge"),
        "after" => key!("url.after"),
        "round" => key!("url.round"),
        // A design shows each of its values in a field, with an error if it is invalid.
        _ if Field::ALL.map(Field::param).contains(&name) => return None,
        _ if PARAMS.contains(&name) => key!("url.content"),
        _ => return None,
    })
}

impl Controller<'_> {
    /// Returns `false` if the query asks for nothing.
    pub(super) fn open_query(&mut self, query: &Query) -> bool {
        if let Some(page) = page(query) {
            self.open_page(page.into());
            return true;
        }
        let Some(request) = QueryRequest::parse(query) else {
            return false;
        };
        match request {
            QueryRequest::Lecture(lecture, slide) => self.present_from_url(lecture, slide),
            QueryRequest::Lesson(start, step) => self.go_to_linked_step(&start, step),
            QueryRequest::Challenge(position, index) => self.start_challenge_of(&position, index),
            QueryRequest::Task(task) => self.start_task(TaskAttempt::new(task)),
            QueryRequest::Round {
                topic,
                after_lesson,
                seed,
            } => self.start_round(topic, after_lesson, seed),
            QueryRequest::File(url, step) => {
                self.classroom.fetched_step = step;
                let fetch = self.player.files.fetch(url);
                self.player.effects.push(fetch);
            }
        }
        true
    }

    /// Returns `false` if the query names no file.
    pub(super) fn fetch_named_file(&mut self, query: &Query) -> bool {
        matches!(QueryRequest::parse(query), Some(QueryRequest::File(..))) && self.open_query(query)
    }
}

pub(super) fn page(query: &Query) -> Option<Page> {
    Page::from_name(query.get("page")?)
}

/// Returns `true` if the query names a lesson, a lecture, a task or a round.
pub(super) fn names_content(query: &Query) -> bool {
    ["lesson", "lecture", "task", "practice"]
        .iter()
        .any(|name| query.contains_key(*name))
}

/// Content that the URL's query asks for.
enum QueryRequest<'a> {
    /// A lecture, and the index of the slide to start at.
    Lecture(Lecture, usize),
    /// The start of a built-in lesson, and the index of a step.
    Lesson(CoursePosition, usize),
    /// The end of a built-in lesson, and the index of one of its challenges.
    Challenge(CoursePosition, usize),
    Task(Content<Task>),
    /// A round of "Be a node".
    Round {
        topic: Topic,
        after_lesson: Option<u8>,
        seed: Option<u32>,
    },
    /// A file to fetch, and the step to start at.
    File(&'a str, usize),
}

impl QueryRequest<'_> {
    /// Parses `open=FILE`, or `lesson=`, `lecture=` or `task=` with a file or a built-in name.
    /// `step=` counts from 1, and `minutes=` shortens the built-in lecture.
    /// `practice=PROTOCOL` starts a round, whose seed is `round=`.
    /// `after=` limits it to the rules that are taught up to the lesson with that number.
    fn parse(query: &Query) -> Option<QueryRequest<'_>> {
        let get = |name: &str| query.get(name).map(String::as_str);
        if let Some(topic) = get("practice").and_then(Topic::from_id) {
            let after_lesson = get("after").and_then(|number| number.parse().ok());
            return Some(QueryRequest::Round {
                topic,
                after_lesson: after_lesson
                    .filter(|number| topic.last_lesson_up_to(*number).is_some()),
                seed: get("round").and_then(|seed| seed.parse().ok()),
            });
        }
        let step_number = get("step").and_then(|number| number.parse::<usize>().ok());
        let step = step_number.unwrap_or(1).saturating_sub(1);
        Some(match (get("lecture"), get("lesson"), get("open")) {
            (Some(lecture::BUILT_IN_ID), ..) => {
                QueryRequest::Lecture(lecture::built_in(minutes(query)), step)
            }
            (Some(file), ..) => QueryRequest::File(file, step),
            (_, Some(name), _) => match built_in_lesson(name) {
                Some(first) => {
                    QueryRequest::in_lesson(&CoursePosition::at(first), step, get("challenge"))
                }
                None => QueryRequest::File(name, step),
            },
            (.., Some(file)) => QueryRequest::File(file, 0),
            _ => {
                let name = get("task")?;
                task::built_in_by_id(name).map_or(QueryRequest::File(name, 0), QueryRequest::Task)
            }
        })
    }

    /// Requests the challenge with this number if the lesson has it, and otherwise the step.
    fn in_lesson(start: &CoursePosition, step: usize, challenge: Option<&str>) -> Self {
        let index = challenge.and_then(|number| number.parse::<usize>().ok()?.checked_sub(1));
        match index.filter(|index| *index < start.lesson.challenges().count()) {
            Some(index) => QueryRequest::Challenge(start.at_step(start.lesson.steps.len()), index),
            None => QueryRequest::Lesson(start.clone(), step),
        }
    }
}

/// Returns the length to which the query shortens the built-in lecture, if it can be that short.
pub(super) fn minutes(query: &Query) -> Option<u32> {
    let minutes = query.get("minutes")?.parse().ok()?;
    let slides = crate::lecture::built_in().slides.iter();
    let shortest = slides.filter_map(|slide| slide.shortest_version).min()?;
    let is_built_in = query.get("lecture")? == lecture::BUILT_IN_ID;
    (is_built_in && minutes >= shortest).then_some(minutes)
}

fn built_in_lesson(name: &str) -> Option<StepIndex> {
    StepIndex::from_name(&format!("{name}/1"))
}

/// Returns `true` if the query asks for a lesson that is not built in.
pub(super) fn names_lesson_file(query: &Query) -> bool {
    let lesson = query.get("lesson");
    lesson.is_some_and(|name| built_in_lesson(name).is_none())
}
