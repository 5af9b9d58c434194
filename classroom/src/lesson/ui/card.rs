//! The lesson card, the panel beside the cluster. For each step it shows a situation and a
//! question, then the outcome and its explanation.

use quorate_app::browser::{dom, url};
use quorate_app::context::{AppContext, Button, use_app_context};
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_app::widgets::{
    inline_markup, inline_passage, non_breaking, passage, use_document_flag,
};
use quorate_content::Content;
use quorate_core::i18n::{Lang, TextKey, render, with_fallback};
use quorate_core::localized::LocalizedString;
use quorate_core::{key, msg};
use quorate_render::text_metrics::text_width;
use quorate_run::catalog;
use quorate_session::Intent;
use web_sys::Element;
use yew::platform::spawn_local;
use yew::prelude::*;

use super::exercise::{ClassifyExerciseView, ParameterExerciseView, on_click};
use super::reading::{next_button, use_is_read};
use crate::experiments;
use crate::landing::state::Page;
use crate::lecture::state::SlideIntent;
use crate::lesson::staging::Staging;
use crate::lesson::state::LearnIntent;
use crate::lesson::state::exercise::ExerciseIntent;
use crate::lesson::state::position::{Answer, CoursePosition};
use crate::lesson::state::step::CardContent;
use crate::lesson::{self, Lesson, LessonStep};
use crate::overlap::state::IntersectionIntent;
use crate::practice::PracticeTopic;
use crate::practice::state::PracticeIntent;

/// The lesson that links to the quorum intersection tutorial.
const MAJORITY_LESSON_ID: &str = "majority";
/// The lesson that links to the design of quorum systems.
const QUORUM_SYSTEMS_LESSON_ID: &str = "quorum-systems";
const EXERCISE_PAGE: &str = "exercise";
/// The longest option, in em, that fills no more than two lines of half a phone's width.
const MAX_SHORT_OPTION_WIDTH: f64 = 17.0;

#[derive(Properties, PartialEq)]
pub(crate) struct LessonCardProps {
    pub position: CoursePosition,
    /// `None` at the end of the lesson, and if the user has changed the step's run.
    pub content: Option<CardContent>,
    /// The step has a stop before the cursor.
    pub can_go_back: bool,
    /// The step has captions, and playback waits for the student to continue.
    pub is_resting: bool,
    /// Playback has moved on from the caption.
    pub is_between_stops: bool,
    /// The last event, if the student has stepped or paused between two captions.
    pub stepped_event: Option<String>,
    /// What follows the explanation.
    pub conclusion: Option<Html>,
}

#[component]
pub(crate) fn LessonCard(props: &LessonCardProps) -> Html {
    let context = &use_app_context();
    let position = &props.position;
    use_document_flag("data-question", props.content.is_some());
    use_document_flag(
        "data-awaiting-answer",
        props
            .content
            .is_some_and(|it| it != CardContent::Explanation),
    );
    use_document_flag("data-lesson-end", position.step().is_none());
    // On a phone, the student may have scrolled down to a button, and must see the picture that it changes.
    let frame = (
        position.lesson.id.clone(),
        position.step_index,
        props.content,
        position.answer,
        position.exercise.is_open,
        context.lang,
    );
    // The app may first move the focus to a button, which scrolls to that.
    use_effect_with(frame.clone(), |_| spawn_local(async { scroll_to_frame() }));
    let is_read = use_is_read(frame);
    let content = match (position.step(), props.content) {
        (Some(step), Some(CardContent::Explanation)) => explanation(step, props, is_read, context),
        (Some(step), Some(CardContent::Question)) => question(step, props, context),
        (Some(step), Some(CardContent::Caption(index))) => caption(step, index, props, context),
        (Some(_), Some(CardContent::LeadIn)) => skip_prompt(key!("learn.watch"), context),
        (Some(_), None) => changed_run_notice(context),
        (None, _) => {
            return html! { <LessonEnd key={position.lesson.id.clone()} position={position.clone()} /> };
        }
    };
    let page = match props.content {
        Some(CardContent::LeadIn) => "lead-in",
        Some(CardContent::Caption(index)) => &format!("caption {index}"),
        Some(CardContent::Question) => "question",
        Some(CardContent::Explanation) => "explanation",
        None => "changed",
    };
    card_page(position, page, content, context)
}

