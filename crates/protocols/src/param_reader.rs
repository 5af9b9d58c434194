//! Reads and validates the parameters of a scenario while a protocol is being constructed.
//!
//! Each read also records a [`ParamSpec`], so the constructor is the single source for the
//! protocol's configuration, the settings form and the documentation.

use std::ops::RangeInclusive;

use quorate_core::i18n::TextKey;
use quorate_core::ids::Micros;
use quorate_core::say;
use quorate_core::serde_ids::micros_of;

use crate::PropertyId;
use crate::params::{BROKEN_RULES, BadParam, ParamKind, ParamSpec, ParamValue, Params};
use crate::view_model::Rule;

/// The id of a parameter or rule in scenario files, and the text keys of its label and help.
#[derive(Clone, Copy)]
pub struct Named {
    pub id: &'static str,
    pub name: TextKey,
    pub hint: TextKey,
}

/// `param!(raft, nodes)` describes the parameter `nodes`, with the text keys `raft.param.nodes` and
/// `raft.param.nodes.hint`.
#[macro_export]
macro_rules! param {
    ($protocol:ident, $id:ident) => {
        $crate::named!($protocol, param, $id)
    };
}

/// Like [`param!`], for a rule that can be disabled: `rule!(raft, forget_vote)`.
#[macro_export]
macro_rules! rule {
    ($protocol:ident, $id:ident) => {
        $crate::named!($protocol, rule, $id)
    };
}

/// The shared implementation of [`param!`] and [`rule!`].
#[macro_export]
macro_rules! named {
    ($protocol:ident, $kind:ident, $id:ident) => {
        $crate::param_reader::Named {
            id: stringify!($id),
            name: quorate_core::key!(concat!(
                stringify!($protocol),
                ".",
                stringify!($kind),
                ".",
                stringify!($id)
            )),
            hint: quorate_core::key!(concat!(
                stringify!($protocol),
                ".",
                stringify!($kind),
                ".",
                stringify!($id),
                ".hint"
            )),
        }
    };
}

/// `words!(raft, reads: log = Reads::Log, index = Reads::Index)` lists the options of a choice
/// parameter, with the text keys `raft.reads.log` and so on. The first option is the default.
#[macro_export]
macro_rules! words {
    ($protocol:ident, $param:ident: $($word:ident = $value:expr),* $(,)?) => {
        [$((
            stringify!($word),
            quorate_core::key!(concat!(
                stringify!($protocol), ".", stringify!($param), ".", stringify!($word)
            )),
            $value,
        )),*]
    };
}

/// The switch for client sessions (request deduplication), shared by most log-based protocols.
pub const SESSIONS: Named = crate::param!(settings, sessions);

/// Reads the parameters of a scenario and records their specs.
pub struct Form<'a> {
    set: &'a Params,
    disabled_rules: &'a [String],
    /// Seeds choices that should vary between runs.
    pub lot: u64,
    /// The parameters read so far, in display order.
    pub params: Vec<ParamSpec>,
    /// The rules that can be disabled with the current parameters.
    pub rules: Vec<Rule>,
    known_rules: Vec<&'static str>,
}

