//! A presenter's what-ifs on the slides of the built-in lectures.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::landing::state::Page;
use quorate_classroom::lecture::state::SlideIntent;
use quorate_classroom::lecture::state::addition::Addition;
use quorate_classroom::lecture::state::store::{LectureEdit, LectureIntent};
use quorate_classroom::lecture::{self, built_in};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_run::{RequestState, WriteFate, describe_action};
use quorate_session::{Announcement, BrowserEffect, Intent, Modal, Pane, Selection, Session, Tool};
use quorate_sim::action::Action;
use quorate_test_support::{millis, par_map, tier};
use serde_json::{Value, json};

use super::student::Student as _;
use super::user::{TestUser, open_url, open_with_query};

/// No slide has a shorter election timeout.
const MIN_REACTION_TIME: Micros = Micros::from_millis(300);

fn kill(node: u8) -> Intent {
    Intent::ApplyAction(Action::Kill(NodeId(node)))
}

fn is_at_rest(session: &Session) -> bool {
    let active = session.active_run();
    !active.is_playing() && !active.is_replaying() && !active.is_probing()
}

/// Presses the clicker, skips the animation, and waits until the screen is at rest.
fn click(user: &mut TestUser) {
    user.press_keys(&["PageDown"]);
    if user.session.active_run().requested_stop().is_some() {
        user.press_keys(&["PageDown"]);
    }
    user.wait_for("the screen to rest", is_at_rest);
}

fn go_to_question(user: &mut TestUser) {
    while !user.session.scene().is_asking() {
        click(user);
    }
}

fn moment(user: &TestUser) -> (Micros, u64, bool) {
    (user.now(), user.hash(), user.session.scene().is_asking())
}

/// Presents one slide with three nodes, whose question is asked at 200 ms and answered at 600 ms.
fn present(protocol: &str, plan: &[(u32, Value)]) -> TestUser {
    let timed = |(at, action): &(u32, Value)| json!({"at": format!("{at}ms"), "action": action});
    let plan: Vec<Value> = plan.iter().map(timed).collect();
    let run = json!({"protocol": protocol, "params": {"nodes": 3}, "plan": plan});
    let options = json!([{"text": {"en": "Yes"}, "correct": true}, {"text": {"en": "No"}}]);
    let question =
        json!({"ask_at": "200ms", "until": "600ms", "prompt": {"en": "Well?"}, "options": options});
    let mut user = open_slide(&run, &question);
    go_to_question(&mut user);
    user
}

fn open_slide(run: &Value, question: &Value) -> TestUser {
    let slide = json!({"content": {"run": run, "question": question}});
    let file = json!({"version": 2, "title": {"en": "Mine"}, "slides": [slide]});
    let mut user = open_with_query(&[("lecture", "mine.json")]);
    user.open_file("mine.json", &file.to_string());
    user
}

fn write() -> Value {
    json!({"request": {"client": "A", "node": 1, "command": {"write": {"key": "x", "value": 4}}}})
}

fn present_manual_run() -> TestUser {
    let deliver = json!({"deliver": {"from": {"node": 1}, "to": {"node": 2}, "number": 0}});
    present(
        "vote",
        &[(0, json!({"manual": true})), (100, write()), (300, deliver)],
    )
}

fn actions(user: &TestUser) -> Vec<Action> {
    let schedule = user.session.active_run().run().schedule();
    schedule.iter().map(|entry| entry.action).collect()
}

fn present_slide(lecture: &str, number: usize) -> TestUser {
    let mut user = open_with_query(&[("lecture", lecture), ("step", &number.to_string())]);
    go_to_question(&mut user);
    user
}

fn title(user: &TestUser) -> String {
    let what_if = user.session.active_run().what_if();
    render(&what_if.expect("there is a what-if").title, Lang::En)
}

