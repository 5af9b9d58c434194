//! `quorate formula`: exact answers to questions about quorums and chains.

use std::process::ExitCode;

use quorate_core::i18n::{Lang, t};
use quorate_course::formulas::{FORMULAS, Formula, Setting, Wrong};
use serde_json::json;

use crate::args::Args;
use crate::out::tell;

pub const USAGE: &str = "\
quorate formula [NAME] [--set KEY=VALUE]... [--json]

Prints the value of a formula, such as the chance that a payment with six confirmations is undone:
quorate formula double-spend --set share=0.1 --set depth=6. Without a name, it lists the formulas with
their settings, what they assume and where they come from.";

pub fn command(mut args: Args) -> Result<ExitCode, String> {
    let as_json = args.switch("--json");
    let mut set = Vec::new();
    while let Some(pair) = args.option("--set", "KEY=VALUE", pair)? {
        set.push(pair);
    }
    if args.is_empty() {
        list(as_json);
        return Ok(ExitCode::SUCCESS);
    }
    let name = args.file("formula")?;
    let formula = Formula::find(&name).ok_or_else(|| format!("there is no formula {name}"))?;
    let numbers = set
        .iter()
        .map(|(id, value)| Ok((id.clone(), number(formula, id, value)?)));
    let numbers: Result<Vec<_>, Wrong> = numbers.collect();
    let value = numbers.and_then(|set| formula.value(&set));
    let value = value.map_err(|wrong| words(formula, wrong))?;
    if as_json {
        tell!("{}", json!({ "formula": formula.id, "value": value }));
    } else {
        tell!("{value}");
    }
    Ok(ExitCode::SUCCESS)
}

fn pair(text: &str) -> Option<(String, String)> {
    let (key, value) = text.split_once('=')?;
    Some((key.to_owned(), value.to_owned()))
}

/// A number, or one of the words that stand for one.
fn number(formula: &Formula, id: &str, value: &str) -> Result<f64, Wrong> {
    let setting = formula.settings.iter().find(|setting| setting.id == id);
    let setting = setting.ok_or_else(|| Wrong::Unknown(id.to_owned()))?;
    let choice = setting.choices.iter().position(|choice| *choice == value);
    let number = choice.map(|choice| choice as f64);
    let number = number.or_else(|| value.parse().ok());
    number.ok_or(Wrong::Range(setting.id))
}

fn words(formula: &Formula, wrong: Wrong) -> String {
    match wrong {
        Wrong::Unknown(id) => {
            let known = formula.settings.iter().map(|setting| setting.id);
            let known: Vec<&str> = known.collect();
            format!("{} has no {id}, but {}", formula.id, known.join(", "))
        }
        Wrong::Range(id) => {
            let mut settings = formula.settings.iter();
            let setting = settings.find(|setting| setting.id == id);
            let range = setting.map(range).unwrap_or_default();
            format!("{id} is {range}")
        }
        Wrong::TooMany(id) => format!("{id} cannot be more than there are nodes"),
    }
}

fn range(setting: &Setting) -> String {
    if !setting.choices.is_empty() {
        return setting.choices.join(" or ");
    }
    let kind = if setting.whole {
        "a whole number"
    } else {
        "a number"
    };
    format!("{kind} from {} to {}", setting.from, setting.to)
}

fn list(as_json: bool) {
    let english = |key| t(Lang::En, key);
    if as_json {
        let settings = |formula: &Formula| -> Vec<_> {
            let settings = formula.settings.iter();
            let described = settings.map(|it| {
                json!({ "name": it.id, "from": it.from, "to": it.to, "default": it.usual, "whole": it.whole, "choices": it.choices })
            });
            described.collect()
        };
        let all = FORMULAS.iter().map(|formula| {
            json!({
                "formula": formula.id,
                "says": english(formula.says),
                "assumes": english(formula.assumes),
                "source": formula.source,
                "settings": settings(formula),
            })
        });
        return tell!("{}", all.collect::<serde_json::Value>());
    }
    for formula in &FORMULAS {
        tell!("{}: {}", formula.id, english(formula.says));
        tell!("  {}", english(formula.assumes));
        tell!("  Source: {}", formula.source);
        for setting in formula.settings {
            let usual = match setting.choices.first() {
                Some(word) => (*word).to_owned(),
                None => setting.usual.to_string(),
            };
            tell!("  --set {}={usual}: {}", setting.id, range(setting));
        }
        tell!();
    }
}
