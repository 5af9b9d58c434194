//! Writing, verifying and fixing user-defined protocols.

use std::rc::Rc;

use quorate_core::key;
use quorate_course::exercise::coding;
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_run::search::Hunt;
use quorate_run::view_model::Standing;
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_session::course::coding::ExerciseIntent;
use quorate_session::files::FilesIntent;
use quorate_session::program::lacks;
use quorate_session::search::HuntIntent;
use quorate_session::{Effect, Intent};
use quorate_sim::scenario::catalog;
use quorate_test_support::task_solution;

use crate::flows::user::{Device, Visitor, Way, asked};

/// Executes the session's worker effects with the real model checker until no work remains.
fn work(visitor: &mut Visitor) {
    let mut workers = Vec::new();
    loop {
        let effects = std::mem::take(&mut visitor.effects);
        let mut answers = Vec::new();
        for effect in effects {
            match effect {
                Effect::StartWorker(number) => {
                    workers.push(number);
                    assert!(workers.len() <= 2, "more workers than cores");
                    answers.push((number, FromWorker::Ready));
                }
                Effect::EndWorker(number) => workers.retain(|worker| *worker != number),
                Effect::EndWorkers => workers.clear(),
                Effect::TellWorker(number, ToWorker::Begin(job)) => {
                    let mut hunt = Hunt::new(job).expect("the job is valid");
                    let mut found = None;
                    while found.is_none() && !hunt.is_done() {
                        found = hunt.run_for(1_000).into_iter().next();
                    }
                    let answer = match found {
                        Some(finding) => FromWorker::Found(finding),
                        None => FromWorker::Done(hunt.coverage()),
                    };
                    answers.push((number, answer));
                }
                _ => {}
            }
        }
        if answers.is_empty() {
            return;
        }
        for (number, answer) in answers {
            // A terminated worker sends no more messages.
            if workers.contains(&number) && !visitor.effects.contains(&Effect::EndWorkers) {
                visitor.wants(Intent::Hunt(HuntIntent::Heard(number, answer)));
            }
        }
    }
}

fn writes(visitor: &mut Visitor, program: &str) {
    visitor.wants(Intent::Write(program.into()));
}

#[test]
fn a_program_runs_while_it_is_written_breaks_and_is_mended() {
    let mut visitor = asked(&[]);
    let scenario = catalog::named("own-one-one").expect("the scenario is built in");
    visitor.wants(Intent::Reopen(Rc::new(scenario)));
    let program = visitor
        .session
        .stage()
        .program()
        .expect("the scenario has a program")
        .to_owned();

    // A syntax error is reported with its line, and the previous program keeps running.
    let hash = visitor.hash();
    writes(&mut visitor, &program.replace("return True", "retrun True"));
    let draft = visitor
        .session
        .stage()
        .editor
        .draft()
        .expect("the draft stays in the editor");
    assert_eq!(draft.error.as_ref().expect("the draft has an error").0, 5);
    assert_eq!(visitor.hash(), hash);

    // A valid edit runs automatically.
    let slow = program.replace("return True", "sleep(10)\n        return True");
    writes(&mut visitor, &slow);
    visitor.waits("the program to run", |session| {
        session.stage().editor.draft().is_none()
    });
    assert_eq!(visitor.session.stage().program(), Some(&*slow));

    // Verification finds a counterexample and replays it.
    visitor.wants(Intent::Hunt(HuntIntent::Attack));
    work(&mut visitor);
    let says = visitor
        .session
        .search()
        .verification()
        .status(visitor.session.stage())
        .expect("verification has a status");
    assert_eq!(says.key, key!("own.found"));
    visitor.waits("the linearizability violation", |session| {
        let mut promises = session.stage().shown.promises.iter();
        promises
            .any(|it| it.promise.id == PropertyId::Linearizable && it.standing == Standing::Broken)
    });

    // Once playback reaches the violation, the status explains it and identifies the line.
    let says = visitor
        .session
        .search()
        .verification()
        .status(visitor.session.stage())
        .expect("verification has a status");
    assert_eq!(says.key, key!("broken.on_disks"), "{says:?}");
    let line = visitor
        .session
        .search()
        .verification()
        .faulty_line(visitor.session.stage())
        .expect("the faulty line is known");
    let line = slow.lines().nth(line as usize - 1);
    assert_eq!(line.map(str::trim), Some("return self.disk.get(key)"));

    // Editing the program discards the counterexample.
    writes(&mut visitor, &program);
    visitor.waits("the program to run", |session| {
        session.stage().editor.draft().is_none()
    });
    assert!(
        visitor
            .session
            .search()
            .verification()
            .status(visitor.session.stage())
            .is_none()
            && visitor.session.stage().counterexample().is_none()
    );
}