impl<'a> Form<'a> {
    pub fn new(set: &'a Params, disabled_rules: &'a [String], lot: u64) -> Form<'a> {
        Form {
            set,
            disabled_rules,
            lot,
            params: Vec::new(),
            rules: Vec::new(),
            known_rules: Vec::new(),
        }
    }

    fn read(&mut self, named: Named, kind: ParamKind, value: ParamValue) {
        self.params.push(ParamSpec {
            id: named.id,
            name: named.name,
            hint: named.hint,
            kind,
            value,
            hidden: false,
        });
    }

    /// Reads a number within `range`. The default is clamped to the range.
    pub fn number(
        &mut self,
        named: Named,
        range: RangeInclusive<u32>,
        default: u32,
    ) -> Result<u32, BadParam> {
        let (min, max) = range.into_inner();
        let number = match self.set.get(named.id) {
            None => default.clamp(min, max),
            Some(ParamValue::Number(number)) if (min..=max).contains(number) => *number,
            Some(_) => return Err(BadParam::range(named.id, min, max)),
        };
        let kind = ParamKind::Number { min, max };
        self.read(named, kind, ParamValue::Number(number));
        Ok(number)
    }

    /// Reads a number of nodes.
    pub fn nodes(
        &mut self,
        named: Named,
        range: RangeInclusive<u8>,
        default: u8,
    ) -> Result<u8, BadParam> {
        let (min, max) = range.into_inner();
        let number = self.number(named, min.into()..=max.into(), default.into())?;
        Ok(u8::try_from(number).expect("the range fits in u8"))
    }

    /// Reads a duration, given as a number of milliseconds or as a string such as `"2s"`.
    pub fn millis(
        &mut self,
        named: Named,
        range: RangeInclusive<u32>,
        default: u32,
    ) -> Result<Micros, BadParam> {
        let Some(ParamValue::Word(word)) = self.set.get(named.id) else {
            let number = self.number(named, range, default)?;
            return Ok(Micros::from_millis(number.into()));
        };
        let (min, max) = range.into_inner();
        let micros = micros_of(word).filter(|micros| micros.is_multiple_of(1_000));
        let millis = micros.and_then(|micros| u32::try_from(micros / 1_000).ok());
        let millis = millis.filter(|millis| (min..=max).contains(millis));
        let millis = millis.ok_or_else(|| {
            let (min, max) = (
                Micros::from_millis(min.into()),
                Micros::from_millis(max.into()),
            );
            BadParam::new(named.id, say!("error.span", min = min, max = max))
        })?;
        self.read(
            named,
            ParamKind::Number { min, max },
            ParamValue::Number(millis),
        );
        Ok(Micros::from_millis(millis.into()))
    }

    /// Reads one of several named options. The first option is the default.
    pub fn choice<T: Copy, const N: usize>(
        &mut self,
        named: Named,
        words: [(&'static str, TextKey, T); N],
    ) -> Result<T, BadParam> {
        let chosen = match self.set.get(named.id) {
            None => words.first(),
            Some(ParamValue::Word(word)) => words.iter().find(|(known, ..)| known == word),
            Some(ParamValue::Number(_)) => None,
        };
        let Some(&(word, _, value)) = chosen else {
            return Err(BadParam::one_of(named.id, words.map(|(word, ..)| word)));
        };
        let labels = words.iter().map(|(word, label, _)| (*word, *label));
        let kind = ParamKind::Choice(labels.collect());
        self.read(named, kind, ParamValue::Word(word.to_owned()));
        Ok(value)
    }

    /// Reads a boolean.
    pub fn switch(&mut self, named: Named, default: bool) -> Result<bool, BadParam> {
        let on = match self.set.get(named.id) {
            None => default,
            Some(value) if *value == ParamValue::switch(true) => true,
            Some(value) if *value == ParamValue::switch(false) => false,
            Some(_) => return Err(BadParam::new(named.id, say!("file.yes_or_no"))),
        };
        self.read(named, ParamKind::Switch, ParamValue::switch(on));
        Ok(on)
    }

    /// Reads the source code of a program.
    pub fn program(&mut self, named: Named, usual: &str) -> Result<String, BadParam> {
        let text = match self.set.get(named.id) {
            None => usual.to_owned(),
            Some(ParamValue::Word(text)) => text.clone(),
            Some(ParamValue::Number(number)) => number.to_string(),
        };
        self.read(named, ParamKind::Program, ParamValue::Word(text.clone()));
        Ok(text)
    }

    /// Hides the most recently read parameter, because other parameters leave it without effect.
    pub fn hide_last(&mut self) {
        self.params
            .last_mut()
            .expect("a parameter has been read")
            .hidden = true;
    }

    /// Registers a rule and returns whether the scenario disables it.
    ///
    /// `breaks` lists the properties that disabling the rule can violate. If `applies` is false,
    /// the rule has no effect with the current parameters and the UI does not offer it, but a
    /// scenario may still name it.
    pub fn broken(&mut self, named: Named, breaks: &'static [PropertyId], applies: bool) -> bool {
        self.known_rules.push(named.id);
        if applies {
            self.rules.push(Rule {
                id: named.id,
                name: named.name,
                hint: named.hint,
                breaks,
            });
        }
        self.disabled_rules.iter().any(|rule| rule == named.id)
    }

    /// Fails if the scenario names a parameter or rule that was never read.
    pub fn finish(&self) -> Result<(), BadParam> {
        let known = |id: &&String| self.params.iter().any(|param| param.id == **id);
        if let Some(id) = self.set.keys().find(|id| !known(id)) {
            let known: Vec<&str> = self.params.iter().map(|param| param.id).collect();
            let why = say!("error.unknown_field", known = known.join(", ").as_str());
            return Err(BadParam::new(id, why));
        }
        let known = |rule: &&String| self.known_rules.contains(&rule.as_str());
        match self.disabled_rules.iter().find(|rule| !known(rule)) {
            Some(rule) => {
                let known = self.known_rules.join(", ");
                let why = say!(
                    "error.unknown_rule",
                    name = rule.as_str(),
                    known = known.as_str()
                );
                Err(BadParam::new(BROKEN_RULES, why))
            }
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;

    use super::*;

    #[test]
    fn what_is_read_is_on_the_form_and_what_is_not_is_refused() {
        let set = Params::from([
            ("nodes".to_owned(), ParamValue::Number(7)),
            ("reads".to_owned(), ParamValue::Word("index".to_owned())),
        ]);
        let rules = ["forget_vote".to_owned()];
        let mut form = Form::new(&set, &rules, 0);
        assert_eq!(form.nodes(param!(raft, nodes), 1..=9, 5), Ok(7));
        let refused = form.finish().expect_err("`reads` has not been read");
        assert_eq!(refused.id, "reads");
        let words = words!(raft, reads: log = 1, index = 2);
        assert_eq!(form.choice(param!(raft, reads), words), Ok(2));
        assert_eq!(
            form.finish().map_err(|bad| bad.id),
            Err("broken_rules".to_owned())
        );
        assert!(form.broken(rule!(raft, forget_vote), &[PropertyId::Agreement], true));
        assert_eq!(form.finish(), Ok(()));
        assert_eq!(
            form.params[1].kind,
            ParamKind::Choice(vec![
                ("log", key!("raft.reads.log")),
                ("index", key!("raft.reads.index")),
            ])
        );
        assert!(form.number(param!(raft, nodes), 1..=6, 5).is_err());
    }

    #[test]
    fn a_time_may_have_a_unit() {
        for (typed, wanted) in [
            ("60", Some(60)),
            ("60ms", Some(60)),
            ("2s", Some(2_000)),
            ("0.5ms", None),
            ("20s", None),
            ("soon", None),
        ] {
            let set = Params::from([("patience_ms".to_owned(), ParamValue::typed(typed))]);
            let mut form = Form::new(&set, &[], 0);
            let read = form.millis(param!(raft, patience_ms), 20..=10_000, 250);
            assert_eq!(read.ok(), wanted.map(Micros::from_millis), "{typed}");
        }
    }
}
