//! Checks that the stage's display list shows everything in the view model, for all protocols and
//! layouts, and that the exported picture contains the same shapes.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, command};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key};
use quorate_protocols::view_model::{Condition, Tone};
use quorate_render::export::stage::FRAME;
use quorate_render::export::{Format, Options, picture as saved};
use quorate_render::layout::{Arrangement, Plan};
use quorate_render::picture::Shape;
use quorate_render::stage::{Badge, Group, Kind, Net, Owner, picture};
use quorate_run::probe::advice_on;
use quorate_run::view_model::Stage;
use quorate_run::view_model::status_line::summary;
use quorate_run::{Run, open};
use quorate_sim::action::{Action, LinkTrouble};
use quorate_sim::scenario::catalog::{self, ENTRIES};
use quorate_sim::scenario::file::Layout;
use quorate_test_support::tier;

const LAYOUTS: [Layout; 3] = [Layout::Ring, Layout::Chart, Layout::Logs];

/// Returns one fault of each kind, spread over different nodes if there are enough.
fn trouble(nodes: usize) -> Vec<Action> {
    let node = |id: usize| NodeId((id % nodes) as u8);
    let peer = |id: usize| Peer::Node(node(id));
    let trouble = LinkTrouble {
        slow_percent: Some(300),
        loss_permille: None,
    };
    let (a, b) = (peer(0), peer(1));
    let cut = Action::Cut {
        from: peer(2),
        to: peer(0),
        both: false,
    };
    let skew = Action::Skew {
        node: node(1),
        permille: 200,
    };
    let pause = Action::Pause(node(2));
    vec![
        Action::Trouble { a, b, trouble },
        cut,
        skew,
        pause,
        Action::Kill(node(3)),
    ]
}

struct Drawn<'a> {
    stage: &'a Stage,
    plan: &'a Plan,
    groups: &'a [Group],
}

impl Drawn<'_> {
    fn group(&self, owner: Owner, kind: Kind) -> Option<&Group> {
        let mut groups = self.groups.iter();
        groups.find(|group| group.owner == owner && group.kind == kind)
    }

    fn says(&self, owner: Owner, words: &str) -> bool {
        let own = self.groups.iter().filter(|group| group.owner == owner);
        let mut shapes = own.flat_map(|group| &group.shapes);
        // The text may have been truncated with an ellipsis.
        shapes.any(|shape| match shape {
            Shape::Text { text, .. } => match text.strip_suffix('…') {
                Some(begin) => words.starts_with(begin),
                None => text.starts_with(words),
            },
            Shape::Drawn(..) => false,
        })
    }

    /// Describes each element of the view model that is not drawn.
    fn missing(&self) -> Vec<String> {
        let mut missing = Vec::new();
        let mut need = |is_there: bool, what: String| {
            if !is_there {
                missing.push(what);
            }
        };
        for node in &self.stage.nodes {
            let (owner, id) = (Owner::from(node.id), node.id.label());
            let has = |kind| self.group(owner, kind).is_some();
            need(self.says(owner, &id.to_string()), format!("node {id}"));
            let is_up = node.condition == Condition::Up;
            let leads = self.stage.is_led && node.face.tone == Tone::Accent;
            let badge = match node.condition {
                Condition::Down => Some(Badge::Dead),
                Condition::Paused => Some(Badge::Paused),
                Condition::Up if !node.stories.is_empty() => Some(Badge::Mask),
                Condition::Up if leads => Some(Badge::Crown),
                Condition::Up if node.skew_permille != 0 => Some(Badge::Clock),
                Condition::Up => None,
            };
            if let Some(badge) = badge {
                need(has(Kind::Badge(badge)), format!("{badge:?} of {id}"));
            }
            // The block tree layout has no vote arcs.
            if node.face.tally.is_some() && is_up && self.plan.tree.is_none() {
                need(has(Kind::Votes), format!("the votes of {id}"));
            }
            if node
                .face
                .log
                .as_ref()
                .is_some_and(|log| log.end() > log.first)
                && self.plan.slots.is_some()
            {
                let log = self.group(owner, Kind::Log);
                need(
                    log.is_some_and(|log| !log.shapes.is_empty()),
                    format!("the log of {id}"),
                );
            }
        }
        for client in &self.stage.clients {
            let (owner, id) = (Owner::Peer(client.id.into()), client.id.letter());
            need(
                self.group(owner, Kind::Body).is_some(),
                format!("client {id}"),
            );
            if let Some((asked, _, _)) = client.waiting {
                let words = command(asked, Lang::En);
                need(self.says(owner, &words), format!("{words} of {id}"));
            }
            let queue = self.group(owner, Kind::Queue);
            need(
                queue.is_some() == (client.queued > 0),
                format!("the queue of {id}"),
            );
        }
        let is_split = self.stage.islands.len() > 1;
        for fault in &self.stage.faults {
            let owner = Owner::Link(fault.from.min(fault.to), fault.from.max(fault.to));
            let kinds = [Kind::Cut, Kind::Trouble];
            let is_drawn = kinds.iter().any(|kind| self.group(owner, *kind).is_some());
            // In a crowded layout, the component outlines stand in for the individual cuts.
            let is_crowd = self.plan.nodes.len() > 15 || self.plan.tree.is_some();
            let is_told = is_split && is_crowd;
            need(is_drawn || is_told, format!("the fault on {owner:?}"));
        }
        if is_split && self.plan.slots.is_none() {
            let is_side = |group: &Group| matches!(group.kind, Kind::Tear | Kind::Side);
            need(self.groups.iter().any(is_side), "the partition".to_owned());
        }
        for block in self.plan.tree.iter().flat_map(|tree| &tree.blocks) {
            let height = self
                .stage
                .blocktree
                .as_ref()
                .and_then(|tree| tree.block(block.name));
            let height = height.expect("the block exists").height.to_string();
            let is_there = self.says(Owner::Nobody, &height);
            need(is_there, format!("block {height}"));
        }
        if self.plan.chart.is_some() {
            let commit = self.group(Owner::Nobody, Kind::Commit);
            need(commit.is_some(), "the commit box".to_owned());
        }
        missing
    }
}