/// Scrolls to the top of the page, or as little below it as a question or its verdict needs.
fn scroll_to_frame() {
    let Some(page) = dom::query::<Element>(".app") else {
        return;
    };
    page.set_scroll_top(0);
    if page.scroll_height() <= page.client_height() {
        return;
    }
    if let Some(answer) = dom::query::<Element>(".lesson-card .answer") {
        answer.scroll_into_view_with_bool(false);
    } else if let Some(workspace) = dom::query::<Element>("[data-awaiting-answer] .workspace") {
        workspace.scroll_into_view();
    }
}

/// Renders `content` below the lesson's progress and title.
///
/// Each `page` of a step has elements of its own, so that the focus moves to its passage instead of staying
/// on a button that now does something else.
fn card_page(position: &CoursePosition, page: &str, content: Html, context: &AppContext) -> Html {
    let lesson = &position.lesson;
    let key = format!("{} {} {page}", lesson.id, position.step_index);
    let class = (page == EXERCISE_PAGE).then_some("with-exercise");
    html! {
        <article {key} {class} data-testid="card" data-lesson={lesson.id.clone()}
            data-step={(position.step_index + 1).to_string()}>
            // A standalone quiz from a link has the number 0 and shows no progress.
            if lesson.number > 0 {
                <div class="lesson-progress">
                    // User-defined lessons have no course number.
                    if lesson.built_in_index().is_some() {
                        <span class="eyebrow">
                            { render(
                                &msg!("learn.position", n = u32::from(lesson.number), total = lesson_count()),
                                context.lang,
                            ) }
                        </span>
                    }
                    { step_bar(lesson, position.step_index, context.lang) }
                </div>
            }
            <h1 data-testid="lesson-title">{ lesson.title.in_lang(context.lang) }</h1>
            { content }
        </article>
    }
}

/// Renders the progress through the lesson, as a button for each step.
fn step_bar(lesson: &Lesson, current: usize, lang: Lang) -> Html {
    let step = |index: usize| {
        let label = render(&msg!("learn.go_to_step", n = index as u32 + 1), lang);
        html! {
            <Button key={index} id={format!("go-to-step-{}", index + 1)} {label} pressed={index == current}
                class={classes!((index < current).then_some("done"))}
                intent={Intent::from(SlideIntent::GoToSlide(index))} />
        }
    };
    html! { <span class="steps">{ for (0..lesson.steps.len()).map(step) }</span> }
}

/// Renders what to do during playback, and a link that skips it.
fn skip_prompt(prompt: TextKey, context: &AppContext) -> Html {
    html! {
        <p class="aside">
            { inline_passage(html! {
                <>{ context.t(prompt) }<span class="sr-only">{ " " }{ context.t(key!("learn.wait")) }</span></>
            }) }{ " " }
            { context.button("learn-skip", "link", key!("learn.skip"), Intent::from(LearnIntent::Skip)) }
        </p>
    }
}

fn caption(step: &LessonStep, index: usize, props: &LessonCardProps, context: &AppContext) -> Html {
    let (caption, later) = (&step.captions[index], &step.captions[index + 1..]);
    let is_last = later.iter().all(|it| it.at >= step.question.until);
    let awaits_verdict =
        is_last && props.position.answer.is_some() && props.is_between_stops && !props.is_resting;
    let (text, lang) = with_fallback(context.lang, &caption.en, &caption.zh);
    let (text, lang) = match &props.stepped_event {
        Some(event) => (event.as_str(), context.lang),
        None => (text, lang),
    };
    let is_outdated = props.is_between_stops && props.stepped_event.is_none();
    let class = classes!("lesson-caption", is_outdated.then_some("outdated"));
    html! {
        <>
            { passage(html! { <p {class} lang={lang.tag()} data-testid="lesson-caption">{ inline_markup(text) }</p> }) }
            // A key that is pressed in the silence before the verdict would skip it unheard.
            <p class="sr-only">if awaits_verdict { { inline_passage(context.t(key!("learn.wait")).into()) } }</p>
            { caption_controls(props, context) }
        </>
    }
}

fn caption_controls(props: &LessonCardProps, context: &AppContext) -> Html {
    html! {
        <>
            { context.button("learn-next-caption", "primary large", key!("learn.next_caption"),
                Intent::from(LearnIntent::Continue)) }
            <p class="aside caption-links">
                if props.can_go_back { { back_link(context) } }
                { context.button("learn-skip", "link", key!("learn.skip_captions"), Intent::from(LearnIntent::Skip)) }
            </p>
        </>
    }
}

