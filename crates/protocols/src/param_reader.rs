//! Building a protocol from a scenario's settings. What is read is written down as it is read, so that
//! the page's form, the documentation and the protocol itself come from one list.

use std::ops::RangeInclusive;

use quorate_core::i18n::TextKey;
use quorate_core::ids::Micros;
use quorate_core::say;
use quorate_core::serde_ids::micros_of;

use crate::PropertyId;
use crate::params::{BROKEN_RULES, BadParam, ParamKind, ParamSpec, ParamValue, Params};
use crate::view_model::Rule;

/// What a setting is called in files, and the keys of its label and of a sentence on it.
#[derive(Clone, Copy)]
pub struct Named {
    pub id: &'static str,
    pub name: TextKey,
    pub hint: TextKey,
}

/// `param!(raft, nodes)`: the setting `nodes`, with the texts `raft.param.nodes` and
/// `raft.param.nodes.hint`. `rule!(raft, forget_vote)` is the same for a rule that can be broken.
#[macro_export]
macro_rules! param {
    ($protocol:ident, $id:ident) => {
        $crate::named!($protocol, param, $id)
    };
}

#[macro_export]
macro_rules! rule {
    ($protocol:ident, $id:ident) => {
        $crate::named!($protocol, rule, $id)
    };
}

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

/// `words!(raft, reads: log = Reads::Log, index = Reads::Index)`: the choices of a setting, with the
/// texts `raft.reads.log` and so on. The first is the default.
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

/// Whether nodes remember the last request of each client: of most protocols that keep a log.
pub const SESSIONS: Named = crate::param!(settings, sessions);

/// The settings of a scenario, read one by one.
pub struct Form<'a> {
    set: &'a Params,
    broken: &'a [String],
    /// For choices that are to differ from run to run.
    pub lot: u64,
    /// What has been read, as the page shows it.
    pub params: Vec<ParamSpec>,
    /// The rules that can be broken with these settings.
    pub rules: Vec<Rule>,
    known_rules: Vec<&'static str>,
}

impl<'a> Form<'a> {
    pub fn new(set: &'a Params, broken: &'a [String], lot: u64) -> Form<'a> {
        Form {
            set,
            broken,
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

    /// A number within a range, or its default.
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

    /// How many nodes something is about.
    pub fn nodes(
        &mut self,
        named: Named,
        range: RangeInclusive<u8>,
        default: u8,
    ) -> Result<u8, BadParam> {
        let (min, max) = range.into_inner();
        let number = self.number(named, min.into()..=max.into(), default.into())?;
        Ok(u8::try_from(number).expect("the range is one of bytes"))
    }

    /// A time in milliseconds; files may say `"2s"` as well.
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

    /// One of a few words; the first is the default.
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

    /// On or off.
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

    /// A program, of several lines.
    pub fn program(&mut self, named: Named, usual: &str) -> Result<String, BadParam> {
        let text = match self.set.get(named.id) {
            None => usual.to_owned(),
            Some(ParamValue::Word(text)) => text.clone(),
            Some(ParamValue::Number(number)) => number.to_string(),
        };
        self.read(named, ParamKind::Program, ParamValue::Word(text.clone()));
        Ok(text)
    }

    /// The setting read last has no effect with the others as they are, and is not shown.
    pub fn hide_last(&mut self) {
        self.params.last_mut().expect("something was read").hidden = true;
    }

    /// Whether a rule is broken on purpose, and what that can break. One that does nothing with these
    /// settings is not offered, but a scenario may name it all the same.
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
        self.broken.iter().any(|rule| rule == named.id)
    }

    /// Refuses names that nothing asked for.
    pub fn finish(&self) -> Result<(), BadParam> {
        let known = |id: &&String| self.params.iter().any(|param| param.id == **id);
        if let Some(id) = self.set.keys().find(|id| !known(id)) {
            let known: Vec<&str> = self.params.iter().map(|param| param.id).collect();
            let why = say!("error.unknown_field", known = known.join(", ").as_str());
            return Err(BadParam::new(id, why));
        }
        let known = |rule: &&String| self.known_rules.contains(&rule.as_str());
        match self.broken.iter().find(|rule| !known(rule)) {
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
        let refused = form.finish().expect_err("nobody asked for reads");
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
