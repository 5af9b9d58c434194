//! Plays random runs, and checks that the sentence, the counts in each layout, the clients' cards, the row
//! of requests, the sequence diagram and the captions say the same about each write.
//!
//! The check reads the English words as a user would, and does not ask the code that chose them. It also
//! compares the colors in which an answer appears.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::op::Command;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::definition::parse_params;
use quorate_protocol_api::view_model::Counting;
use quorate_render::stage::{GroupKind, GroupOwner};
use quorate_run::{Run, catalog, registry};
use quorate_session_harness::bounds::{RenderedStage, texts};
use quorate_session_harness::problems::LAPTOP;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;
use quorate_test_support::random_actions::{OUTAGES, REQUESTS, RandomActions};
use quorate_test_support::{install_python, millis, open_scenario, par_map, tier};
use quorate_view::diagram::sequence::{Detail, sequence};
use quorate_view::outcome::Answer;
use quorate_view::playback::{NarrationStop, narrate};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::count::Transit;
use quorate_view::stage::protocol_choices::protocol_choices;
use quorate_view::stage::{ClusterView, probed_cluster_view};
use quorate_view::status::{Reader, status};
use quorate_view::wording::Tone;

const ACTIONS_PER_RUN: usize = 8;
/// The times after each action at which the screen is read, unless the next action comes first.
const STOPS_MS: [u64; 7] = [60, 110, 150, 190, 240, 900, 3_500];

/// What some words claim about a write.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Claim {
    /// It has no result yet, and may still take effect.
    Open,
    Decided,
    /// It has failed, and will never take effect.
    Never,
    /// It was acknowledged, and then destroyed.
    Lost,
}

/// The phrases that make each claim. The first that occurs in a text counts.
const PHRASES: &[(&str, Option<Claim>)] = &[
    ("then lost", Some(Claim::Lost)),
    ("later lost", Some(Claim::Lost)),
    ("was lost", Some(Claim::Lost)),
    ("is lost", Some(Claim::Lost)),
    ("lost.", Some(Claim::Lost)),
    // These words claim nothing, although they contain or accompany words that do.
    ("in doubt", None),
    ("too few chosen", None),
    ("but pending", Some(Claim::Open)),
    ("reverted", None),
    ("will never", Some(Claim::Never)),
    ("never written", Some(Claim::Never)),
    ("refused:", Some(Claim::Never)),
    ("not committed", Some(Claim::Open)),
    ("unconfirmed", Some(Claim::Open)),
    ("committed", Some(Claim::Decided)),
    ("chosen", Some(Claim::Decided)),
    ("delivered", Some(Claim::Decided)),
    ("confirmed", Some(Claim::Decided)),
    ("so far", Some(Claim::Open)),
    ("still counting", Some(Claim::Open)),
    ("timed out with", Some(Claim::Open)),
    ("blocked", Some(Claim::Open)),
    ("pending", Some(Claim::Open)),
    ("outcome unknown", Some(Claim::Open)),
];

/// What one part of the screen says about the write of one value.
#[derive(Debug)]
struct Statement {
    presenter: String,
    value: u32,
    words: String,
    claim: Option<Claim>,
    /// A number of votes, such as "3 of 5".
    votes: Option<String>,
    /// The words are about an earlier moment, so a write may have been lost since.
    is_past: bool,
}

impl Statement {
    fn new(presenter: impl Into<String>, value: u32, words: &str) -> Statement {
        let words = words.replace('\u{a0}', " ").to_lowercase();
        let phrase = PHRASES.iter().find(|(phrase, _)| words.contains(phrase));
        Statement {
            presenter: presenter.into(),
            value,
            claim: phrase.and_then(|(_, claim)| *claim),
            votes: None,
            is_past: false,
            words,
        }
    }

    /// Takes the words to be about the first write that they name.
    fn about_named_write(presenter: impl Into<String>, words: &str) -> Option<Statement> {
        let plain = words.replace('\u{a0}', " ");
        let (_, rest) = plain.split_once("x = ")?;
        let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
        Some(Statement::new(presenter, digits.parse().ok()?, words))
    }

    fn contradicts(&self, other: &Statement) -> bool {
        match (self.claim, other.claim) {
            (Some(Claim::Decided), Some(Claim::Lost)) if self.is_past => false,
            (Some(Claim::Lost), Some(Claim::Decided)) if other.is_past => false,
            (Some(own), Some(theirs)) => own != theirs,
            _ => false,
        }
    }
}

