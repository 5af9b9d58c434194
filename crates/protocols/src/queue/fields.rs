//! The variables and message fields of the work queue. Job ids are shown starting at 1.

use quorate_core::ids::NodeId;
use quorate_core::msg;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields};

use super::{Durable, Message, Volatile, WorkQueue};

impl ListFields for WorkQueue {
    fn durable_fields(&self, me: NodeId, durable: &Durable) -> Vec<InspectorField> {
        if me == self.broker() {
            let jobs = (durable.first_slot + 1..).zip(&durable.pending);
            let jobs = jobs
                .map(|(id, job)| msg!("field.value.numbered", index = id, command = job.command));
            fields! {
                "queue": "queue.field.queue" => jobs.collect::<Vec<_>>(),
                "lastAcked": "queue.field.last_acked" => durable.first_slot,
            }
        } else if me == self.store() {
            fields! {
                "lastApplied": "queue.field.last_applied" => durable.next_expected,
                "values": "field.stored_values" => &durable.store,
            }
        } else {
            Vec::new()
        }
    }

    fn volatile_fields(&self, me: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        if me == self.broker() {
            fields! { "consumer": "queue.field.consumer" => volatile.assigned_to }
        } else if me == self.store() {
            Vec::new()
        } else {
            fields! { "job": "queue.field.job" => volatile.job.map(|(_, job)| job.command) }
        }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match *message {
            Message::Deliver(slot, job) | Message::Apply(slot, job) => fields! {
                "job": "queue.field.job" => job.command,
                "jobId": "queue.field.job_id" => slot + 1,
            },
            Message::Applied(slot, _) | Message::Ack(slot) => {
                fields! { "jobId": "queue.field.job_id" => slot + 1 }
            }
        }
    }
}
