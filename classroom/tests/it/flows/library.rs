//! Searching for textbook terms and for features of the app.

use std::collections::BTreeSet;
use std::rc::Rc;

use expect_test::expect;
use quorate_classroom::activity::Activity;
use quorate_classroom::extension::{ClassroomSession as _, dialogs};
use quorate_classroom::landing::state::Page;
use quorate_classroom::lecture;
use quorate_classroom::library::search::{Entry, search};
use quorate_classroom::library::state::LibraryIntent;
use quorate_core::i18n::{Lang, t};
use quorate_grader::task;
use quorate_render::export::options::ExportKind;
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareTab;
use quorate_session::{Intent, Modal, Tool, View};

use crate::flows::user::{TestUser, open_with_query};

/// Returns the ids of what a query finds, best first.
fn found(user: &TestUser, query: &str) -> Vec<String> {
    search(user.session.presets(), query)
        .iter()
        .map(Entry::id)
        .collect()
}

/// Searches from the open dialog and chooses the first feature found.
fn open_feature(query: &str) -> TestUser {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::from(LibraryIntent::Open));
    let entries = search(user.session.presets(), query);
    let feature = entries
        .iter()
        .find(|entry| matches!(entry, Entry::Feature(_)));
    user.dispatch(feature.expect("the query names a feature").intent());
    assert!(*user.session.modal() != dialogs::LIBRARY, "{query}");
    user
}