/// Returns the sentence, and the lines of the ending below it.
fn ending(user: &TestUser) -> String {
    let sentence = user.session.sentence(Pane::First);
    let sentence = sentence.expect("the status is shown").text.lines;
    let sentence = sentence.iter().map(|line| line.joined(Lang::En));
    let report = user.session.active_run().what_if_report(Lang::En);
    let lines = sentence.chain(report.expect("the what-if has ended"));
    lines.collect::<Vec<_>>().join("\n  ")
}

fn ending_of(lecture: &str, number: usize, change: Intent) -> String {
    let mut user = present_slide(lecture, number);
    user.dispatch(change);
    click(&mut user);
    ending(&user)
}

fn partition(nodes: &[u8]) -> Vec<Intent> {
    let nodes: NodeSet = nodes.iter().copied().map(NodeId).collect();
    let select = Intent::Select(Selection::Nodes(nodes));
    vec![
        Intent::PartitionMode(true),
        select,
        Intent::PartitionSelection,
    ]
}

/// Something that a presenter may try, and how the title names it.
type Change = (Vec<Intent>, String);

/// Returns a write, a heal, a partition and a broken rule. With `all`, it adds every crash and every other rule.
fn changes(user: &TestUser, all: bool) -> Vec<Change> {
    let active = user.session.active_run();
    let write = format!("sent “write x = {}”", active.next_value());
    let mut changes = vec![(vec![Intent::WriteNextValue], write)];
    let repairs = active.repairs();
    let repair = match repairs[..] {
        [] => None,
        [only] => Some(render(&describe_action(&only), Lang::En)),
        _ => Some("all faults healed".to_owned()),
    };
    changes.extend(repair.map(|name| (vec![Intent::ApplyActions(repairs)], name)));
    // On a slide with a partition, these two are on different sides.
    let cluster = &active.panels().cluster;
    let last = cluster.nodes.len() as u8 - 1;
    let is_side = |node| {
        cluster
            .components
            .iter()
            .any(|it| *it == NodeSet::EMPTY.with(NodeId(node)).with(NodeId(last)))
    };
    let first = u8::from(!is_side(1));
    let name = format!(
        "nodes {} and {} partitioned from the rest",
        first + 1,
        last + 1
    );
    changes.push((partition(&[first, last]), name));
    let disabled = &active.initial_scenario().disabled_rules;
    let rules = active.panels().protocol.rules.iter();
    let intact = rules.filter(|rule| disabled.iter().all(|id| id != rule.id));
    changes.extend(intact.take(if all { usize::MAX } else { 1 }).map(|rule| {
        let name = render(&rule.name.into(), Lang::En);
        (vec![Intent::DisableRule(rule.id, true)], name)
    }));
    let crash = |node: NodeId| (vec![kill(node.0)], format!("node {} crashed", node.0 + 1));
    changes.extend(
        active
            .run()
            .running_nodes()
            .iter()
            .filter(|_| all)
            .map(crash),
    );
    changes
}

