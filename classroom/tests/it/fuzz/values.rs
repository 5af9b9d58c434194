//! Generates the values that intents carry. Most refer to things that exist in the session.

use std::rc::Rc;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::{self, Slide, SlideContent};
use quorate_core::ids::{ClientId, Endpoint, EndpointSet, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedString;
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_protocol_api::params::{ParamKind, ParamValue};
use quorate_protocol_api::rules::RuleName;
use quorate_run::{BranchId, MessageId, registry};
use quorate_session::{Selection, Session};
use quorate_sim::action::{Action, LinkOverride, MessageKey};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::diagram::message_detail;

use super::corpus::File;
use super::generator::{Generator, any_variant};

const TEXTS: &[&str] = &[
    "",
    " ",
    "Week 3",
    "法定人数",
    "one\ntwo\n\nthree\nfour",
    "pasted\ttab\u{7}",
    "**<b>\"{n}\" & `",
    "https://course.example/q/?lesson=partitions#at",
];

impl<'a> Generator<'a> {
    pub fn text(&mut self) -> String {
        (*self.pick(TEXTS)).to_owned()
    }

    pub fn file(&mut self) -> &'a File {
        let directory = self.pick(&self.corpus.files);
        self.pick(directory)
    }

    /// Returns a short prefix of a valid file.
    pub fn truncated_file(&mut self) -> Rc<[u8]> {
        let bytes = self.file().text.as_bytes();
        bytes[..self.below(bytes.len().min(40))].into()
    }

    /// Returns a valid program, or the same program with one line removed.
    pub fn program(&mut self) -> Rc<str> {
        let mut lines: Vec<&str> = self.pick(&self.corpus.programs).lines().collect();
        if self.one_in(3) && !lines.is_empty() {
            lines.remove(self.below(lines.len()));
        }
        (lines.join("\n") + "\n").into()
    }

    pub fn node(&mut self, session: &Session) -> NodeId {
        NodeId(self.index(session.active_run().panels().cluster.nodes.len()) as u8)
    }

    /// Returns a subset of the first `count` nodes.
    pub fn subset(&mut self, count: usize) -> NodeSet {
        (0..count as u8)
            .filter(|_| self.bool())
            .map(NodeId)
            .collect()
    }

    fn nodes(&mut self, session: &Session) -> NodeSet {
        self.subset(session.active_run().panels().cluster.nodes.len())
    }

    pub fn client(&mut self, session: &Session) -> ClientId {
        ClientId(self.index(session.active_run().panels().cluster.clients.len()) as u8)
    }

    fn endpoint(&mut self, session: &Session) -> Endpoint {
        any_variant!(self, Endpoint {
            4 => Node(self.node(session)),
            1 => Client(self.client(session)),
        })
    }

    /// Returns a set of one endpoint. As in a file, an id beyond the set's capacity is dropped.
    fn endpoint_set(&mut self, session: &Session) -> EndpointSet {
        vec![self.endpoint(session)].into()
    }

    pub fn branch(&mut self, session: &Session) -> BranchId {
        BranchId(self.index(session.active_run().panels().branches.len()) as u32)
    }

    pub fn time(&mut self, session: &Session) -> Micros {
        Micros(self.below(session.active_run().panels().end.at.0 as usize + 200_000) as u64)
    }

    pub fn step_number(&mut self, session: &Session) -> u64 {
        self.index(session.active_run().panels().end.step as usize + 1) as u64
    }

    fn message(&mut self, session: &Session) -> MessageId {
        let in_flight = &session.active_run().in_flight();
        if in_flight.is_empty() || self.one_in(8) {
            return MessageId(self.below(50) as u32);
        }
        self.pick(in_flight).message
    }

    fn rule_name(&mut self) -> RuleName {
        let rules: Vec<_> = registry::decision_points()
            .flat_map(|point| point.rules)
            .collect();
        RuleName::from(**self.pick(&rules))
    }

    fn message_key(&mut self, session: &Session) -> MessageKey {
        let message = message_detail(session.active_run().run(), self.message(session));
        let unknown = || MessageKey {
            from: self.endpoint(session),
            to: self.endpoint(session),
            number: 0,
            copy: 0,
        };
        message.map_or_else(unknown, |message| message.key)
    }

    pub fn selection(&mut self, session: &Session) -> Selection {
        any_variant!(self, Selection {
            1 => Nothing,
            5 => Node(self.node(session)),
            1 => Client(self.client(session)),
            2 => Link(self.endpoint(session), self.endpoint(session)),
            2 => Message(self.message(session)),
            1 => Nodes(self.nodes(session)),
        })
    }

    pub fn action(&mut self, session: &Session) -> Action {
        any_variant!(self, Action {
            3 => Kill(self.node(session)),
            3 => Restart(self.node(session)),
            1 => Pause(self.node(session)),
            1 => Resume(self.node(session)),
            1 => Skew { node: self.node(session), permille: *self.pick(&[-500, 0, 500]) },
            1 => Cut { from: self.endpoint(session), to: self.endpoint(session), both: self.bool() },
            1 => Heal { from: self.endpoint(session), to: self.endpoint(session), both: self.bool() },
            2 => Partition(self.nodes(session)),
            1 => Isolate(self.node(session)),
            2 => HealAll,
            1 => Degrade { a: self.endpoint(session), b: self.endpoint(session), settings: self.link_override() },
            1 => Drop(self.message_key(session)),
            1 => Duplicate(self.message_key(session)),
            1 => Delay { message: self.message_key(session), by: Micros::from_millis(100) },
            1 => DeliverNow(self.message_key(session)),
            2 => Manual(self.bool()),
            2 => Deliver(self.message_key(session)),
            1 => TimeOut(self.client(session)),
            1 => OverrideRule { message: self.message_key(session), rule: self.rule_name(), holds: self.bool() },
            3 => Request {
                client: self.client(session),
                node: self.bool().then(|| self.node(session)),
                command: self.command(),
                replicas: None
            },
            1 => FireTimer { node: self.node(session), timer: self.below(3) as u8 },
            1 => Admin { node: self.node(session), command: self.admin_command(session) },
            1 => LoseDisk(self.node(session)),
            1 => RequestOnce {
                client: self.client(session),
                node: None,
                command: self.command(),
                replicas: self.bool().then(|| self.nodes(session))
            },
            1 => PlaceClient { client: self.client(session), node: self.node(session) },
            1 => Equivocate { node: self.node(session), to: self.endpoint_set(session) },
        })
    }

    fn link_override(&mut self) -> LinkOverride {
        LinkOverride {
            slow_percent: self.bool().then_some(400),
            loss_permille: self.bool().then_some(300),
        }
    }

    fn command(&mut self) -> Command {
        let key = Key(self.below(2) as u8);
        let value = 1 + self.below(9) as u32;
        // `Noop`, `Reconfigure` and `Opaque` are internal log entries, which clients cannot request.
        match self.below(8) {
            0 => Command::CompareAndSwap {
                key,
                from: self.bool().then_some(1),
                to: value,
            },
            1 => Command::Append { key, digit: value },
            2 | 3 => Command::Read { key },
            _ => Command::Write { key, value },
        }
    }

    fn admin_command(&mut self, session: &Session) -> AdminCommand {
        any_variant!(self, AdminCommand {
            1 => TransferLeadership(self.node(session)),
            1 => AddLearner(self.node(session)),
            1 => AddVoter(self.node(session)),
            1 => Remove(self.node(session)),
            1 => SetVoters(self.nodes(session)),
            2 => VoteNo,
            1 => VoteYes,
        })
    }

    /// Returns a scenario of the library, or the current one with one setting changed.
    pub fn scenario(&mut self, session: &Session) -> Rc<Scenario> {
        let params = &session.active_run().focused().panels().protocol.params;
        if self.bool() || params.is_empty() {
            return Rc::new(self.pick(&self.corpus.scenarios).clone());
        }
        let mut scenario = (**session.active_run().focused().initial_scenario()).clone();
        scenario.seed = self.below(3) as u64;
        let param = self.pick(params);
        let value = match &param.kind {
            // Large clusters are slow, so the range is capped. The result may be invalid.
            ParamKind::Number { min, max } => {
                let cap = if param.id.ends_with("_ms") { 1_000 } else { 8 };
                ParamValue::Number(min + self.index((max - min).min(cap) as usize + 1) as u32)
            }
            ParamKind::Choice(choices) => ParamValue::Text(self.pick(choices).0.to_owned()),
            ParamKind::Switch => ParamValue::switch(self.bool()),
            ParamKind::Program => ParamValue::Text(self.program().to_string()),
            ParamKind::Quorums => ParamValue::Text(self.design_text()),
        };
        scenario.params.insert(param.id.to_owned(), value);
        Rc::new(scenario)
    }

    /// Returns the id of a rule of the current protocol, if it has any.
    pub fn rule(&mut self, session: &Session) -> &'static str {
        let rules = &session.active_run().focused().panels().protocol.rules;
        let rule = rules.get(self.below(rules.len()));
        rule.map_or("unknown", |rule| rule.id)
    }

    /// Returns an edited copy of a slide of the user's lecture, or of the one on quorums.
    pub fn lecture_slide(&mut self, session: &Session) -> Box<Slide> {
        let custom = session
            .classroom()
            .lectures
            .selected()
            .filter(|lecture| !lecture.slides.is_empty());
        let lecture = custom.map_or(lecture::built_in::quorums(), |lecture| lecture);
        let mut slide = self.pick(&lecture.slides).clone();
        slide.layout = Some(*self.pick(&LayoutName::ALL));
        if let SlideContent::Custom(step) = &mut slide.content {
            step.card = LocalizedString {
                en: "Edited".to_owned(),
                zh: String::new(),
            };
        }
        Box::new(slide)
    }
}
