//! `quorate check`: whether scenarios, lessons, lectures and tasks come out as they say.

use std::path::Path;
use std::process::ExitCode;

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding;
use quorate_course::lecture;
use quorate_course::lesson::{self, Kind, Lesson};
use quorate_run::{expect, idle, open};
use quorate_sim::scenario::parse;
use serde_json::Value;

use crate::args::Args;
use crate::out::tell;
use crate::{REFUSED, load};

pub const USAGE: &str = "\
quorate check FILE-OR-FOLDER... [--lang en|zh]

Plays scenarios, lessons and lectures, and judges the programs of tasks, and checks that all comes out as
the files say, as the tests do. Of a folder it checks every .json in it, and in the folders in there.
Ends with 1 when one does not, and with 2 when a file is refused or there is none. Warns of what has no
effect, such as killing a node that is not there, and of likely slips, such as a time without its unit.";

/// What it is, and its name in addresses.
type Id = (Kind, String);

/// Fields that only our files have.
const OURS: [&str; 4] = ["protocol", "beats", "moments", "searches"];

/// What is to be said of a file.
#[derive(Default)]
struct Checked {
    /// What does not come out as it says.
    wrong: Vec<Say>,
    /// What has no effect.
    idle: Vec<Say>,
    id: Option<Id>,
    /// Something else that comes with the page has that name.
    is_taken: bool,
}

pub fn command(mut args: Args) -> Result<ExitCode, String> {
    let lang = load::language(&mut args)?;
    let (mut sound, mut refused) = (true, false);
    let files = all(args.files("files")?)?;
    if files.is_empty() {
        return Err("nothing was checked, as there is no .json file there".to_owned());
    }
    let mut ids: Vec<(Id, String)> = Vec::new();
    for file in files {
        let mut warnings = Vec::new();
        match checked(&file, lang) {
            Ok(checked) => {
                sound &= checked.wrong.is_empty();
                tell_outcome(&file, &checked.wrong, lang);
                warnings.extend(checked.idle.iter().map(|why| render(why, lang)));
                if let Some(id) = checked.id {
                    warnings.extend(used_elsewhere(&id, checked.is_taken, &ids));
                    ids.push((id, file.clone()));
                }
            }
            // The others are looked at all the same.
            Err(why) => {
                tell!("{why}");
                refused = true;
            }
        }
        let bytes = load::bytes(&file).unwrap_or_default();
        let slips = parse::slips(&bytes);
        warnings.extend(slips.iter().map(|why| render(why, lang)));
        warnings.extend(marks(&String::from_utf8_lossy(&bytes)));
        for warning in warnings {
            tell!("  warning: {warning}");
        }
    }
    Ok(ExitCode::from(match refused {
        true => REFUSED,
        false => u8::from(!sound),
    }))
}

fn tell_outcome(file: &str, wrong: &[Say], lang: Lang) {
    let verdict = match wrong.is_empty() {
        true => "ok",
        false => "not as it says",
    };
    tell!("{file}: {verdict}");
    for why in wrong {
        tell!("  {}", render(why, lang));
    }
}

/// Links and HTML, which the page shows as they are written.
fn marks(text: &str) -> Option<String> {
    let mark = ["](http", "</", "<br"]
        .into_iter()
        .find(|mark| text.contains(mark))?;
    let line = text.lines().position(|line| line.contains(mark))? + 1;
    Some(format!(
        "line {line}: texts have no links and no HTML, so {mark} is shown as it is"
    ))
}

/// Who else has an id: something that comes with the page, or one of the files before.
fn used_elsewhere((kind, id): &Id, is_taken: bool, before: &[(Id, String)]) -> Option<String> {
    let other = before
        .iter()
        .find(|(other, _)| *other == (*kind, id.clone()));
    match other {
        _ if is_taken => Some(format!(
            "/id: one that comes with the page is called {id}, too"
        )),
        Some((_, file)) => Some(format!("/id: {file} is called {id}, too")),
        None => None,
    }
}

