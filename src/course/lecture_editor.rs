//! The lecture editor: the slide list and a form for the selected slide.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, either, render};
use quorate_core::ids::Micros;
use quorate_core::localized::{Say, Words};
use quorate_core::{key, say};
use quorate_course::lecture::{Lecture, Moment, Shows};
use quorate_course::lesson::validate::{CARD_MAX, LINE_MAX, NOTES_MAX};
use quorate_course::lesson::{Beat, Choice};
use quorate_session::Intent;
use quorate_session::course::lecture_store::{Change, LectureIntent, put};
use quorate_session::files::FilesIntent;
use quorate_sim::scenario::file::Caption;
use quorate_sim::scenario::quiz::OPTIONS_MAX;
use yew::prelude::*;

use super::{called, name_of};
use crate::context::{Button, Page, use_page};
use crate::dialogs::help::Dialog;
use crate::widgets::icons::{Sign, sign};
use crate::widgets::number_field::NumberField;
use crate::widgets::rich;

#[derive(Properties, PartialEq)]
pub struct DeskProps {
    pub open: bool,
    pub lecture: Option<Rc<Lecture>>,
    /// Index of the selected slide.
    pub moment: usize,
    pub can_undo: bool,
    /// The lecture could not be saved to browser storage.
    pub only_here: bool,
    /// Why the last file failed to load.
    pub refused: Option<Say>,
}

/// The editor dialog. It is a component so that text being typed survives re-renders of the parent.
#[component]
pub fn Desk(props: &DeskProps) -> Html {
    let (page, open) = (&use_page(), props.open);
    let lecture = props.lecture.as_ref().filter(|_| open);
    let moments = lecture.map_or(0, |lecture| lecture.moments.len());
    html! {
        <Dialog id="lecture-sheet" {open} title={page.t(key!("lecture.title"))} closes={Intent::Lecture(LectureIntent::Open(false))}>
            if open {
                <div class="desk">
                    { lecture.filter(|_| moments > 0).map(|lecture| put_together(lecture, props.moment.min(moments - 1), page)) }
                    if moments == 0 {
                        <div class="desk-empty" data-testid="lecture-empty">
                            <p>{ rich(page.t(key!("lecture.empty"))) }</p>
                            { button(page, "lecture-keep", key!("lecture.keep_now"), LectureIntent::Keep, "primary large") }
                            { button(page, "lecture-ready-made", key!("lecture.ready_made"), LectureIntent::Change(Change::ReadyMade), "large") }
                        </div>
                    }
                    { props.refused.as_ref().map(|why| html! {
                        <p class="files-refused" role="alert" data-testid="lecture-refused">{ render(&say!("file.refused", why = why.clone()), page.lang) }</p>
                    }) }
                    <footer>
                        if props.can_undo {
                            { button(page, "lecture-undo", key!("transport.undo"), LectureIntent::Change(Change::Undo), "") }
                        }
                        <span class="soft" role="status">{ page.t(if props.only_here { key!("lecture.only_here") } else { key!("lecture.kept_here") }) }</span>
                        <span class="push" />
                        <Button id="lecture-open-file" wants={Intent::Files(FilesIntent::Choose)}>{ page.t(key!("lecture.open_file")) }</Button>
                        if moments > 0 {
                            { button(page, "lecture-save", key!("lecture.save"), LectureIntent::Save, "") }
                            { button(page, "lecture-new", key!("lecture.new"), LectureIntent::Change(Change::New), "") }
                            { button(page, "lecture-delete", key!("lecture.delete"), LectureIntent::Change(Change::Delete), "quiet") }
                        }
                    </footer>
                </div>
            }
        </Dialog>
    }
}

fn button(
    page: &Page,
    id: &'static str,
    words: TextKey,
    wants: LectureIntent,
    class: &'static str,
) -> Html {
    html! { <Button {id} {class} wants={Intent::Lecture(wants)}>{ page.t(words) }</Button> }
}

