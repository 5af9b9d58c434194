//! Searches everything: features, lessons, lectures, articles, runs, real systems and tasks. Every entry is
//! matched in both languages, whichever the interface uses.

mod keywords;
mod query;
mod terms;

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::localized::LocalizedString;
use quorate_core::{key, msg};
use quorate_grader::task::{self, Task};
use quorate_session::Intent;
use quorate_session::active_run::presets::{Preset, PresetGroup, Presets};
use quorate_session::active_run::sandbox;

use super::state::LibraryIntent;
use crate::articles::{self, ARTICLES, Article, Row};
use crate::homework::state::task::TaskIntent;
use crate::landing::state::{OpenPage, Page};
use crate::lecture::built_in::{self, BuiltInLecture};
use crate::lesson::state::LearnIntent;
use crate::lesson::{self, Lesson, StepIndex};
use crate::systems::{RealSystem, SYSTEMS, USE_CASES};
pub use keywords::Feature;
use query::Query;

/// Something that a search can find.
pub enum Entry<'a> {
    Feature(Feature),
    /// A lesson, and the step at which it opens.
    Lesson(StepIndex, &'static Lesson),
    Lecture(&'static BuiltInLecture),
    Article(&'static Article),
    /// A preset, and the group of its protocol.
    Run(&'a PresetGroup, &'a Preset),
    System(&'static RealSystem),
    UseCase(&'static RealSystem),
    Row(&'static Article, &'static Row),
    /// A task, with its index among the built-in ones.
    Task(usize, &'static Task),
}

/// Returns the entries that match `query`, best first. Equal matches are in the order of [`Entry`]'s
/// variants. The rows of the articles come last, since they are claims that may be false. An empty query finds
/// nothing.
pub fn search<'a>(presets: &'a Presets, query: &str) -> Vec<Entry<'a>> {
    let lessons: String = lesson::all().iter().map(Lesson::search_text).collect();
    let query = Query::new(query, &lessons);
    if query.is_empty() {
        return Vec::new();
    }
    let runs = presets.groups.iter().flat_map(|group| {
        let presets = group.defaults.iter().chain(&group.scenarios);
        // A textbook figure has several states, which one feature stands for.
        let runs = presets.filter(|preset| !sandbox::is_given_state(&preset.scenario));
        runs.map(move |preset| Entry::Run(group, preset))
    });
    let entries = keywords::features()
        .into_iter()
        .map(Entry::Feature)
        .chain(lesson::all().iter().enumerate().map(|(index, lesson)| {
            Entry::Lesson(
                StepIndex {
                    lesson: index,
                    step: 0,
                },
                lesson,
            )
        }))
        .chain(built_in::all().iter().map(Entry::Lecture))
        .chain(ARTICLES.iter().map(Entry::Article))
        .chain(runs)
        .chain(SYSTEMS.iter().map(Entry::System))
        .chain(USE_CASES.iter().map(Entry::UseCase))
        .chain(articles::rows().map(|(article, row)| Entry::Row(article, row)))
        .chain(
            task::all()
                .iter()
                .enumerate()
                .map(|(index, task)| Entry::Task(index, task)),
        );
    let mut found = query.select(entries, Entry::searchable_text);
    found.sort_by_key(|entry| entry.claim().is_some());
    for entry in &mut found {
        if let Entry::Lesson(index, lesson) = entry {
            index.step = matching_step(lesson, &query);
        }
    }
    found
}

/// Returns the index of the step that matches best, unless the lesson is on the subject from its start.
fn matching_step(lesson: &Lesson, query: &Query) -> usize {
    let found = query.select(0..lesson.steps.len(), |&index| {
        let title = (index == 0).then(|| both_languages(&lesson.title));
        (title.unwrap_or_default(), lesson.steps[index].search_text())
    });
    let best = found.first().filter(|_| !found.contains(&0));
    best.copied().unwrap_or_default()
}

impl Entry<'_> {
    /// Returns an identifier that is unique among all entries.
    pub fn id(&self) -> String {
        match self {
            Entry::Feature(feature) => format!("feature-{}", feature.id),
            Entry::Lesson(_, lesson) => format!("lesson-{}", lesson.id),
            Entry::Lecture(built_in) => format!("lecture-{}", built_in.id),
            Entry::Article(article) => format!("article-{}", article.number),
            Entry::Run(_, preset) => format!("preset-{}", preset.id),
            Entry::Row(_, row) => format!("row-{}", row.id),
            Entry::System(system) | Entry::UseCase(system) => format!("system-{}", system.id),
            Entry::Task(_, task) => format!("task-{}", task.id),
        }
    }

    pub fn title(&self, lang: Lang) -> &str {
        let title = match self {
            Entry::Feature(feature) => return t(lang, feature.name),
            Entry::Lesson(_, lesson) => &lesson.title,
            Entry::Lecture(built_in) => &built_in.lecture.title,
            Entry::Article(article) => &article.title,
            Entry::Run(_, preset) => &preset.name,
            Entry::Row(_, row) => &row.text,
            Entry::System(system) | Entry::UseCase(system) => &system.name,
            Entry::Task(_, task) => &task.title,
        };
        title.in_lang(lang)
    }

    /// Returns the row of an article whose text is the title. That text may be false, so it must be
    /// shown with the row's verdict.
    pub fn claim(&self) -> Option<&'static Row> {
        match *self {
            Entry::Row(_, row) => Some(row),
            _ => None,
        }
    }

    /// Says what kind of thing the entry is, or where it is from.
    pub fn kind(&self, lang: Lang) -> String {
        let kind = match self {
            Entry::Feature(_) => key!("library.kind.feature").into(),
            Entry::Lesson(index, lesson) => match (u32::from(lesson.number), index.step as u32) {
                (n, 0) => msg!("library.kind.lesson", n = n),
                (n, step) => msg!("library.kind.step", n = n, step = step + 1),
            },
            Entry::Lecture(_) => key!("library.kind.lecture").into(),
            Entry::Article(article) | Entry::Row(article, _) => {
                msg!("library.article", n = u32::from(article.number))
            }
            Entry::Run(group, _) => group.name.into(),
            Entry::System(_) => key!("library.kind.system").into(),
            Entry::UseCase(_) => key!("library.kind.use").into(),
            Entry::Task(..) => key!("library.kind.task").into(),
        };
        render(&kind, lang)
    }

    /// Returns the intent that opens the entry.
    pub fn intent(&self) -> Intent {
        match *self {
            Entry::Feature(ref feature) => feature.intent.clone(),
            Entry::Lesson(step, _) => LearnIntent::GoTo(step).into(),
            // Its card offers the choice of a length.
            Entry::Lecture(built_in) => Intent::from(OpenPage {
                page: Page::Teach,
                target: Some(built_in.id),
            }),
            Entry::Article(article) => Page::Article(article.number).into(),
            Entry::Run(_, preset) => Intent::OpenPreset(preset.id),
            Entry::Row(article, row) => Intent::from(OpenPage {
                page: Page::Article(article.number),
                target: Some(&row.id),
            }),
            Entry::System(system) | Entry::UseCase(system) if system.has_run() => {
                LibraryIntent::OpenSystem(system).into()
            }
            Entry::System(system) | Entry::UseCase(system) => Intent::from(OpenPage {
                page: Page::Examples,
                target: Some(&system.id),
            }),
            Entry::Task(index, _) => TaskIntent::Start(index).into(),
        }
    }

    /// Returns the text in which a match ranks first, and the rest of the text.
    fn searchable_text(&self) -> (String, String) {
        match self {
            Entry::Feature(feature) => (translations(feature.name), feature.keywords.to_owned()),
            Entry::Lesson(_, lesson) => {
                let topics = [&lesson.title, &lesson.objective].map(both_languages);
                (topics.join(" "), lesson.search_text())
            }
            Entry::Lecture(BuiltInLecture { lecture, .. }) => {
                let headings = lecture
                    .slides
                    .iter()
                    .map(|slide| both_languages(&slide.heading));
                let kind = translations(key!("library.kind.lecture"));
                let text: Vec<String> = headings.chain([kind]).collect();
                (both_languages(&lecture.title), text.join(" "))
            }
            Entry::Article(article) => (article.search_title(), article.search_text()),
            Entry::Run(group, preset) => {
                let is_default = group.defaults.iter().any(|default| default.id == preset.id);
                let name = both_languages(&preset.name);
                let protocol = translations(group.name);
                let description = both_languages(&preset.description);
                // A protocol's own name and terms lead to its plain runs, not to each of its failures.
                if is_default {
                    (
                        format!("{name} {protocol}"),
                        format!("{description} {}", group.keywords),
                    )
                } else {
                    (name, format!("{description} {protocol}"))
                }
            }
            Entry::Row(_, row) => (row.search_title().to_owned(), row.search_text()),
            Entry::System(system) | Entry::UseCase(system) => {
                (both_languages(&system.name), system.search_text())
            }
            Entry::Task(_, task) => (both_languages(&task.title), both_languages(&task.text)),
        }
    }
}

fn both_languages(text: &LocalizedString) -> String {
    format!("{} {}", text.en, text.zh)
}

fn translations(key: TextKey) -> String {
    Lang::ALL.map(|lang| t(lang, key)).join(" ")
}