fn separator() -> Html {
    html! { <span class="separator" aria-hidden="true">{ "·" }</span> }
}

fn back_link(context: &AppContext) -> Html {
    let back = Intent::from(LearnIntent::Back);
    context.button("learn-back", "link", key!("learn.previous_caption"), back)
}

fn question(step: &LessonStep, props: &LessonCardProps, context: &AppContext) -> Html {
    let answer = props.position.answer;
    let lang = context.lang;
    let text = html! {
        <>
            <p data-testid="lesson-card">{ inline_markup(step.card.in_lang(lang)) }</p>
            <h2 class="question" data-testid="lesson-question">{ non_breaking(step.question.prompt.in_lang(lang)) }</h2>
        </>
    };
    html! {
        <>
            { passage(text) }
            { options(step, answer, lang) }
            if answer.is_none() {
                <p class="aside">
                    if props.can_go_back { { back_link(context) }{ separator() } }
                    <span>{ context.t(key!("learn.waiting_for_guess")) }{ " " }</span>
                    { context.button("learn-reveal", "link", key!("learn.reveal"), Intent::from(LearnIntent::Reveal)) }
                </p>
            } else if props.is_resting {
                { caption_controls(props, context) }
            } else {
                { skip_prompt(key!("learn.after_guess"), context) }
            }
        </>
    }
}

/// Renders the answer buttons, marking the chosen one.
pub(crate) fn options(step: &LessonStep, answer: Option<Answer>, lang: Lang) -> Html {
    let option = |(index, choice): (usize, &lesson::QuizOption)| {
        let guessed = answer == Some(Answer::Guessed(index));
        html! {
            <Button key={index} id={format!("option-{}", index + 1)} class="option"
                intent={Intent::from(LearnIntent::Guess(index))} disabled={answer.is_some()} pressed={guessed}>
                // Spoken, the key would run into an option that starts with a number.
                <kbd aria-hidden="true">{ index + 1 }</kbd><span>{ non_breaking(choice.text.in_lang(lang)) }</span>
            </Button>
        }
    };
    let options = &step.question.options;
    let is_short = |option: &lesson::QuizOption| {
        text_width(option.text.in_lang(lang), 1.0) <= MAX_SHORT_OPTION_WIDTH
    };
    let class = classes!("options", options.iter().all(is_short).then_some("short"));
    html! { <div {class}>{ for options.iter().enumerate().map(option) }</div> }
}

fn explanation(
    step: &LessonStep,
    props: &LessonCardProps,
    is_read: UseStateHandle<bool>,
    context: &AppContext,
) -> Html {
    let position = &props.position;
    let lang = context.lang;
    let next = match position.lesson.steps.get(position.step_index + 1) {
        None => key!("learn.finish"),
        Some(next) if Staging::in_lesson(&position.lesson, next).opens_with_question() => {
            key!("learn.next_question")
        }
        Some(_) => key!("learn.next"),
    };
    let verdict = html! {
        <>
            { outcome(step, position.answer, context) }
            <div class="lesson-section" hidden={step.question.outcome.is_empty()}>
                <h3>{ context.t(key!("learn.happened")) }</h3>
                <p data-testid="lesson-outcome">{ inline_markup(step.question.outcome.in_lang(lang)) }</p>
            </div>
            <div class="lesson-section" hidden={step.question.explanation.is_empty()}>
                <h3>{ context.t(key!("learn.explanation")) }</h3>
                <p>{ inline_markup(step.question.explanation.in_lang(lang)) }</p>
            </div>
        </>
    };
    html! {
        <>
            <h2 class="question">{ non_breaking(step.question.prompt.in_lang(lang)) }</h2>
            { passage(verdict) }
            { props.conclusion.clone() }
            { next_button(next, is_read, context) }
            <div class="aside middle">
                { context.t(key!("learn.or")) }{ " " }
                <Button id="learn-explore" class="link" intent={Intent::from(LearnIntent::TryRun)}
                    hint={context.t(key!("learn.free_play.hint"))}>
                    { context.t(key!("learn.free_play")) }
                </Button>
                if let Some(experiment) = step.experiment() {
                    { separator() }
                    <Button id="learn-experiment" class="link"
                        intent={Intent::Panel(Some(experiments::state::panel(experiment)))}>
                        { context.t(key!("learn.open_experiment")) }
                    </Button>
                }
                { example_link(step, context) }
            </div>
        </>
    }
}