fn put_together(lecture: &Rc<Lecture>, open: usize, page: &Page) -> Html {
    let lang = page.lang;
    let on_title = {
        let page = page.clone();
        move |event: Event| {
            let title = Change::Title(lang, typed(&event));
            page.want(Intent::Lecture(LectureIntent::Change(title)));
        }
    };
    let on_closing = {
        let page = page.clone();
        move |event: Event| {
            let closing = Change::Closing(lang, typed(&event));
            page.want(Intent::Lecture(LectureIntent::Change(closing)));
        }
    };
    let closing = lecture.closing.iter().map(|words| words.in_lang(lang));
    let closing = closing.collect::<Vec<_>>().join("\n");
    let last = lecture.moments.len() - 1;
    let row = |(at, moment): (usize, &Moment)| {
        let change = |change| Intent::Lecture(LectureIntent::Change(change));
        let name = called(moment, lang);
        let here = at == open;
        html! {
            <li key={at} class={here.then_some("here")}>
                <Button id={format!("own-{}", at + 1)} class="lesson" wants={change(Change::Look(at))} pressed={here}>
                    <i>{ at + 1 }</i><span>{ name }</span>
                </Button>
                if here {
                    <Button id="own-up" class="quiet square" wants={change(Change::Up(at))} disabled={at == 0} label={page.t(key!("lecture.up"))}>{ sign(Sign::Up) }</Button>
                    <Button id="own-down" class="quiet square" wants={change(Change::Down(at))} disabled={at == last} label={page.t(key!("lecture.down"))}>{ sign(Sign::Down) }</Button>
                    <Button id="own-remove" class="quiet square" wants={change(Change::Remove(at))} label={page.t(key!("lecture.remove"))}>{ sign(Sign::Close) }</Button>
                }
            </li>
        }
    };
    let form = Form {
        page: page.clone(),
        at: open,
        moment: lecture.moments[open].clone(),
    };
    html! {
        <>
            <div class="desk-head">
                <input type="text" data-testid="lecture-name" aria-label={page.t(key!("lecture.name"))} maxlength={LINE_MAX.to_string()}
                    value={lecture.title.in_lang(lang).to_owned()} onchange={on_title} />
                <Button id="lecture-present" class="primary large" wants={Intent::Lecture(LectureIntent::Present(0))}>
                    { sign(Sign::Present) }{ page.t(key!("bar.present")) }
                </Button>
            </div>
            <div class="desk-moments">
                <ol>{ for lecture.moments.iter().enumerate().map(row) }</ol>
                { button(page, "lecture-keep", key!("lecture.keep_now"), LectureIntent::Keep, "") }
                <label class="desk-field">{ page.t(key!("lecture.closing")) }
                    <textarea rows="3" data-testid="lecture-closing" value={closing} onchange={on_closing} />
                </label>
            </div>
            <section class="desk-form" key={open} aria-label={render(&say!("speaker.moment", n = (open + 1) as u32, of = (last + 1) as u32), lang)}>
                { form.draw() }
            </section>
        </>
    }
}

/// The form for the selected slide.
struct Form {
    page: Page,
    at: usize,
    moment: Moment,
}

impl Form {
    fn draw(&self) -> Html {
        let minutes =
            self.change(|moment, minutes| moment.minutes = Some(minutes).filter(|n| *n > 0));
        let notes = self.moment.notes().cloned().unwrap_or_default();
        let if_asked = self.moment.if_asked.clone().unwrap_or_default();
        let lang = self.page.lang;
        html! {
            <>
                { match &self.moment.beat {
                    Shows::Own(beat) => html! { <>{ self.own(beat) }{ self.stops() }</> },
                    Shows::Lesson(place) => html! {
                        <p>{ place.beat().map(|beat| beat.ask.in_lang(lang)) }{ " " }<span class="soft">{ self.page.t(key!("lecture.of_lesson")) }</span></p>
                    },
                } }
                { self.lines("own-notes", key!("lecture.notes"), &notes, move |moment, text| {
                    let mut words = moment.notes().cloned().unwrap_or_default();
                    put(&mut words, lang, text);
                    moment.notes = Some(words);
                }) }
                { self.lines("own-if-asked", key!("lecture.if_asked"), &if_asked, move |moment, text| {
                    put(moment.if_asked.get_or_insert_default(), lang, text);
                }) }
                <div class="desk-numbers">
                    { self.times() }
                    <NumberField id="own-minutes" label={self.page.t(key!("lecture.minutes"))} min={0} max={90}
                        value={self.moment.minutes.unwrap_or(0)} on_change={minutes} />
                </div>
                { button(&self.page, "own-present", key!("lecture.from_here"), LectureIntent::Present(self.at), "") }
            </>
        }
    }

