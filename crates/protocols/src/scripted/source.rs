//! A compiled program and the numeric ids of the values that it decides.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::rc::Rc;

use quorate_python::bytecode::Program;

/// A shared handle to a compiled program. Equality and hashing use the source text.
#[derive(Clone, Debug)]
pub struct Source(Rc<Known>);

#[derive(Debug)]
struct Known {
    program: Program,
    /// The strings behind the ids issued so far, for display.
    words: RefCell<BTreeMap<u32, String>>,
}

/// Integers below this are their own ids. Hashed ids have this bit set.
const WORDS: u32 = 1 << 24;

impl Source {
    pub fn new(program: Program) -> Source {
        let words = RefCell::default();
        Source(Rc::new(Known { program, words }))
    }

    /// Returns a deterministic id for a decided value or its subject: the value itself for a small
    /// integer, otherwise its FNV-1a hash.
    pub fn number(&self, word: &str) -> u32 {
        let plain = word.parse::<u32>().ok().filter(|number| *number < WORDS);
        plain.unwrap_or_else(|| {
            let mixed = word.bytes().fold(0x811c_9dc5_u32, |mixed, byte| {
                (mixed ^ u32::from(byte)).wrapping_mul(0x0100_0193)
            });
            let number = mixed | WORDS;
            let mut words = self.0.words.borrow_mut();
            words.entry(number).or_insert_with(|| word.to_owned());
            number
        })
    }

    /// Returns the string that an id from [`Source::number`] represents.
    pub fn word(&self, number: u32) -> String {
        let words = self.0.words.borrow();
        words
            .get(&number)
            .cloned()
            .unwrap_or_else(|| number.to_string())
    }
}

impl Deref for Source {
    type Target = Program;

    fn deref(&self) -> &Program {
        &self.0.program
    }
}

impl PartialEq for Source {
    fn eq(&self, other: &Source) -> bool {
        Rc::ptr_eq(&self.0, &other.0) || self.text == other.text
    }
}

impl Eq for Source {}

impl Hash for Source {
    fn hash<H: Hasher>(&self, to: &mut H) {
        self.text.hash(to);
    }
}
