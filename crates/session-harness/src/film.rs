//! Records how the screen changes while the user watches, on the simulated frame clock.

use std::fmt::Write as _;
use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_session::{PanelData, Session, Simulation};

use crate::screen::verdicts;
use crate::user::TestUser;

/// Time that stands still for at least this long during playback is a dwell.
const MIN_DWELL_MS: f64 = 900.0;

/// What the user has seen from an action until the cluster was at rest.
pub struct Film {
    pub shots: Vec<Shot>,
    /// The real time of the last frame in which a message was on its way, other than a heartbeat
    /// or one that cannot arrive.
    pub last_message_ms: f64,
    /// The real time until playback paused, or the cluster had long been at rest.
    pub duration_ms: f64,
}

/// Consecutive frames with the same panels.
pub struct Shot {
    /// The real time since the action.
    pub start_ms: f64,
    /// The panels of the run, and of the one that it is compared with.
    pub panels: Vec<PanelData>,
    /// The words of the counts on the stage.
    pub counts: String,
    pub sentence: String,
    /// The longest real time for which the simulated time stood still.
    pub still_ms: f64,
}

impl Shot {
    fn new(session: &Session, start_ms: f64) -> Shot {
        let (counts, sentence) = verdicts(session);
        let shown = simulations(session);
        Shot {
            start_ms,
            panels: shown.map(|shown| shown.panels().clone()).collect(),
            counts,
            sentence,
            still_ms: 0.0,
        }
    }

    fn is_current(&self, session: &Session) -> bool {
        let mut pairs = simulations(session).zip(&self.panels);
        pairs.all(|(shown, panels)| Rc::ptr_eq(&shown.panels().cluster, &panels.cluster))
    }

    pub fn is_dwell(&self) -> bool {
        self.still_ms >= MIN_DWELL_MS
    }
}

impl Film {
    /// Watches until the cluster is at rest.
    pub fn record(user: &mut TestUser) -> Film {
        let mut film = Film {
            shots: Vec::new(),
            last_message_ms: 0.0,
            duration_ms: 0.0,
        };
        // The simulated time, and the real time at which it was reached.
        let mut still_since: (Micros, f64) = (user.now(), 0.0);
        user.watch_until_settled("the end of the film", |session, real_ms| {
            if !film.shots.last().is_some_and(|it| it.is_current(session)) {
                film.shots.push(Shot::new(session, real_ms));
            }
            let now = session.active_run().now();
            if now != still_since.0 {
                still_since = (now, real_ms);
            }
            let shot = film.shots.last_mut().expect("there is a shot");
            shot.still_ms = shot.still_ms.max(real_ms - still_since.1);
            if simulations(session).any(has_traffic) {
                film.last_message_ms = real_ms;
            }
            film.duration_ms = real_ms;
        });
        film
    }

    pub fn dwells(&self) -> impl Iterator<Item = &Shot> {
        self.shots.iter().filter(|shot| shot.is_dwell())
    }

    /// Lists each change of the counts or the sentence, and each dwell.
    pub fn transcript(&self) -> String {
        let mut text = String::new();
        let mut add = |real_ms: f64, name: &str, content: &str| {
            let seconds = real_ms / 1_000.0;
            writeln!(text, "  {seconds:4.1} s  {name:<7}{content}").expect("a string can grow");
        };
        let (mut counts, mut sentence) = ("", "");
        for shot in &self.shots {
            if std::mem::replace(&mut counts, &shot.counts) != shot.counts {
                add(shot.start_ms, "count", &shot.counts);
            }
            if std::mem::replace(&mut sentence, &shot.sentence) != shot.sentence {
                add(shot.start_ms, "says", &shot.sentence);
            }
            if shot.is_dwell() {
                let duration = format!("{:.1} s", shot.still_ms / 1_000.0);
                add(shot.start_ms, "dwell", &duration);
            }
        }
        add(self.last_message_ms, "end", "of the last message");
        text.replace('\u{a0}', " ")
    }
}

fn has_traffic(simulation: &Simulation) -> bool {
    let world = &simulation.run().cursor().world;
    let running = simulation.panels().cluster.running_nodes();
    simulation.in_flight().iter().any(|message| {
        let can_arrive = world.network.is_connected(message.from, message.to)
            && message.to.node().is_none_or(|node| running.contains(node));
        can_arrive && !message.background && message.lost.is_none()
    })
}

fn simulations(session: &Session) -> impl Iterator<Item = &Simulation> {
    let active = session.active_run();
    [active.simulation()].into_iter().chain(active.second())
}
