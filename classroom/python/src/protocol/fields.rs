//! Lists the variables of a user-written Python protocol: `self.disk`, the other attributes of
//! `self`, and the local variables of suspended methods.

use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields};

use super::{Message, ScriptedProtocol, Volatile};
use crate::value::{Obj, display_string, write_display};
use crate::vm::DurableState;

impl ListFields for ScriptedProtocol {
    fn durable_fields(&self, _: NodeId, durable: &DurableState) -> Vec<InspectorField> {
        let mut items = Vec::new();
        if let Some(Obj::Dict(pairs, _)) = durable.heap.first() {
            for (key, value) in pairs.iter() {
                let mut item = String::new();
                let quoted = true;
                write_display(&durable.heap, key, quoted, &mut item);
                item.push_str(": ");
                write_display(&durable.heap, value, quoted, &mut item);
                items.push(item);
            }
        }
        fields! { "self.disk": "scripted.field.disk" => items }
    }

    fn volatile_fields(
        &self,
        _: NodeId,
        durable: &DurableState,
        volatile: &Volatile,
    ) -> Vec<InspectorField> {
        let memory = &volatile.memory;
        let program = &self.program;
        let Some(heap) = memory.combined_heap(durable) else {
            return Vec::new();
        };
        let mut fields = Vec::new();
        for (name, value) in memory.attributes.iter() {
            let name = format!("self.{}", program.resolve(*name));
            let value = display_string(&heap, value);
            fields.push(InspectorField::new(
                &name,
                key!("scripted.field.attribute"),
                value,
            ));
        }
        if let Some(printed) = &memory.last_printed {
            fields.extend(fields! { "print": "scripted.field.print" => printed.to_string() });
        }
        for coroutine in memory.coroutine_views(program, durable) {
            let line = msg!("scripted.line", line = coroutine.line as u32);
            let locals = coroutine.locals.iter();
            let locals =
                locals.map(|(name, value)| msg!("value.text", text = format!("{name} = {value}")));
            fields.push(InspectorField {
                name: format!("{}()", coroutine.method),
                explanation: key!("scripted.field.method"),
                values: [line].into_iter().chain(locals).collect(),
            });
        }
        fields
    }

    /// A message's label already shows its method and arguments.
    fn message_fields(&self, _: NodeId, _: &Message) -> Vec<InspectorField> {
        Vec::new()
    }
}
