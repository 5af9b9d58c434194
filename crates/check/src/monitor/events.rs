//! The input of the monitors: what happened in one step of a simulation.

use std::ops::Deref;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocol_api::{Protocol, ProtocolEvent};
use quorate_sim::observer::{Observer, SimEvent};

/// An occurrence within a simulation step that is relevant to a property.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum MonitorEvent {
    Protocol(NodeId, ProtocolEvent),
    Restarted(NodeId),
    DiskLost(NodeId),
    /// An action other than a request was applied to the cluster.
    ActionApplied,
    /// A client sent a request for the first time.
    Invoked(RequestId, Command),
    /// A client learned the outcome of a request, or gave up.
    Completed(RequestId, Response),
}

/// An observer that collects [`MonitorEvent`]s in order.
#[derive(Clone, Debug, Default)]
pub struct MonitorEvents(Vec<MonitorEvent>);

impl MonitorEvents {
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

impl Deref for MonitorEvents {
    type Target = [MonitorEvent];

    fn deref(&self) -> &[MonitorEvent] {
        &self.0
    }
}

impl<P: Protocol> Observer<P> for MonitorEvents {
    fn on_event(&mut self, _: Micros, event: SimEvent<P>) {
        if let SimEvent::Action(action) = event
            && action.as_request().is_none()
        {
            self.0.push(MonitorEvent::ActionApplied);
        }
    }

    fn on_protocol_event(&mut self, node: NodeId, event: ProtocolEvent) {
        self.0.push(MonitorEvent::Protocol(node, event));
    }

    fn on_restart(&mut self, node: NodeId) {
        self.0.push(MonitorEvent::Restarted(node));
    }

    fn on_disk_lost(&mut self, node: NodeId) {
        self.0.push(MonitorEvent::DiskLost(node));
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        self.0.push(MonitorEvent::Invoked(id, command));
    }

    fn on_response(&mut self, id: RequestId, response: Response) {
        self.0.push(MonitorEvent::Completed(id, response));
    }
}