#[test]
fn a_task_shows_what_lacks_and_is_solved() {
    let mut visitor = asked(&[]);
    visitor.wants(Intent::Exercise(ExerciseIntent::Begin(0)));
    let task = &coding::all()[0];
    assert_eq!(
        visitor.session.stage().program(),
        Some(&*task.begin.program)
    );
    let attack = Intent::Hunt(HuntIntent::Attack);
    visitor.wants(attack.clone());
    work(&mut visitor);
    let says = visitor
        .session
        .search()
        .verification()
        .status(visitor.session.stage())
        .expect("verification has a status");
    assert_ne!(says.key, key!("own.task.solved"));
    assert!(
        visitor.session.stage().playing,
        "the failing run should be playing"
    );
    let line = visitor
        .session
        .search()
        .verification()
        .faulty_line(visitor.session.stage())
        .expect("the faulty line is known");
    let line = task.begin.program.lines().nth(line as usize - 1);
    assert!(line.is_some_and(|line| line.trim().starts_with("return ")));

    writes(&mut visitor, &task_solution(&task.id));
    visitor.wants(attack);
    work(&mut visitor);
    let exercise = visitor
        .session
        .stage()
        .mode
        .exercise()
        .cloned()
        .expect("the exercise is active");
    assert!(exercise.solved && visitor.session.solved_exercises().has(&task.id));

    // The solution is restored when the exercise is reopened.
    visitor.wants(Intent::Exercise(ExerciseIntent::Begin(1)));
    visitor.wants(Intent::Exercise(ExerciseIntent::Begin(0)));
    assert_eq!(
        visitor.session.stage().program(),
        Some(&*task_solution(&task.id))
    );
}

#[test]
fn a_search_that_dies_stops_no_other() {
    let mut scenario = catalog::plain("own");
    scenario
        .params
        .insert("nodes".to_owned(), ParamValue::Number(1));
    let mut visitor = asked(&[]);
    visitor.wants(Intent::Reopen(Rc::new(scenario)));
    visitor.wants(Intent::Hunt(HuntIntent::Attack));
    let died = FromWorker::Failed("out of memory".to_owned());
    visitor.wants(Intent::Hunt(HuntIntent::Heard(0, died)));
    assert!(visitor.session.search().verification().is_running());
    work(&mut visitor);
    let says = visitor
        .session
        .search()
        .verification()
        .status(visitor.session.stage())
        .expect("verification has a status");
    assert_eq!(says.key, key!("own.cut_short"));
}

#[test]
fn a_task_comes_by_its_name_by_file_and_by_link() {
    let visitor = asked(&[("task", "three-towers")]);
    let exercise = visitor
        .session
        .stage()
        .mode
        .exercise()
        .cloned()
        .expect("the exercise is active");
    assert_eq!(exercise.task.id, "three-towers");

    // A lecturer opens a custom exercise and shares a link to it.
    let file = include_str!("../../../../../static/tasks/02-three-towers.json");
    let file = file.replacen("three-towers", "week-6", 1);
    let mut lecturer = asked(&[]);
    lecturer.wants(Intent::Files(FilesIntent::Read(file.as_bytes().into())));
    let task = |visitor: &Visitor| {
        let exercise = visitor
            .session
            .stage()
            .mode
            .exercise()
            .cloned()
            .expect("the exercise is active");
        exercise.task
    };
    assert_eq!(task(&lecturer).id, "week-6");
    assert_ne!(task(&lecturer).solution, "");
    let link = lecturer.session.link();

    // The link omits the solutions, and a student's work survives into the next visit.
    let device = Rc::new(Device::default());
    let comes = || {
        let (link, device) = (Some(&*link), device.clone());
        Way {
            link,
            device,
            ..Way::default()
        }
        .comes()
    };
    let mut student = comes();
    assert_eq!(task(&student).id, "week-6");
    assert!(task(&student).solution.is_empty() && task(&student).wrong.is_empty());
    let begun = format!("{}# mine\n", task(&student).begin.program);
    writes(&mut student, &begun);
    student.waits("the program to run", |session| {
        session.stage().editor.draft().is_none()
    });
    assert_eq!(comes().session.stage().program(), Some(&*begun));
}

