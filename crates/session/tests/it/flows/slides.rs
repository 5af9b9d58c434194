//! Putting runs on slides, as embedded pages controlled by a clicker and as exported images.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_course::lecture;
use quorate_render::export::options::What;
use quorate_render::export::{Format, Options, export};
use quorate_session::Modal;
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareIntent;
use quorate_session::share::embed::{Frame, Wish};
use quorate_session::{Effect, Intent, LearnIntent, Tool};

use crate::flows::user::{Visitor, Way, asked};

/// Copies the embed code and opens its link as an embedded page. Returns that page and the code.
fn on_slide(author: &mut Visitor) -> (Visitor, String) {
    author.wants(Intent::Use(Tool::Share));
    author.wants(Intent::Share(ShareIntent::CopyFrame));
    let Some(Effect::Copy { link, text }) = author.effects.pop() else {
        panic!("nothing was copied");
    };
    let way = Way {
        link: Some(&link),
        embedded: Some(Frame { takes_keys: true }),
        ..Way::default()
    };
    (way.comes(), text)
}

#[test]
fn a_question_on_a_slide_waits_for_the_clicker() {
    let mut author = asked(&[("lesson", "split")]);
    author.waits("the question", |session| session.lesson().is_asking());
    let asked_at = author.at();
    let (mut slide, code) = on_slide(&mut author);
    let name = author.session.run_name();
    assert!(
        code.contains(&format!("title=\"Quorate: {name}\"")),
        "{code}"
    );
    assert_ne!(
        name, "Majority vote",
        "the run should be named after its lesson"
    );
    assert_eq!(slide.session.run_name(), name);
    assert_eq!(slide.at(), asked_at);
    assert!(slide.session.lesson().is_asking());
    slide.presses(&["PageDown"]);
    slide.waits("the answer", |session| session.stage().learning.seen);
    assert!(slide.at() > asked_at);
    slide.presses(&["PageUp"]);
    assert_eq!(slide.at(), asked_at);
    assert!(slide.session.lesson().is_asking());
    slide.presses(&["PageDown"]);
    slide.waits("the answer again", |session| session.stage().learning.seen);
    slide
        .session
        .grant(Wish::ToStart)
        .expect("the command should succeed");
    assert_eq!(slide.at(), Micros::ZERO);
    assert_eq!(slide.session.stage().learning.answer, None);
}

#[test]
fn a_moment_of_a_lecture_takes_its_words_to_a_slide() {
    let mut author = asked(&[("lecture", "quorums")]);
    let moment = &lecture::ready_made().moments[0];
    let card = &moment
        .beat
        .beat()
        .expect("the slide has a lesson step")
        .card;
    let (slide, code) = on_slide(&mut author);
    assert!(code.contains(&card.en), "{code}");
    assert_eq!(slide.session.run_name(), card.en);
    assert_eq!(
        slide.session.narration().caption().as_ref(),
        moment.captions.first()
    );
}

#[test]
fn pictures_answer_no_question_that_is_open() {
    let mut visitor = asked(&[("lesson", "split")]);
    visitor.waits("the question", |session| session.lesson().is_asking());
    let picture = |visitor: &Visitor, asks| {
        let run = visitor.session.stage().run();
        let options = Options {
            asks,
            ..Options::all(run, Lang::En)
        };
        export(run, Format::Stage, options)
    };
    let hidden = picture(&visitor, visitor.session.lesson().asks_at());
    assert!(hidden.contains("Your guess first."), "{hidden}");
    assert!(!hidden.contains("cannot"), "{hidden}");
    assert!(
        picture(&visitor, None).contains("cannot"),
        "the unrestricted export should show the answer"
    );
    // An animation has its stops, but their captions are blank until the question is answered.
    let stops = visitor.session.narration().film_captions();
    assert!(stops.len() > 1 && stops.iter().all(|stop| stop.en.is_empty()));
    visitor.learns(LearnIntent::Tell);
    visitor.waits("the answer", |session| session.stage().learning.seen);
    assert_eq!(visitor.session.lesson().asks_at(), None);
    let told = visitor.session.narration().film_captions();
    assert!(told.iter().all(|stop| !stop.en.is_empty()));
    let late = told.iter().filter(|stop| stop.at > visitor.at()).count();
    assert!(late < told.len(), "{told:?}");
}

#[test]
fn picture_export_opens_while_a_question_is_unanswered() {
    let mut user = asked(&[("lesson", "split")]);
    user.wants(Intent::Files(FilesIntent::Make(What::Stage)));
    assert!(*user.session.modal() == Modal::Files);

    // Opening the dialog paused the run.
    user.wants(Intent::Files(FilesIntent::Close));
    user.wants(Intent::Play(true));
    user.waits("the question", |session| session.lesson().is_asking());
    let asked_at = user.at();
    user.wants(Intent::Files(FilesIntent::Make(What::Film)));
    assert_eq!(user.at(), asked_at);
}
