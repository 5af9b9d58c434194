//! What the stage and the bar above it show at the cursor, without coordinates.
//!
//! A [`ClusterView`] gathers it all: the nodes, the clients, the [counts](count) and the parts that only some layouts
//! or protocols have, such as the [flowchart](flow).

pub mod blocktree;
mod client;
mod cluster;
pub mod cluster_sizes;
pub mod count;
pub mod flow;
mod focus;
mod in_flight;
mod layers;
pub mod load;
pub mod logs;
pub mod manual;
mod node;
mod node_labels;
mod node_look;
pub mod phases;
pub mod protocol_choices;
mod received_values;
pub mod shards;

pub use client::ClientDetail;
pub use cluster::{
    ClusterView, cluster_view, cluster_view_showing, cut_off_components, diagnosed_cluster_view,
    probed_cluster_view,
};
pub use in_flight::{InFlightMessage, in_flight_messages};
pub use layers::{Layer, Layers};
pub use node::NodeDetail;
pub use node_labels::{NodeLabels, UnappliedWrite, describe_lease};
pub use node_look::{NodeFill, NodeLook};
pub use received_values::ReceivedValues;
