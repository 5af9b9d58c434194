//! The page of one article: its sections in order, with a row for each thing that it shows or says.

use std::rc::Rc;

use quorate_app::app::App;
use quorate_app::context::{AppContext, Button};
use quorate_app::shell::sentence_separator;
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::{key, msg};
use quorate_session::{Intent, View};
use yew::prelude::*;

use super::state::OpenRun;
use super::{Article, ClaimVerdict, Row, RowKind, RunLink, Section};
use crate::extension::ClassroomSession as _;
use crate::landing::state::{OpenPage, Page};
use crate::landing::ui::thumbnail::Thumbnail;

pub(crate) fn page(article: &'static Article, context: &AppContext) -> Html {
    let page = Page::Article(article.number);
    let lang = context.lang;
    let jump = |(index, section): (usize, &'static Section)| {
        let target = section.rows.first().map(|row| row.id.as_str());
        html! {
            <li key={index}>
                <Button id={format!("section-{}", index + 1)} class="preset"
                    intent={Intent::from(OpenPage { page, target })}>
                    <span>{ heading(section, lang) }</span>
                </Button>
            </li>
        }
    };
    html! {
        <article class="article">
            <Button id="article-back" class="link" intent={Intent::from(Page::Learn)}>
                { "‹ " }{ context.t(key!("article.back")) }
            </Button>
            <h2>{ page.title(lang) }{ "\u{a0}· " }{ article.title.in_lang(lang) }</h2>
            <p class="lead">
                { article.summary.in_lang(lang) }{ sentence_separator(lang) }{ context.t(key!("article.note")) }
            </p>
            <details class="article-contents">
                <summary>{ context.t(key!("article.contents")) }</summary>
                <ol>{ for article.sections.iter().enumerate().map(jump) }</ol>
            </details>
            for section in &article.sections {
                <section>
                    <h3>{ heading(section, lang) }</h3>
                    <ul>{ for section.rows.iter().map(|row| row_view(article, row, context)) }</ul>
                </section>
            }
        </article>
    }
}

fn heading(section: &Section, lang: Lang) -> String {
    let heading = section.heading.in_lang(lang);
    match &section.number {
        Some(number) => format!("{number} {heading}"),
        None => heading.to_owned(),
    }
}

fn row_view(article: &Article, row: &'static Row, context: &AppContext) -> Html {
    let lang = context.lang;
    let button = |(index, link): (usize, &RunLink)| {
        let run = OpenRun::new(article, row, link.destination()?);
        Some(html! {
            <Button id={format!("run-{}-{}", row.id, index + 1)} intent={Intent::from(run)}>
                { outline_icon(Icon::Play) }<span>{ link.full_label(lang) }</span>
            </Button>
        })
    };
    html! {
        <li key={row.id.clone()} id={row.id.clone()} class="article-row" data-testid={format!("row-{}", row.id)}>
            <p class="article-text">
                <span class="pill">{ context.t(kind_label(row.kind)) }</span>{ " " }{ row.text.in_lang(lang) }
            </p>
            { diagram(row) }
            <p>{ verdict(row, context) }</p>
            if let Some(reason) = &row.no_run {
                <p class="lead">{ render(&msg!("article.no_run", reason = reason.in_lang(lang)), lang) }</p>
            } else {
                <p class="landing-buttons">{ for row.runs.iter().enumerate().filter_map(button) }</p>
            }
        </li>
    }
}

/// Renders the end of the run that animates an article's diagram.
fn diagram(row: &Row) -> Option<Html> {
    let (scenario, at, layout) = row.pictured_run()?;
    Some(html! { <Thumbnail scenario={Rc::new(scenario)} {at} {layout} /> })
}

/// Renders the way back to the page from which the run was opened.
pub(crate) fn back_link(app: &App) -> Option<Html> {
    let session = app.session();
    let lang = app.session().lang();
    let open = session.scene().way_back(session)?;
    let label = msg!("article.back_to", article = open.page.title(lang));
    (session.view() != View::Present).then(|| html! {
        <p class="way-back">
            <Button id="way-back" class="link" intent={Intent::from(open)}>{ "‹ " }{ render(&label, lang) }</Button>
        </p>
    })
}

/// Renders what the article says and our verdict, if the run was opened from a row.
pub(crate) fn conclusion(app: &App) -> Option<Html> {
    let context = app.context();
    let row = app.session().scene().article_row()?;
    let claim = msg!("article.says", text = row.text.in_lang(context.lang));
    Some(html! {
        <p class="article-verdict" data-testid="article-verdict">
            { render(&claim, context.lang) }{ " " }{ verdict(row, &context) }
        </p>
    })
}

/// Renders our verdict on a row, and the reason for it.
pub(crate) fn verdict(row: &Row, context: &AppContext) -> Html {
    html! {
        <>
            <span class={classes!("pill", verdict_tone(row.verdict))}>{ context.t(row.verdict.label()) }</span>
            { " " }{ row.explanation.in_lang(context.lang) }
        </>
    }
}

fn kind_label(kind: RowKind) -> TextKey {
    match kind {
        RowKind::Diagram => key!("article.kind.diagram"),
        RowKind::Algorithm => key!("article.kind.algorithm"),
        RowKind::Code => key!("article.kind.code"),
        RowKind::Formula => key!("article.kind.formula"),
        RowKind::Claim => key!("article.kind.claim"),
        RowKind::Concept => key!("article.kind.concept"),
    }
}

/// Returns the class of a verdict's color.
fn verdict_tone(verdict: ClaimVerdict) -> Option<&'static str> {
    match verdict {
        ClaimVerdict::Holds => Some("success"),
        ClaimVerdict::Partly => Some("pending"),
        ClaimVerdict::Fails => Some("danger"),
        ClaimVerdict::NotCheckable => None,
    }
}
