//! Parameters, metadata and view model of user-defined protocols.

use quorate_core::ids::{NODES_MAX, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId};
use quorate_core::say;
use quorate_python::bytecode::{Program, place};
use quorate_python::compiler::compile;
use quorate_python::introspect::{Asking, Counts};
use quorate_python::value::{Obj, Packet, Val, show, shown, truth};
use quorate_python::vm::{Disk, Timer, Wait};

use super::{Message, Own, Source, Volatile};
use crate::any::AnyProtocol;
use crate::extensions::{DecisionLabels, NodeRef, SourceView};
use crate::inspect::{
    AGREEMENT, ANSWERED, ASSERTED, Count, Face, LINEARIZABLE, Label, ONE_LEADER, Teach,
};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{Protocol, Slot, param, phase, spec};

/// The default program. Links that omit the program rely on it, so its behavior must not change.
const USUAL: &str = include_str!("default.py");

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    read(form).map(AnyProtocol::from)
}

/// Like [`build`], but returns the concrete type.
pub fn read(form: &mut Form<'_>) -> Result<Own, BadParam> {
    let nodes = form.nodes(param!(own, nodes), 1..=NODES_MAX, 3)?;
    let repeat = form.switch(param!(own, repeat), false)?;
    let once = form.switch(param!(own, once), false)?;
    let text = form.program(param!(own, program), USUAL)?;
    let program = compile(&text).map_err(|wrong| {
        let (line, column) = place(&text, wrong.at.0);
        let (line, column) = (line as u32, column as u32);
        let why = say!("own.wrong", line = line, column = column, why = wrong.why);
        BadParam::new("program", why)
    })?;
    let program = Source::new(program);
    Ok(Own {
        nodes,
        repeat,
        once,
        program,
    })
}

const PHASES: [Phase; 3] = [Phase::REQUEST, phase!(own, ask), Phase::ANSWER];
const ASK: usize = 1;

/// Wraps untranslated text from the program in a message.
fn written(text: &str) -> Say {
    say!("own.is", what = text)
}

fn set(bits: u128) -> NodeSet {
    let is_in = |node: &u8| bits >> node & 1 == 1;
    (0..NODES_MAX).filter(is_in).map(NodeId).collect()
}

/// Counts the replies to a pending call, if the number that the program waits for can be inferred.
fn count(program: &Program, asking: &Asking<'_>) -> Option<Count<(u32, Counts)>> {
    let answers = asking.answers;
    let method = program.name(answers.method);
    let counted = |answer, who| match asking.counts.has(&answer, false) {
        true => who,
        false => 0,
    };
    let yes =
        answers.yes | counted(Val::None, answers.silent) | counted(Val::Bool(false), answers.no);
    let no = set((answers.silent | answers.no) & !yes);
    let yes = set(yes);
    let need = u32::from(yes.len()) + asking.missing?;
    Some(Count {
        question: (answers.call, asking.counts),
        what: say!("own.answers", what = method),
        phase: ASK,
        age: answers.call.into(),
        request: None,
        yes,
        no,
        members: set(answers.open).union(yes).union(no),
        need: u8::try_from(need).ok()?,
        heavy: None,
    })
}

impl Teach for Own {
    /// A call id, and which replies to that call count as votes.
    type Question = (u32, Counts);

