//! The protocols that a scenario can name. A new protocol is added here and in `any`.

use quorate_core::i18n::TextKey;
use quorate_core::key;

use crate::any::AnyProtocol;
use crate::param_reader::ParamReader;
use crate::params::{PROTOCOL, ParamError};
use crate::{
    bracha, fenced_lock, kafka_isr, nakamoto, paxos, pbft, primary_backup, queue, raft, register,
    scripted, vote, zab,
};

/// Constructs a protocol from its parameters.
type Constructor = fn(&mut ParamReader<'_>) -> Result<AnyProtocol, ParamError>;

/// Each protocol's id in scenario files, its display name and its constructor.
pub const PROTOCOLS: &[(&str, TextKey, Constructor)] = &[
    ("vote", key!("vote.name"), vote::build),
    ("register", key!("register.name"), register::build),
    ("paxos", key!("paxos.name"), paxos::build),
    ("raft", key!("raft.name"), raft::build),
    ("kafka_isr", key!("kafka_isr.name"), kafka_isr::build),
    (
        "primary_backup",
        key!("primary_backup.name"),
        primary_backup::build,
    ),
    ("zab", key!("zab.name"), zab::build),
    ("pbft", key!("pbft.name"), pbft::build),
    ("broadcast", key!("broadcast.name"), bracha::build),
    ("blockchain", key!("blockchain.name"), nakamoto::build),
    ("lock", key!("lock.name"), fenced_lock::build),
    ("queue", key!("queue.name"), queue::build),
    (
        scripted::PROTOCOL_ID,
        key!("scripted.name"),
        scripted::build,
    ),
];

/// Constructs the protocol with the given id. Fails on an unknown id or invalid parameters.
pub fn build(id: &str, reader: &mut ParamReader<'_>) -> Result<AnyProtocol, ParamError> {
    let Some((.., construct)) = PROTOCOLS.iter().find(|(known, ..)| *known == id) else {
        let known = PROTOCOLS.iter().map(|(id, ..)| *id);
        return Err(ParamError::not_one_of(PROTOCOL, known));
    };
    let protocol = construct(reader)?;
    reader.finish()?;
    Ok(protocol)
}
