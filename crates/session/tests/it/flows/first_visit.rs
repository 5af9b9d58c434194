//! The home screen and its suggestions.

use quorate_core::ids::NodeSet;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key, Response};
use quorate_session::Selection;
use quorate_session::playback::speed::Speed;
use quorate_session::suggestion::{FilledButton, Suggestion};
use quorate_session::{Intent, Pane, PendingTool, PointerMode, Session};
use quorate_session_harness::film::Film;
use quorate_sim::action::Action;
use quorate_view::playback::pace::reading_ms;

use super::user::{TestUser, open_with_query};

fn has_first_write(session: &Session) -> bool {
    let run = session.active_run().run();
    (0..5).all(|node| run.local_value(NodeId(node), Key(0)) == Some(1))
}

#[test]
fn first_write_waits_until_its_sentence_can_be_read() {
    let mut user = open_with_query(&[]);
    let sentence = user.session.sentence(Pane::First).unwrap();
    let introduction = &sentence.text.lines[0].body;
    let film = Film::record(&mut user);
    let wait = film.dwells().next().expect("the write waits");
    assert_eq!(&wait.sentence, introduction);
    assert!(wait.start_ms < 100.0 && wait.still_ms > reading_ms(introduction) - 100.0);
    assert!(has_first_write(&user.session));
}

#[test]
fn suggestion_follows_the_run_through_undo() {
    let mut user = open_with_query(&[]);
    user.wait_until_settled("the first write");
    assert_eq!(user.session.suggestion(), Some(Suggestion::Kill));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(4))));
    assert_eq!(
        user.session.suggestion(),
        Some(Suggestion::Write(ClientId(0)))
    );
    user.dispatch(Intent::Write(ClientId(0)));
    assert_eq!(user.session.suggestion(), None);
    user.wait_until_settled("the second write");
    assert_eq!(user.session.suggestion(), Some(Suggestion::KillAnother));
    user.dispatch(Intent::Undo);
    user.dispatch(Intent::Undo);
    user.wait_until_settled("the undo");
    assert_eq!(user.session.suggestion(), Some(Suggestion::Kill));
}

#[test]
fn prompt_has_the_place_of_the_suggestion_until_its_tool_is_used() {
    let mut user = open_with_query(&[]);
    user.wait_until_settled("the first write");
    let next_step = |user: &TestUser| {
        (
            user.session.shown_suggestion(),
            user.session.filled_button(),
        )
    };
    let prompt = (None, FilledButton::InNextStep);
    let client = ClientId(0);
    for node in [4, 3] {
        user.dispatch(Intent::ArmTool(PendingTool::Kill));
        assert_eq!(next_step(&user), prompt);
        user.dispatch(Intent::ClickNode(NodeId(node)));
        assert_eq!(
            next_step(&user),
            (Some(Suggestion::Write(client)), FilledButton::Write(client))
        );
        user.dispatch(Intent::DisarmTool);
    }
    user.dispatch(Intent::PartitionMode(true));
    assert_eq!(next_step(&user), prompt);
    user.dispatch(Intent::OpenSandbox("raft"));
    assert_eq!(next_step(&user), (None, FilledButton::FirstOfEachClient));
}

#[test]
fn reduced_motion_shows_the_first_write_without_playing_it() {
    let mut user = open_with_query(&[]);
    user.session.set_reduced_motion(true);
    user.dispatch(Intent::GoHome);
    assert!(has_first_write(&user.session) && !user.session.active_run().is_playing());
}

/// A newcomer who presses the filled button, and nothing else.
struct Newcomer {
    user: TestUser,
    /// The nodes that they put on one side of the next partition.
    side: NodeSet,
    /// The nodes that they kill, last first.
    victims: Vec<NodeId>,
}

impl Newcomer {
    const MAX_STEPS: usize = 30;

