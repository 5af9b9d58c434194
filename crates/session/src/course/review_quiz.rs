//! Generated review questions for spaced repetition: majority questions from earlier lessons, with
//! different cluster sizes. Each question comes with a run that demonstrates the answer.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::{Say, Words};
use quorate_core::op::{Command, Key};
use quorate_core::say;
use quorate_course::lesson::{Beat, Choice, Lesson};
use quorate_protocols::common::quorum::majority;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{VERSION, catalog};

const FAULT: Micros = Micros::from_millis(200);
const ASKED: Micros = Micros::from_millis(300);

/// Generates a two-question quiz to follow the lesson with this number. `chance` determines the
/// cluster sizes and faults.
pub fn again(number: u8, chance: u32) -> Lesson {
    let nodes = 4 + (chance % 6) as u8;
    let down = 1 + (chance / 6) as u8 % (nodes - 1);
    // The second question has its own cluster size, and both sides of its partition are non-empty.
    let all = 4 + (chance / 7 + 1) as u8 % 5;
    let part = 1 + (chance / 11) as u8 % (all - 1);
    let title = words(&say!("again.title"));
    Lesson {
        version: VERSION,
        id: "again".to_owned(),
        number,
        aim: title.clone(),
        title,
        beats: vec![kills(nodes, down), split(all, part)],
        task: None,
        choose: None,
        sort: None,
        seen_in: None,
        next: None,
        coming: None,
    }
}

fn words(say: &Say) -> Words {
    Words {
        en: render(say, Lang::En),
        zh: render(say, Lang::Zh),
    }
}

fn request(client: u8, node: u8, value: u32) -> Intervention {
    let (client, node) = (ClientId(client), Some(NodeId(node)));
    let command = Command::Write { key: Key(0), value };
    Intervention {
        at: ASKED,
        action: Action::Request {
            client,
            node,
            command,
        },
    }
}

/// Builds a leaderless-vote step with the given faults and requests. Each option is its text and
/// whether it is correct.
fn beat(nodes: u8, faults: Vec<Action>, asks: Vec<Intervention>, options: &[(Say, bool)]) -> Beat {
    let faults = faults
        .into_iter()
        .map(|action| Intervention { at: FAULT, action });
    let mut run = catalog::vote("leaderless", u32::from(nodes));
    run.clients.count = asks.len() as u8;
    run.clients.patience = Micros::from_millis(9_000);
    run.network.delay = Delay::Fixed(Micros::from_millis(40));
    run.plan = faults.chain(asks).collect();
    let choice = |(text, right): &(Say, bool)| Choice {
        text: words(text),
        right: *right,
        holds: None,
    };
    let need = u32::from(majority(nodes));
    Beat {
        run,
        ask_at: ASKED.plus(Micros::from_millis(20)),
        until: Micros::from_millis(900),
        card: Words::default(),
        ask: Words::default(),
        options: options.iter().map(choice).collect(),
        happened: Words::default(),
        why: words(&say!("again.why", nodes = u32::from(nodes), need = need)),
        notes: None,
        numbers: None,
        truth: Vec::new(),
    }
}

/// Asks whether the cluster makes progress with `down` of its nodes crashed.
fn kills(nodes: u8, down: u8) -> Beat {
    let works = nodes - down >= majority(nodes);
    let kills = (nodes - down..nodes).map(|node| Action::Kill(NodeId(node)));
    let options = [(say!("again.yes"), works), (say!("again.no"), !works)];
    let happened = if works {
        say!("again.went_on")
    } else {
        say!("again.stopped")
    };
    Beat {
        card: words(&say!(
            "again.kills",
            nodes = u32::from(nodes),
            down = u32::from(down)
        )),
        ask: words(&say!("again.kills.ask")),
        happened: words(&happened),
        ..beat(nodes, kills.collect(), vec![request(0, 0, 7)], &options)
    }
}

/// Asks which side can decide when the last `part` nodes are partitioned from the rest.
fn split(nodes: u8, part: u8) -> Beat {
    let (rest, need) = (nodes - part, majority(nodes));
    let last: NodeSet = (rest..nodes).map(NodeId).collect();
    let side = |size: u8| say!("again.side", size = u32::from(size));
    let mut options = vec![(side(rest), rest >= need)];
    if part != rest {
        options.push((side(part), part >= need));
    }
    options.push((say!("again.neither"), rest < need && part < need));
    let happened = match rest.max(part) {
        decides if decides >= need => say!("again.decided", size = u32::from(decides)),
        _ => say!("again.undecided"),
    };
    let asks = vec![request(0, 0, 7), request(1, nodes - 1, 9)];
    Beat {
        card: words(&say!(
            "again.split",
            nodes = u32::from(nodes),
            one = u32::from(rest),
            other = u32::from(part)
        )),
        ask: words(&say!("again.split.ask")),
        happened: words(&happened),
        ..beat(nodes, vec![Action::Split(last)], asks, &options)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns, for each client, whether it has a response by the end of the step.
    fn answered(beat: &Beat) -> Vec<bool> {
        let mut player = quorate_run::open(&beat.run).expect("generated scenarios are valid");
        player.advance_to(beat.until);
        let seen = player.history(9);
        let answered = |client| {
            seen.iter()
                .any(|op| op.client == ClientId(client) && op.answered.is_some())
        };
        (0..beat.run.clients.count).map(answered).collect()
    }

    #[test]
    fn the_runs_answer_as_the_questions_say() {
        for chance in 0..400 {
            let lesson = again(5, chance);
            let [kills, split] = &lesson.beats[..] else {
                panic!("expected exactly two questions");
            };
            assert_eq!(
                answered(kills),
                [kills.options[0].right],
                "{:?}",
                kills.card.en
            );
            let able = answered(split);
            assert_eq!(able[0], split.options[0].right, "{:?}", split.card.en);
            let neither = split
                .options
                .last()
                .expect("the question has options")
                .right;
            assert_eq!(able == [false, false], neither, "{:?}", split.card.en);
            let right = split.options.iter().filter(|option| option.right);
            assert_eq!(right.count(), 1, "{:?}", split.card.en);
        }
    }
}
