//! Compiles the locale files into the message catalog.
//!
//! The build fails if the languages disagree on their keys or on the placeholders of a message.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::Path;
use std::{env, fs};

#[path = "src/i18n/format.rs"]
mod format;
#[path = "src/i18n/locale_file.rs"]
mod locale_file;

const ENGLISH: &str = "../../static/locales/en.txt";
const CHINESE: &str = "../../static/locales/zh.txt";

type Locale = BTreeMap<String, String>;

fn main() -> Result<(), Box<dyn Error>> {
    let english = read_locale(ENGLISH)?;
    let chinese = read_locale(CHINESE)?;

    let embeds_chinese = env::var_os("CARGO_FEATURE_EXTERNAL_CONTENT").is_none();

    let mut entries = Vec::new();
    for (key, en) in &english {
        match chinese.get(key) {
            None => println!("cargo::error={key} is missing from {CHINESE}"),
            Some(zh) if format::placeholders(en) != format::placeholders(zh) => {
                println!("cargo::error={key} has different placeholders in {CHINESE}");
            }
            Some(zh) => {
                let (zh, placeholders) = (embeds_chinese.then_some(zh), format::placeholders(en)?);
                entries.push(format!(
                    "Entry {{ name: {key:?}, english: {en:?}, chinese: {zh:?}, placeholders: &{placeholders:?} }}"
                ));
            }
        }
    }
    for key in chinese.keys().filter(|key| !english.contains_key(*key)) {
        println!("cargo::error={key} is missing from {ENGLISH}");
    }

    let out_path = Path::new(&env::var("OUT_DIR")?).join("catalog.rs");
    Ok(fs::write(out_path, format!("&[{}]", entries.join(",\n")))?)
}

fn read_locale(path: &str) -> Result<Locale, Box<dyn Error>> {
    println!("cargo::rerun-if-changed={path}");
    let messages = locale_file::parse(&fs::read_to_string(path)?);
    let messages = messages.map_err(|error| format!("{path}: {error}"))?;
    Ok(messages.into_iter().collect())
}
