//! The protocols that a scenario can name. A new protocol is added here and in `any`.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::{PROTOCOL, ParamError};
use quorate_protocols::{
    bracha, fenced_lock, kafka_isr, nakamoto, paxos, pbft, primary_backup, queue, raft, register,
    vote, zab,
};
use quorate_python::protocol as scripted;

use crate::any::AnyProtocol;

/// Constructs a protocol from its parameters.
type Constructor = fn(&mut ParamReader<'_>) -> Result<AnyProtocol, ParamError>;

/// Each protocol's id in scenario files, its display name and its constructor.
pub const PROTOCOLS: &[(&str, TextKey, Constructor)] = &[
    ("vote", key!("vote.name"), vote::build),
    ("register", key!("register.name"), |reader| {
        register::build(reader).map(AnyProtocol::from)
    }),
    ("paxos", key!("paxos.name"), paxos::build),
    ("raft", key!("raft.name"), |reader| {
        raft::build(reader).map(AnyProtocol::from)
    }),
    ("kafka_isr", key!("kafka_isr.name"), |reader| {
        kafka_isr::build(reader).map(AnyProtocol::from)
    }),
    ("primary_backup", key!("primary_backup.name"), |reader| {
        primary_backup::build(reader).map(AnyProtocol::from)
    }),
    ("zab", key!("zab.name"), |reader| {
        zab::build(reader).map(AnyProtocol::from)
    }),
    ("pbft", key!("pbft.name"), |reader| {
        pbft::build(reader).map(AnyProtocol::from)
    }),
    ("broadcast", key!("broadcast.name"), |reader| {
        bracha::build(reader).map(AnyProtocol::from)
    }),
    ("blockchain", key!("blockchain.name"), |reader| {
        nakamoto::build(reader).map(AnyProtocol::from)
    }),
    ("lock", key!("lock.name"), |reader| {
        fenced_lock::build(reader).map(AnyProtocol::from)
    }),
    ("queue", key!("queue.name"), |reader| {
        queue::build(reader).map(AnyProtocol::from)
    }),
    (scripted::PROTOCOL_ID, key!("scripted.name"), |reader| {
        scripted::build(reader).map(AnyProtocol::from)
    }),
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