/// Plays a what-if to its ending, checks that, and returns to the slide.
fn try_change(user: &mut TestUser, slide: &str, (intents, name): &Change) {
    let before = (moment(user), user.session.scene().has_more_to_reveal());
    let active = user.session.active_run();
    let value = format!("x = {}", active.next_value());
    let open = active.run().requests().filter(|it| it.answered.is_none());
    let open = Vec::from_iter(open.map(|it: RequestState| render(&it.command.into(), Lang::En)));
    let is_heal = intents[..] == [Intent::ApplyActions(active.repairs())];
    for intent in intents {
        user.dispatch(intent.clone());
    }
    click(user);
    let (title, ending, now) = (title(user), ending(user), user.now());
    let case = format!(
        "{slide} at {:?}, {title}, at {now:?}\n  {ending}",
        before.0.0
    );
    println!("{case}");
    assert!(
        title.ends_with(name) && title.matches(',').eq(name.matches(',')),
        "{case}"
    );
    let is_write = intents[0] == Intent::WriteNextValue;
    let is_rule = matches!(intents[0], Intent::DisableRule(..));
    for request in open
        .iter()
        .filter(|_| !is_rule)
        .chain(is_write.then_some(&value))
    {
        assert!(ending.contains(&format!("{request}**")), "{case}");
    }
    let active = user.session.active_run();
    let is_livelock = ending.contains("Livelock");
    // Figure 8 has no no-op, so an entry of an older term may never commit.
    let is_figure_8 = ["raft-11", "raft-12", "raft-13"].contains(&slide);
    let is_undecided = ending.contains("Undecided") || ending.contains("** overwritten");
    let is_manual = active.run().is_manual();
    assert!(
        active.status().is_settled() || is_livelock || is_undecided || is_manual,
        "{case}"
    );
    assert!((!is_undecided || is_figure_8) && now > before.0.0, "{case}");
    assert!(is_rule || !is_manual, "{case}");
    if !is_write && !is_rule && !is_livelock {
        assert!(
            now >= before.0.0.saturating_add(MIN_REACTION_TIME),
            "{case}"
        );
    }
    if is_heal {
        let nodes = active.panels().cluster.nodes.iter();
        let leaders = nodes.filter(|node| node.view.kind == RoleKind::Leader);
        assert!(leaders.count() <= 1 || !slide.starts_with("raft"), "{case}");
    }
    if let Intent::ApplyAction(Action::Kill(node)) = intents[0] {
        assert_eq!(user.node_status(node.0), NodeStatus::Down, "{case}");
    }
    click(user);
    assert_eq!(
        (moment(user), user.session.scene().has_more_to_reveal()),
        before,
        "{case}"
    );
}

#[test]
fn any_change_on_any_slide_is_named_and_rests_on_an_outcome() {
    let slides = built_in::all().iter().flat_map(|it| {
        let slides = (1..).zip(&it.lecture.slides);
        let runs =
            slides.filter(|(_, slide)| slide.content.step().is_some() && !slide.shows_intersection);
        runs.map(|(number, slide)| (it.id, number, slide))
    });
    let slides = Vec::from_iter(slides.enumerate());
    par_map(&slides, |&(index, (lecture, number, slide))| {
        let mut user = open_with_query(&[("lecture", lecture), ("step", &number.to_string())]);
        user.wait_for("the slide", is_at_rest);
        let try_all = |user: &mut TestUser, all| {
            for change in changes(user, all) {
                try_change(user, &format!("{lecture}-{number}"), &change);
            }
        };
        if !slide.content.step().unwrap().has_question() {
            return try_all(&mut user, false);
        }
        go_to_question(&mut user);
        try_all(&mut user, index.is_multiple_of(tier::quick_or_soak(7, 1)));
        while user.session.scene().shown_reason(Lang::En).is_none() {
            click(&mut user);
        }
        try_all(&mut user, false);
    });
}

#[test]
fn nodes_that_are_cut_off_from_their_leader_are_seen_to_time_out() {
    let mut user = open_with_query(&[("lecture", "raft"), ("step", "6")]);
    user.wait_for("the slide", is_at_rest);
    user.dispatch(Intent::ApplyAction(Action::Isolate(NodeId(2))));
    user.press_keys(&["PageDown"]);
    user.wait_for("the ending", is_at_rest);
    let node = &user.session.active_run().panels().cluster.nodes[2];
    assert_eq!(node.view.kind, RoleKind::Candidate);
}

#[test]
fn title_names_every_cut_of_one_drag() {
    let mut user = present_slide("quorums", 2);
    let cut = |to| Action::Cut {
        from: NodeId(0).into(),
        to: NodeId(to).into(),
        both: true,
    };
    user.dispatch(Intent::ApplyActions(vec![cut(1), cut(2), cut(3)]));
    let cuts = [2, 3, 4].map(|to| format!("link node 1 – node {to} cut"));
    assert_eq!(title(&user), format!("What if: {}", cuts.join(", ")));
}

#[test]
fn violation_from_before_a_what_if_leaves_the_sentence_to_its_outcome() {
    let mut user = present_slide("quorums", 12);
    click(&mut user);
    user.dispatch(Intent::WriteNextValue);
    click(&mut user);
    let ending = ending(&user);
    let (sentence, report) = ending.split_once('\n').unwrap();
    assert!(
        sentence.contains("x = 21") && report.contains("already been violated"),
        "{ending}"
    );
}

