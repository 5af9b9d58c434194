//! Detects whether a JSON file is a scenario, a lesson, a lecture or a programming task.

use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::parse::{count_matching_fields, struct_fields, top_level_fields};

use crate::lecture::Lecture;
use crate::lesson::Lesson;
use crate::task::Task;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FileKind {
    Scenario,
    Lesson,
    Lecture,
    /// A programming task.
    Task,
}

/// Returns the kind whose fields best match the file's top-level keys.
///
/// A file with a misspelled field is still recognized, so that its parser can report that field.
pub fn detect_kind(file: &[u8]) -> FileKind {
    // `max_by_key` returns the last maximum, so later kinds win ties.
    let kinds = [
        (FileKind::Task, struct_fields::<Task>()),
        (FileKind::Lecture, struct_fields::<Lecture>()),
        (FileKind::Lesson, struct_fields::<Lesson>()),
        (FileKind::Scenario, struct_fields::<ScenarioFile>()),
    ];
    let keys = top_level_fields(file);
    let best = kinds
        .iter()
        .max_by_key(|(_, fields)| count_matching_fields(&keys, fields));
    best.map_or(FileKind::Scenario, |(kind, _)| *kind)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn misspelled_field_does_not_change_detected_kind() {
        let lesson = r#"{"version": 2, "id": "a", "number": 1, "title": {"en": "A"}, "steps": []}"#;
        let task = r#"{"version": 2, "id": "a", "title": {}, "story": {}, "text": {}, "run": {}, "expect": {}}"#;
        let lecture = r#"{"version": 2, "title": {"en": "A"}, "slides": []}"#;
        let scenario = r#"{"version": 2, "title": {"en": "A"}, "protocol": "vote", "expect": {}}"#;
        for (file, kind) in [
            (lesson, FileKind::Lesson),
            (&lesson.replace("steps", "Step"), FileKind::Lesson),
            (&lesson.replace("steps", "beats"), FileKind::Lesson),
            (&format!("\u{feff}{lesson}"), FileKind::Lesson),
            (task, FileKind::Task),
            (lecture, FileKind::Lecture),
            (&lecture.replace("slides", "slide"), FileKind::Lecture),
            (&lecture.replace("slides", "moments"), FileKind::Lecture),
            (scenario, FileKind::Scenario),
            (&scenario.replace("protocol", "protocl"), FileKind::Scenario),
            ("no file", FileKind::Scenario),
        ] {
            assert_eq!(detect_kind(file.as_bytes()), kind, "{file}");
        }
    }
}
