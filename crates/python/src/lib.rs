//! A small part of Python, for protocols that somebody writes in the page.
//!
//! Every node runs one class. Its methods are what clients and other nodes can ask of it, and while one waits for
//! answers, others run. `docs/own-protocol.md` has the language as its users are told.
//!
//! [`compile`](compiler::compile) turns a text into a [`Program`](bytecode::Program), or says what is
//! [`Wrong`](ast::Wrong) with it. A [`Machine`](vm::Machine) runs it on one node, from one input until
//! everything there waits. What it leaves behind is plain data, a [`Disk`](vm::Disk) and a
//! [`Memory`](vm::Memory): so a run can be copied, compared, searched and gone back in, as with any protocol.
//!
//! Programs come from anyone, so that everything has a bound: how long a program is and how deep, how much a node
//! does at once, remembers and sends. Whoever goes beyond is told so.

pub mod ast;
pub mod builtins;
pub mod bytecode;
pub mod compiler;
pub mod introspect;
pub mod lexer;
pub mod parser;
pub mod quorum_inference;
pub mod value;
pub mod vm;
