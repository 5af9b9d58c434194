//! Maps the classroom's state to the query of its URL. `query` has the inverse mapping.

use quorate_content::Content;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_session::extension::{ExtensionLocation, Overlay};
use quorate_session::navigation::{param_name, parse_query, query_parts};
use quorate_session::{Panel, Player, View};

use super::{Classroom, dialogs, query};
use crate::activity::{Activity, RunState, Scene};
use crate::experiments;
use crate::landing::state::OpenPage;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::design::Design;
use crate::practice::state::Round;

impl Classroom {
    pub(super) fn location(&self, player: &Player) -> ExtensionLocation {
        let scene = Scene::of(player.active_run());
        let overlay = scene.has_intersection_dialog().then(|| Overlay {
            name: scene
                .design()
                .map_or(dialogs::INTERSECTION, |_| dialogs::DESIGN),
            query: scene.design().map(Design::query),
        });
        if let Some(OpenPage { page, .. }) = self.page {
            return ExtensionLocation {
                content: Some(format!("page={}", page.name())),
                title: Some(page.title(player.lang())),
                overlay,
                ..ExtensionLocation::default()
            };
        }
        let position = scene.position;
        let presented = position.and_then(|position| position.lecture_position.as_ref());
        let lesson_query = position.and_then(lesson_query);
        let step = position.map(|position| position.step_index);
        let present = |query: Option<String>| query.map(|query| query + "&view=present");
        let (content, step, title) = match (scene.activity, player.view(), presented) {
            (_, View::Guided, _) => (
                lesson_query,
                step,
                position.map(|position| &position.lesson.title),
            ),
            (activity, View::Explore, _) => (activity_query(activity, position), None, None),
            (_, View::Present, Some(presented)) => (
                presented.query.clone(),
                Some(presented.slide),
                Some(&presented.lecture.title),
            ),
            (Activity::Lesson, View::Present, None) => (present(lesson_query), step, None),
            (Activity::Practice(practice), View::Present, None) => {
                (present(practice.round().map(Round::query)), None, None)
            }
            (_, View::Present, None) => (None, None, None),
        };
        let unnamed_task = scene.activity.task().filter(|_| content.is_none());
        ExtensionLocation {
            content,
            step,
            unnamed_content: unnamed_task.map(|attempt| attempt.task.id.clone()),
            title: title
                .map(|title| title.in_lang(player.lang()).to_owned())
                .or_else(|| activity_title(scene, player)),
            overlay,
        }
    }
}

impl RunState {
    /// Records the query parameters of `url`, which has opened the lesson, lecture or task.
    pub(super) fn record_url(&mut self, url: &str) {
        let params = |names: &[&str]| {
            let parts = query_parts(url).filter(|part| names.contains(&param_name(part)));
            Some(parts.collect::<Vec<_>>().join("&")).filter(|params| !params.is_empty())
        };
        let query = parse_query(url);
        if let Some(position) = &mut self.position
            && let Some(presented) = &mut position.lecture_position
        {
            let named = match query::minutes(&query) {
                Some(_) => params(&["lecture", "minutes"]),
                None => params(&["lecture"]),
            };
            presented.query = named.or(presented.query.take());
        }
        if let Some(position) = &mut self.position
            && query::names_lesson_file(&query)
        {
            position.lesson_query = params(&["lesson"]);
        }
        if let Some(attempt) = self.activity.task_mut() {
            attempt.query = params(&["task"]).or(attempt.query.take());
        }
    }
}

/// Returns the title of what the Explore view shows in place of a sandbox or an example.
fn activity_title(scene: Scene, player: &Player) -> Option<String> {
    let lang = player.lang();
    let (name, kind) = match scene.activity {
        _ if player.view() != View::Explore => return None,
        Activity::Task(attempt) => return Some(attempt.task.title.in_lang(lang).to_owned()),
        Activity::Practice(_) | Activity::Figure(_) => (player.run_name(), key!("bar.practice")),
        Activity::Challenge(_) => (
            scene.position?.lesson.title.in_lang(lang).to_owned(),
            key!("exercise.title"),
        ),
        _ if let Some(Panel::Extension(experiments::state::PANEL, _)) = player.panel() => {
            (player.run_name(), key!("experiment.title"))
        }
        Activity::Sandbox | Activity::Lesson => return None,
    };
    Some(format!("{name} · {}", t(lang, kind)))
}

fn lesson_query(position: &CoursePosition) -> Option<String> {
    match &position.lesson {
        Content::BuiltIn(_, lesson) => Some(format!("lesson={}", lesson.id)),
        Content::Loaded(_) => position.lesson_query.clone(),
    }
}

fn activity_query(activity: &Activity, position: Option<&CoursePosition>) -> Option<String> {
    match activity {
        Activity::Practice(practice) => practice.round().map(Round::query),
        Activity::Task(attempt) => match &attempt.task {
            Content::BuiltIn(_, task) => Some(format!("task={}", task.id)),
            Content::Loaded(_) => attempt.query.clone(),
        },
        Activity::Challenge(attempt) => {
            let lesson = &position?.lesson;
            let number = attempt.index() + 1;
            lesson.built_in_index()?;
            Some(format!("lesson={}&challenge={number}", lesson.id))
        }
        Activity::Sandbox | Activity::Lesson | Activity::Figure(_) => None,
    }
}
