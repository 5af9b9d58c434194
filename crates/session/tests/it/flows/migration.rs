//! Programs that a pre-release version saved are carried over, and its data is left alone.

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_homework::task;
use quorate_session::program::ProgramIntent;
use quorate_session::{Intent, Storage};

use super::user::{Launch, MemoryStorage, TestUser};

const OLD_ENTRIES: [(&str, &str); 8] = [
    ("quorate-program", "# own"),
    ("quorate-program-nap", "# current"),
    ("quorate-versions-nap", r##"["# second", "# third"]"##),
    ("quorate-program-week-6", "# custom task"),
    ("quorate-versions-week-6", "damaged"),
    ("quorate-lessons", "copies split"),
    ("quorate-tasks", "nap"),
    ("quorate-place", "even/2"),
];

fn old_storage() -> Rc<MemoryStorage> {
    let storage = MemoryStorage::default();
    for (key, value) in OLD_ENTRIES {
        storage.set(key, value);
    }
    Rc::new(storage)
}

fn open_first_task(storage: &Rc<MemoryStorage>) -> TestUser {
    Launch {
        query: &[("task", "durability")],
        storage: storage.clone(),
        ..Launch::default()
    }
    .open()
}

#[test]
fn programs_and_their_versions_are_carried_over() {
    let user = open_first_task(&old_storage());
    assert_eq!(user.editor_text(), "# current");
    assert_eq!(
        user.session.other_program_versions(),
        ["# second", "# third"]
    );
    let progress = user.session.progress();
    assert_eq!(progress.own_program.as_deref(), Some("# own"));
    assert_eq!(progress.programs["week-6"], "# custom task");
}

#[test]
fn each_former_task_id_maps_to_the_task_with_its_number() {
    let former_ids = "nap three-towers one-asleep new-pier seen-is-seen last-seat old-key captain \
                      second-vote after-you";
    let storage = Rc::new(MemoryStorage::default());
    let mut expected = BTreeMap::new();
    for (former_id, task) in former_ids.split(' ').zip(task::all()) {
        let program = format!("# {former_id}");
        storage.set(&format!("quorate-program-{former_id}"), &program);
        expected.insert(task.id.clone(), program);
    }
    let user = open_first_task(&storage);
    assert_eq!(user.session.progress().programs, expected);
}

#[test]
fn deleted_versions_do_not_return_and_old_entries_are_unchanged() {
    let storage = old_storage();
    let mut user = open_first_task(&storage);
    let edited = user.type_line("# edited");
    user.dispatch(Intent::Program(ProgramIntent::KeepVersion));

    let next_visit = open_first_task(&storage);
    assert_eq!(next_visit.editor_text(), edited);
    assert!(next_visit.session.other_program_versions().is_empty());
    for (key, value) in OLD_ENTRIES {
        assert_eq!(storage.get(key).as_deref(), Some(value), "{key}");
    }
}

#[test]
fn full_storage_postpones_the_copy_and_newer_work_stays_current() {
    let storage = old_storage();
    storage.full.set(true);
    let mut user = open_first_task(&storage);
    storage.full.set(false);
    let newer = user.type_line("# newer");

    let next_visit = open_first_task(&storage);
    assert_eq!(next_visit.editor_text(), newer);
    assert_eq!(
        next_visit.session.other_program_versions(),
        ["# current", "# second", "# third"]
    );
}