/// Renders a link to the step's related example, if it has one.
fn example_link(step: &LessonStep, context: &AppContext) -> Option<Html> {
    let id = step.example.as_deref()?;
    let example = catalog::available().find(|example| example.id == id)?;
    let title = example.file().title?.in_lang(context.lang).to_owned();
    Some(html! {
        <div>
            <Button id="learn-example" class="link" intent={Intent::OpenPreset(example.id)}
                hint={context.t(key!("learn.free_play.hint"))}>
                { render(&msg!("learn.open_example", title = title.as_str()), context.lang) }
            </Button>
        </div>
    })
}

/// Renders the correct answer, and the learner's guess if it was wrong. Only a correct guess
/// earns a check mark.
pub(crate) fn outcome(step: &LessonStep, answer: Option<Answer>, context: &AppContext) -> Html {
    let lang = context.lang;
    let correct = step
        .question
        .options
        .iter()
        .position(|option| option.correct);
    let guess = match answer {
        Some(Answer::Guessed(index)) => Some(index),
        _ => None,
    };
    let wrong_guess = guess
        .filter(|index| Some(*index) != correct)
        .and_then(|index| step.question.options.get(index));
    let correct = correct.and_then(|index| step.question.options.get(index));
    let is_right = guess.is_some() && wrong_guess.is_none();
    let answer_label = if is_right {
        key!("learn.correct")
    } else {
        key!("learn.answer")
    };
    html! {
        <>
            if let Some(option) = wrong_guess {
                <p class="option wrong-guess" id="lesson-wrong-guess" data-testid="lesson-wrong-guess">
                    { verdict_label(key!("learn.incorrect"), context) }
                    { outline_icon(Icon::Close) }<span>{ non_breaking(option.text.in_lang(lang)) }</span>
                </p>
            }
            if let Some(option) = correct {
                <p class={classes!("option", "answer", is_right.then_some("correct"))} id="lesson-answer"
                    data-testid="lesson-answer">
                    { verdict_label(answer_label, context) }
                    if is_right { { outline_icon(Icon::Check) } }
                    <span>{ non_breaking(option.text.in_lang(lang)) }</span>
                </p>
            }
        </>
    }
}

/// Renders a label that is read before its option, and shown after it.
fn verdict_label(label: TextKey, context: &AppContext) -> Html {
    html! { <small>{ context.t(label) }<span class="sr-only">{ ":" }</span></small> }
}

#[derive(Properties, PartialEq)]
struct LessonEndProps {
    position: CoursePosition,
}

