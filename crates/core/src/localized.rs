//! Sentences without a language. The core says *what* is the case as a key and named arguments;
//! `text` turns that into English or Chinese. A test holds every key used here against the texts.

use serde::{Deserialize, Serialize};

use crate::ids::{ClientId, Micros, NodeId, NodeSet};
use crate::op::Command;

/// One thing to be said: the name of a text and what goes into its gaps.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Say {
    pub key: &'static str,
    pub args: Vec<(&'static str, Arg)>,
}

/// What can fill a gap in a text.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Arg {
    Number(i64),
    Node(NodeId),
    Nodes(NodeSet),
    /// The same by letters, where numbers are values.
    Letters(NodeSet),
    Client(ClientId),
    Command(Command),
    Span(Micros),
    Say(Box<Say>),
    /// A name from a file, as it was written there.
    Word(String),
}

/// `say!("vote.need", have = 2, need = 3)`: the only way to make a [`Say`], so that a test can
/// find every key by its spelling.
#[macro_export]
macro_rules! say {
    ($key:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::localized::Say {
            key: $key,
            args: vec![$((stringify!($name), $crate::localized::Arg::from($value))),*],
        }
    };
}

macro_rules! arg_from {
    ($($from:ty => |$value:ident| $make:expr;)*) => {
        $(impl From<$from> for Arg {
            fn from($value: $from) -> Arg { $make }
        })*
    };
}

arg_from! {
    u8 => |n| Arg::Number(n.into());
    u32 => |n| Arg::Number(n.into());
    i64 => |n| Arg::Number(n);
    u64 => |n| Arg::Number(n.min(i64::MAX as u64) as i64);
    NodeId => |node| Arg::Node(node);
    NodeSet => |nodes| Arg::Nodes(nodes);
    ClientId => |client| Arg::Client(client);
    Command => |command| Arg::Command(command);
    Micros => |span| Arg::Span(span);
    &str => |word| Arg::Word(word.to_owned());
    String => |word| Arg::Word(word);
    Say => |say| Arg::Say(Box::new(say));
}

/// The same in both languages. Whoever writes in one leaves the other out.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Words {
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub en: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zh: String,
}

impl Words {
    pub fn is_empty(&self) -> bool {
        self.en.is_empty() && self.zh.is_empty()
    }
}
