//! Language-independent messages. `i18n` renders them in English or Chinese.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::i18n::{Lang, TextKey, accepts, t};
use crate::ids::{ClientId, Micros, NodeId, NodeSet};
use crate::op::Command;

/// A language-independent message: a catalog key and the values of its placeholders.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct LocalizedMsg {
    pub key: TextKey,
    pub args: Vec<(&'static str, MsgArg)>,
}

impl LocalizedMsg {
    /// Creates a message that is the same in every language.
    ///
    /// ```
    /// use quorate_core::i18n::{Lang, render};
    /// use quorate_core::localized::LocalizedMsg;
    ///
    /// let message = LocalizedMsg::plain(format!("Ack {}", 3));
    /// assert_eq!(render(&message, Lang::Zh), "Ack 3");
    /// ```
    pub fn plain(text: impl Into<String>) -> LocalizedMsg {
        crate::msg!("value.text", text = text.into())
    }

    /// Creates a message from its English and Chinese versions.
    pub fn translated(en: impl Into<String>, zh: impl Into<String>) -> LocalizedMsg {
        let (en, zh) = (en.into(), zh.into());
        crate::msg!("value.text", text = LocalizedString { en, zh })
    }
}

/// Serializes the key by name. Keys change between versions, so this is meant for messages between
/// threads, not for storage.
impl Serialize for LocalizedMsg {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.key.is_plain() {
            // The receiver could not look this key up.
            let (en, zh) = (t(Lang::En, self.key), t(Lang::Zh, self.key));
            return LocalizedMsg::translated(en, zh).serialize(serializer);
        }
        (self.key.name(), &self.args).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for LocalizedMsg {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (key, args) = <(String, Vec<(String, MsgArg)>)>::deserialize(deserializer)?;
        let resolve = || {
            let key = TextKey::from_name(&key)?;
            let args = args
                .into_iter()
                .map(|(name, value)| Some((key.placeholder(&name)?, value)))
                .collect::<Option<_>>()?;
            Some(LocalizedMsg { key, args })
        };
        resolve().ok_or_else(|| D::Error::custom("the message is not in the catalog"))
    }
}

/// The value of a placeholder in a message.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum MsgArg {
    Number(i64),
    Node(NodeId),
    Nodes(NodeSet),
    /// A choice of one node from a set, rendered as "1, 2 or 4".
    AnyNode(NodeSet),
    Client(ClientId),
    Command(Command),
    Duration(Micros),
    /// A nested message.
    Message(Box<LocalizedMsg>),
    /// Text that is inserted untranslated, such as a name from a file.
    Verbatim(String),
    /// Text from a file that has its own translation.
    Translated(Box<LocalizedString>),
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
                    $crate::i18n::accepts($key, &[$(stringify!($name)),*]),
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
        debug_assert!(
            key.is_plain() || accepts(key.name(), &[]),
            "`{key}` has placeholders"
        );
        let args = Vec::new();
        LocalizedMsg { key, args }
    }
}

/// Converts a command to its usual form, such as "x = 7".
impl From<Command> for LocalizedMsg {
    fn from(command: Command) -> LocalizedMsg {
        crate::msg!("value.command", command = command)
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
    LocalizedString => |text| MsgArg::Translated(Box::new(text));
    TextKey => |key| MsgArg::Message(Box::new(key.into()));
    LocalizedMsg => |message| MsgArg::Message(Box::new(message));
}

/// User-supplied text in English and Chinese. A missing translation is the empty string.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default, Serialize, Deserialize)]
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::render;
    use crate::op::Key;

    #[test]
    fn nested_message_survives_serialization() {
        let key = Key(1);
        let value = 7;
        let reason = msg!("op.write", command = Command::Write { key, value });
        let message = msg!("error.param", field = NodeSet::all(3), reason = reason);
        let bytes = postcard::to_vec(&message).unwrap();
        assert_eq!(postcard::from_bytes(&bytes), Ok(message));
    }

    #[test]
    fn plain_text_is_shown_as_written_also_after_serialization() {
        let reason = crate::text!("set {1, 2", "集合 {1, 2");
        let message = msg!("value.text", text = reason);
        let bytes = postcard::to_vec(&message).unwrap();
        for message in [message, postcard::from_bytes(&bytes).unwrap()] {
            assert_eq!(render(&message, Lang::En), "set {1, 2");
            assert_eq!(render(&message, Lang::Zh), "集合 {1, 2");
        }
    }

    #[test]
    fn plain_text_is_not_mistaken_for_a_key_of_the_catalog() {
        let plain = crate::text!("common.none");
        assert_ne!(plain, crate::key!("common.none"));
        assert_eq!(t(Lang::En, plain), "common.none");
    }

    #[test]
    fn unknown_key_or_placeholder_is_rejected() {
        let parse = serde_json::from_str::<LocalizedMsg>;
        assert!(parse(r#"["op.read", [["key", {"Number": 1}]]]"#).is_ok());
        assert!(parse(r#"["op.reed", [["key", {"Number": 1}]]]"#).is_err());
        assert!(parse(r#"["op.read", [["kee", {"Number": 1}]]]"#).is_err());
    }
}
