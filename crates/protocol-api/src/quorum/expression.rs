//! Parses a quorum system that is written as a tree of thresholds.
//!
//! ```text
//! expr = term {"or" term}
//! term = atom {"and" atom}
//! atom = NODE | "(" expr ")" | K "of" "(" expr {"," expr} ")"
//! ```
//!
//! A node that is repeated in a list has several votes.
//!
//! ```
//! use quorate_protocol_api::quorum::QuorumSets;
//!
//! let weighted: QuorumSets = "4 of (1, 1, 1, 2, 3, 4, 5)".parse().unwrap();
//! assert_eq!(weighted.minimal().len(), 5);
//! ```

use std::fmt;
use std::str::FromStr;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::{Orientation, QuorumSets};

/// The highest node in an expression, which is evaluated for every subset of its nodes.
pub const MAX_EXPRESSION_NODES: u8 = 12;
/// The longest expression, in characters.
pub const MAX_EXPRESSION_LENGTH: usize = 1_000;
/// The deepest nesting of parentheses.
pub const MAX_EXPRESSION_DEPTH: u8 = 10;

/// The error returned when an expression is malformed or too large.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExpressionError {
    /// The position of the offending character, counted from 1.
    pub column: usize,
    pub reason: LocalizedMsg,
}

impl ExpressionError {
    /// Returns the reason, preceded by the column.
    pub fn message(&self) -> LocalizedMsg {
        let column = self.column as u64;
        let reason = self.reason.clone();
        msg!("quorums.error.at", column = column, reason = reason)
    }
}

impl fmt::Display for ExpressionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&render(&self.message(), Lang::En))
    }
}

impl std::error::Error for ExpressionError {}

impl FromStr for QuorumSets {
    type Err = ExpressionError;

    fn from_str(text: &str) -> Result<QuorumSets, ExpressionError> {
        let tree = Parser::new(text)?.parse()?;
        let nodes = tree.nodes().iter().last().map_or(0, |node| node.0 + 1);
        let is_met = |group| tree.is_met(group);
        Ok(QuorumSets::tabulate(nodes, tree.grid_width(nodes), is_met))
    }
}

enum Tree {
    Node(NodeId),
    /// At least `required` of the parts. `and` requires all of them, and `or` one.
    Threshold {
        required: usize,
        parts: Vec<Tree>,
    },
}

impl Tree {
    fn threshold(required: usize, mut parts: Vec<Tree>) -> Tree {
        if parts.len() == 1 {
            parts.remove(0)
        } else {
            Tree::Threshold { required, parts }
        }
    }

    fn is_met(&self, group: NodeSet) -> bool {
        match self {
            Tree::Node(node) => group.contains(*node),
            Tree::Threshold { required, parts } => {
                let mut met = parts.iter().filter(|part| part.is_met(group));
                met.nth(required - 1).is_some()
            }
        }
    }

    fn nodes(&self) -> NodeSet {
        match self {
            Tree::Node(node) => NodeSet::EMPTY.with(*node),
            Tree::Threshold { parts, .. } => {
                let nodes = parts.iter().map(Tree::nodes);
                nodes.fold(NodeSet::EMPTY, NodeSet::union)
            }
        }
    }

    /// Returns the nodes of each innermost threshold, and each other node by itself.
    fn groups(&self) -> Vec<NodeSet> {
        let is_node = |part: &Tree| matches!(part, Tree::Node(_));
        match self {
            Tree::Threshold { parts, .. } if !parts.iter().all(is_node) => {
                parts.iter().flat_map(Tree::groups).collect()
            }
            _ => vec![self.nodes()],
        }
    }