#[test]
fn whoever_never_says_done_is_told() {
    for (body, never) in [
        ("self.disk[key] = value", true),
        ("return", true),
        ("return False", true),
        ("return True", false),
        ("return key == value", false),
        ("return True if value else False", false),
        ("if value:\n            return True", false),
    ] {
        let read = "    def read(self, key):\n        return self.disk.get(key)\n";
        let program =
            format!("class Node:\n{read}    def write(self, key, value):\n        {body}\n");
        let told = never.then_some(key!("own.unconfirmed"));
        assert_eq!(lacks(&program), told, "{body}");
    }
    // A missing `write` or `read` method also produces a warning.
    let mut visitor = asked(&[]);
    visitor.wants(Intent::BeginProgram);
    let text = visitor
        .session
        .stage()
        .program()
        .expect("the scenario has a program");
    assert_eq!(lacks(text), None);
    assert_eq!(
        lacks(&text.replace("write(", "put(")),
        Some(key!("own.no_write"))
    );
    assert_eq!(
        lacks(&text.replace("read(", "get(")),
        Some(key!("own.no_read"))
    );
}

#[test]
fn what_one_wrote_is_there_the_next_time() {
    let device = Rc::new(Device::default());
    let comes = || {
        let device = device.clone();
        let mut visitor = Way {
            device,
            ..Way::default()
        }
        .comes();
        visitor.wants(Intent::BeginProgram);
        visitor
    };
    let mut student = comes();
    let mine = format!(
        "{}# mine\n",
        student
            .session
            .stage()
            .program()
            .expect("there is a default program")
    );
    writes(&mut student, &mine);
    student.waits("the program to run", |session| {
        session.stage().editor.draft().is_none()
    });
    assert_eq!(comes().session.stage().program(), Some(&*mine));
}

#[test]
fn what_everybody_costs_is_seen_side_by_side() {
    let open = |id| {
        let scenario = catalog::named(id).expect("the scenario is built in");
        Intent::Reopen(Rc::new(scenario))
    };
    let two = |visitor: &Visitor| {
        let stage = &visitor.session.stage();
        let beside = stage.comparison.second().expect("a comparison is open");
        assert_ne!(beside.stage.program(), stage.program());
        assert!(visitor.session.narration().caption().is_some());
    };
    let mut visitor = asked(&[("view", "explore")]);
    visitor.wants(open("own-two-phase"));
    two(&visitor);
    let link = visitor.link();
    let way = Way {
        link: Some(&link),
        ..Way::default()
    };
    two(&way.comes());

    // The comparison does not carry over to another preset.
    visitor.wants(open("own-abd"));
    assert!(visitor.session.stage().comparison.second().is_none());
    assert!(visitor.session.narration().caption().is_none());
}

#[test]
fn a_pause_that_is_too_short_is_seen_with_slower_messages() {
    let mut visitor = asked(&[("task", "after-you")]);
    let task = coding::named("after-you").expect("the exercise is built in");
    let program = task_solution(&task.id).replace("sleep(random(50, 500))", "sleep(1000)");
    writes(&mut visitor, &program);
    visitor.wants(Intent::Hunt(HuntIntent::Attack));
    let says = visitor
        .session
        .search()
        .verification()
        .status(visitor.session.stage())
        .expect("verification has a status");
    assert_eq!(says.key, key!("task.slower"));
    assert_eq!(visitor.session.stage().program(), Some(&*program));
    let delay = |visitor: &Visitor| visitor.session.stage().base.network.delay;
    assert_ne!(delay(&visitor), task.run.network.delay);

    writes(&mut visitor, &task_solution(&task.id));
    visitor.waits("the program to run", |session| {
        session.stage().editor.draft().is_none()
    });
    assert_eq!(delay(&visitor), task.run.network.delay);
}
