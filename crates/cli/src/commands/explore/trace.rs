//! Describing the steps of a counterexample.

use std::fmt::Debug;

use quorate_check::cluster::{Envelope, Step};
use quorate_core::i18n::{self, Lang, render};
use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_core::op::Response;
use quorate_protocols::inspect::Inspect;
use quorate_protocols::{MessageBody, Protocol};
use serde_json::{Value, json};

/// Names the messages and timers of a protocol.
pub trait Labels<P: Protocol> {
    fn message(&self, protocol: &P, message: &P::Message) -> String;
    fn timer(&self, protocol: &P, timer: P::Timer) -> String;
}

/// The labels that the web app displays.
pub struct DisplayLabels;

impl<P: Inspect> Labels<P> for DisplayLabels {
    fn message(&self, protocol: &P, message: &P::Message) -> String {
        render(&protocol.describe_message(message).label, Lang::En)
    }

    fn timer(&self, protocol: &P, timer: P::Timer) -> String {
        render(&protocol.timer_label(timer), Lang::En)
    }
}

/// `Debug` output, for models that the web app does not display.
pub struct DebugLabels;

impl<P: Protocol> Labels<P> for DebugLabels {
    fn message(&self, _: &P, message: &P::Message) -> String {
        format!("{message:?}")
    }

    fn timer(&self, _: &P, timer: P::Timer) -> String {
        format!("{timer:?}")
    }
}

/// One step of a counterexample, in both output formats.
///
/// The field names and `do` values in `json` are a stable interface. `text` is not.
pub struct TraceStep {
    /// The step as printed with `--json`.
    pub json: Value,
    /// The step as a line of text.
    pub text: String,
}

impl TraceStep {
    pub fn from_debug(transition: &impl Debug) -> TraceStep {
        let text = format!("{transition:?}");
        TraceStep {
            json: json!({ "do": text }),
            text,
        }
    }

    pub fn from_cluster<P: Protocol>(
        protocol: &P,
        step: &Step<P>,
        labels: &impl Labels<P>,
    ) -> TraceStep {
        let message_step = |action: &str, envelope: &Envelope<P>| {
            let (from, to) = (envelope.from, envelope.to);
            let message = describe_body(protocol, &envelope.body, labels);
            TraceStep {
                text: format!(
                    "{action} {} → {}: {message}",
                    endpoint_name(from),
                    endpoint_name(to)
                ),
                json: json!({ "do": action, "from": endpoint_json(from), "to": endpoint_json(to), "message": message }),
            }
        };
        match step {
            Step::Deliver(envelope) => message_step("deliver", envelope),
            Step::Drop(envelope) => message_step("drop", envelope),
            Step::Duplicate(envelope) => message_step("duplicate", envelope),
            Step::Kill(node) => node_step("kill", *node, "crashes"),
            Step::Restart(node) => node_step("restart", *node, "restarts"),
            Step::LoseDisk(node) => node_step("lose_disk", *node, "loses its disk"),
            Step::Pause(node) => node_step("pause", *node, "pauses"),
            Step::Resume(node) => node_step("resume", *node, "resumes"),
            Step::Invoke(client) => client_step("request", *client, "sends a request"),
            Step::Retry(client) => client_step("retry", *client, "retries"),
            Step::FireTimer(node, timer, _) => {
                let timer = labels.timer(protocol, *timer);
                node_step("fire_timer", *node, &format!("fires a timer: {timer}"))
                    .with("timer", timer)
            }
            Step::Admin(node, command) => {
                let command = json!(command).to_string();
                let event = format!("receives the admin command {command}");
                node_step("admin", *node, &event).with("command", command)
            }
            Step::Equivocate(node, peers) => {
                let names: Vec<String> = peers.iter().map(endpoint_name).collect();
                let event = format!("equivocates toward {}", names.join(", "));
                node_step("equivocate", *node, &event)
                    .with("to", Value::from_iter(peers.iter().map(endpoint_json)))
            }
            Step::Cut(from, to) => TraceStep {
                text: format!(
                    "link node {} → node {} fails",
                    from.display_number(),
                    to.display_number()
                ),
                json: json!({
                    "do": "cut",
                    "from": from.display_number(),
                    "to": to.display_number(),
                    "message": "everything from now on",
                }),
            },
            Step::Tick(lagging) => TraceStep {
                text: match lagging {
                    Some(node) => {
                        format!("clocks advance, except on node {}", node.display_number())
                    }
                    None => "clocks advance".to_owned(),
                },
                json: json!({ "do": "tick", "late": lagging.map(NodeId::display_number) }),
            },
        }
    }

    fn with(mut self, field: &str, value: impl Into<Value>) -> TraceStep {
        self.json[field] = value.into();
        self
    }
}

fn node_step(action: &str, node: NodeId, event: &str) -> TraceStep {
    TraceStep {
        json: json!({ "do": action, "node": node.display_number() }),
        text: format!("node {} {event}", node.display_number()),
    }
}

fn client_step(action: &str, client: ClientId, event: &str) -> TraceStep {
    TraceStep {
        json: json!({ "do": action, "client": client.letter() }),
        text: format!("client {} {event}", client.letter()),
    }
}

fn endpoint_json(endpoint: Endpoint) -> Value {
    match endpoint {
        Endpoint::Node(node) => json!(node.display_number()),
        Endpoint::Client(client) => json!(client.letter()),
    }
}

fn endpoint_name(endpoint: Endpoint) -> String {
    match endpoint {
        Endpoint::Node(node) => format!("node {}", node.display_number()),
        Endpoint::Client(client) => format!("client {}", client.letter()),
    }
}

fn describe_body<P: Protocol>(
    protocol: &P,
    body: &MessageBody<P>,
    labels: &impl Labels<P>,
) -> String {
    match body {
        MessageBody::Protocol(message) => labels.message(protocol, message),
        MessageBody::Request { command, .. } => i18n::format_command(*command, Lang::En),
        MessageBody::Response { response, .. } => match response {
            Response::Done { value: Some(value) } => format!("done: {value}"),
            Response::Done { value: None } => "done".to_owned(),
            Response::Redirect(node) => format!("redirect to node {}", node.display_number()),
            Response::Busy => "busy".to_owned(),
            Response::Swapped { succeeded: true } => "swapped".to_owned(),
            Response::Swapped { succeeded: false } => "not swapped".to_owned(),
            Response::Failed => "failed".to_owned(),
            Response::Indeterminate => "outcome unknown".to_owned(),
        },
    }
}
