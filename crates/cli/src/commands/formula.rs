//! `quorate formula`: evaluates closed-form results about quorums and blockchains.

use std::io::{self, Write};

use anyhow::{Error, Result, anyhow};
use quorate_classroom::experiments::formulas::{
    FORMULAS, Formula, FormulaError, FormulaParam, FormulaValue,
};
use quorate_core::i18n::{Lang, t};
use serde_json::{Value, json};

use crate::Status;
use crate::args::{key_value, unknown_name};

/// Evaluate a formula about quorums or blockchains
///
/// Without a name, lists all formulas with their parameters, assumptions and sources.
#[derive(clap::Args)]
#[command(after_long_help = "\
Example: the probability that a payment with six confirmations is reversed
  quorate formula double-spend --set share=0.1 --set depth=6")]
pub struct Args {
    /// Formula to evaluate
    name: Option<String>,
    /// Set a parameter (repeatable)
    #[arg(long, value_name = "KEY=VALUE", value_parser = key_value, requires = "name")]
    set: Vec<(String, String)>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    match &args.name {
        Some(name) => {
            let value = evaluate(name, &args.set)?;
            if args.json {
                let (value, text) = (value.to_f64(), value.to_string());
                let result = json!({ "formula": name, "value": value, "text": text });
                writeln!(out, "{result}")?;
            } else {
                writeln!(out, "{value}")?;
            }
        }
        None if args.json => writeln!(out, "{}", Value::from_iter(FORMULAS.iter().map(to_json)))?,
        None => write_list(out)?,
    }
    Ok(Status::Success)
}

fn evaluate(name: &str, assignments: &[(String, String)]) -> Result<FormulaValue> {
    let formula = Formula::find(name)
        .ok_or_else(|| unknown_name("formula", name, FORMULAS.iter().map(|known| known.id)))?;
    assignments
        .iter()
        .map(|(id, text)| Ok((id.clone(), parse_value(formula, id, text)?)))
        .collect::<Result<Vec<_>, FormulaError>>()
        .and_then(|values| formula.evaluate(&values))
        .map_err(|error| explain(formula, error))
}

fn find_parameter<'a>(formula: &'a Formula, id: &str) -> Option<&'a FormulaParam> {
    formula.params.iter().find(|parameter| parameter.id == id)
}

/// Parses a number, or the name of a choice as its index.
fn parse_value(formula: &Formula, id: &str, text: &str) -> Result<f64, FormulaError> {
    let parameter =
        find_parameter(formula, id).ok_or_else(|| FormulaError::UnknownParam(id.to_owned()))?;
    match parameter.choices.iter().position(|choice| *choice == text) {
        Some(index) => Ok(index as f64),
        None => text
            .parse()
            .map_err(|_| FormulaError::OutOfRange(parameter.id)),
    }
}

fn explain(formula: &Formula, error: FormulaError) -> Error {
    match error {
        FormulaError::UnknownParam(id) => unknown_name(
            "parameter",
            &id,
            formula.params.iter().map(|known| known.id),
        ),
        FormulaError::OutOfRange(id) => {
            let allowed = find_parameter(formula, id).map(allowed_values);
            anyhow!("{id} must be {}", allowed.unwrap_or_default())
        }
        FormulaError::ExceedsNodeCount(id) => anyhow!("{id} cannot exceed the number of nodes"),
        FormulaError::LeadWithPoisson => error.into(),
    }
}

fn allowed_values(parameter: &FormulaParam) -> String {
    if !parameter.choices.is_empty() {
        return parameter.choices.join(" or ");
    }
    let kind = if parameter.is_integer {
        "an integer"
    } else {
        "a number"
    };
    format!("{kind} from {} to {}", parameter.min, parameter.max)
}

fn to_json(formula: &Formula) -> Value {
    let parameters = formula.params.iter().map(|parameter| {
        json!({
            "name": parameter.id,
            "from": parameter.min,
            "to": parameter.max,
            "default": parameter.default,
            "whole": parameter.is_integer,
            "choices": parameter.choices,
        })
    });
    json!({
        "formula": formula.id,
        "description": t(Lang::En, formula.description),
        "assumes": t(Lang::En, formula.assumptions),
        "source": formula.source,
        "settings": Value::from_iter(parameters),
    })
}

fn write_list(out: &mut dyn Write) -> io::Result<()> {
    for formula in &FORMULAS {
        writeln!(out, "{}: {}", formula.id, t(Lang::En, formula.description))?;
        writeln!(out, "  {}", t(Lang::En, formula.assumptions))?;
        writeln!(out, "  Source: {}", formula.source)?;
        for parameter in formula.params {
            let default = match parameter.choices.first() {
                Some(choice) => (*choice).to_owned(),
                None => parameter.default.to_string(),
            };
            let allowed = allowed_values(parameter);
            writeln!(out, "  --set {}={default}: {allowed}", parameter.id)?;
        }
        writeln!(out)?;
    }
    Ok(())
}