#[test]
fn ending_tells_the_script_and_earlier_results_from_those_of_the_what_if() {
    let ending = ending_of("quorums", 7, kill(1));
    assert!(ending.contains("as prepared: all links healed"), "{ending}");
    assert!(ending.contains("Earlier, **B: x = 50** failed"), "{ending}");
}

#[test]
fn ending_omits_a_prepared_repair_that_had_nothing_left_to_do() {
    let mut user = present_slide("quorums", 2);
    user.press_keys(&["h"]);
    click(&mut user);
    assert!(!ending(&user).contains("as prepared"), "{}", ending(&user));
}

#[test]
fn ending_of_a_heal_says_who_has_lost_or_won_the_leadership() {
    for (lecture, slide, expected) in [
        ("quorums", 16, "Node 1 stepped down as leader."),
        ("raft", 12, "Node 5 became the leader with the support of"),
    ] {
        let mut user = present_slide(lecture, slide);
        user.press_keys(&["h"]);
        click(&mut user);
        assert!(ending(&user).contains(expected), "{}", ending(&user));
    }
}

#[test]
fn broken_rule_explains_a_violation_from_before_the_slide() {
    for (slide, is_violated) in [(1, false), (6, true)] {
        let mut user = open_with_query(&[("lecture", "quorums"), ("step", &slide.to_string())]);
        user.wait_for("the slide", is_at_rest);
        user.dispatch(Intent::DisableRule("count_replies_only", true));
        user.wait_for("the replay", is_at_rest);
        let what_if = user
            .session
            .active_run()
            .what_if()
            .expect("a rule is broken");
        assert_eq!(
            what_if.warnings.contains(&key!("what_if.replayed")),
            is_violated
        );
    }
}

#[test]
fn heal_says_what_it_has_not_repaired() {
    for (lecture, slide, expected, misleading) in [
        (
            "quorums",
            8,
            "still have different values",
            "Violated earlier",
        ),
        ("raft", 12, "x = 4** overwritten", "Undecided"),
        (
            "raft",
            12,
            "x = 5 has been overwritten",
            "waits for the answer",
        ),
    ] {
        let mut user = present_slide(lecture, slide);
        click(&mut user);
        user.press_keys(&["h"]);
        click(&mut user);
        let ending = ending(&user);
        assert!(
            ending.contains(expected) && !ending.contains(misleading),
            "{ending}"
        );
    }
}

#[test]
fn heal_after_a_stale_read_ends_on_the_replicas() {
    let mut user = present_slide("raft", 20);
    while user.session.scene().shown_reason(Lang::En).is_none() {
        click(&mut user);
    }
    user.press_keys(&["h"]);
    click(&mut user);
    let ending = ending(&user);
    assert!(
        ending.starts_with("Healed. All 3 nodes have x = 9."),
        "{ending}"
    );
    assert!(
        ending.contains("Earlier, **A: read x** → 4, stale"),
        "{ending}"
    );
}

#[test]
fn crash_of_the_leader_late_in_a_long_run_ends_with_an_election() {
    for (nodes, at) in [(5, "200s"), (9, "60s")] {
        let run = json!({"protocol": "raft", "params": {"nodes": nodes}, "plan": []});
        let mut user = open_slide(&run, &json!({"ask_at": at, "until": at}));
        user.wait_for("the slide", is_at_rest);
        let leader = user.session.active_run().run().newest_leader().unwrap();
        user.dispatch(kill(leader.0));
        click(&mut user);
        assert!(ending(&user).starts_with("Elected."), "{}", ending(&user));
    }
}

