//! Describes the sides of a partition, the faulty links, and which nodes each twin of a
//! Byzantine node talks to.

use quorate_core::ids::Endpoint;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::endpoint_label;

use super::Writer;
use crate::stage::links::{LinkCondition, degradation_label, faulty_links};

/// The most faulty links that are described one by one. The rest are only counted.
const MAX_NAMED_LINKS: usize = 10;

impl Writer<'_> {
    /// Names the side of a partition that an endpoint is on.
    pub(super) fn side_name(&self, endpoint: Endpoint) -> Option<LocalizedMsg> {
        let sides = &self.cluster.sides;
        let index = sides.iter().position(|side| side.contains(endpoint))?;
        (sides.len() > 1).then(|| msg!("text_form.on_side", number = index as u32 + 1))
    }

    /// Introduces the statements about one side of a partition.
    pub(super) fn side(&self, index: usize) -> Option<String> {
        let sides = &self.cluster.sides;
        let (number, nodes) = (index as u32 + 1, sides[index].nodes);
        (sides.len() > 1).then(|| self.say(&msg!("text_form.side", number = number, nodes = nodes)))
    }

    pub(super) fn links(&self) -> Vec<String> {
        let faulty = faulty_links(self.cluster);
        let named = faulty.iter().take(MAX_NAMED_LINKS);
        let named = named.map(|((a, b), condition)| {
            let (a, b) = (endpoint_label(*a), endpoint_label(*b));
            match *condition {
                LinkCondition::Cut => msg!("text_form.link.cut", a = a, b = b),
                LinkCondition::CutOneWay(from, to) => msg!(
                    "text_form.link.cut_one_way",
                    from = endpoint_label(from),
                    to = endpoint_label(to)
                ),
                LinkCondition::Degraded(settings) => {
                    let label = degradation_label(settings, self.lang);
                    msg!("text_form.link.degraded", a = a, b = b, label = label)
                }
            }
        });
        let mut statements: Vec<LocalizedMsg> = named.collect();
        if faulty.len() > MAX_NAMED_LINKS {
            let count = (faulty.len() - MAX_NAMED_LINKS) as u32;
            statements.push(msg!("text_form.link.more", count = count));
        }
        for node in &self.cluster.nodes {
            for (number, (endpoints, _)) in (1u32..).zip(&node.twins) {
                let (node, nodes) = (node.id, endpoints.nodes.without(node.id));
                if !nodes.is_empty() {
                    statements.push(msg!(
                        "text_form.twin",
                        node = node,
                        number = number,
                        nodes = nodes
                    ));
                }
            }
        }
        statements.iter().map(|it| self.statement(it)).collect()
    }
}