#[test]
fn presenters_agree_about_each_write() {
    install_python();
    let choices = protocol_choices(registry::protocols().map(|protocol| protocol.id));
    let seeds = tier::seed_range(6, 150);
    let cases = choices.iter().flat_map(|choice| {
        let mut scenario = catalog::default_for_protocol(choice.protocol.id);
        let preset = choice.preset.map_or(&[][..], |preset| preset.params);
        scenario
            .params
            .extend(parse_params(choice.protocol.sandbox_params));
        scenario.params.extend(parse_params(preset));
        scenario.schedule.clear();
        scenario.clients.count = 2;
        seeds.clone().map(move |seed| Scenario {
            seed,
            ..scenario.clone()
        })
    });
    let results = par_map(cases, |scenario| check_run(&scenario));
    let errors = results.iter().filter_map(|result| result.as_ref().err());
    let errors: Vec<&str> = errors.map(String::as_str).collect();
    assert!(errors.is_empty(), "{}", errors.join("\n\n"));

    // Otherwise, a change of the words could leave nothing to compare.
    let seen: BTreeSet<(String, Claim)> = results.into_iter().flatten().flatten().collect();
    for presenter in ["sentence", "row", "Chart count", "Ring count", "Logs count"] {
        for claim in [Claim::Open, Claim::Decided, Claim::Never] {
            let expected = (presenter.to_owned(), claim);
            assert!(seen.contains(&expected), "{expected:?} never occurs");
        }
    }
    for presenter in ["client", "sequence", "caption"] {
        let expected = (presenter.to_owned(), Claim::Decided);
        assert!(seen.contains(&expected), "{expected:?} never occurs");
    }
}

/// Returns the claims that each presenter has made.
fn check_run(scenario: &Scenario) -> Result<BTreeSet<(String, Claim)>, String> {
    let mut rng = KeyedRng::new(scenario.seed, RngPurpose::Command, 21, 0);
    let mut actions = RandomActions::new(scenario.seed, &[OUTAGES, REQUESTS, REQUESTS]);
    let mut run = open_scenario(scenario);
    run.advance_to(millis(1_500));
    let mut stops = Vec::new();
    for _ in 0..ACTIONS_PER_RUN {
        actions.act(&mut run);
        let start = run.position().at;
        let count = rng.between(1, 2 * STOPS_MS.len() as u64) as usize;
        for delay in STOPS_MS.into_iter().take(count) {
            run.advance_to(start.saturating_add(millis(delay)));
            stops.push(run.position());
        }
    }
    let captions = narrate(&run.scenario(), run.position().at, false);
    let mut seen = BTreeSet::new();
    for position in stops {
        run.seek_to_position(position);
        let size = run.protocol().size();
        let node = Some(rng.between(0, 2 * u64::from(size)) as u8).filter(|node| *node < size);
        let choice = UserChoice {
            request: None,
            node: node.map(NodeId),
            recipient: node.map(NodeId),
        };
        let cluster = probed_cluster_view(&run, choice);
        let statements = read_screen(&run, &cluster, &captions);
        let agreement = compare(&statements).and_then(|()| compare_tones(&run, &cluster));
        agreement.map_err(|error| {
            let file = serde_json::json!(run.scenario());
            format!("{error}\n  at {:?} with {choice:?} in {file}", position.at)
        })?;
        let claims = statements
            .into_iter()
            .filter_map(|it| Some((it.presenter, it.claim?)));
        seen.extend(claims);
    }
    Ok(seen)
}

fn compare(statements: &[Statement]) -> Result<(), String> {
    for own in statements {
        let others = || statements.iter().filter(|other| other.value == own.value);
        if let Some(other) = others().find(|other| own.contradicts(other)) {
            return Err(format!("{own:?}\n  contradicts {other:?}"));
        }
        // In a partition, two sides may each have a count for the write.
        let counts = || others().filter(|it| it.presenter.ends_with("count") && it.votes.is_some());
        if own.presenter == "sentence"
            && own.votes.is_some()
            && let Some(count) = counts().next()
            && counts().all(|count| count.votes != own.votes)
        {
            return Err(format!("{own:?}\n  has other votes than {count:?}"));
        }
    }
    Ok(())
}

/// Checks that the arrow of a delivered reply has the color of its client's card, and of its pill in the client
/// history. A pill does not show that a read is stale or that a write is in conflict.
fn compare_tones(run: &Run, cluster: &ClusterView) -> Result<(), String> {
    let history = run.history(usize::MAX);
    for (side, scene) in cluster.spotlight.scenes.iter().enumerate() {
        let edges = cluster.chart(side).and_then(|chart| chart.request);
        let Some((edges, id)) = edges.zip(scene.request()) else {
            continue;
        };
        // The card is about the client's latest request.
        let latest = history.iter().rfind(|it| it.client == id.client);
        let latest = latest.filter(|it| it.number == id.number);
        let Some(answer) = latest.and_then(Answer::of_operation) else {
            continue;
        };
        let card = cluster.clients[id.client.index()].outcome.result();
        if edges.reply == Transit::Delivered && edges.reply_tone != card.tone {
            let arrow = edges.reply_tone;
            return Err(format!("the arrow is {arrow:?} beside {card:?}"));
        }
        if answer.tone() != Tone::Decided && answer.tone() != card.tone {
            return Err(format!("the history has {answer:?} beside {card:?}"));
        }
    }
    Ok(())
}

