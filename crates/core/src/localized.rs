//! Language-independent messages. [`i18n`](crate::i18n) renders them in English or Chinese.

use serde::{Deserialize, Serialize};

use crate::i18n::TextKey;
use crate::ids::{ClientId, Micros, NodeId, NodeSet};
use crate::op::Command;

/// A language-independent message: a catalog key and the values of its placeholders.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Say {
    pub key: TextKey,
    pub args: Vec<(&'static str, Arg)>,
}

/// The value of a placeholder in a message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Arg {
    Number(i64),
    Node(NodeId),
    Nodes(NodeSet),
    /// A set of nodes rendered as letters, for views in which numbers denote values.
    Letters(NodeSet),
    Client(ClientId),
    Command(Command),
    Span(Micros),
    /// A nested message.
    Say(Box<Say>),
    /// Text that is inserted untranslated, such as a name from a file.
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
    Micros => |duration| Arg::Span(duration);
    &str => |text| Arg::Word(text.to_owned());
    String => |text| Arg::Word(text);
    TextKey => |key| Arg::Say(Box::new(key.into()));
    Say => |message| Arg::Say(Box::new(message));
}

/// User-supplied text in English and Chinese. A missing translation is the empty string.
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
