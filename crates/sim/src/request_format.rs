//! How a request [action](crate::action::Action) is serialized.
//!
//! A file has an optional field `replicas`. A link is positional, so an optional field would change
//! every link. It has the replicas in a third case of `node` instead.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::Command;
use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The client, the node, the command and the replicas.
type Fields = (ClientId, Option<NodeId>, Command, Option<NodeSet>);

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct FileRequest {
    client: ClientId,
    node: Option<NodeId>,
    command: Command,
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "distinct_nodes"
    )]
    replicas: Option<NodeSet>,
}

/// Where a request goes. The first two variants are encoded like an `Option<NodeId>`.
#[derive(Serialize, Deserialize)]
enum Route {
    AnyNode,
    Node(NodeId),
    Replicas(Option<NodeId>, NodeSet),
}

pub(crate) fn serialize<S: Serializer>(
    &client: &ClientId,
    &node: &Option<NodeId>,
    &command: &Command,
    &replicas: &Option<NodeSet>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    if serializer.is_human_readable() {
        return FileRequest {
            client,
            node,
            command,
            replicas,
        }
        .serialize(serializer);
    }
    let route = match replicas {
        Some(replicas) => Route::Replicas(node, replicas),
        None => node.map_or(Route::AnyNode, Route::Node),
    };
    (client, route, command).serialize(serializer)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Fields, D::Error> {
    if deserializer.is_human_readable() {
        let request = FileRequest::deserialize(deserializer)?;
        return Ok((
            request.client,
            request.node,
            request.command,
            request.replicas,
        ));
    }
    let (client, route, command) = Deserialize::deserialize(deserializer)?;
    Ok(match route {
        Route::AnyNode => (client, None, command, None),
        Route::Node(node) => (client, Some(node), command, None),
        Route::Replicas(node, replicas) => (client, node, command, Some(replicas)),
    })
}

/// Rejects a repeated node, which a set would drop silently.
fn distinct_nodes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<NodeSet>, D::Error> {
    let Some(nodes) = Option::<Vec<NodeId>>::deserialize(deserializer)? else {
        return Ok(None);
    };
    let mut set = NodeSet::EMPTY;
    if nodes.into_iter().all(|node| set.insert(node)) {
        Ok(Some(set))
    } else {
        let expected = "a list that names each node at most once";
        Err(D::Error::invalid_value(Unexpected::Seq, &expected))
    }
}
