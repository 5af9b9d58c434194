//! Shows the client history recorded from real servers under the diagram of the same scenario, on
//! the same time axis.

use quorate_core::i18n::{Lang, command, render};
use quorate_core::op::Command;
use quorate_core::say;
use quorate_course::real_systems::{Operation, Outcome, Recorded};
use quorate_render::diagram::Sheet;
use quorate_render::text_metrics::width;
use quorate_run::Run;
use yew::prelude::*;

use crate::context::use_page;
use crate::stage::num;

const PITCH: f64 = 20.0;
const TEXT: f64 = 12.0;

#[derive(Clone, PartialEq, Default)]
pub struct RealShown {
    recorded: Option<&'static Recorded>,
    /// The geometry of the diagram above.
    sheet: Sheet,
    /// CSS pixels per diagram unit.
    unit: f64,
}

impl RealShown {
    pub fn of(player: &Run, sheet: Sheet, unit: f64) -> RealShown {
        RealShown {
            recorded: Recorded::of(&player.scenario()),
            sheet,
            unit,
        }
    }
}

#[derive(PartialEq, Properties)]
pub struct RealProps {
    pub shown: RealShown,
}

/// Renders one muted lane per client.
#[component]
pub fn RealLanes(props: &RealProps) -> Html {
    let lang = use_page().lang;
    let RealShown {
        recorded,
        sheet,
        unit,
    } = &props.shown;
    let Some(recorded) = recorded else {
        return html! {};
    };
    let told = say!(
        "diagram.real",
        with = recorded.with.as_str(),
        on = recorded.on.as_str()
    );
    let lines = sheet.lines();
    let mut clients: Vec<_> = recorded.saw.iter().map(|it| it.client).collect();
    clients.sort();
    clients.dedup();
    let (wide, high) = (sheet.room.0, PITCH * clients.len() as f64 + 2.0);
    let lane = |(row, client)| {
        let y = PITCH * (row as f64 + 0.5);
        // A label is omitted if it would reach the client's next operation.
        let own = recorded.saw.iter().filter(|it| it.client == client);
        let own: Vec<&Operation> = own.collect();
        let x = |at| lines.x(sheet.window, at).clamp(lines.left, lines.right);
        let begins = own.iter().skip(1).map(|next| x(next.call));
        let begins = begins.chain([lines.right]);
        let is_seen = |it: &Operation| {
            lines.x(sheet.window, it.back) > lines.left
                && lines.x(sheet.window, it.call) < lines.right
        };
        let seen = own.iter().zip(begins).filter(|(it, _)| is_seen(it));
        let bars = seen.map(|(it, next)| {
            let (from, to) = (x(it.call), x(it.back).max(x(it.call) + 4.0));
            let words = words(it, lang);
            let fits = to + 6.0 + width(&words, TEXT) < next;
            let class = match it.outcome {
                Outcome::Done => "done",
                Outcome::Failed => "failed",
            };
            html! {
                <g {class}>
                    <title>{ words.clone() }</title>
                    <rect x={num(from)} y={num(y - 4.0)} width={num(to - from)} height="8" rx="3" />
                    if fits { <text x={num(to + 5.0)} y={num(y + 4.0)}>{ words }</text> }
                </g>
            }
        });
        html! {
            <g>
                <line x1={num(lines.left)} x2={num(lines.right)} y1={num(y)} y2={num(y)} />
                <text class="whose" x={num(lines.left - 12.0)} y={num(y + 4.0)} text-anchor="end">{ client.letter() }</text>
                { for bars }
            </g>
        }
    };
    html! {
        <figure class="real" data-testid="real">
            <figcaption title={stretched(recorded, lang)}>{ render(&told, lang) }</figcaption>
            <svg width={num(wide * unit)} height={num(high * unit)} viewBox={format!("0 0 {wide:.1} {high:.1}")}
                role="img" aria-label={render(&told, lang)}>
                { for clients.iter().copied().enumerate().map(lane) }
            </svg>
        </figure>
    }
}

fn stretched(recorded: &Recorded, lang: Lang) -> String {
    let stretch = format!("{}", recorded.stretch);
    render(
        &say!("diagram.real.stretch", stretch = stretch.as_str()),
        lang,
    )
}

/// Formats an operation and its result, such as `x = 7 ✓`, `x → 4` or `x = 7 ✕`.
fn words(operation: &Operation, lang: Lang) -> String {
    let asked = command(operation.command, lang);
    match (operation.outcome, operation.command, operation.value) {
        (Outcome::Failed, ..) => format!("{asked} ✕"),
        (_, Command::Read { .. }, Some(value)) => format!("{asked} → {value}"),
        (_, Command::Read { .. }, None) => format!("{asked} → –"),
        _ => format!("{asked} ✓"),
    }
}