    /// Renders the fields of a user-defined step: card text, question and options.
    fn own(&self, beat: &Beat) -> Html {
        let lang = self.page.lang;
        let name = |words: &Words, text: &str| words.is_empty().then(|| text.to_owned());
        let run = name_of(
            &Beat {
                ask: Words::default(),
                ..beat.clone()
            },
            lang,
        );
        html! {
            <>
                { self.line("own-card", key!("lecture.card"), &beat.card, name(&beat.card, &run), CARD_MAX, move |beat, text| put(&mut beat.card, lang, text)) }
                { self.line("own-ask", key!("lecture.ask"), &beat.ask, None, LINE_MAX, move |beat, text| put(&mut beat.ask, lang, text)) }
                <fieldset class="desk-options">
                    <legend>{ self.page.t(key!("lecture.options")) }</legend>
                    { for (0..OPTIONS_MAX).map(|at| self.option(beat, at)) }
                </fieldset>
            </>
        }
    }

    fn option(&self, beat: &Beat, at: usize) -> Html {
        let lang = self.page.lang;
        let letter = char::from(b'A' + at as u8).to_string();
        let option = beat.options.get(at);
        let on_text = self.change_beat(move |beat, event: Event| {
            let text = typed(&event);
            match beat.options.get_mut(at) {
                Some(_) if text.trim().is_empty() => drop(beat.options.remove(at)),
                Some(option) => put(&mut option.text, lang, text),
                None if text.trim().is_empty() => {}
                None => {
                    let mut words = Words::default();
                    put(&mut words, lang, text);
                    beat.options.push(Choice {
                        text: words,
                        right: false,
                        holds: None,
                    });
                }
            }
        });
        let on_right = self.change_beat(move |beat, _: MouseEvent| {
            for (number, option) in beat.options.iter_mut().enumerate() {
                option.right = number == at && !option.right;
            }
        });
        let right = option.is_some_and(|option| option.right);
        html! {
            <div key={at} class="desk-option">
                <input type="text" data-testid={format!("own-option-{}", at + 1)} aria-label={letter.clone()} placeholder={letter} maxlength={LINE_MAX.to_string()}
                    value={option.map_or("", |option| option.text.in_lang(lang)).to_owned()} onchange={on_text} />
                <button type="button" class="small" data-testid={format!("own-right-{}", at + 1)} hidden={option.is_none()}
                    aria-pressed={right.to_string()} onclick={on_right}>{ self.page.t(key!("lecture.right")) }</button>
            </div>
        }
    }

    /// Renders the timed captions at which playback pauses.
    fn stops(&self) -> Html {
        let lang = self.page.lang;
        let row = |(at, caption): (usize, &Caption)| {
            let on_time = self.change(move |moment, ms: u32| {
                moment.captions[at].at = Micros::from_millis(ms.into());
                moment.captions.sort_by_key(|caption| caption.at);
            });
            let on_text = self.change(move |moment, event: Event| {
                let caption = &mut moment.captions[at];
                let words = match lang {
                    Lang::En => &mut caption.en,
                    Lang::Zh => &mut caption.zh,
                };
                *words = typed(&event).replace('\n', " ");
                if caption.en.is_empty() && caption.zh.is_empty() {
                    moment.captions.remove(at);
                }
            });
            let on_drop =
                self.change(move |moment, _: MouseEvent| drop(moment.captions.remove(at)));
            let text = either(lang, &caption.en, &caption.zh).0.to_owned();
            html! {
                <li key={format!("{} {text}", caption.at.0)}>
                    <NumberField id={format!("own-stop-{}-at", at + 1)} label={self.page.t(key!("lecture.stop_at"))} unit="ms" min={0} max={LATEST} step={50}
                        value={ms(caption.at)} on_change={on_time} />
                    <textarea rows="2" data-testid={format!("own-stop-{}", at + 1)} aria-label={self.page.t(key!("lecture.stop"))} maxlength={CARD_MAX.to_string()}
                        value={text} onchange={on_text} />
                    <button type="button" class="quiet square" data-testid={format!("own-stop-{}-drop", at + 1)} aria-label={self.page.t(key!("lecture.stop_drop"))}
                        title={self.page.t(key!("lecture.stop_drop"))} onclick={on_drop}>{ sign(Sign::Close) }</button>
                </li>
            }
        };
        if self.moment.captions.is_empty() {
            return Html::default();
        }
        html! {
            <fieldset class="desk-stops">
                <legend>{ self.page.t(key!("lecture.stops")) }</legend>
                <ol>{ for self.moment.captions.iter().enumerate().map(row) }</ol>
            </fieldset>
        }
    }

