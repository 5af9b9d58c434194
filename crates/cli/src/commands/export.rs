//! `quorate export`: writes a run as a diagram or as data.

use std::io::Write;
use std::path::PathBuf;

use anyhow::{Result, ensure};
use quorate_core::ids::Micros;
use quorate_render::export::{ExportFormat, FORMATS, RenderOptions, TimeSpan, export};
use quorate_render::picture::Theme;
use quorate_sim::scenario::file::LayoutName;

use crate::args::{LangOption, UntilOption, millis, one_of};
use crate::input::Input;
use crate::{Status, output};

const THEMES: [(&str, Theme); 2] = [("light", Theme::Light), ("dark", Theme::Dark)];
const LAYOUTS: [(&str, LayoutName); 3] = [
    ("ring", LayoutName::Ring),
    ("chart", LayoutName::Chart),
    ("logs", LayoutName::Logs),
];

/// Export a run as a diagram, a picture or data
#[derive(clap::Args)]
#[command(after_long_help = "\
Formats:
  mermaid    Mermaid sequence diagram
  flowchart  Mermaid flowchart of the latest attempt
  svg        Space-time diagram
  stage      SVG picture of the cluster at the end of the run
  json       All events
  csv        Client history")]
pub struct Args {
    /// Scenario file, or `-` for standard input
    scenario: Input,
    /// Output format
    #[arg(long, value_parser = one_of(FORMATS.map(|(format, name, _)| (name, format))))]
    format: ExportFormat,
    /// Simulated time to start at, in milliseconds
    #[arg(long, value_name = "MS", default_value = "0", value_parser = millis())]
    from: Micros,
    #[command(flatten)]
    until: UntilOption,
    #[command(flatten)]
    lang: LangOption,
    /// Color theme of pictures
    #[arg(long, default_value = "light", value_parser = one_of(THEMES))]
    theme: Theme,
    /// Arrangement of the nodes in the `stage` format [default: the file's `layout`]
    #[arg(long, value_parser = one_of(LAYOUTS))]
    layout: Option<LayoutName>,
    /// Draw every message instead of summarizing heartbeats, retries and elections
    #[arg(long)]
    all_messages: bool,
    /// Write to this file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let lang = args.lang.lang;
    let (file, run) = args.scenario.simulate(args.until.until, lang)?;
    let (from, to) = (args.from, run.position().at);
    ensure!(from <= to, "--from is after the end of the run");
    let options = RenderOptions {
        span: TimeSpan { from, to },
        lang,
        theme: args.theme,
        layout: args.layout.or(file.layout).unwrap_or_default(),
        collapse_background: !args.all_messages,
        pending_quiz_at: None,
    };
    let text = export(&run, args.format, options);
    match &args.out {
        Some(path) if path.as_os_str() != "-" => output::write_file(path, &text)?,
        _ => out.write_all(text.as_bytes())?,
    }
    out.flush()?;
    run.check_message_storm()
        .map_err(|message| args.scenario.error(&message, lang))?;
    Ok(Status::Success)
}
