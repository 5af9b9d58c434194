//! Detects whether a JSON file is a scenario, a lesson, a lecture or a coding task.

use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::parse::{fits, names_in, names_of};

use crate::exercise::coding::ProgramTask;
use crate::lecture::Lecture;
use crate::lesson::Lesson;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Scenario,
    Lesson,
    Lecture,
    /// A coding task.
    Task,
}

/// Returns the kind whose fields best match the file's top-level keys.
///
/// A file with a misspelled field is still recognized, so that its parser can report that field.
pub fn kind_of(file: &[u8]) -> Kind {
    // `max_by_key` returns the last maximum, so later kinds win ties.
    let kinds = [
        (Kind::Task, names_of::<ProgramTask>()),
        (Kind::Lecture, names_of::<Lecture>()),
        (Kind::Lesson, names_of::<Lesson>()),
        (Kind::Scenario, names_of::<ScenarioFile>()),
    ];
    let found = names_in(file);
    let most = kinds.iter().max_by_key(|(_, names)| fits(&found, names));
    most.map_or(Kind::Scenario, |(kind, _)| *kind)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_wrong_field_does_not_make_it_something_else() {
        let lesson = r#"{"version": 2, "id": "a", "number": 1, "title": {"en": "A"}, "beats": []}"#;
        let task = r#"{"version": 2, "id": "a", "title": {}, "story": {}, "text": {}, "run": {}, "expect": {}}"#;
        let lecture = r#"{"version": 2, "title": {"en": "A"}, "moments": []}"#;
        let scenario = r#"{"version": 2, "title": {"en": "A"}, "protocol": "vote", "expect": {}}"#;
        for (file, kind) in [
            (lesson, Kind::Lesson),
            (&lesson.replace("beats", "Beat"), Kind::Lesson),
            (&format!("\u{feff}{lesson}"), Kind::Lesson),
            (task, Kind::Task),
            (lecture, Kind::Lecture),
            (&lecture.replace("moments", "moment"), Kind::Lecture),
            (scenario, Kind::Scenario),
            (&scenario.replace("protocol", "protocl"), Kind::Scenario),
            ("no file", Kind::Scenario),
        ] {
            assert_eq!(kind_of(file.as_bytes()), kind, "{file}");
        }
    }
}