    /// Returns the width of a full grid in which every group is a row or a column.
    fn grid_width(&self, nodes: u8) -> Option<u8> {
        let groups = self.groups();
        let mut widths = (2..nodes).filter(|width| nodes.is_multiple_of(*width));
        widths.find(|&width| {
            let lines = [Orientation::Rows, Orientation::Columns]
                .map(|orientation| orientation.lines(nodes, width))
                .concat();
            groups.iter().all(|group| lines.contains(group))
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Token {
    /// Saturates, since every large number is out of range.
    Number(usize),
    And,
    Or,
    Of,
    Open,
    Close,
    Comma,
    /// No rule accepts this token, so the parser reports what it expected in its place.
    Unknown,
    End,
}

/// Splits `text` into tokens with their columns. The last token is [`Token::End`]. Punctuation may
/// be full-width, as a Chinese keyboard types it.
fn tokenize(text: &[char]) -> Vec<(Token, usize)> {
    let is_same_token = |a: &char, b: &char| {
        (a.is_ascii_digit() && b.is_ascii_digit())
            || (a.is_ascii_alphabetic() && b.is_ascii_alphabetic())
    };
    let mut tokens = Vec::new();
    let mut column = 1;
    for chars in text.chunk_by(is_same_token) {
        let word: String = chars.iter().map(char::to_ascii_lowercase).collect();
        let token = match word.as_str() {
            _ if chars[0].is_whitespace() => None,
            _ if chars[0].is_ascii_digit() => {
                Some(Token::Number(word.parse().unwrap_or(usize::MAX)))
            }
            "and" => Some(Token::And),
            "or" => Some(Token::Or),
            "of" => Some(Token::Of),
            "(" | "（" => Some(Token::Open),
            ")" | "）" => Some(Token::Close),
            "," | "，" => Some(Token::Comma),
            _ => Some(Token::Unknown),
        };
        tokens.extend(token.map(|token| (token, column)));
        column += chars.len();
    }
    tokens.push((Token::End, column));
    tokens
}

/// A recursive descent parser, with one method per rule of the grammar.
struct Parser {
    tokens: Vec<(Token, usize)>,
    /// The index of the next token. It never moves past [`Token::End`].
    next: usize,
    /// The number of open parentheses.
    depth: u8,
}

impl Parser {
    fn new(text: &str) -> Result<Parser, ExpressionError> {
        let chars: Vec<char> = text.chars().take(MAX_EXPRESSION_LENGTH + 1).collect();
        if chars.len() > MAX_EXPRESSION_LENGTH {
            return Err(ExpressionError {
                column: chars.len(),
                reason: msg!("quorums.error.length", max = MAX_EXPRESSION_LENGTH as u64),
            });
        }
        Ok(Parser {
            tokens: tokenize(&chars),
            next: 0,
            depth: 0,
        })
    }

    fn parse(mut self) -> Result<Tree, ExpressionError> {
        let tree = self.expr()?;
        match self.tokens[self.next] {
            (Token::End, _) => Ok(tree),
            _ => Err(self.error(msg!("quorums.error.expected_end"))),
        }
    }

    fn expr(&mut self) -> Result<Tree, ExpressionError> {
        let terms = self.separated(Token::Or, Parser::term)?;
        Ok(Tree::threshold(1, terms))
    }

    fn term(&mut self) -> Result<Tree, ExpressionError> {
        let atoms = self.separated(Token::And, Parser::atom)?;
        Ok(Tree::threshold(atoms.len(), atoms))
    }

    fn atom(&mut self) -> Result<Tree, ExpressionError> {
        let (number, column) = match self.tokens[self.next] {
            (Token::Number(number), column) => (number, column),
            (Token::Open, _) => {
                return self.parenthesized(Parser::expr, msg!("quorums.error.expected_close"));
            }
            _ => return Err(self.error(msg!("quorums.error.expected_node"))),
        };
        self.next += 1;
        if self.accept(Token::Of) {
            let list = |parser: &mut Parser| parser.separated(Token::Comma, Parser::expr);
            let parts = self.parenthesized(list, msg!("quorums.error.expected_comma"))?;
            if !(1..=parts.len()).contains(&number) {
                let reason = msg!("quorums.error.threshold", parts = parts.len() as u64);
                return Err(ExpressionError { column, reason });
            }
            return Ok(Tree::threshold(number, parts));
        }
        match u8::try_from(number) {
            Ok(number @ 1..=MAX_EXPRESSION_NODES) => Ok(Tree::Node(NodeId(number - 1))),
            _ => {
                let reason = msg!("quorums.error.node", max = MAX_EXPRESSION_NODES);
                Err(ExpressionError { column, reason })
            }
        }
    }

    fn separated(
        &mut self,
        separator: Token,
        item: fn(&mut Parser) -> Result<Tree, ExpressionError>,
    ) -> Result<Vec<Tree>, ExpressionError> {
        let mut items = vec![item(self)?];
        while self.accept(separator) {
            items.push(item(self)?);
        }
        Ok(items)
    }

    /// `unclosed` is the reason given if anything but `)` follows the content.
    fn parenthesized<T>(
        &mut self,
        content: impl FnOnce(&mut Parser) -> Result<T, ExpressionError>,
        unclosed: LocalizedMsg,
    ) -> Result<T, ExpressionError> {
        if self.depth == MAX_EXPRESSION_DEPTH {
            return Err(self.error(msg!("quorums.error.depth", max = MAX_EXPRESSION_DEPTH)));
        }
        if !self.accept(Token::Open) {
            return Err(self.error(msg!("quorums.error.expected_open")));
        }
        self.depth += 1;
        let content = content(self)?;
        self.depth -= 1;
        if !self.accept(Token::Close) {
            return Err(self.error(unclosed));
        }
        Ok(content)
    }

    /// Skips the next token if it is `token`.
    fn accept(&mut self, token: Token) -> bool {
        let is_next = self.tokens[self.next].0 == token;
        self.next += usize::from(is_next);
        is_next
    }

    /// Returns an error at the next token.
    fn error(&self, reason: LocalizedMsg) -> ExpressionError {
        let (_, column) = self.tokens[self.next];
        ExpressionError { column, reason }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;

    use super::*;

    fn parse(text: &str) -> QuorumSets {
        text.parse().unwrap()
    }

    #[test]
    fn and_binds_more_tightly_than_or() {
        assert_eq!(parse("1 or 2 and 3"), parse("1 or (2 and 3)"));
        assert_ne!(parse("1 or 2 and 3"), parse("(1 or 2) and 3"));
    }

    #[test]
    fn spacing_case_and_width_of_punctuation_do_not_matter() {
        assert_eq!(parse("2OF（1，2,\n\t3）"), parse("2 of (1, 2, 3)"));
    }

    #[test]
    fn error_names_its_column() {
        let nested = |depth| format!("{}1{}", "(".repeat(depth), ")".repeat(depth));
        let padded = |length| format!("{:>length$}", 1);
        assert_eq!(parse(&nested(10)), parse(&padded(1_000)));
        for (text, column, reason) in [
            ("", 1, key!("quorums.error.expected_node")),
            ("1 and", 6, key!("quorums.error.expected_node")),
            ("2 of (1, , 2)", 10, key!("quorums.error.expected_node")),
            ("-1", 1, key!("quorums.error.expected_node")),
            ("1 2", 3, key!("quorums.error.expected_end")),
            ("（1） 或 2", 5, key!("quorums.error.expected_end")),
            ("1 order 2", 3, key!("quorums.error.expected_end")),
            ("2 of 1, 2", 6, key!("quorums.error.expected_open")),
            ("(1, 2)", 3, key!("quorums.error.expected_close")),
            ("2 of (1, 2", 11, key!("quorums.error.expected_comma")),
            ("1 or 0", 6, key!("quorums.error.node")),
            ("13", 1, key!("quorums.error.node")),
            ("257", 1, key!("quorums.error.node")),
            ("99999999999999999999999", 1, key!("quorums.error.node")),
            ("0 of (1)", 1, key!("quorums.error.threshold")),
            ("1 or 3 of (1, 2)", 6, key!("quorums.error.threshold")),
            (&nested(11), 11, key!("quorums.error.depth")),
            (&padded(1_001), 1_001, key!("quorums.error.length")),
        ] {
            let error = text.parse::<QuorumSets>().unwrap_err();
            assert_eq!((error.column, error.reason.key), (column, reason), "{text}");
        }
    }

    #[test]
    fn rows_columns_and_zones_are_drawn_as_a_grid() {
        for (text, width) in [
            ("1 and 2 and 3 or 4 and 5 and 6", Some(3)),
            ("1 and 4 or 2 and 5 or 3 and 6", Some(3)),
            ("2 of (1 or 2, 3 or 4, 5 or 6)", Some(2)),
            ("3 of (1, 2, 3, 4)", None),
            ("1 and 2 or 2 and 3 or 3 and 4", None),
        ] {
            assert_eq!(parse(text).grid_width(), width, "{text}");
        }
    }
}