#[test]
fn duel_stops_after_a_few_rounds_however_it_is_played() {
    for (slide, key) in [(15, "PageDown"), (16, " ")] {
        let mut user = present_slide("paxos", slide);
        let start = user.now();
        user.dispatch(kill(1));
        user.press_keys(&[key]);
        user.wait_for("the ending", is_at_rest);
        assert!(ending(&user).contains("Livelock:** nodes 1 and 3"));
        assert!(user.now() < start.saturating_add(millis(600)));
    }
}

#[test]
fn no_crash_cures_the_split_vote() {
    for node in 0..4 {
        let mut user = present_slide("paxos", 3);
        user.dispatch(kill(node));
        click(&mut user);
        let mut run = user.session.active_run().run().copy_to_cursor();
        run.advance_to(millis(30_000));
        let mut fates = run.requests().map(|it| it.write_fate());
        assert!(fates.all(|it| it != Some(WriteFate::Committed)), "{node}");
    }
}

#[test]
fn crash_of_a_proposer_ends_on_the_value_that_is_chosen_without_it() {
    let ending = ending_of("paxos", 6, kill(0));
    assert!(ending.contains("chosen, but no node knows"), "{ending}");
}

#[test]
fn slide_adds_its_note_to_the_ending_and_keeps_it_in_the_editor() {
    let note = &built_in::quorums().slides[12].what_if_note;
    assert!(!note.is_empty());
    assert!(ending_of("quorums", 13, kill(2)).ends_with(&note.en));

    let mut user = open_with_query(&[]);
    let edit = |edit| Intent::from(LectureIntent::Edit(edit));
    user.dispatch(edit(LectureEdit::Append(Addition::Lecture("quorums"))));
    let mut slide = built_in::quorums().slides[12].clone();
    slide.minutes = Some(9);
    user.dispatch(edit(LectureEdit::ReplaceSlide(12, Box::new(slide))));
    let (_, file) = user.reload().download(LectureIntent::Save.into());
    let saved = lecture::parse(file.as_bytes()).unwrap();
    assert_eq!(saved.slides[12].minutes, Some(9));
    assert_eq!(saved.slides[12].what_if_note, *note);
}

#[test]
fn title_and_ending_survive_undo_back_and_a_reload() {
    let mut user = present_slide("paxos", 9);
    user.press_keys(&["h", "r"]);
    click(&mut user);
    let text = |user: &mut TestUser| {
        user.wait_for("the replay", is_at_rest);
        (title(user), ending(user))
    };
    let before = text(&mut user);
    let title = "What if: all faults healed, client D sent “write x = 10”";
    assert_eq!(before.0, title);
    user.dispatch(kill(0));
    user.dispatch(Intent::Undo);
    assert_eq!(text(&mut user), before);
    user.dispatch(Page::Learn.into());
    user.go_back();
    assert_eq!(text(&mut user), before);
    let mut user = user.reload();
    assert_eq!(text(&mut user), before);
    assert_eq!(actions(&open_url(&user.link())), actions(&user));
}

#[test]
fn reset_starts_a_slide_again_and_keeps_its_comparison() {
    let mut user = open_with_query(&[("lecture", "raft"), ("step", "9")]);
    user.wait_for("the slide", is_at_rest);
    let start = moment(&user);
    go_to_question(&mut user);
    user.dispatch(kill(1));
    user.dispatch(Intent::OpenTool(Tool::Compare));
    user.dispatch(Intent::ResetRun);
    user.wait_for("the slide", is_at_rest);
    assert_eq!(moment(&user), start);
    assert!(user.session.active_run().second().is_some());
}

#[test]
fn text_slide_can_be_shared_with_its_key() {
    let mut user = open_with_query(&[("lecture", "raft"), ("step", "5")]);
    assert!(user.session.scene().text_slide().is_some());
    user.press_keys(&["q"]);
    assert!(matches!(user.session.modal(), Modal::Share(_)));
}