fn read_screen(run: &Run, cluster: &ClusterView, captions: &[NarrationStop]) -> Vec<Statement> {
    let mut statements = read_status(run, cluster);
    statements.extend(read_stage(run, cluster));
    let now = run.position().at;
    let rows = sequence(run, Micros::ZERO, now, Detail::EveryMessage).rows;
    let notes = rows.iter().filter_map(|shown| shown.row.note());
    let notes = notes.map(|note| ("sequence", &note.text));
    let captions = captions.iter().filter(|stop| stop.at < now);
    let captions = captions
        .flat_map(|stop| &stop.captions)
        .map(|text| ("caption", text));
    let past = notes.chain(captions).filter_map(|(presenter, text)| {
        Statement::about_named_write(presenter, &render(text, Lang::En))
    });
    // An attempt that was blocked then says nothing about the present.
    let lasting = past.filter(|statement| statement.claim != Some(Claim::Open));
    statements.extend(lasting.map(|statement| Statement {
        is_past: true,
        ..statement
    }));
    // Here, a write can be decided and then be pending again.
    let info = run.protocol_info();
    if info.may_lose_commits() || cluster.blocktree.is_some() {
        statements.retain(|statement| !statement.is_past);
    }
    // The write of a user's program is pending until its client is answered, although the sequence diagram
    // already has the program's own decision.
    if info.counting == Some(Counting::Replies)
        && statements.iter().any(|it| it.claim == Some(Claim::Open))
    {
        statements.retain(|statement| statement.presenter != "sequence");
    }
    statements
}

fn read_status(run: &Run, cluster: &ClusterView) -> Vec<Statement> {
    let status = status(run, cluster, &[]);
    let clauses = status.sentence(Reader::Audience, Lang::En).lines;
    let mut statements = Vec::new();
    for (line, clause) in status.lines_left_to_right().into_iter().zip(clauses) {
        let Some(Command::Write { value, .. }) = line.request().map(|request| request.command)
        else {
            continue;
        };
        let body = clause.body.replace('\u{a0}', " ");
        let named = Statement::about_named_write("sentence", &clause.headline);
        let mut statement = named.unwrap_or(Statement::new("sentence", value, &clause.headline));
        // Without a verdict in its lead, a clause may begin with one, and about either write of a partition.
        if statement.claim.is_none() && body.starts_with("x = ") {
            statement = Statement::about_named_write("sentence", &body).unwrap_or(statement);
        }
        if statement.claim.is_none() && body.contains(" needs ") {
            statement.claim = Some(Claim::Open);
        }
        // These are the votes that it needs, and not those that it has.
        statement.votes = first_count(&body).filter(|_| !body.contains(" needs "));
        statement.words = clause.joined(Lang::En);
        statements.push(statement);
    }
    for entry in &status.requests.entries {
        if let Command::Write { value, .. } = entry.command {
            statements.push(Statement::new(
                "row",
                value,
                &render(&entry.summary(), Lang::En),
            ));
        }
    }
    statements
}

fn read_stage(run: &Run, cluster: &ClusterView) -> Vec<Statement> {
    let mut statements = Vec::new();
    for name in cluster.layouts() {
        let layout = LAPTOP.layout(cluster, name);
        for group in RenderedStage::new(run, cluster, &layout, Lang::En).groups {
            let words: Vec<&str> = texts(&group).map(|(text, _)| text).collect();
            let Some((last, others)) = words.split_last() else {
                continue;
            };
            let text = format!("{} ⇒ {last}", others.join(", "));
            statements.extend(match (group.kind, group.owner) {
                (GroupKind::EmptyCount | GroupKind::Tally | GroupKind::Quorum, _) => {
                    read_count(&format!("{name:?} count"), &text)
                }
                (GroupKind::Body, GroupOwner::Endpoint(Endpoint::Client(_))) => read_card(&text),
                _ => None,
            });
        }
    }
    statements
}

fn read_count(presenter: &str, text: &str) -> Option<Statement> {
    let mut statement = Statement::about_named_write(presenter, text)?;
    let (_, result) = statement.words.split_once(" ⇒ ")?;
    // A read and the condition of a side name a value too.
    if statement.words.contains("read") && !result.contains("already") || result.contains(" have ")
    {
        return None;
    }
    // A bare number of votes says that the count goes on.
    if first_count(result).is_some_and(|votes| votes == result) {
        statement.claim = Some(Claim::Open);
    }
    // The row of an earlier phase comes first.
    statement.votes = statement
        .words
        .rsplit("accept: ")
        .next()
        .and_then(first_count);
    Some(statement)
}

/// A client that is waiting or has timed out knows nothing, and so claims nothing.
fn read_card(text: &str) -> Option<Statement> {
    let statement = Statement::about_named_write("client", text)?;
    let is_acknowledged = statement.words.ends_with(" ok");
    is_acknowledged.then_some(Statement {
        claim: Some(Claim::Decided),
        is_past: true,
        ..statement
    })
}

/// Returns the first phrase such as "3 of 5".
fn first_count(text: &str) -> Option<String> {
    let words: Vec<&str> = text.split([' ', ',', ':', '.']).collect();
    let is_number = |word: &str| word.parse::<u8>().is_ok();
    let mut phrases = words.windows(3);
    let count = phrases.find(|it| is_number(it[0]) && it[1] == "of" && is_number(it[2]))?;
    Some(count.join(" "))
}
