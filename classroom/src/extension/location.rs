//! Maps the classroom's state to the query of its URL. `query` has the inverse mapping.

use std::rc::Rc;

use quorate_content::Content;
use quorate_grader::task::Task;
use quorate_session::extension::{Opaque, Overlay, Place};
use quorate_session::navigation::{param_name, parse_query, query_parts};
use quorate_session::{Player, View};

use super::{Classroom, dialogs, query};
use crate::activity::{Activity, RunState};
use crate::landing::state::OpenPage;
use crate::lecture::Lecture;
use crate::lesson::Lesson;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::design::Design;
use crate::practice::state::Round;

impl Classroom {
    pub(super) fn place(&self, player: &Player) -> Place {
        let scene = self.run.with(player.active_run());
        let overlay = scene.has_intersection_dialog().then(|| Overlay {
            name: scene
                .design()
                .map_or(dialogs::INTERSECTION, |_| dialogs::DESIGN),
            query: scene.design().map(Design::query),
        });
        if let Some(OpenPage { page, .. }) = self.page {
            return Place {
                content: Some(format!("page={}", page.name())),
                title: Some(page.title(player.lang())),
                overlay,
                ..Place::default()
            };
        }
        let (position, names) = (scene.position, &self.content_names);
        let present = |query: Option<String>| query.map(|query| query + "&view=present");
        let (content, step, title) =
            match (scene.activity, player.view(), &position.lecture_position) {
                (_, View::Guided, _) => {
                    let lesson = &position.lesson;
                    (
                        names.lesson(lesson),
                        Some(position.step_index),
                        Some(&lesson.title),
                    )
                }
                (activity, View::Explore, _) => {
                    let title = activity.task().map(|attempt| &attempt.task.title);
                    (names.activity(activity, position), None, title)
                }
                (_, View::Present, Some(presented)) => {
                    let lecture = &presented.lecture;
                    (
                        names.lecture(lecture),
                        Some(presented.slide),
                        Some(&lecture.title),
                    )
                }
                (Activity::Lesson, View::Present, None) => (
                    present(names.lesson(&position.lesson)),
                    Some(position.step_index),
                    None,
                ),
                (Activity::Practice(practice), View::Present, None) => {
                    (present(practice.round().map(Round::query)), None, None)
                }
                (_, View::Present, None) => (None, None, None),
            };
        Place {
            content,
            step,
            bookmark: step.map(|_| Opaque::new(position.restarted())),
            title: title.map(|title| title.in_lang(player.lang()).to_owned()),
            overlay,
        }
    }
}

/// The query parameters that opened each lesson, lecture and task, for content that a built-in id
/// does not identify.
#[derive(Default)]
pub(crate) struct ContentNames {
    lessons: Vec<(Content<Lesson>, String)>,
    lectures: Vec<(Rc<Lecture>, String)>,
    tasks: Vec<(Content<Task>, String)>,
}

impl ContentNames {
    /// Records the query parameters of `url` for the lesson, lecture or task that is open in
    /// `state`.
    pub(crate) fn record_url(&mut self, url: &str, state: &RunState) {
        let params = |names: &[&str]| {
            let parts = query_parts(url).filter(|part| names.contains(&param_name(part)));
            Some(parts.collect::<Vec<_>>().join("&")).filter(|params| !params.is_empty())
        };
        let position = &state.position;
        let lecture_name = match query::minutes(&parse_query(url)) {
            Some(_) => params(&["lecture", "minutes"]),
            None => params(&["lecture"]),
        };
        if let (Some(presented), Some(name)) = (&position.lecture_position, lecture_name) {
            self.record_lecture(presented.lecture.clone(), name);
        }
        if let Some(name) = params(&["lesson"])
            && query::names_lesson_file(&parse_query(url))
        {
            self.record_lesson(position.lesson.clone(), name);
        }
        if let (Some(attempt), Some(name)) = (state.activity.task(), params(&["task"])) {
            insert(&mut self.tasks, attempt.task.clone(), name);
        }
    }

    pub(super) fn record_lesson(&mut self, lesson: Content<Lesson>, name: String) {
        insert(&mut self.lessons, lesson, name);
    }

    pub(crate) fn record_lecture(&mut self, lecture: Rc<Lecture>, name: String) {
        insert(&mut self.lectures, lecture, name);
    }

    pub(super) fn lesson(&self, lesson: &Content<Lesson>) -> Option<String> {
        match lesson {
            Content::BuiltIn(..) => Some(format!("lesson={}", lesson.id)),
            Content::Loaded(_) => find(&self.lessons, lesson),
        }
    }

    fn lecture(&self, lecture: &Rc<Lecture>) -> Option<String> {
        find(&self.lectures, lecture)
    }

    fn activity(&self, activity: &Activity, position: &CoursePosition) -> Option<String> {
        match activity {
            Activity::Practice(practice) => practice.round().map(Round::query),
            Activity::Task(attempt) => match &attempt.task {
                task @ Content::BuiltIn(..) => Some(format!("task={}", task.id)),
                task => find(&self.tasks, task),
            },
            Activity::Challenge(attempt) => {
                let (lesson, number) = (&position.lesson, attempt.index() + 1);
                lesson.built_in_index()?;
                Some(format!("lesson={}&challenge={number}", lesson.id))
            }
            Activity::Sandbox | Activity::Lesson | Activity::Figure(_) => None,
        }
    }
}

fn insert<T: PartialEq>(names: &mut Vec<(T, String)>, content: T, name: String) {
    names.retain(|(known, _)| *known != content);
    names.push((content, name));
}

fn find<T: PartialEq>(names: &[(T, String)], content: &T) -> Option<String> {
    let (_, name) = names.iter().find(|(known, _)| known == content)?;
    Some(name.clone())
}
