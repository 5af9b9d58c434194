//! An interpreter for a Python subset, in which users write their own protocols.
//!
//! A program defines one class, and every node runs one instance of it. Clients and other nodes
//! invoke its methods as remote procedure calls (RPCs). Each invocation is a coroutine: while one
//! waits for replies or a timer, others can run. The language is documented for users in
//! `docs/python-protocols.md`.
//!
//! `compiler::compile` passes the source through the `lexer` and `parser` and produces
//! `bytecode`. The stack-based `vm` then handles one input (a call, a reply or a timeout) at a
//! time, running until every coroutine is blocked. Between inputs, a node's state is plain data in
//! a canonical form, so it can be cloned, hashed, rewound and model checked like that of any
//! built-in protocol. `protocol` implements the `Protocol` trait for a compiled program, and
//! passing [`DEFINITION`] to `quorate_run::registry::install` lets scenarios name it.
//!
//! Programs are untrusted. Source length, nesting depth, work per input, memory and message count
//! are all limited, and exceeding a limit is reported to the user as an error.

pub mod ast;
pub mod builtins;
pub mod bytecode;
pub mod class;
pub mod compiler;
mod diagnostics;
pub mod error;
pub mod introspect;
pub mod lexer;
mod parser;
pub mod protocol;
pub mod value;
pub mod vm;

pub use protocol::DEFINITION;
