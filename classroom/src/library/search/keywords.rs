//! The features of the app that a search can find.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_render::export::options::ExportKind;
use quorate_session::active_run::sandbox;
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareTab;
use quorate_session::{Intent, Panel, Tool, View};
use quorate_sim::action::Action;

use crate::editor::state::ProgramIntent;
use crate::experiments::state::ExperimentIntent;
use crate::figure::state::{FIGURE_7, FIGURE_8};
use crate::homework::state::grading::GradingIntent;
use crate::homework::state::progress::ProgressIntent;
use crate::landing::state::Page;
use crate::lecture::state::store::LectureIntent;
use crate::library::state::LibraryIntent;
use crate::overlap::state::IntersectionIntent;
use crate::practice::PracticeTopic;
use crate::practice::state::PracticeIntent;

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
    let on_run = |intent| Intent::from(LibraryIntent::OpenOnRun(Box::new(intent)));
    vec![
        Feature {
            id: "sandbox",
            name: key!("library.feature.sandbox"),
            keywords: "playground explore 沙箱 探索",
            intent: Intent::OpenScenario(sandbox::scenario(sandbox::DEFAULT_PROTOCOL).into()),
        },
        Feature {
            id: "flow",
            name: key!("library.feature.flow"),
            keywords: "Flow chart coordinator 协调器",
            intent: Intent::OpenPreset("vote-primary-and-backups"),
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
            intent: Page::Practice.into(),
        },
        Feature {
            id: "figure-7",
            name: key!("figure.library.7"),
            keywords: "exam logs 考题 日志",
            intent: Intent::OpenPreset(FIGURE_7),
        },
        Feature {
            id: "exam",
            name: key!("figure.library"),
            keywords: "exam logs acceptors Figure 8 考试 日志 接受者 图 8",
            intent: Intent::OpenPreset(FIGURE_8),
        },
        Feature {
            id: "lectures",
            name: key!("landing.teach.lectures"),
            keywords: "lecture teach projector clicker 讲课 教学 投影",
            intent: Page::Teach.into(),
        },
        Feature {
            id: "be-a-node",
            name: key!("play.title"),
            keywords: "practice quiz review rules decisions 自测 复习 规则",
            intent: Intent::from(PracticeIntent::StartRound(PracticeTopic::Raft)),
        },
        Feature {
            id: "editor",
            name: key!("editor.begin"),
            keywords: "programming coding code editor python 编程 代码 编辑器",
            intent: Intent::from(ProgramIntent::Open),
        },
        Feature {
            id: "progress",
            name: key!("progress.title"),
            keywords: "hand in submit export import backup device 交作业 导出 导入 备份",
            intent: Intent::from(ProgressIntent::Open),
        },
        Feature {
            id: "grading",
            name: key!("grading.title"),
            keywords: "grading marks gradebook submissions csv 评分 成绩",
            intent: Intent::from(GradingIntent::Open),
        },
        Feature {
            id: "model-checker",
            name: key!("search.title"),
            keywords: "model checking counterexample verification 反例 验证",
            intent: Intent::OpenTool(Tool::Search),
        },
        Feature {
            id: "experiments",
            name: key!("experiment.title"),
            keywords: "formulas plots monte carlo availability 公式 图表 蒙特卡洛 可用性",
            intent: Intent::from(ExperimentIntent::Open),
        },
        Feature {
            id: "intersection",
            name: key!("intersection.title"),
            keywords: "proof intersection 证明 交集",
            intent: Intent::from(IntersectionIntent::OpenTutorial),
        },
        Feature {
            id: "design",
            name: key!("intersection.rules.heading"),
            keywords: "grid weighted voting zones coterie load fault tolerance analyze \
                网格 加权投票 权重 可用区 负载 容错 分析",
            intent: Intent::from(IntersectionIntent::OpenDesign),
        },
        Feature {
            id: "lecture-editor",
            name: key!("lecture.create"),
            keywords: "slides presentation 幻灯片 讲稿",
            intent: Intent::from(LectureIntent::Open(true)),
        },
        Feature {
            id: "legend",
            name: key!("legend.open"),
            keywords: "marks symbols colors 标记 符号 颜色",
            intent: Intent::OpenTool(Tool::Legend),
        },
        Feature {
            id: "help",
            name: key!("help.title"),
            keywords: "keyboard keys screen reader 键盘 读屏",
            intent: Intent::OpenTool(Tool::Help),
        },
        Feature {
            id: "share",
            name: key!("share.title"),
            keywords: "QR code embed iframe 二维码 嵌入",
            intent: Intent::OpenTool(Tool::Share(ShareTab::Link)),
        },
        Feature {
            id: "files",
            name: key!("header.files_hint"),
            keywords: "GIF SVG PNG animation image 动画 图片",
            intent: Intent::OpenTool(Tool::Share(ShareTab::Files)),
        },
        Feature {
            id: "branches",
            name: key!("branches.title"),
            keywords: "",
            intent: Intent::OpenTool(Tool::Branches),
        },
        Feature {
            id: "present",
            name: key!("bar.present"),
            keywords: "full screen 全屏",
            intent: Intent::View(View::Present),
        },
        Feature {
            id: "manual",
            name: key!("manual.switch"),
            keywords: "by hand 手动",
            intent: on_run(Intent::ApplyAction(Action::Manual(true))),
        },
        Feature {
            id: "compare",
            name: key!("settings.compare"),
            keywords: "comparison side by side",
            intent: on_run(Intent::OpenTool(Tool::Compare)),
        },
        Feature {
            id: "rules",
            name: key!("settings.rules"),
            keywords: "settings parameters 设置 参数",
            intent: on_run(Intent::Panel(Some(Panel::Settings))),
        },
        Feature {
            id: "check",
            name: key!("properties.title"),
            keywords: "check properties 检查",
            intent: on_run(Intent::Panel(Some(Panel::Check))),
        },
        Feature {
            id: "sequence",
            name: key!("lecture.panel.sequence"),
            keywords: "details 详情",
            intent: on_run(Intent::Panel(Some(Panel::Sequence))),
        },
    ]
}