/// The page after the last step: exercises, real-world uses and the next lesson.
#[component]
fn LessonEnd(props: &LessonEndProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let answers = &props.position.exercise;
    let lesson = &props.position.lesson;
    let leads_to_overview = lesson.next.is_none() && props.position.next().is_none();
    let is_last =
        leads_to_overview && lesson.built_in_index().is_some() && !props.position.is_standalone;
    // Until an exercise is solved, its own button is the filled one.
    let is_unsolved = answers.is_open && !answers.solves(lesson);
    let class = classes!("large", (!is_unsolved).then_some("primary"));
    let next_button = match &lesson.next {
        // A user-defined lesson names its successor explicitly.
        Some(next_url) => {
            let query = format!("?lesson={}", js_sys::encode_uri_component(next_url));
            let onclick = move |_: MouseEvent| url::navigate(&query);
            html! {
                <button type="button" data-testid="learn-next" {class} {onclick}>
                    { context.t(key!("learn.next_custom_lesson")) }
                </button>
            }
        }
        None => html! {
            <Button id="learn-next" {class} intent={Intent::from(LearnIntent::Next)}>
                { next_label(&props.position, lang) }
            </Button>
        },
    };
    if answers.is_open {
        let content = html! {
            <>
                { lesson.parameter_exercise.as_ref().map(|exercise| html! {
                    <ParameterExerciseView exercise={exercise.clone()} answers={answers.clone()} />
                }) }
                { lesson.classify_exercise.as_ref().map(|exercise| html! {
                    <ClassifyExerciseView exercise={exercise.clone()} answers={answers.clone()} />
                }) }
                { next_button }
            </>
        };
        return card_page(&props.position, EXERCISE_PAGE, content, &context);
    }
    let exercise_intro = |text: &LocalizedString, start_button: Html| {
        html! {
            <div class="lesson-section">
                <h3>{ context.t(key!("exercise.title")) }</h3>
                <p>{ inline_markup(text.in_lang(lang)) }</p>
                { start_button }
            </div>
        }
    };
    let start_challenge = html! {
        <Button id="exercise-start" class="outline" intent={Intent::from(LearnIntent::StartChallenge(0))}>
            { context.t(key!("exercise.begin")) }
        </Button>
    };
    let start_exercise = || {
        let onclick = on_click(&context, ExerciseIntent::Open);
        html! {
            <button type="button" class="outline" data-testid="exercise-start" {onclick}>
                { context.t(key!("exercise.begin")) }
            </button>
        }
    };
    let exercises = html! {
        <>
            <p>{ context.t(if is_last { key!("learn.course_end") } else { key!("learn.end") }) }</p>
            { lesson.challenge.as_ref().map(|exercise| exercise_intro(&exercise.text, start_challenge)) }
            { lesson.parameter_exercise.as_ref().map(|exercise| exercise_intro(&exercise.text, start_exercise())) }
            { lesson.classify_exercise.as_ref().map(|exercise| exercise_intro(&exercise.text, start_exercise())) }
        </>
    };
    let content = html! {
        <>
            { passage(exercises) }
            { practiced_lesson_id(lesson).map(|id| html! {
                <Button id="learn-practice" class="outline"
                    intent={Intent::from(PracticeIntent::ReviewLesson(id))}
                    hint={context.t(key!("play.description"))}>
                    { context.t(key!("play.start")) }
                </Button>
            }) }
            { lesson.real_world_uses.as_ref().map(|systems| html! {
                <><h3>{ context.t(key!("learn.used_in")) }</h3><p>{ inline_markup(systems.in_lang(lang)) }</p></>
            }) }
            if lesson.id == MAJORITY_LESSON_ID {
                <Button id="learn-intersection" class="outline" intent={Intent::from(IntersectionIntent::OpenTutorial)}>
                    { context.t(key!("intersection.why_three")) }
                </Button>
            }
            if lesson.id == QUORUM_SYSTEMS_LESSON_ID {
                <Button id="learn-design" class="outline" intent={Intent::from(IntersectionIntent::OpenDesign)}>
                    { context.t(key!("intersection.rules.heading")) }
                </Button>
            }
            { next_button }
            if !leads_to_overview {
                <p class="aside middle">
                    { context.t(key!("learn.or")) }{ " " }
                    <Button id="learn-library" class="link" intent={Intent::from(Page::Learn)}>
                        { context.t(key!("learn.all")) }
                    </Button>
                </p>
            }
        </>
    };
    card_page(&props.position, "end", content, &context)
}

/// Returns the id of a built-in lesson that has a round of "Be a node".
fn practiced_lesson_id(lesson: &Content<Lesson>) -> Option<&'static str> {
    let id = &lesson::all()[lesson.built_in_index()?].id;
    PracticeTopic::for_lesson(id).map(|_| id.as_str())
}

/// Says where [`LearnIntent::Next`] leads from the end of a lesson.
fn next_label(end: &CoursePosition, lang: Lang) -> String {
    let label = match end.next() {
        Some(next) => msg!("learn.next_lesson", title = next.lesson.title.in_lang(lang)),
        None if end.exercise.is_from_practice => msg!("exercise.to_practice"),
        None => msg!("learn.overview"),
    };
    render(&label, lang)
}

/// Offers to return to the lesson after the learner has changed the run.
fn changed_run_notice(context: &AppContext) -> Html {
    html! {
        <>
            { passage(html! { <p>{ context.t(key!("learn.run_modified")) }</p> }) }
            <Button id="learn-return" class="primary large" intent={Intent::from(LearnIntent::Return)}>
                { context.t(key!("learn.return")) }
            </Button>
            <p class="aside middle">
                { context.t(key!("learn.or")) }{ " " }
                <Button id="learn-explore" class="link" intent={Intent::from(LearnIntent::TryRun)}>
                    { context.t(key!("learn.continue")) }
                </Button>
            </p>
        </>
    }
}

/// Returns the number of lessons in the course, including planned ones.
fn lesson_count() -> u32 {
    (crate::lesson::all().len() + crate::lesson::planned().len()) as u32
}
