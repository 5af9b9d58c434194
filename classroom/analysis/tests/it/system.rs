//! Random quorum systems, with an evaluator that shares no code with the parser.

use proptest::prelude::*;

/// A set of nodes, in which bit 0 is node 1.
pub type Mask = u32;

#[derive(Clone, Debug)]
pub enum System {
    Node(u8),
    All(Vec<System>),
    Any(Vec<System>),
    AtLeast(usize, Vec<System>),
}

impl System {
    pub fn is_met(&self, up: Mask) -> bool {
        let count = |parts: &[System]| parts.iter().filter(|part| part.is_met(up)).count();
        match self {
            System::Node(number) => up >> (number - 1) & 1 == 1,
            System::All(parts) => count(parts) == parts.len(),
            System::Any(parts) => count(parts) > 0,
            System::AtLeast(required, parts) => count(parts) >= *required,
        }
    }

    pub fn highest_node(&self) -> u8 {
        match self {
            System::Node(number) => *number,
            System::All(parts) | System::Any(parts) | System::AtLeast(_, parts) => {
                parts.iter().map(System::highest_node).max().unwrap_or(0)
            }
        }
    }

    /// Returns all quorums among the first `nodes` nodes, minimal or not.
    pub fn quorums(&self, nodes: u8) -> Vec<Mask> {
        (0..1 << nodes).filter(|up| self.is_met(*up)).collect()
    }

    /// Writes the system with only the parentheses that it needs.
    pub fn text(&self) -> String {
        let join = |parts: &[System], separator, text: fn(&System) -> String| {
            parts.iter().map(text).collect::<Vec<_>>().join(separator)
        };
        match self {
            System::Node(number) => number.to_string(),
            System::All(parts) => join(parts, " and ", |part| match part {
                System::Any(_) => format!("({})", part.text()),
                _ => part.text(),
            }),
            System::Any(parts) => join(parts, " or ", System::text),
            System::AtLeast(required, parts) => {
                format!("{required} of ({})", join(parts, ", ", System::text))
            }
        }
    }
}

pub fn any_system(nodes: u8) -> impl Strategy<Value = System> {
    let node = (1..=nodes).prop_map(System::Node);
    let tree = node.prop_recursive(3, 40, 5, |part| {
        let parts = prop::collection::vec(part, 1..=6);
        let threshold = (parts.clone(), any::<prop::sample::Index>());
        prop_oneof![
            1 => parts.clone().prop_map(System::All),
            1 => parts.prop_map(System::Any),
            2 => threshold.prop_map(|(parts, k)| System::AtLeast(k.index(parts.len()) + 1, parts)),
        ]
    });
    tree.prop_filter("too long", |system| system.text().len() <= 1_000)
}