#[test]
fn what_if_keeps_the_script_of_the_question_except_what_would_undo_it() {
    let mut user = present(
        "vote",
        &[
            (100, json!({"kill": 3})),
            (250, json!({"kill": 2})),
            (300, json!({"restart": 2})),
            (350, json!({"restart": 3})),
            (400, write()),
            (700, json!({"kill": 1})),
        ],
    );
    let script = actions(&user);
    user.dispatch(kill(1));
    let crash = Action::Kill(NodeId(1));
    assert_eq!(
        actions(&user),
        [script[0], crash, crash, script[3], script[4]]
    );
    click(&mut user);
    assert!(
        user.session
            .active_run()
            .run()
            .requests()
            .all(|it| it.answered.is_some())
    );

    // The script stays whole beside the what-if, so the recipient of a link can return to it.
    let mut recipient = open_url(&user.link());
    assert_eq!(recipient.hash(), user.hash());
    recipient.dispatch(Intent::ResetRun);
    assert_eq!(actions(&recipient), script);
}

#[test]
fn slide_in_manual_mode_has_node_menus_and_its_what_if_needs_no_deliveries() {
    let mut user = present_manual_run();
    user.dispatch(Intent::ClickNode(NodeId(1)));
    assert!(user.session.node_menu().is_some());
    user.dispatch(kill(1));
    user.dispatch(SlideIntent::SpeakerKey("PageDown".to_owned(), false).into());
    user.wait_for("the outcome", is_at_rest);
    let active = user.session.active_run();
    assert!(!active.run().is_manual() && active.status().is_settled());
    assert!(active.run().requests().all(|it| it.answered.is_some()));

    user.dispatch(Intent::GoToTime(millis(150)));
    assert!(
        user.session
            .active_run()
            .constraints()
            .chrome
            .hides_manual_mode
    );
}

#[test]
fn undo_reset_and_the_clicker_return_to_the_question_even_after_a_reload() {
    let forward = Intent::Present(quorate_session::PresentIntent::Forward);
    for way_back in [Intent::Undo, Intent::ResetRun, forward] {
        let mut user = present_manual_run();
        let before = (moment(&user), actions(&user));
        user.dispatch(kill(1));
        click(&mut user);
        let ending = moment(&user);
        let mut user = user.reload();
        user.wait_for("the replay", is_at_rest);
        assert_eq!(moment(&user), ending);
        user.dispatch(way_back.clone());
        user.wait_for("the question", is_at_rest);
        assert_eq!((moment(&user), actions(&user)), before, "{way_back:?}");
    }
}

#[test]
fn broken_rule_keeps_the_whole_script_until_the_presenter_acts() {
    let mut user = present_manual_run();
    let script = actions(&user);
    user.dispatch(Intent::DisableRule("count_replies_only", true));
    assert_eq!(actions(&user), script);
    user.dispatch(kill(1));
    click(&mut user);
    let active = user.session.active_run();
    assert!(!active.run().is_manual() && active.status().is_settled());
    click(&mut user);
    assert_eq!(actions(&user), script);
}

#[test]
fn what_if_names_every_broken_rule() {
    let mut user = present_manual_run();
    user.dispatch(Intent::DisableRule("count_replies_only", true));
    user.dispatch(Intent::DisableRule("forget_on_restart", true));
    let what_if = user
        .session
        .active_run()
        .what_if()
        .expect("rules are broken");
    let title = render(&what_if.title, Lang::En);
    assert!(
        title.contains("Forget votes") && title.contains(", "),
        "{title}"
    );
    assert_eq!(what_if.warnings.len(), 2);
}

#[test]
fn what_if_in_manual_mode_says_that_its_messages_wait() {
    let ending = ending_of("quorums", 2, Intent::ApplyAction(Action::Manual(true)));
    assert!(ending.contains("messages wait") && !ending.contains("Undecided"));
}

#[test]
fn crash_is_announced_with_the_end_of_manual_mode() {
    let mut user = present_manual_run();
    let before = user.session.active_run().run().position().step;
    user.dispatch(kill(2));
    let events = user.session.active_run().run().position().step - before;
    assert_eq!(events, 2);
    let announcement = BrowserEffect::Announce(Announcement::LastEvents(2));
    assert!(user.effects.contains(&announcement));
}
