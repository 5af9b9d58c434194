//! Language-independent messages. [`i18n`](crate::i18n) renders them in English or Chinese.

use serde::{Deserialize, Serialize};

use crate::i18n::TextKey;
use crate::ids::{ClientId, Micros, NodeId, NodeSet};
use crate::op::Command;

/// One thing to be said: the name of a text and what goes into its gaps.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Say {
    pub key: TextKey,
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

/// Creates a [`Say`](crate::localized::Say) from a message key and named arguments.
///
/// ```
/// use quorate_core::i18n::{Lang, render};
/// use quorate_core::say;
///
/// let message = say!("op.read", key = "x");
/// assert_eq!(render(&message, Lang::En), "read x");
/// ```
///
/// An unknown key is a compile error:
///
/// ```compile_fail,E0080
/// quorate_core::say!("op.no_such_message");
/// ```
///
/// So is an argument that is missing or has no placeholder:
///
/// ```compile_fail,E0080
/// quorate_core::say!("op.read");
/// ```
///
/// ```compile_fail,E0080
/// quorate_core::say!("op.read", key = "x", node = "1");
/// ```
#[macro_export]
macro_rules! say {
    ($key:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::localized::Say {
            key: {
                const KEY: $crate::i18n::TextKey = $crate::key!($key);
                const _: () = assert!(
                    KEY.accepts(&[$(stringify!($name)),*]),
                    concat!("the arguments do not match the placeholders of `", $key, "`"),
                );
                KEY
            },
            args: vec![$((stringify!($name), $crate::localized::Arg::from($value))),*],
        }
    };
}

/// Converts the key of a message without placeholders.
impl From<TextKey> for Say {
    fn from(key: TextKey) -> Say {
        debug_assert!(key.accepts(&[]), "`{key}` has placeholders");
        let args = Vec::new();
        Say { key, args }
    }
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
    TextKey => |key| Arg::Say(Box::new(key.into()));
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
