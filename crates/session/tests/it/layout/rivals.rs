//! Tests the colors of two values for one slot, and the warning if both are committed.

use quorate_core::i18n::Lang;
use quorate_core::op::Command;
use quorate_render::stage::GroupKind;
use quorate_run::catalog;
use quorate_session_harness::bounds::{RenderedStage, texts};
use quorate_session_harness::problems::{LAPTOP, PHONE};
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::open_scenario;
use quorate_view::stage::count::Hue;
use quorate_view::stage::{ClusterView, NodeFill, cluster_view};

use super::states::Demo;

const MAX_STEPS: usize = 400;

fn is_conflict(cluster: &ClusterView) -> bool {
    let mut attempts = cluster.spotlight.attempts.iter();
    attempts.any(|it| it.describe_conflict().is_some())
}

#[test]
fn first_commit_stays_green_and_one_warning_names_the_conflict() {
    for id in ["vote-half-quorum", "vote-byzantine-one-of-three"] {
        let mut run = open_scenario(&catalog::by_id(id).expect("the scenario exists"));
        let mut green: Option<Command> = None;
        let conflict = (0..MAX_STEPS).find_map(|_| {
            run.step_forward();
            let cluster = cluster_view(&run);
            let committed = cluster.counts.iter().find(|it| it.hue == Hue::Committed);
            green = green.or(committed.and_then(|it| it.attempt.tally.subject.command()));
            is_conflict(&cluster).then_some(cluster)
        });
        let cluster = conflict.expect("both values are committed");
        assert_eq!(cluster.counts.len(), 2, "{id}");
        for count in &cluster.counts {
            let is_first = count.attempt.tally.subject.command() == green;
            let expected = if is_first { Hue::Committed } else { Hue::Rival };
            assert_eq!(count.hue, expected, "{id}");
        }
        for name in [LayoutName::Ring, LayoutName::Chart] {
            for area in [LAPTOP, PHONE] {
                let layout = area.layout(&cluster, name);
                let groups = RenderedStage::new(&run, &cluster, &layout, Lang::En).groups;
                let naming = groups.iter().filter(|group| {
                    texts(group).any(|(text, _)| text.to_lowercase().contains("conflict"))
                });
                let kinds: Vec<_> = naming.map(|group| group.kind).collect();
                assert_eq!(kinds, [GroupKind::Warning], "{id}, {name:?}");
            }
        }
    }
}

#[test]
fn undecided_rivals_differ_in_color_without_their_counts() {
    let mut demo = Demo::open("vote", 4).expect("the vote allows four nodes");
    demo.partition(2, |index| index / 2);
    demo.write(0);
    demo.write(1);
    demo.wait(200);
    let cluster = cluster_view(&demo.run);
    let nodes = cluster.nodes.iter();
    let fills: Vec<_> = nodes.map(|it| cluster.node_look(it, &[]).fill).collect();
    let [first, second] = [NodeFill::Undecided, NodeFill::UndecidedRival];
    assert_eq!(fills, [first, first, second, second]);
}