    /// Renders the start and end time fields.
    fn times(&self) -> Html {
        let Shows::Own(beat) = &self.moment.beat else {
            return Html::default();
        };
        let begins = self.change(|moment: &mut Moment, at: u32| {
            moment.step = None;
            if let Shows::Own(beat) = &mut moment.beat {
                beat.ask_at = Micros::from_millis(at.into());
                beat.until = beat.until.max(beat.ask_at);
            }
        });
        let ends = self.change_beat(|beat, at: u32| {
            beat.until = Micros::from_millis(at.into()).max(beat.ask_at);
        });
        html! {
            <>
                <NumberField id="own-begins" label={self.page.t(key!("lecture.begins"))} unit="ms" min={0} max={LATEST} step={100}
                    value={ms(beat.ask_at)} on_change={begins} />
                <NumberField id="own-ends" label={self.page.t(key!("lecture.ends"))} hint={self.page.t(key!("lecture.ends_hint"))} unit="ms" min={ms(beat.ask_at)} max={LATEST} step={100}
                    value={ms(beat.until)} on_change={ends} />
            </>
        }
    }

    fn line(
        &self,
        id: &'static str,
        label: TextKey,
        words: &Words,
        placeholder: Option<String>,
        most: usize,
        change: impl Fn(&mut Beat, String) + 'static,
    ) -> Html {
        let onchange = self.change_beat(move |beat, event: Event| change(beat, typed(&event)));
        html! {
            <label class="desk-field">{ self.page.t(label) }
                <input type="text" data-testid={id} {placeholder} maxlength={most.to_string()} value={words.in_lang(self.page.lang).to_owned()} {onchange} />
            </label>
        }
    }

    fn lines(
        &self,
        id: &'static str,
        label: TextKey,
        words: &Words,
        change: impl Fn(&mut Moment, String) + 'static,
    ) -> Html {
        let onchange = self.change(move |moment, event: Event| change(moment, typed(&event)));
        html! {
            <label class="desk-field">{ self.page.t(label) }
                <textarea data-testid={id} rows="2" maxlength={NOTES_MAX.to_string()} value={words.in_lang(self.page.lang).to_owned()} {onchange} />
            </label>
        }
    }

    /// Returns a callback that applies `change` to a copy of the slide and dispatches the result.
    fn change<T: 'static>(&self, change: impl Fn(&mut Moment, T) + 'static) -> Callback<T> {
        let (page, at, moment) = (self.page.clone(), self.at, self.moment.clone());
        Callback::from(move |with| {
            let mut moment = moment.clone();
            change(&mut moment, with);
            let change = Change::Moment(at, Box::new(moment));
            page.want(Intent::Lecture(LectureIntent::Change(change)));
        })
    }

    fn change_beat<T: 'static>(&self, change: impl Fn(&mut Beat, T) + 'static) -> Callback<T> {
        self.change(move |moment, with| {
            if let Shows::Own(beat) = &mut moment.beat {
                change(beat, with);
            }
        })
    }
}

/// One hour: the upper bound of the time fields.
const LATEST: u32 = 3_600_000;

fn ms(at: Micros) -> u32 {
    (at.0 / 1_000) as u32
}

/// Returns the value of the `<input>` or `<textarea>` that fired `event`.
fn typed(event: &Event) -> String {
    let line = event.target_dyn_into::<web_sys::HtmlInputElement>();
    let lines = event.target_dyn_into::<web_sys::HtmlTextAreaElement>();
    let typed = line.map(|field| field.value());
    typed.or_else(|| Some(lines?.value())).unwrap_or_default()
}