    /// Follows the suggestions to the lesson, and returns them.
    fn follow_suggestions(&mut self) -> Vec<Suggestion> {
        let mut followed = Vec::new();
        while followed.last() != Some(&Suggestion::Lesson) {
            self.user.wait_until_settled("the next suggestion");
            let next = self.user.session.suggestion();
            let next = next.unwrap_or_else(|| panic!("nothing is suggested after {followed:?}"));
            // A toast would stay in the place of the suggestion.
            assert_eq!(self.user.session.shown_suggestion(), Some(next));
            let sentence = self.user.session.sentence(Pane::First);
            let text = sentence.expect("the first pane has a sentence").text;
            assert_eq!(text.advice, None, "a second next step beside {next:?}");
            assert!(followed.len() < Self::MAX_STEPS, "no end: {followed:?}");
            self.follow(next);
            followed.push(next);
        }
        followed
    }

    fn follow(&mut self, suggestion: Suggestion) {
        if suggestion == Suggestion::PartitionUnevenly {
            self.side = NodeSet::all(1);
        }
        let intent = match self.user.session.filled_button() {
            FilledButton::Write(client) => Intent::Write(client),
            FilledButton::Read(client) => Intent::Read(client),
            FilledButton::Tool(PointerMode::Armed(tool)) => {
                let victim = self.victims.pop().expect("a node is still running");
                self.user.dispatch(Intent::ArmTool(tool));
                self.user.dispatch(Intent::ClickNode(victim));
                Intent::DisarmTool
            }
            FilledButton::Tool(_) => self.pick_side(),
            FilledButton::Heal => Intent::ApplyActions(self.user.session.active_run().repairs()),
            FilledButton::TimeOut => {
                let hold = self.user.session.active_run().hold();
                assert!(hold.is_some_and(|hold| hold.timeout.is_some()));
                Intent::Play(true)
            }
            FilledButton::InNextStep => return,
            FilledButton::FirstOfEachClient => panic!("{suggestion:?} names no button"),
        };
        self.user.dispatch(intent);
    }

    fn pick_side(&mut self) -> Intent {
        self.user.dispatch(Intent::PartitionMode(true));
        self.user
            .dispatch(Intent::Select(Selection::Nodes(self.side)));
        Intent::PartitionSelection
    }
}

#[test]
fn suggestions_end_with_a_read_of_the_majoritys_value() {
    for (nodes, side_size) in (3..=7).flat_map(|nodes| (1..nodes).map(move |size| (nodes, size))) {
        let mut user = open_with_query(&[]);
        user.dispatch(Intent::SetParam("nodes", nodes.into()));
        user.dispatch(Intent::Speed(Speed::Max));
        let mut victims: Vec<_> = (0..nodes).map(NodeId).collect();
        // The first victim is the coordinator in some of the runs.
        victims.rotate_left(usize::from(side_size));
        let mut newcomer = Newcomer {
            user,
            side: NodeSet::all(side_size),
            victims,
        };
        let followed = newcomer.follow_suggestions();
        let case = format!("{side_size} of {nodes}: {followed:?}");
        let has_ending = matches!(
            followed[..],
            [
                ..,
                Suggestion::WriteOnMajority(_),
                Suggestion::WriteOnMinority(_),
                Suggestion::TimeOut,
                Suggestion::Heal,
                Suggestion::Read(_),
                Suggestion::Lesson,
            ]
        );
        assert!(has_ending, "{case}");

        let run = newcomer.user.session.active_run().run();
        let requests: Vec<_> = run.requests().collect();
        let [.., majority, minority, read] = &requests[..] else {
            panic!("{case}");
        };
        let Command::Write { value, .. } = majority.command else {
            panic!("{case}");
        };
        let response = |request: &quorate_run::RequestState| request.answered.unwrap().1;
        assert_eq!(response(minority), Response::Failed, "{case}");
        assert_eq!(
            response(read),
            Response::Done { value: Some(value) },
            "{case}"
        );
    }
}
