//! Options and value parsers shared by several commands.

use std::num::NonZeroUsize;

use anyhow::{Context, Error, Result, anyhow, ensure};
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::protocol_info;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::validate::MAX_TIME;
use rayon::{ThreadPool, ThreadPoolBuilder};

const MAX_MILLIS: u64 = MAX_TIME.0 / 1_000;

/// The Jaro similarity above which a name is suggested. clap uses the same threshold.
const MIN_SIMILARITY: f64 = 0.7;

#[derive(clap::Args)]
pub struct LangOption {
    /// Language of the texts that are shared with the web app
    #[arg(long, default_value = "en", value_parser = one_of([("en", Lang::En), ("zh", Lang::Zh)]))]
    pub lang: Lang,
}

#[derive(clap::Args)]
pub struct UntilOption {
    /// Simulated time to stop at, in milliseconds [default: the file's `expect.until`, or 10 s
    /// after its last action]
    #[arg(long, value_name = "MS", value_parser = millis())]
    pub until: Option<Micros>,
}

#[derive(clap::Args)]
pub struct JobsOption {
    /// Number of parallel jobs [default: one per CPU]
    #[arg(short, long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
}

impl JobsOption {
    pub fn thread_pool(&self) -> Result<ThreadPool> {
        ThreadPoolBuilder::new()
            .num_threads(self.jobs.map_or(0, NonZeroUsize::get))
            .build()
            .context("cannot start the worker threads")
    }
}

/// Parses a simulated time given in milliseconds.
pub fn millis() -> impl TypedValueParser<Value = Micros> {
    clap::value_parser!(u64)
        .range(..=MAX_MILLIS)
        .map(Micros::from_millis)
}

/// Parses one of a fixed set of names, for library types that cannot derive `ValueEnum`.
pub fn one_of<T, const N: usize>(
    choices: [(&'static str, T); N],
) -> impl TypedValueParser<Value = T>
where
    T: Copy + Send + Sync + 'static,
{
    PossibleValuesParser::new(choices.map(|(name, _)| PossibleValue::new(name))).map(move |given| {
        let choice = choices.iter().find(|(name, _)| *name == given);
        choice.expect("clap accepts only the listed names").1
    })
}

/// Parses `KEY=VALUE`.
pub fn key_value(text: &str) -> Result<(String, String)> {
    let (key, value) = text.split_once('=').context("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}

/// Parses the address of the web app, to which a link's fragment is appended.
pub fn page_url(text: &str) -> Result<String> {
    ensure!(!text.contains('#'), "the address must not have a fragment");
    Ok(text.to_owned())
}

/// Fails if the other parameters of a valid scenario leave this one without effect.
pub fn ensure_param_applies(scenario: &Scenario, id: &str) -> Result<()> {
    let mut params = protocol_info(scenario)
        .into_iter()
        .flat_map(|info| info.params);
    ensure!(
        !params.any(|param| param.id == id && param.hidden),
        "'{id}' has no effect with the scenario's other parameters"
    );
    Ok(())
}

/// Returns the error for a name that is not in `known`, suggesting the most similar one.
pub fn unknown_name<'a>(kind: &str, name: &str, known: impl IntoIterator<Item = &'a str>) -> Error {
    let known: Vec<&str> = known.into_iter().collect();
    let suggestion = known
        .iter()
        .map(|candidate| (strsim::jaro(name, candidate), candidate))
        .filter(|(similarity, _)| *similarity > MIN_SIMILARITY)
        .max_by(|a, b| a.0.total_cmp(&b.0))
        .map(|(_, candidate)| format!("; did you mean '{candidate}'?"))
        .unwrap_or_default();
    let known = known.join(", ");
    anyhow!("unknown {kind} '{name}'{suggestion}\n  [possible values: {known}]")
}