#[test]
fn terms_of_the_articles_find_their_subject_first() {
    let user = open_with_query(&[]);
    let first = |query| found(&user, query).into_iter().next().unwrap_or_default();
    let queries = [
        "load balancing",
        "负载均衡",
        "consistent hashing",
        "一致性哈希",
        "flowchart",
        "流程图",
        "article 3",
        "文章 3",
        "t+1",
        "2t+1",
        "coordinator",
        "协调器",
        "sharding",
        "数据分区",
        "network partition",
        "网络分区",
        "Figure 8",
        "图 8",
    ];
    let results = queries.map(|query| format!("{query}: {}\n", first(query)));
    expect![[r#"
        load balancing: lesson-load-and-sharding
        负载均衡: lesson-load-and-sharding
        consistent hashing: system-use-groups
        一致性哈希: system-use-groups
        flowchart: feature-flow
        流程图: feature-flow
        article 3: article-3
        文章 3: article-3
        t+1: preset-vote-two-of-five-crashed
        2t+1: preset-vote-five-of-five
        coordinator: lesson-coordinator-failure
        协调器: feature-flow
        sharding: lesson-load-and-sharding
        数据分区: system-use-groups
        network partition: lesson-partitions
        网络分区: lesson-partitions
        Figure 8: lesson-figure-8
        图 8: lesson-figure-8
    "#]]
    .assert_eq(&results.concat());
}

#[test]
fn tools_are_the_first_result_for_their_names() {
    let user = open_with_query(&[]);
    let cases: [(&str, &[&str]); 9] = [
        ("legend", &["legend", "图例"]),
        ("manual", &["manual mode", "手动模式"]),
        ("help", &["shortcuts", "快捷键"]),
        ("share", &["share", "embed", "QR code", "分享", "二维码"]),
        ("files", &["GIF"]),
        ("branches", &["branches", "分支"]),
        ("present", &["present", "full screen", "放映"]),
        ("compare", &["compare", "对比"]),
        ("rules", &["break a rule", "settings", "打破规则"]),
    ];
    let mut misses = Vec::new();
    for (tool, queries) in cases {
        for query in queries {
            let first = found(&user, query).into_iter().next();
            if first != Some(format!("feature-{tool}")) {
                misses.push(format!("{query} finds {first:?}"));
            }
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}

fn choose(user: &mut TestUser, query: &str) {
    user.dispatch(LibraryIntent::Open.into());
    let intent = search(user.session.presets(), query)[0].intent();
    user.dispatch(intent);
}

#[test]
fn tool_opens_on_a_free_run_from_anywhere() {
    let starts: [&[_]; 5] = [
        &[("view", "explore")],
        &[("lesson", "partitions")],
        &[("lesson", "majority"), ("challenge", "1")],
        &[("practice", "raft")],
        &[("open", "raft-logs-figure-8c")],
    ];
    for start in starts {
        for is_behind_page in [false, true] {
            let mut user = open_with_query(start);
            if is_behind_page {
                user.dispatch(Page::Teach.into());
            }
            choose(&mut user, "manual mode");
            let session = &user.session;
            assert!(session.active_run().run().is_manual(), "{start:?}");
            assert!(
                matches!(session.scene().activity, Activity::Sandbox),
                "{start:?}"
            );
            assert!(session.classroom().page.is_none() && *session.modal() == Modal::None);
            assert_eq!(session.view(), View::Explore);
        }
    }
}

#[test]
fn comparison_stays_open_when_it_is_chosen_again() {
    let mut user = open_with_query(&[("view", "explore")]);
    for _ in 0..2 {
        choose(&mut user, "compare");
        assert!(user.session.active_run().second().is_some());
    }
}

#[test]
fn claims_of_the_articles_come_last() {
    let user = open_with_query(&[]);
    for query in ["majority", "coordinator", "协调器", "byzantine"] {
        let entries = search(user.session.presets(), query);
        let are_claims: Vec<bool> = entries.iter().map(|it| it.claim().is_some()).collect();
        assert!(are_claims.is_sorted(), "{query}");
        assert!(are_claims.contains(&true) && !are_claims[0], "{query}");
    }
}

#[test]
fn claims_of_the_articles_are_found_with_their_verdicts() {
    let user = open_with_query(&[]);
    let mut lines = String::new();
    for (query, lang) in [
        ("byzantine 2f+1 stale read", Lang::En),
        ("拜占庭 容错", Lang::Zh),
    ] {
        lines += &format!("> {query}\n");
        let entries = search(user.session.presets(), query);
        for entry in entries.iter().filter(|it| it.claim().is_some()).take(1) {
            lines += &format!("{} | {}\n", entry.title(lang), entry.kind(lang));
            if let Some(row) = entry.claim() {
                let verdict = t(lang, row.verdict.label());
                let reason = row.explanation.in_lang(lang);
                lines += &format!("  [{verdict}] {reason}\n");
            }
        }
    }
    expect![[r#"
        > byzantine 2f+1 stale read
        The quorum algorithm tolerates Byzantine faults. | Article 4
          [Partly holds] A simple majority tolerates crashes, not lies: one Byzantine node among three can make the other two disagree. It takes more nodes and larger quorums.
        > 拜占庭 容错
        Quorum 算法能容忍拜占庭故障。 | 文章 4
          [部分成立] 普通的多数派能容忍宕机，不能容忍说谎：三个节点中有一个拜占庭节点，就足以让另外两个不一致。要容忍它，需要更多节点和更大的法定人数。
    "#]].assert_eq(&lines);
}

#[test]
fn textbook_terms_find_the_entries_that_demonstrate_them() {
    let user = open_with_query(&[]);
    let cases: &[(&str, &[&str])] = &[
        (
            "RequestVote",
            &["preset-raft", "preset-raft-no-election-restriction"],
        ),
        ("AppendEntries", &["preset-raft", "preset-raft-figure-8"]),
        ("commitIndex", &["preset-raft"]),
        ("joint consensus", &["preset-raft"]),
        ("PreVote", &["preset-raft-pre-vote"]),
        (
            "Prepare",
            &["preset-paxos", "preset-paxos-livelock", "preset-pbft"],
        ),
        (
            "fencing token",
            &[
                "preset-lock-fencing",
                "preset-lock-no-fencing",
                "preset-python-lease-fencing",
            ],
        ),
        (
            "lease",
            &[
                "preset-lock",
                "preset-python-lease-no-fencing",
                "preset-raft-slow-clock",
            ],
        ),
        (
            "hinted handoff",
            &["preset-register", "preset-register-sloppy-quorum"],
        ),
        (
            "lost update",
            &["preset-register-lost-update", "system-use-counter"],
        ),
        (
            "stale read",
            &["preset-register-stale-read", "preset-python-stale-read"],
        ),
        (
            "read repair",
            &["preset-register", "preset-register-write-back"],
        ),
        ("anti-entropy", &["preset-register"]),
        ("view change", &["preset-pbft", "preset-pbft-view-change"]),
        (
            "unclean leader election",
            &["preset-kafka_isr", "preset-kafka-unclean-election"],
        ),
        (
            "split brain",
            &["preset-vote-half-quorum", "preset-vote-unelected-leader"],
        ),
        (
            "3f+1",
            &["preset-pbft", "lesson-byzantine-faults", "system-pbft"],
        ),
        ("r+w>n", &["lesson-read-write-quorums"]),
        ("fig. 8", &["lesson-figure-8", "preset-raft-figure-8"]),
        ("2PC", &["preset-python-two-phase-commit"]),
        ("two-phase commit", &["preset-python-two-phase-commit"]),
        (
            "Byzantine",
            &[
                "preset-pbft",
                "preset-vote-byzantine-one-of-three",
                "lesson-byzantine-faults",
            ],
        ),
        ("weighted voting", &["lesson-quorum-systems"]),
        ("加权投票", &["lesson-quorum-systems"]),
        ("grid", &["lesson-quorum-systems"]),
        ("网格", &["lesson-quorum-systems"]),
        ("flexible", &["lesson-quorum-systems"]),
        ("灵活", &["lesson-quorum-systems"]),
        ("two-node", &["lesson-quorum-systems"]),
        ("两节点", &["lesson-quorum-systems"]),
        ("witness", &["lesson-quorum-systems"]),
        ("见证", &["lesson-quorum-systems"]),
        ("shrink", &["lesson-changing-quorums"]),
        ("缩小", &["lesson-changing-quorums"]),
        ("dynamic quorum", &["lesson-changing-quorums"]),
        ("动态调整", &["lesson-changing-quorums"]),
        ("提交节点", &["row-commit-regardless"]),
        ("CAP theorem", &["lesson-partitions"]),
        ("CAP 定理", &["lesson-partitions"]),
        ("脑裂", &["preset-vote-half-quorum"]),
        ("租约", &["preset-lock-fencing"]),
        ("读修复", &["preset-register"]),
    ];
    let mut missing = Vec::new();
    for (query, expected) in cases {
        let found = found(&user, query);
        let absent = expected
            .iter()
            .filter(|id| !found.iter().any(|found| found == *id));
        missing.extend(absent.map(|id| format!("{query} does not find {id}")));
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn designs_that_fail_are_among_the_first_results_for_their_usual_names() {
    let user = open_with_query(&[]);
    let cases: [(&str, &[&str]); 5] = [
        (
            "compare-and-swap",
            &["compare-and-swap", "compare and set", "CAS", "比较并交换"],
        ),
        (
            "shopping-cart",
            &["shopping cart", "sloppy quorum", "购物车", "宽松 Quorum"],
        ),
        ("matching-replies", &["matching replies", "回复一致"]),
        ("matching-replies-four", &["matching replies", "回复一致"]),
        (
            "membership-change",
            &[
                "membership change",
                "reconfiguration",
                "成员变更",
                "配置变更",
            ],
        ),
    ];
    let mut misses = Vec::new();
    for (example, queries) in cases {
        for query in queries {
            let mut first = found(&user, query);
            first.truncate(5);
            if !first.contains(&format!("preset-python-{example}")) {
                misses.push(format!("{query} finds {first:?}, not {example}"));
            }
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}

#[test]
fn everyday_questions_have_an_answer_among_the_first_three_results() {
    let user = open_with_query(&[]);
    let cases = [
        ("脑裂", "lesson-partitions"),
        ("防止脑裂", "lesson-partitions"),
        ("什么是脑裂", "lesson-partitions"),
        (
            "我想给学生演示一下集群是怎样发生脑裂的",
            "lesson-partitions",
        ),
        (
            "两个机房之间的网络断开以后，系统会不会出现脑裂？",
            "lesson-partitions",
        ),
        (
            "老师上课讲的脑裂问题我没有听懂，有没有例子可以看",
            "lesson-partitions",
        ),
        ("Aurora", "preset-register-aurora"),
        ("Gifford", "preset-register-textbook-newest-wins"),
        ("ABD", "preset-register-textbook-write-back"),
        ("read repair", "preset-register-textbook-newest-wins"),
        ("what is split brain?", "lesson-partitions"),
        ("旧数据", "preset-register-stale-read"),
        ("状态机", "lesson-log-replication"),
        ("主节点挂了怎么办", "lesson-async-replication"),
        ("CAP", "lesson-partitions"),
        ("为什么节点数要是奇数", "lesson-even-cluster-sizes"),
        ("网络断了还能写吗", "lesson-partitions"),
        ("怎么选出领导者", "preset-raft-election"),
        ("有节点撒谎怎么办", "preset-pbft-equivocation"),
        ("Redis 会丢数据吗", "lesson-async-replication"),
        ("分布式锁过期了会怎样", "system-use-lock"),
        (
            "what happens when the leader dies?",
            "preset-raft-queue-leader-crash",
        ),
        ("why did I read an old value?", "preset-register-stale-read"),
        ("can Kafka lose messages?", "system-kafka"),
        (
            "is an even number of nodes bad?",
            "lesson-even-cluster-sizes",
        ),
        (
            "how do I add a node to the cluster",
            "lesson-changing-quorums",
        ),
    ];
    let mut misses = Vec::new();
    for (query, answer) in cases {
        let mut first = found(&user, query);
        first.truncate(3);
        if !first.iter().any(|id| id == answer) {
            misses.push(format!("{query} finds {first:?}, not {answer}"));
        }
    }
    assert!(misses.is_empty(), "{misses:#?}");
}

#[test]
fn unrelated_query_finds_nothing() {
    let user = open_with_query(&[]);
    for query in ["今天天气怎么样", "what is a pizza?"] {
        assert!(found(&user, query).is_empty(), "{query}");
    }
}

#[test]
fn protocol_terms_do_not_find_other_protocols() {
    let user = open_with_query(&[]);
    let protocols = search(user.session.presets(), "AppendEntries")
        .into_iter()
        .filter_map(|entry| match entry {
            Entry::Run(group, _) => Some(group.protocol),
            _ => None,
        });
    assert_eq!(protocols.collect::<BTreeSet<_>>(), ["raft"].into());
}

#[test]
fn popular_names_find_their_protocols() {
    let user = open_with_query(&[]);
    for query in ["redlock", "generals", "traitor"] {
        assert!(!found(&user, query).is_empty(), "{query}");
    }
}

#[test]
fn empty_query_finds_nothing() {
    assert!(found(&open_with_query(&[]), " ").is_empty());
}

#[test]
fn preset_opens_with_its_captions_and_closes_the_search() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::from(LibraryIntent::Open));
    user.dispatch(Intent::OpenPreset("register-lost-shards"));
    assert!(*user.session.modal() == Modal::None);
    assert!(user.session.caption().is_some());
}

#[test]
fn sandbox_opens_an_idle_majority_vote() {
    let user = open_feature("sandbox");
    let scenario = user.session.active_run().initial_scenario();
    assert_eq!(scenario.protocol, "vote");
    assert!(scenario.schedule.is_empty());
    assert_eq!(user.session.view(), View::Explore);
}

#[test]
fn mermaid_opens_the_sequence_diagram_export() {
    let user = open_feature("mermaid");
    assert_eq!(user.session.modal().share_tab(), Some(ShareTab::Files));
    assert_eq!(
        user.session.files().export_options.kind,
        ExportKind::Sequence
    );
}

#[test]
fn exercise_and_programming_open_the_page_with_the_tasks() {
    for query in ["练习", "编程", "exercise", "programming"] {
        let user = open_feature(query);
        let page = user.session.classroom().page.map(|open| open.page);
        assert_eq!(page, Some(Page::Practice), "{query}");
    }
}

#[test]
fn other_features_replace_the_library() {
    for query in ["editor", "counterexample", "slides"] {
        open_feature(query);
    }
}

#[test]
fn tasks_are_found_by_title() {
    let user = open_with_query(&[]);
    for task in task::all() {
        assert!(
            found(&user, &task.title.zh).contains(&format!("task-{}", task.id)),
            "{}",
            task.id
        );
    }
}

#[test]
fn late_close_of_replaced_dialog_leaves_new_dialog_open() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenTool(Tool::Help));
    let dropped =
        serde_json::to_vec(lecture::built_in::quorums()).expect("a lecture is plain data");
    user.dispatch(Intent::Files(FilesIntent::Read(
        "file.json".into(),
        Rc::from(dropped),
    )));
    user.dispatch(Intent::CloseHelp);
    assert!(*user.session.modal() == dialogs::LECTURE_EDITOR);
}

#[test]
fn lesson_opens_at_the_step_that_is_about_the_query() {
    let user = open_with_query(&[]);
    let first_lesson = |query| {
        let mut entries = search(user.session.presets(), query).into_iter();
        entries.find_map(|entry| match entry {
            Entry::Lesson(step, _) => step.name(),
            _ => None,
        })
    };
    for (query, step) in [
        ("three-phase commit", "two-phase-commit/3"),
        ("部分同步", "timeouts/4"),
        ("two-phase commit", "two-phase-commit/1"),
    ] {
        assert_eq!(first_lesson(query).as_deref(), Some(step));
    }
}

#[test]
fn each_built_in_lecture_is_found_by_its_title() {
    let user = open_with_query(&[]);
    for built_in in lecture::built_in::all() {
        for lang in Lang::ALL {
            let found = found(&user, built_in.lecture.title.in_lang(lang));
            assert!(found.contains(&format!("lecture-{}", built_in.id)));
        }
    }
}
