//! Language-independent messages. `i18n` renders them in English or Chinese.

use serde::{Deserialize, Serialize};

use crate::i18n::TextKey;
use crate::ids::{ClientId, Micros, NodeId, NodeSet};
use crate::op::Command;

/// A language-independent message: a catalog key and the values of its placeholders.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LocalizedMsg {
    pub key: TextKey,
    pub args: Vec<(&'static str, MsgArg)>,
}

/// The value of a placeholder in a message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MsgArg {
    Number(i64),
    Node(NodeId),
    Nodes(NodeSet),
    /// A choice of one node from a set, rendered as "1, 2 or 4".
    AnyNode(NodeSet),
    /// A set of nodes rendered as letters, for views in which a node number could be mistaken for a
    /// stored value.
    NodeLetters(NodeSet),
    Client(ClientId),
    Command(Command),
    Duration(Micros),
    /// A nested message.
    Message(Box<LocalizedMsg>),
    /// Text that is inserted untranslated, such as a name from a file.
    Verbatim(String),
}

/// Creates a [`LocalizedMsg`](crate::localized::LocalizedMsg) from a message key and named
/// arguments.
///
/// ```
/// use quorate_core::i18n::{Lang, render};
/// use quorate_core::msg;
///
/// let message = msg!("op.read", key = "x");
/// assert_eq!(render(&message, Lang::En), "read x");
/// ```
///
/// An unknown key is a compile error:
///
/// ```compile_fail,E0080
/// quorate_core::msg!("op.no_such_message");
/// ```
///
/// So is an argument that is missing or has no placeholder:
///
/// ```compile_fail,E0080
/// quorate_core::msg!("op.read");
/// ```
///
/// ```compile_fail,E0080
/// quorate_core::msg!("op.read", key = "x", node = "1");
/// ```
#[macro_export]
macro_rules! msg {
    ($key:literal $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::localized::LocalizedMsg {
            key: {
                const KEY: $crate::i18n::TextKey = $crate::key!($key);
                const _: () = assert!(
                    KEY.accepts(&[$(stringify!($name)),*]),
                    concat!("the arguments do not match the placeholders of `", $key, "`"),
                );
                KEY
            },
            args: vec![$((stringify!($name), $crate::localized::MsgArg::from($value))),*],
        }
    };
}

/// Converts the key of a message without placeholders.
impl From<TextKey> for LocalizedMsg {
    fn from(key: TextKey) -> LocalizedMsg {
        debug_assert!(key.accepts(&[]), "`{key}` has placeholders");
        let args = Vec::new();
        LocalizedMsg { key, args }
    }
}

macro_rules! arg_from {
    ($($from:ty => |$value:ident| $conversion:expr;)*) => {
        $(impl From<$from> for MsgArg {
            fn from($value: $from) -> MsgArg { $conversion }
        })*
    };
}

arg_from! {
    u8 => |n| MsgArg::Number(n.into());
    u32 => |n| MsgArg::Number(n.into());
    i64 => |n| MsgArg::Number(n);
    u64 => |n| MsgArg::Number(n.min(i64::MAX as u64) as i64);
    NodeId => |node| MsgArg::Node(node);
    NodeSet => |nodes| MsgArg::Nodes(nodes);
    ClientId => |client| MsgArg::Client(client);
    Command => |command| MsgArg::Command(command);
    Micros => |duration| MsgArg::Duration(duration);
    &str => |text| MsgArg::Verbatim(text.to_owned());
    String => |text| MsgArg::Verbatim(text);
    TextKey => |key| MsgArg::Message(Box::new(key.into()));
    LocalizedMsg => |message| MsgArg::Message(Box::new(message));
}

/// User-supplied text in English and Chinese. A missing translation is the empty string.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LocalizedString {
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub en: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zh: String,
}

impl LocalizedString {
    pub fn is_empty(&self) -> bool {
        self.en.is_empty() && self.zh.is_empty()
    }
}
