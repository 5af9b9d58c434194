//! Reads a submission's task and student from its path.
//!
//! Paths use `/` on every platform. Each folder and the file name may contain a task's id, and what
//! remains of them is the student: `ann_paxos.py`, `ann/paxos.py` and `paxos/ann.py` all name `ann`.

use std::ops::Range;

use crate::progress;

/// The characters that are removed together with a task's id.
const SEPARATORS: [char; 4] = ['-', '_', '.', ' '];

/// A shorter number is more likely to count exercises than to be an id from Canvas.
const MIN_CANVAS_ID_DIGITS: usize = 3;

/// A longer number in parentheses may be a student's.
const MAX_COPY_NUMBER_DIGITS: usize = 2;

/// What a path says about the program in its file.
#[derive(PartialEq, Eq, Debug)]
pub(super) struct PathLabel<'a> {
    /// The task that the innermost part of the path names.
    pub task: Option<&'a str>,
    /// The parts of the path without their tasks, or `None` if nothing remains.
    pub student: Option<String>,
}

impl<'a> PathLabel<'a> {
    pub(super) fn of_file(path: &str, task_ids: &[&'a str]) -> PathLabel<'a> {
        let mut parts = path.split('/');
        let file = PathLabel::of_file_name(parts.next_back().unwrap_or_default(), task_ids);
        let folders = parts.map(|folder| PathLabel::of_part(folder, task_ids));
        let mut task = None;
        let mut students = Vec::new();
        for part in folders.chain([file]) {
            task = part.task.or(task);
            students.extend(part.student);
        }
        let student = non_empty(&students.join("/"));
        PathLabel { task, student }
    }

    /// Reads the name of a folder, or a file name without its extension.
    pub(super) fn of_part(name: &str, task_ids: &[&'a str]) -> PathLabel<'a> {
        let found = task_ids
            .iter()
            .filter_map(|id| Some((*id, remove_phrase(name, id)?)));
        // One id may contain another, as `paxos-2` contains `paxos`.
        let (task, rest) = found.max_by_key(|(id, _)| id.len()).unzip();
        let student = non_empty(rest.as_deref().unwrap_or(name));
        PathLabel { task, student }
    }

    fn of_file_name(file_name: &str, task_ids: &[&'a str]) -> PathLabel<'a> {
        let name = without_copy_number(stem(file_name));
        if let Some((student, uploaded_name)) = split_canvas_name(name)
            && PathLabel::of_part(&student, task_ids).task.is_none()
        {
            return PathLabel {
                student: Some(student),
                ..PathLabel::of_part(uploaded_name, task_ids)
            };
        }
        let rest = remove_phrase(name, stem(progress::FILE_NAME));
        PathLabel::of_part(rest.as_deref().unwrap_or(name), task_ids)
    }
}

fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn stem(file_name: &str) -> &str {
    file_name
        .rsplit_once('.')
        .map_or(file_name, |(stem, _)| stem)
}

/// Removes the number that a browser adds to a repeated download, as in `paxos (2)`.
fn without_copy_number(stem: &str) -> &str {
    match stem
        .strip_suffix(')')
        .and_then(|rest| rest.rsplit_once('('))
    {
        Some((name, number)) if is_number(number) && number.len() <= MAX_COPY_NUMBER_DIGITS => {
            name.trim_end()
        }
        _ => stem,
    }
}

/// Splits a name that Canvas gives to a downloaded submission into the student and the name of the
/// upload.
///
/// The form is `NAME_USER_FILE_UPLOAD`, with `LATE_` before the user's id if it applies. `NAME` is in
/// lowercase, and the id of the file differs for each upload. With anonymous grading, the name is
/// `anon`, `LATE_` precedes it, and the user's id may have letters.
///
/// A wrong match would merge a whole class into one student, so a name with a digit, such as `hw1`,
/// and an id that could be a year do not match.
fn split_canvas_name(name: &str) -> Option<(String, &str)> {
    let is_id = |text: &str| is_number(text) && text.len() >= MIN_CANVAS_ID_DIGITS;
    let (name, rest) = name.trim_start_matches("LATE_").split_once('_')?;
    let (user_id, rest) = rest.trim_start_matches("LATE_").split_once('_')?;
    let (file_id, uploaded_name) = rest.split_once('_')?;
    let is_name = name.chars().all(|c| c.is_alphabetic() && !c.is_uppercase());
    let is_year = user_id.len() == 4 && user_id.starts_with("20");
    let is_user = name == "anon" || (is_id(user_id) && !is_year);
    (is_name && is_user && is_id(file_id)).then(|| (format!("{name}_{user_id}"), uploaded_name))
}

/// Returns `name` without the words of `phrase`, or `None` if it does not have them in a row. Their
/// case and the characters between them do not matter.
fn remove_phrase(name: &str, phrase: &str) -> Option<String> {
    let found = word_ranges(name);
    let wanted = word_ranges(phrase);
    let is_match = |window: &&[Range<usize>]| {
        let mut pairs = window.iter().cloned().zip(wanted.iter().cloned());
        pairs.all(|(found, wanted)| name[found].eq_ignore_ascii_case(&phrase[wanted]))
    };
    if wanted.is_empty() {
        return None;
    }
    let window = found.windows(wanted.len()).find(is_match)?;
    let [before, after] = [&name[..window.first()?.start], &name[window.last()?.end..]]
        .map(|part| part.trim_matches(SEPARATORS));
    Some(format!("{before} {after}").trim().to_owned())
}

/// Returns the byte ranges of the words in `text`. A word is a run of ASCII letters, of digits or of
/// other letters, so `2024001张三paxos` has three.
fn word_ranges(text: &str) -> Vec<Range<usize>> {
    let kind = |c: char| (c.is_ascii_alphabetic(), c.is_ascii_digit());
    let chars: Vec<(usize, char)> = text.char_indices().collect();
    let runs = chars.chunk_by(|(_, a), (_, b)| {
        a.is_alphanumeric() && b.is_alphanumeric() && kind(*a) == kind(*b)
    });
    let words = runs.filter(|run| run[0].1.is_alphanumeric());
    let range = |run: &[(usize, char)]| {
        let (last_offset, last) = run[run.len() - 1];
        run[0].0..last_offset + last.len_utf8()
    };
    words.map(range).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks each path's student and task. An empty string stands for none.
    #[track_caller]
    fn check(cases: &[(&str, &str, &str)]) {
        let task_ids = ["paxos", "paxos-2", "leader-election"];
        for (path, student, task) in cases {
            let label = PathLabel::of_file(path, &task_ids);
            let found = [label.student.as_deref(), label.task].map(Option::unwrap_or_default);
            assert_eq!(found, [*student, *task], "{path}");
        }
    }

    #[test]
    fn task_is_the_innermost_whole_word_and_the_student_is_the_rest() {
        check(&[
            ("ann/paxos.py", "ann", "paxos"),
            ("Leader Election/ann.py", "ann", "leader-election"),
            ("paxos/ann_LEADER_ELECTION.py", "ann", "leader-election"),
            ("2024001张三paxos.py", "2024001张三", "paxos"),
            ("ann-paxos-2.py", "ann", "paxos-2"),
            ("ann-paxos-20.py", "ann 20", "paxos"),
            ("paxos (2).py", "", "paxos"),
            ("leader张三election.py", "leader张三election", ""),
            ("paxoses/multipaxos.py", "paxoses/multipaxos", ""),
            ("ann/quorate-progress (1).json", "ann", ""),
        ]);
    }

    #[test]
    fn canvas_names_the_same_student_in_every_upload() {
        check(&[
            ("leeann_4711_90001_paxos.py", "leeann_4711", "paxos"),
            ("leeann_LATE_4711_90002_paxos-1.py", "leeann_4711", "paxos"),
            ("leeann_4711_90003_my_solution (1).py", "leeann_4711", ""),
            ("leeann_4711_90004_quorate-progress.json", "leeann_4711", ""),
            ("张三_4712_90005_paxos.py", "张三_4712", "paxos"),
            ("anon_aB3xZ_90006_paxos.py", "anon_aB3xZ", "paxos"),
            ("LATE_anon_aB3xZ_90007_paxos.py", "anon_aB3xZ", "paxos"),
        ]);
    }

    #[test]
    fn other_names_with_numbers_keep_them() {
        check(&[
            ("lab_2_2024001_paxos.py", "lab_2_2024001", "paxos"),
            ("CS_2027_20417_paxos.py", "CS_2027_20417", "paxos"),
            ("cs_2027_20417_paxos.py", "cs_2027_20417", "paxos"),
            ("hw1_401_20417_ann_paxos.py", "hw1_401_20417_ann", "paxos"),
            ("2027_401_20417_paxos.py", "2027_401_20417", "paxos"),
            ("paxos_401_20417_ann.py", "401_20417_ann", "paxos"),
            ("paxos_2027_20417.py", "2027_20417", "paxos"),
            ("paxos_2027_20417_ann.py", "2027_20417_ann", "paxos"),
        ]);
    }
}
