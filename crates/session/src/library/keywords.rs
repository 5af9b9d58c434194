//! The features of the app that a search can find, and extra search terms for protocols.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_course::practice::Topic;
use quorate_render::export::options::ExportKind;

use crate::active_run::sandbox;
use crate::course::lecture_store::LectureIntent;
use crate::course::task::TaskIntent;
use crate::files::FilesIntent;
use crate::practice::PracticeIntent;
use crate::{Intent, Tool};

/// A part of the app that can be opened from the search results.
pub struct Feature {
    pub id: &'static str,
    pub name: TextKey,
    /// Search terms in both languages, in addition to the name.
    pub(super) keywords: &'static str,
    /// The intent that opens the feature.
    pub intent: Intent,
}

pub(super) fn features() -> Vec<Feature> {
    vec![
        Feature {
            id: "sandbox",
            name: key!("library.feature.sandbox"),
            keywords: "playground explore 沙箱 探索",
            intent: Intent::OpenSandbox(sandbox::DEFAULT_PROTOCOL),
        },
        Feature {
            id: "mermaid",
            name: key!("library.feature.mermaid"),
            keywords: "",
            intent: Intent::Files(FilesIntent::Export(ExportKind::Sequence)),
        },
        Feature {
            id: "tasks",
            name: key!("library.feature.tasks"),
            keywords: "exercises homework assignments coding python 习题 作业",
            intent: Intent::Task(TaskIntent::Start(0)),
        },
        Feature {
            id: "be-a-node",
            name: key!("play.title"),
            keywords: "practice quiz review rules decisions 自测 复习 规则",
            intent: Intent::Practice(PracticeIntent::StartRound(Topic::Raft)),
        },
        Feature {
            id: "editor",
            name: key!("editor.begin"),
            keywords: "programming coding code editor python 编程 代码 编辑器",
            intent: Intent::OpenProgramEditor,
        },
        Feature {
            id: "progress",
            name: key!("progress.title"),
            keywords: "hand in submit export import backup device 交作业 导出 导入 备份",
            intent: Intent::OpenTool(Tool::Progress),
        },
        Feature {
            id: "grading",
            name: key!("grading.title"),
            keywords: "grading marks gradebook submissions csv 评分 成绩",
            intent: Intent::OpenTool(Tool::Grading),
        },
        Feature {
            id: "model-checker",
            name: key!("search.title"),
            keywords: "model checking counterexample verification 反例 验证",
            intent: Intent::OpenTool(Tool::Search),
        },
        Feature {
            id: "lecture-editor",
            name: key!("lecture.create"),
            keywords: "slides presentation 幻灯片 讲稿",
            intent: Intent::Lecture(LectureIntent::Open(true)),
        },
    ]
}

/// Returns the names of a protocol's messages, mechanisms and options, as found in the literature.
pub(super) fn protocol_keywords(protocol: &str) -> &'static str {
    match protocol {
        "vote" => "majority quorum, voting, coordinator 多数派 法定人数 投票 协调者",
        "register" => {
            "Dynamo, ABD, read quorum, write quorum, R + W > N, read repair, anti-entropy, \
             sloppy quorum, hinted handoff, last write wins, eventual consistency, \
             leaderless replication 读修复 反熵 提示移交 最终一致性"
        }
        "paxos" => {
            "Multi-Paxos, Prepare, Promise, Accept, Accepted, proposer, acceptor, learner, \
             proposal number, ballot, consensus 提议者 接受者 提案 共识"
        }
        "raft" => {
            "RequestVote, AppendEntries, InstallSnapshot, PreVote, CheckQuorum, ReadIndex, \
             currentTerm, votedFor, commitIndex, lastApplied, nextIndex, matchIndex, \
             prevLogIndex, prevLogTerm, leaderCommit, heartbeat, leader election, \
             election timeout, log replication, joint consensus, membership change, \
             Election Safety, Log Matching, Leader Completeness, State Machine Safety \
             领导者选举 日志复制 心跳 任期 成员变更 共识"
        }
        "kafka_isr" => {
            "Kafka, ISR, high watermark, min.insync.replicas, acks, unclean leader election \
             高水位"
        }
        "primary_backup" => {
            "primary-backup, single-leader replication, asynchronous replication, \
             semi-synchronous, failover 主从复制 异步复制 半同步 故障转移"
        }
        "zab" => "atomic broadcast, zxid, epoch, observer 原子广播 观察者",
        "pbft" => {
            "Byzantine fault tolerance, pre-prepare, prepare, commit, view change, 3f + 1 \
             拜占庭容错 视图变更 更换视图"
        }
        "broadcast" => "Bracha, Echo, Ready, Byzantine 拜占庭",
        "blockchain" => {
            "Nakamoto consensus, Bitcoin, proof of work, longest chain, Casper, finality \
             比特币 工作量证明 最长链"
        }
        "lock" => "distributed lock, lease, fencing token 分布式锁 租约 防护令牌",
        "queue" => "at least once, exactly once, idempotence 消息队列 幂等",
        _ => "",
    }
}
