//! `quorate export`: writes a run as a diagram or as data.

use std::io::Write;
use std::path::PathBuf;

use anyhow::{Result, ensure};
use quorate_core::ids::Micros;
use quorate_render::export::{ExportFormat, FORMATS, RenderOptions, TimeSpan, export};
use quorate_render::picture::Theme;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::cluster_view;

use crate::args::{LangOption, UntilOption, millis, one_of};
use crate::input::Input;
use crate::{Status, output};

const THEMES: [(&str, Theme); 2] = [("light", Theme::Light), ("dark", Theme::Dark)];
const LAYOUTS: [(&str, LayoutName); 3] = [
    ("ring", LayoutName::Ring),
    ("chart", LayoutName::Chart),
    ("logs", LayoutName::Logs),
];

/// The formats that show a span of time.
const TIME_SPAN_FORMATS: [ExportFormat; 3] = [
    ExportFormat::Sequence,
    ExportFormat::Diagram,
    ExportFormat::Json,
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
    /// Simulated time to start at, in milliseconds, for `mermaid`, `svg` and `json` [default: 0]
    #[arg(long, value_name = "MS", value_parser = millis())]
    from: Option<Micros>,
    #[command(flatten)]
    until: UntilOption,
    #[command(flatten)]
    lang: LangOption,
    /// Color theme of `svg` and `stage` [default: light]
    #[arg(long, value_parser = one_of(THEMES))]
    theme: Option<Theme>,
    /// Arrangement of the nodes in the `stage` format [default: the file's `layout`]
    #[arg(long, value_parser = one_of(LAYOUTS))]
    layout: Option<LayoutName>,
    /// Draw every message instead of summarizing heartbeats, retries and elections, in `mermaid` and `svg`
    #[arg(long)]
    all_messages: bool,
    /// Write to this file instead of standard output
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl Args {
    /// Fails if an option is given that the format does not use.
    fn check_options(&self) -> Result<()> {
        use ExportFormat::{Diagram, Sequence, Stage};
        let options: [(&str, bool, &[ExportFormat]); 4] = [
            ("--from", self.from.is_some(), &TIME_SPAN_FORMATS),
            ("--theme", self.theme.is_some(), &[Diagram, Stage]),
            ("--layout", self.layout.is_some(), &[Stage]),
            ("--all-messages", self.all_messages, &[Sequence, Diagram]),
        ];
        for (option, is_given, formats) in options {
            let suitable = FORMATS
                .iter()
                .filter(|(format, ..)| formats.contains(format));
            let names: Vec<&str> = suitable.map(|(_, name, _)| *name).collect();
            ensure!(
                !is_given || formats.contains(&self.format),
                "{option} needs --format {}",
                names.join(" or ")
            );
        }
        Ok(())
    }
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    args.check_options()?;
    let out_file = args.out.as_deref().filter(|path| path.as_os_str() != "-");
    if let Some(path) = out_file {
        args.scenario.ensure_not_overwritten("--out", path)?;
    }
    let lang = args.lang.lang;
    let (file, run) = args.scenario.simulate(args.until.until, lang)?;
    let (from, to) = (args.from.unwrap_or_default(), run.position().at);
    ensure!(from <= to, "--from is after the end of the run");
    if let Some(layout) = args.layout {
        let applies = cluster_view(&run).layouts().contains(&layout);
        ensure!(applies, "this protocol has no '{}' layout", layout.name());
    }
    if TIME_SPAN_FORMATS.contains(&args.format)
        && let Some(oldest) = run.trace().event(run.first_step())
        && run.first_step() > 0
        && from <= oldest.at
    {
        output::note(format_args!(
            "warning: the run is too long to keep whole, so the export starts at {} ms",
            oldest.at.0 / 1_000
        ));
    }
    let options = RenderOptions {
        span: TimeSpan { from, to },
        lang,
        theme: args.theme.unwrap_or(Theme::Light),
        layout: args.layout.or(file.layout).unwrap_or_default(),
        collapse_background: !args.all_messages,
        ..RenderOptions::up_to_cursor(&run, lang)
    };
    let text = export(&run, args.format, options);
    match out_file {
        Some(path) => output::write_file(path, &text)?,
        None => out.write_all(text.as_bytes())?,
    }
    out.flush()?;
    run.check_message_storm()
        .map_err(|message| args.scenario.error(&message, lang))?;
    Ok(Status::Success)
}