/// Checks the stage in every layout, and returns the debug names of the group kinds that were
/// drawn.
fn check(run: &Run, what: &str) -> BTreeSet<String> {
    let mut stage = run.stage();
    stage.scene = summary(&stage.scene, Some(&advice_on(run)), &run.promises());
    let net = Net::of(&stage, Some(advice_on(run).can_go_on(stage.up())));
    let mut kinds = BTreeSet::new();
    for layout in LAYOUTS {
        let arrangement = Arrangement::of(layout, stage.scene.coordinator);
        let plan = Plan::of(FRAME, arrangement, &stage, true);
        let groups = picture(&stage, &plan, &net, Lang::En);
        let drawn = Drawn {
            stage: &stage,
            plan: &plan,
            groups: &groups,
        };
        let missing = drawn.missing();
        assert!(
            missing.is_empty(),
            "{what}, {layout:?}: missing {missing:?}"
        );
        let options = Options {
            layout,
            ..Options::all(run, Lang::En)
        };
        let saved = saved(run, Format::Stage, options).expect("the stage format has a picture");
        let mut shapes = saved.shapes.iter();
        for group in &groups {
            // Skip the commit box, which depends on the status line and thus on the availability
            // diagnosis.
            let mut own = group.shapes.iter().filter(|_| group.kind != Kind::Commit);
            let is_saved = own.all(|shape| shapes.any(|saved| saved == shape));
            assert!(
                is_saved,
                "{what}, {layout:?}: {:?} is missing from the export",
                group.kind
            );
        }
        kinds.extend(groups.iter().map(|group| format!("{:?}", group.kind)));
    }
    kinds
}

#[test]
fn what_the_stage_states_is_drawn_and_saved() {
    let mut kinds = BTreeSet::new();
    for entry in ENTRIES.iter().step_by(tier::scaled(10, 1)) {
        let mut run = open(&entry.scenario()).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(400));
        kinds.extend(check(&run, entry.id));
        run.advance_to(Micros::from_millis(3_000));
        kinds.extend(check(&run, entry.id));
        let nodes = run.stage().nodes.len();
        for action in trouble(nodes) {
            // Some actions are not valid for every cluster.
            run.act(action).ok();
        }
        kinds.extend(check(&run, &format!("{} with faults", entry.id)));
        let half: NodeSet = (0..nodes as u8 / 2).map(NodeId).collect();
        run.act(Action::Split(half)).ok();
        run.advance_to(run.moment().at.plus(Micros::from_millis(200)));
        kinds.extend(check(&run, &format!("{} partitioned", entry.id)));
    }
    // A client has one outstanding request at a time, so the others are queued.
    let mut run = open(&catalog::plain("vote")).expect("the scenario is valid");
    let ask = Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Write {
            key: Key(0),
            value: 1,
        },
    };
    run.act_together(&[ask; 3])
        .expect("the requests are accepted");
    kinds.extend(check(&run, "a queue"));
    if !tier::is_soak() {
        return;
    }
    // The whole catalog covers every kind of element.
    let expected = [
        Kind::Badge(Badge::Dead),
        Kind::Badge(Badge::Paused),
        Kind::Badge(Badge::Crown),
        Kind::Badge(Badge::Clock),
        Kind::Badge(Badge::Tick),
        Kind::Badge(Badge::Cross),
        Kind::Badge(Badge::Waits),
        Kind::Badge(Badge::Mask),
        Kind::Story,
        Kind::Asked,
        Kind::Tear,
        Kind::Side,
        Kind::Verdict,
        Kind::Queue,
        Kind::Trouble,
    ];
    for kind in expected {
        assert!(kinds.contains(&format!("{kind:?}")), "{kind:?}");
    }
}