    fn spec(&self) -> Spec {
        let has = |word| self.program.method_named(word).is_some();
        let promises = [
            (
                ["write", "swap", "append"].into_iter().any(has),
                LINEARIZABLE,
            ),
            (self.program.uses("lead"), ONE_LEADER),
            (self.once || self.program.uses("decide"), AGREEMENT),
            (true, ASSERTED),
            (true, ANSWERED),
        ];
        Spec {
            phases: PHASES.to_vec(),
            promises: promises
                .into_iter()
                .filter(|(applies, _)| *applies)
                .map(|(_, property)| property)
                .collect(),
            reads: has("read"),
            swaps: has("swap"),
            appends: has("append"),
            led: false,
            hides: true,
            ..spec!(own)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn node(&self, me: NodeId, durable: &Disk, volatile: &Volatile) -> Face<(u32, Counts)> {
        let memory = &volatile.memory;
        let program = &self.program;
        let heap = memory.with_disk(durable);
        let own = memory.own.iter();
        let own = own.map(|(name, value)| (program.name(*name), shown(&heap, value)));
        let (role, own): (Vec<_>, Vec<_>) = own.partition(|(name, _)| *name == "role");
        let role = role.first().map(|(_, role)| role.as_str());
        let asking = memory.asking(program, durable, me.0, self.nodes);
        let counts: Vec<_> = asking
            .iter()
            .filter_map(|call| count(program, call))
            .collect();
        let field = |name, value: &str| Field {
            name,
            value: written(value),
        };
        let own = own.into_iter();
        let mut fields: Vec<_> = own
            .map(|(name, value)| field(written(&format!("self.{name}")), &value))
            .collect();
        if let Some(said) = &memory.said {
            fields.push(field(written("print"), said));
        }
        for task in memory.under_way(program, durable) {
            let names = task.names.iter();
            let names = names.map(|(name, value)| format!("{name} = {value}"));
            let at = say!("own.at", what = task.method, line = task.line as u32);
            fields.push(field(at, &names.collect::<Vec<_>>().join(", ")));
        }
        Face {
            role: role.map_or(say!("own.role"), written),
            tone: match role == Some("leader") || !counts.is_empty() {
                true => Tone::Accent,
                false => Tone::Plain,
            },
            caption: memory.said.as_ref().map(|said| {
                // Show the stored value next to the printed line.
                let mut keys = (0..Key::COUNT).map(Key);
                let kept = keys.find_map(|key| Some((key, self.stored(durable, volatile, key)?)));
                match kept {
                    Some((key, value)) => written(&format!("{} = {value} · {said}", key.letter())),
                    None => written(said),
                }
            }),
            counts,
            fields,
        }
    }

    fn works_on(&self, volatile: &Volatile, request: RequestId) -> bool {
        volatile.requests.iter().any(|(id, _)| *id == request)
    }

    fn message(&self, message: &Message) -> Label {
        let list = |vals: &[Val], heap: &[Obj]| {
            let one = |val: &Val| {
                let mut text = String::new();
                show(heap, val, true, &mut text);
                text
            };
            vals.iter().map(one).collect::<Vec<_>>().join(", ")
        };
        let (text, tone) = match message {
            Message::Call { method, with, .. } => {
                let name = self.program.name(*method);
                let with = list(&with.vals, &with.heap);
                (format!("{name}({with})"), Tone::Accent)
            }
            Message::Answer { with, .. } => {
                let tone = match with.vals.first() {
                    _ if is_true(with) => Tone::Yes,
                    Some(Val::None) => Tone::Plain,
                    _ => Tone::No,
                };
                (list(&with.vals, &with.heap), tone)
            }
        };
        Label {
            text: written(&text),
            tone,
            phase: Some(ASK),
            fields: Vec::new(),
        }
    }

    fn answer(&self, message: &Message, (asked, counts): &(u32, Counts)) -> Option<bool> {
        match message {
            Message::Answer { call, with } if call == asked => {
                Some(counts.has(with.vals.first()?, is_true(with)))
            }
            _ => None,
        }
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Sleep(_) => say!("own.timer.sleep"),
            Timer::Call(_) => say!("own.timer.call"),
        }
    }
}

impl DecisionLabels for Own {
    fn slot_label(&self, slot: Slot) -> Say {
        match &*self.program.word(slot) {
            "" => say!("own.about_all"),
            about => say!("own.about", what = about),
        }
    }

    fn decision_label(&self, decree: Decree) -> Say {
        match decree.command {
            Command::Write { value, .. } => {
                say!("own.is", what = self.program.word(value).as_str())
            }
            other => say!("clash.value", what = other),
        }
    }
}

impl SourceView for NodeRef<'_, Own> {
    fn current_lines(&self) -> Vec<(u32, bool)> {
        let tasks = self
            .volatile
            .memory
            .under_way(&self.protocol.program, self.durable);
        tasks
            .iter()
            .map(|task| (task.line as u32, task.wait == Wait::Answers))
            .collect()
    }

    fn last_source_line(&self) -> Option<u32> {
        let fault = self.durable.fault.as_ref().map(|fault| fault.at);
        let offset = fault.or(self.volatile.memory.spoke)?;
        let (line, _) = self.protocol.program.place(offset.0);
        Some(line as u32)
    }
}

fn is_true(answer: &Packet) -> bool {
    let first = answer.vals.first();
    first.is_some_and(|value| truth(&answer.heap, value))
}