/// The files, and those in folders, in the order of their names.
fn all(named: Vec<String>) -> Result<Vec<String>, String> {
    let mut files = Vec::new();
    for name in named {
        let Ok(folder) = std::fs::read_dir(&name) else {
            files.push(name);
            continue;
        };
        let inside = folder.map(|entry| entry.map(|entry| entry.path()));
        let inside: Result<Vec<_>, _> = inside.collect();
        let mut inside = inside.map_err(|why| format!("{name}: {why}"))?;
        inside.retain(|path| path.is_dir() || is_ours(path));
        inside.sort();
        let inside = inside.iter().map(|path| path.display().to_string());
        files.extend(all(inside.collect())?);
    }
    Ok(files)
}

/// Whether a file in a folder is to be checked. What is skipped and might have been meant is told.
fn is_ours(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default();
    let name = path.display().to_string();
    let text = load::bytes(&name).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    if ending.eq_ignore_ascii_case("json") {
        // `package.json` has a version, too, but no number. And who forgets the version has to hear of that.
        let is_other = serde_json::from_str(&text).is_ok_and(|file: Value| {
            !file["version"].is_number() && OURS.iter().all(|name| file[name].is_null())
        });
        if is_other {
            tell!("{name}: skipped, because it is not a scenario, lesson, lecture or task");
        }
        return !is_other;
    }
    let begins = text.trim_start_matches('\u{feff}').trim_start();
    if begins.starts_with(['{', '/']) && text.contains("\"version\"") && text.contains("\"title\"")
    {
        tell!("{name}: skipped, because its name does not end in .json");
    }
    false
}

/// That the next lesson is not there. Where a host keeps its files is not known here.
fn no_next(file: &str, lesson: &Lesson) -> Option<Say> {
    let next = lesson.next.as_ref()?;
    let is_there = lesson::is_built_in(next)
        || next.starts_with('/')
        || Path::new(file).with_file_name(next).is_file();
    let why = say!("file.not_there", name = next.as_str());
    (!is_there).then(|| say!("error.param", field = "/next", why = why))
}

fn checked(file: &str, lang: Lang) -> Result<Checked, String> {
    let refused = |why: Say| format!("{file}: {}", render(&why, lang));
    let bytes = load::bytes(file)?;
    let kind = lesson::kind_of(&bytes);
    Ok(match kind {
        Kind::Lesson => {
            let lesson = lesson::parse(&String::from_utf8_lossy(&bytes)).map_err(refused)?;
            let mut built_in = lesson::all().iter();
            let mut wrong = lesson::verify::unproven(&lesson);
            wrong.extend(no_next(file, &lesson));
            Checked {
                wrong,
                idle: lesson.idle(),
                is_taken: built_in.any(|other| other.id == lesson.id && *other != lesson),
                id: Some((kind, lesson.id)),
            }
        }
        Kind::Lecture => {
            let lecture = lecture::parse(&bytes).map_err(refused)?;
            Checked {
                wrong: lecture.unproven(lesson::verify::to_the_end),
                idle: lecture.idle(),
                ..Checked::default()
            }
        }
        Kind::Task => {
            let task = coding::parse(&bytes).map_err(refused)?;
            Checked {
                wrong: task.unproven(),
                is_taken: coding::named(&task.id).is_some_and(|other| *other != task),
                id: Some((kind, task.id)),
                ..Checked::default()
            }
        }
        Kind::Scenario => {
            let scenario = parse::scenario_file(&bytes).map_err(refused)?;
            let mut player = open(&scenario.scenario()).map_err(refused)?;
            let question = lesson::of_question(&scenario);
            let mut wrong = question.map_or(Vec::new(), |asked| lesson::verify::unproven(&asked));
            if let Some(expect) = &scenario.expect {
                wrong.extend(expect::unmet(&mut player, expect));
            }
            Checked {
                wrong,
                idle: idle(&scenario),
                ..Checked::default()
            }
        }
    })
}
