//! Exports a run as JSON.

use quorate_core::i18n::{Lang, command, render};
use quorate_run::Run;
use quorate_run::view_model::{EventLine, Fate, MessageDetail, PromiseState, Seen};
use quorate_sim::scenario::permalink;
use serde::Serialize;

use super::Span;

const FORMAT_VERSION: u32 = 1;

#[derive(Serialize)]
struct RunRecord {
    version: u32,
    scenario_link: String,
    hash: String,
    from_us: u64,
    to_us: u64,
    events: Vec<EventRecord>,
    messages: Vec<MessageRecord>,
    history: Vec<OperationRecord>,
    #[serde(rename = "promises")]
    properties: Vec<PropertyRecord>,
}

#[derive(Serialize)]
struct EventRecord {
    step: u64,
    at_us: u64,
    what: String,
}

#[derive(Serialize)]
struct MessageRecord {
    no: u32,
    from: String,
    to: String,
    label: String,
    sent_us: u64,
    due_us: u64,
    fate: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    ended_us: Option<u64>,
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
    #[serde(rename = "promise")]
    id: &'static str,
    #[serde(rename = "standing")]
    status: &'static str,
    why: String,
}

/// Serializes the events and messages within `span`, along with the scenario link, the client
/// history and the status of each property.
pub fn run(run: &Run, span: Span, lang: Lang) -> String {
    let events = (run.first_step()..)
        .map_while(|step| run.event(step))
        .skip_while(|event| event.at < span.from)
        .take_while(|event| event.at <= span.to)
        .map(|event| event_record(&event, lang));
    let messages = run
        .arrows(span.from, span.to)
        .into_iter()
        .filter_map(|arrow| run.message(arrow.message))
        .map(|message| message_record(&message, lang));
    let history = run
        .history(usize::MAX)
        .into_iter()
        .map(|operation| operation_record(&operation, lang));
    let properties = run
        .promises()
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

fn event_record(event: &EventLine, lang: Lang) -> EventRecord {
    EventRecord {
        step: event.step,
        at_us: event.at.0,
        what: render(&event.what, lang),
    }
}

fn message_record(message: &MessageDetail, lang: Lang) -> MessageRecord {
    let (fate, ended_us) = match message.fate {
        Fate::UnderWay => ("under_way", None),
        Fate::AtTheDoor => ("at_the_door", None),
        Fate::Delivered(at) => ("delivered", Some(at.0)),
        Fate::Lost(at, _) => ("lost", Some(at.0)),
    };
    MessageRecord {
        no: message.no.0,
        from: message.key.from.short(),
        to: message.key.to.short(),
        label: render(&message.face.label, lang),
        sent_us: message.sent.0,
        due_us: message.due.0,
        fate,
        ended_us,
        sent_in_event: message.cause.step,
    }
}

fn operation_record(operation: &Seen, lang: Lang) -> OperationRecord {
    let (outcome, value) = operation.outcome();
    OperationRecord {
        client: operation.client.letter(),
        number: operation.number,
        command: command(operation.command, lang),
        call_us: operation.asked.0,
        return_us: operation.answered.map(|(at, _)| at.0),
        outcome,
        value,
    }
}

fn property_record(state: &PromiseState, lang: Lang) -> PropertyRecord {
    PropertyRecord {
        id: state.promise.id.as_str(),
        status: state.standing.word(),
        why: render(&state.why, lang),
    }
}
