//! A quorum system that the user types in, and its analysis.

mod presets;
mod quorums;
mod report;
mod run;

use std::rc::Rc;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use quorate_analysis::Analysis;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::intersection::{NamedQuorum, QuorumIntersection};
use quorate_protocol_api::quorum::{Quorum, majority};
use quorate_run::probability::Probability;
use quorate_session::startup::Query;

pub use presets::Preset;
use quorums::{FieldQuorums, threshold_text};
pub use report::{Condition, FactRow};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Field {
    Write,
    /// If it is blank, reads use the write quorums.
    Read,
    /// The percentage of the time that a node is up.
    Uptime,
    /// The percentage of the requests that are reads.
    ReadShare,
}

impl Field {
    pub const ALL: [Field; 4] = [Field::Write, Field::Read, Field::Uptime, Field::ReadShare];

    /// Returns the name of the URL parameter that holds the field.
    pub const fn param(self) -> &'static str {
        match self {
            Field::Write => "write_quorums",
            Field::Read => "read_quorums",
            Field::Uptime => "uptime",
            Field::ReadShare => "read_share",
        }
    }
}

/// The text of each [`Field`].
type Texts = [Rc<str>; Field::ALL.len()];
type FieldError = (Field, LocalizedMsg);

/// The fields as they are typed, and the last result that they gave.
#[derive(Clone, PartialEq, Debug)]
pub struct Design {
    texts: Texts,
    /// Why the fields give no result, if they do not.
    errors: Vec<FieldError>,
    result: Rc<DesignResult>,
}

/// The analysis of a valid design.
#[derive(PartialEq, Debug)]
pub struct DesignResult {
    texts: Texts,
    /// The write quorums, and the read quorums that they should meet.
    pub rule: QuorumIntersection,
    pub analysis: Analysis,
    /// The analysis of majorities of the same nodes.
    pub majority: Analysis,
    /// The probability that a node is up, independently of the others.
    uptime: Probability,
}

impl Default for Design {
    fn default() -> Design {
        let [write, read] = Preset::Majority.expressions();
        let texts = [write, read, "99", "50"].map(Rc::from);
        let result = DesignResult::new(&texts).expect("the preset is valid");
        Design {
            texts,
            errors: Vec::new(),
            result: Rc::new(result),
        }
    }
}

impl Design {
    /// Returns the design that a URL holds, if it has any of the fields.
    pub(crate) fn from_query(query: &Query) -> Option<Design> {
        // Most libraries encode a space as a plus sign.
        let texts = Field::ALL.map(|field| Some(query.get(field.param())?.replace('+', " ")));
        let given = |field: Field| Some((field, texts[field as usize].as_deref()?));
        let edits: Vec<_> = Field::ALL.into_iter().filter_map(given).collect();
        (!edits.is_empty()).then(|| Design::default().edited(&edits))
    }

    /// Returns the URL parameters of the last valid design.
    pub(crate) fn query(&self) -> String {
        let fields = Field::ALL.into_iter().zip(&self.result.texts);
        let params = fields
            .filter(|(_, text)| !text.is_empty())
            .map(|(field, text)| {
                let value = utf8_percent_encode(text, NON_ALPHANUMERIC);
                format!("{}={value}", field.param())
            });
        params.collect::<Vec<_>>().join("&")
    }

    pub fn text(&self, field: Field) -> &str {
        &self.texts[field as usize]
    }

    pub fn error(&self, field: Field) -> Option<&LocalizedMsg> {
        let (_, reason) = self.errors.iter().find(|(invalid, _)| *invalid == field)?;
        Some(reason)
    }

    /// Returns whether the result is that of the fields as they are now.
    pub fn is_valid(&self) -> bool {
        self.errors.is_empty()
    }

    pub fn result(&self) -> &DesignResult {
        &self.result
    }

    /// Returns the preset whose expressions the fields hold.
    pub fn preset(&self) -> Option<Preset> {
        let typed = [Field::Write, Field::Read].map(|field| self.text(field));
        let mut presets = Preset::ALL.into_iter();
        presets.find(|preset| preset.expressions() == typed)
    }

    /// Returns the design with these texts in its fields. If one is invalid, the result stays.
    pub(crate) fn edited(&self, edits: &[(Field, &str)]) -> Design {
        let mut texts = self.texts.clone();
        for &(field, text) in edits {
            texts[field as usize] = text.into();
        }
        let (result, errors) = match DesignResult::new(&texts) {
            Ok(result) => (Rc::new(result), Vec::new()),
            Err(errors) => (Rc::clone(&self.result), errors),
        };
        Design {
            texts,
            errors,
            result,
        }
    }

    pub(crate) fn with_preset(&self, preset: Preset) -> Design {
        let [write, read] = preset.expressions();
        self.edited(&[(Field::Write, write), (Field::Read, read)])
    }

    /// Returns the design in which any `write` or any `read` of `nodes` nodes form a quorum.
    pub(crate) fn with_sizes(&self, nodes: u8, write: u8, read: u8) -> Design {
        let any = |size: u8| threshold_text(size, nodes);
        let reads = if read == write {
            String::new()
        } else {
            any(read)
        };
        self.edited(&[(Field::Write, &any(write)), (Field::Read, &reads)])
    }
}

impl DesignResult {
    fn new(texts: &Texts) -> Result<DesignResult, Vec<FieldError>> {
        let text = |field: Field| &*texts[field as usize];
        let expression = |field| FieldQuorums::parse(text(field)).map_err(|reason| (field, reason));
        let percentage = |field| {
            Probability::from_percent(text(field).trim()).ok_or_else(|| {
                let places = Probability::MAX_PERCENT_PLACES as u64;
                (field, msg!("design.error.percentage", places = places))
            })
        };
        let has_own_reads = !text(Field::Read).trim().is_empty();
        let read = has_own_reads.then(|| expression(Field::Read)).transpose();
        let uptime = percentage(Field::Uptime);
        let read_share = percentage(Field::ReadShare);
        match (expression(Field::Write), read, uptime, read_share) {
            (Ok(write), Ok(read), Ok(uptime), Ok(read_fraction)) => {
                let read = read.unwrap_or_else(|| write.clone());
                DesignResult::analyze(texts, write, read, uptime, read_fraction.value())
                    .map_err(|error| vec![error])
            }
            (write, read, uptime, read_share) => {
                let errors = [write.err(), read.err(), uptime.err(), read_share.err()];
                Err(errors.into_iter().flatten().collect())
            }
        }
    }

    fn analyze(
        texts: &Texts,
        write: FieldQuorums,
        read: FieldQuorums,
        uptime: Probability,
        read_fraction: f64,
    ) -> Result<DesignResult, FieldError> {
        let nodes = write.nodes.max(read.nodes);
        let write = write
            .among(nodes)
            .map_err(|reason| (Field::Write, reason))?;
        let read = read.among(nodes).map_err(|reason| (Field::Read, reason))?;
        let analyze = |read: &Quorum, write: &Quorum| {
            let analysis = Analysis::new(read, write, nodes, read_fraction);
            analysis.map_err(|_| (Field::Write, msg!("design.error.solver")))
        };
        let majority = Quorum::of_size(majority(nodes));
        Ok(DesignResult {
            texts: texts.clone(),
            analysis: analyze(&read, &write)?,
            majority: analyze(&majority, &majority)?,
            uptime,
            rule: QuorumIntersection {
                first: NamedQuorum::new(key!("quorums.write"), write),
                second: NamedQuorum::new(key!("quorums.read"), read),
                nodes,
                max_byzantine: 0,
            },
        })
    }
}
