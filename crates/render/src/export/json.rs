//! Exports a run as JSON.

use quorate_core::i18n::{Lang, format_command, render};
use quorate_core::ids::Micros;
use quorate_run::{ClientOp, PropertyState, Run};
use quorate_sim::scenario::permalink;
use quorate_view::diagram::{EventSummary, MessageDetail, arrows, message_detail, retained_event};
use quorate_view::facts::DeliveryStatus;
use serde::Serialize;

use super::TimeSpan;

const FORMAT_VERSION: u32 = 1;

#[derive(Serialize)]
struct RunRecord {
    /// The version of the file format.
    version: u32,
    scenario_link: String,
    /// A hash of the run, which is equal for equal runs.
    hash: String,
    from_us: u64,
    to_us: u64,
    events: Vec<EventRecord>,
    messages: Vec<MessageRecord>,
    history: Vec<OperationRecord>,
    properties: Vec<PropertyRecord>,
}

#[derive(Serialize)]
struct EventRecord {
    step: u64,
    at_us: u64,
    #[serde(rename = "what")]
    description: String,
}

#[derive(Serialize)]
struct MessageRecord {
    #[serde(rename = "no")]
    id: u32,
    from: String,
    to: String,
    label: String,
    sent_us: u64,
    /// Absent while the message waits in manual mode.
    #[serde(skip_serializing_if = "Option::is_none")]
    due_us: Option<u64>,
    #[serde(rename = "fate")]
    status: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    ended_us: Option<u64>,
    /// The index of the event that sent the message.
    sent_in_event: u64,
}

#[derive(Serialize)]
struct OperationRecord {
    client: char,
    number: u32,
    command: String,
    call_us: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    return_us: Option<u64>,
    outcome: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<u32>,
}

#[derive(Serialize)]
struct PropertyRecord {
    id: &'static str,
    status: &'static str,
    explanation: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    exemptions: Vec<&'static str>,
}

/// Serializes the events and messages within `span`, along with the scenario link, the client
/// history and the status of each property. Everything is as it was at the end of the span.
pub(crate) fn run_json(run: &Run, span: TimeSpan, lang: Lang) -> String {
    let run = &copy_at(run, span.to);
    let events = (run.first_step()..)
        .map_while(|step| retained_event(run, step))
        .skip_while(|event| event.at < span.from)
        .take_while(|event| event.at <= span.to)
        .map(|event| event_record(&event, lang));
    let messages = arrows(run, span.from, span.to)
        .into_iter()
        .filter_map(|arrow| message_detail(run, arrow.message))
        .map(|message| message_record(&message, lang));
    let history = run
        .written_history(usize::MAX)
        .into_iter()
        .map(|operation| operation_record(&operation, lang));
    let properties = run
        .properties()
        .into_iter()
        .map(|state| property_record(&state, lang));
    let record = RunRecord {
        version: FORMAT_VERSION,
        scenario_link: permalink::encode(&run.scenario()),
        hash: format!("{:016x}", run.hash()),
        from_us: span.from.0,
        to_us: span.to.0,
        events: events.collect(),
        messages: messages.collect(),
        history: history.collect(),
        properties: properties.collect(),
    };
    serde_json::to_string(&record).expect("the record contains only strings and integers") + "\n"
}

/// Returns a copy of the run with its cursor at `time`. A cursor that is already there keeps its
/// place among simultaneous events, and the copy has none of the later ones.
fn copy_at(run: &Run, time: Micros) -> Run {
    let mut copy = run.copy_to_cursor();
    if time != run.position().at {
        copy.seek_or_simulate(time);
    }
    copy
}

fn event_record(event: &EventSummary, lang: Lang) -> EventRecord {
    EventRecord {
        step: event.step,
        at_us: event.at.0,
        description: render(&event.description, lang),
    }
}

fn message_record(message: &MessageDetail, lang: Lang) -> MessageRecord {
    // These strings are part of version 1 of the file format.
    let (status, ended_us) = match message.status {
        DeliveryStatus::InFlight if message.due.is_none() => ("waiting", None),
        DeliveryStatus::InFlight => ("under_way", None),
        DeliveryStatus::Deferred => ("at_the_door", None),
        DeliveryStatus::Delivered(time) => ("delivered", Some(time.0)),
        DeliveryStatus::Lost(time, _) => ("lost", Some(time.0)),
    };
    MessageRecord {
        id: message.id.0,
        from: message.key.from.short_label(),
        to: message.key.to.short_label(),
        label: render(&message.view.label, lang),
        sent_us: message.sent_at.0,
        due_us: message.due.map(|due| due.0),
        status,
        ended_us,
        sent_in_event: message.cause.step,
    }
}

fn operation_record(operation: &ClientOp, lang: Lang) -> OperationRecord {
    let (outcome, value) = operation.outcome();
    OperationRecord {
        client: operation.client.letter(),
        number: operation.number,
        command: format_command(operation.command, lang),
        call_us: operation.invoked_at.0,
        return_us: operation.answered.map(|(time, _)| time.0),
        outcome,
        value,
    }
}

fn property_record(state: &PropertyState, lang: Lang) -> PropertyRecord {
    PropertyRecord {
        id: state.property.id.as_str(),
        status: state.status.as_str(),
        explanation: render(&state.reason, lang),
        exemptions: state.exemption_names(),
    }
}
