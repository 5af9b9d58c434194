//! Doing what people want.

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_core::{key, say};
use quorate_course::exercise::coding;
use quorate_course::lecture::Shows;
use quorate_run::Run;
use quorate_sim::action::Action;
use quorate_sim::scenario::permalink;

use crate::input::keys;
use crate::share::url::Address;
use crate::{Arm, Effect, Intent, News, Panel, Selection, Session, ToastKind, View, storage};

impl Session {
    pub(crate) fn apply(&mut self, intent: Intent) {
        let meant = match self.stage.welcome {
            Some(_) => self.in_welcome(intent),
            None => Some(intent),
        };
        let Some(intent) = meant else {
            return;
        };
        if !matches!(intent, Intent::Learn(_)) {
            self.stage.leg = None;
        }
        // While a question is open the run stands still, and nothing on the screen may answer it.
        let plays = matches!(
            intent,
            Intent::TogglePlay | Intent::Play(true) | Intent::StepOn | Intent::GoToEnd
        );
        if plays && self.is_asking() {
            return self.apply(Intent::Refuse(say!("learn.first")));
        }
        // Whatever is done from the menu, it is done then.
        if self.panel == Some(Panel::Menu) && !matches!(intent, Intent::CloseToast(_)) {
            self.panel = None;
        }
        match intent {
            Intent::Select(selection) => self.select(selection),
            Intent::Act(action) => {
                self.act(&[action]);
            }
            Intent::ActTogether(actions) => {
                self.act(&actions);
            }
            Intent::TogglePlay => self.stage.playing = !self.stage.playing,
            Intent::Play(playing) => self.stage.playing = playing,
            Intent::StepOn => {
                self.travel(Run::step_on);
                self.announce(News::Event);
            }
            Intent::StepBack => {
                self.travel(Run::step_back);
                self.announce(News::Event);
            }
            Intent::GoToStart => self.travel(|run| run.go_to_step(run.beginning().step)),
            Intent::GoToEnd => self.travel(|run| run.go_to_time(run.end().at)),
            Intent::GoToTime(at) => self.travel(|run| run.go_to_time(at)),
            Intent::GoToStep(step) => self.travel(|run| run.go_to_step(step)),
            Intent::ShowAnswer(client, number) => self.show_answer(client, number),
            Intent::Lane(branch) => self.travel(|run| run.switch_lane(branch)),
            Intent::Lanes(intent) => self.do_with_lanes(intent),
            Intent::Undo => self.undo(),
            Intent::Redo => self.redo(),
            Intent::Layout(layout) => self.stage.layout = layout,
            Intent::Splitting(splitting) => {
                if splitting {
                    self.effects.push(Effect::LeaveButton);
                }
                self.split_mode(splitting);
            }
            Intent::CutOff => self.cut_off(),
            Intent::Arm(arm) => self.use_arm(arm),
            Intent::Disarm => self.stage.arm = None,
            Intent::RequestNext => self.request_next(),
            // While nodes are being chosen for a split, nothing else can be.
            Intent::NextLink { .. } | Intent::NextMessage { .. } if self.stage.splitting => {}
            Intent::NextLink { back } => self.choose_link(back),
            Intent::NextMessage { back } => self.choose_message(back),
            Intent::Speed(speed) => self.pace.speed = speed,
            Intent::AutoPace(automatic) => self.pace.automatic = automatic,
            Intent::Language(lang) => {
                self.storage.set(storage::LANGUAGE, lang.tag());
                self.own_lang = lang;
                self.speak_for_now(lang);
            }
            Intent::LanguageForNow(lang) => self.speak_for_now(lang),
            Intent::Theme(theme) => {
                self.storage.set(storage::THEME, theme.word());
                self.theme = theme;
                self.effects.push(Effect::Restyle);
            }
            Intent::View(view) => self.go_to_view(view),
            Intent::Panel(panel) => self.panel = panel,
            Intent::PullUp(up) => self.pulled = Some(up),
            Intent::Black(black) => self.black = black,
            Intent::CloseHelp => self.sheets.help = false,
            Intent::CloseLibrary => self.sheets.library = false,
            Intent::Use(tool) => self.use_tool(tool),
            Intent::Files(intent) => self.do_files(intent),
            Intent::Share(intent) => self.do_with_link(intent),
            Intent::BeginProgram => self.begin_program(),
            Intent::Write(program) => self.write_program(program),
            Intent::Exercise(intent) => self.exercise(intent),
            Intent::Reopen(scenario) => self.reopen(scenario),
            Intent::Example(system, scenario) => {
                self.reopen(scenario);
                self.stage.system = Some(system);
            }
            Intent::BreakRule(id, broken) => self.break_rule(id, broken),
            Intent::StartAfresh => match self.stage.learning.task {
                Some(number) => self.begin_task(number),
                None => self.reopen(self.stage.base.clone()),
            },
            Intent::TakeBackReopen => self.take_back_reopen(),
            Intent::SelectOn(side, selection) => {
                self.look_at(side, selection);
                self.select(selection);
            }
            Intent::SetUp(side, intent) => self.set_up(side, *intent),
            Intent::TellOfUpdate => {
                let take = Some((key!("toast.take_update"), Intent::TakeUpdate));
                self.toasts.add(ToastKind::Info, say!("toast.update"), take);
            }
            Intent::TakeUpdate => {
                // The link brings the new version back to this very moment.
                self.show_link();
                self.effects.push(Effect::TakeUpdate);
            }
            Intent::CloseToast(id) => self.toasts.close(id),
            Intent::Learn(intent) => self.learn(intent),
            Intent::Lecture(intent) => self.lecture(intent),
            Intent::Hunt(intent) => self.hunt(intent),
            Intent::Overlap(intent) => self.overlap(intent),
            Intent::Welcome => self.open_welcome(),
            Intent::Refuse(why) => self.toasts.add(ToastKind::Refused, why, None),
        }
        self.refresh();
    }

    /// Speaks a language until the visitor chooses one.
    pub(crate) fn speak_for_now(&mut self, lang: Lang) {
        self.lang = lang;
        self.effects.push(Effect::Restyle);
    }

    pub(crate) fn select(&mut self, selection: Selection) {
        self.stage.selection = selection;
        // What was opened or chosen last is on show; a panel that is closed shows the choice again.
        // Numbers stay: the stage is theirs to look into.
        let numbers = matches!(self.panel, Some(Panel::Numbers(_)));
        if selection != Selection::Nothing && !numbers {
            self.panel = None;
        }
        self.announce(News::Choice);
        if let Some(arm) = self.stage.arm {
            self.use_arm(arm);
        }
    }

    /// Uses a tool on what is chosen; where that is nothing of its kind, it waits for it.
    fn use_arm(&mut self, arm: Arm) {
        let (chosen, stage) = (self.stage.selection, &self.stage.shown.stage);
        let action = match (arm, chosen) {
            (Arm::Kill, Selection::Node(node)) => keys::kill(stage, node),
            (Arm::Cut, Selection::Link(from, to)) => Some(keys::cut(stage, from, to)),
            _ => None,
        };
        self.stage.arm = match action {
            Some(action) => {
                self.act(&[action]);
                if self.view == View::Present {
                    self.stage.selection = Selection::Nothing;
                }
                None
            }
            None if self.stage.arm == Some(arm) && chosen == Selection::Nothing => None,
            None if self.view == View::Present => {
                self.toasts.add(ToastKind::Info, say!("wall.which"), None);
                Some(arm)
            }
            // Only beside the tools can one see that something waits for a click.
            None if self.view == View::Learn => {
                self.tell_refusal(Err(say!("toast.choose_node")));
                None
            }
            None => Some(arm),
        };
    }

    pub(crate) fn go_to_view(&mut self, mut view: View) {
        if self.view == View::Present && view == View::Learn && self.is_own_run() {
            view = View::Explore;
        }
        // Elsewhere the lesson goes on, and not the lecture. A run of one's own belongs to none.
        if view != View::Present {
            let learning = &mut self.stage.learning;
            let shown = learning.of_lecture().map(|moment| &moment.beat);
            if let Some(Shows::Own(_)) = shown {
                *learning = learning.at_beat(learning.beat_index);
                view = View::Explore;
            }
            learning.lecturing = None;
            self.stage.detour = None;
            self.stage.overlap = None;
        }
        self.enter(view);
        self.pulled = None;
        self.panel = None;
        self.stage.splitting = false;
        // Whoever shows a run that has only just been opened begins with its beginning.
        if view == View::Present
            && self.is_own_run()
            && self.stage.playing
            && !self.stage.is_touched()
        {
            self.travel(|run| run.go_to_step(0));
        }
        if view == View::Present {
            // Notices are for whoever prepared it.
            self.toasts.clear();
        }
        let fills = Effect::FullScreen(view == View::Present);
        self.effects.push(fills);
    }

    /// Changes the view. What waits for a click in the one before does so no longer.
    pub(crate) fn enter(&mut self, view: View) {
        self.view = view;
        self.stage.welcome = None;
        self.stage.arm = None;
        self.black = false;
        self.closing = false;
        self.wanted = None;
        self.effects.push(Effect::Entered);
    }

    /// Does something to the cluster, which one undo takes back; a refusal is told. True when it is
    /// done.
    pub(crate) fn act(&mut self, actions: &[Action]) -> bool {
        if self.view == View::Present {
            self.begin_detour(actions);
        }
        let result = self.stage.run.act_together(actions);
        let done = result.is_ok();
        if done {
            self.past.after = None;
            self.announce(News::Event);
        }
        self.tell_refusal(result);
        done
    }

    pub(crate) fn tell_refusal(&mut self, done: Result<(), Say>) {
        if let Err(why) = done {
            self.toasts.add(ToastKind::Refused, why, None);
        }
    }

    /// Goes somewhere in time, and stays there.
    pub(crate) fn travel(&mut self, go: impl FnOnce(&mut Run)) {
        self.stage.playing = false;
        let run = &mut self.stage.run;
        go(run);
        let now = run.moment().at;
        self.stage.slow_now = now;
        let learning = &self.stage.learning;
        // A frame shows its question and the answer in one place: before the question nothing is answered.
        if self.embedded.is_some() && learning.beat().is_some_and(|beat| now < beat.ask_at) {
            self.stage.learning = learning.afresh();
        }
    }

    fn show_answer(&mut self, client: ClientId, number: u32) {
        let found = {
            let run = &self.looked_at().run;
            let no = run.answer_to(client, number);
            no.and_then(|no| Some((no, run.message(no)?.due)))
        };
        let Some((no, due)) = found else {
            let why = say!("toast.no_answer_kept");
            return self.toasts.add(ToastKind::Refused, why, None);
        };
        self.travel(|run| run.go_to_time(due));
        self.select(Selection::Message(no));
    }

    fn split_mode(&mut self, splitting: bool) {
        self.stage.splitting = splitting;
        self.stage.selection = match self.stage.selection {
            // One that was only looked at is not meant; several were chosen.
            Selection::Nodes(nodes) if splitting => Selection::Nodes(nodes),
            _ if splitting => Selection::Nodes(NodeSet::EMPTY),
            _ => Selection::Nothing,
        };
    }

    fn cut_off(&mut self) {
        let nodes = self.stage.selection.nodes();
        if nodes.is_empty() || usize::from(nodes.len()) >= self.stage.shown.stage.nodes.len() {
            return self.tell_refusal(Err(say!("toast.choose_some")));
        }
        self.act(&[Action::Split(nodes)]);
        self.split_mode(false);
    }

    fn request_next(&mut self) {
        let stage = &self.stage.shown.stage;
        let mut free = stage
            .clients
            .iter()
            .filter(|client| client.waiting.is_none());
        let free = free.next().map_or(ClientId(0), |client| client.id);
        let (client, node) = match self.stage.selection {
            Selection::Client(client) => (client, None),
            Selection::Node(node) if stage.up().contains(node) => (free, Some(node)),
            _ => (free, None),
        };
        let value = self.stage.next_value();
        self.act(&[Action::Request {
            client,
            node,
            command: Command::Write { key: Key(0), value },
        }]);
    }

    /// Where the run is now, as an address.
    pub fn address(&self) -> Address {
        let run = &self.stage.run;
        let (ask, story) = self.words_for_link();
        Address {
            scenario: permalink::encode_run(&run.tree()),
            moment: Some(run.moment()),
            beside: self.beside_link(),
            ask,
            story,
            task: self
                .stage
                .exercise
                .as_ref()
                .and_then(|it| coding::in_link(&it.task)),
            ..Address::default()
        }
    }

    /// A link to this very moment.
    pub fn link(&self) -> String {
        self.address().link(&self.page_here(&self.page))
    }

    /// Puts that link into the address bar.
    pub(crate) fn show_link(&mut self) {
        let link = self.link();
        self.effects.push(Effect::ShowLink(link));
    }

    /// A rule is broken or kept: the same run again, with everything that was done in it, so that
    /// one sees what the rule alone changes.
    fn break_rule(&mut self, id: &'static str, broken: bool) {
        let mut scenario = self.stage.run.scenario();
        self.stage.shown.spec.forget_hidden(&mut scenario.params);
        scenario.broken_rules.retain(|rule| rule != id);
        if broken {
            scenario.broken_rules.push(id.to_owned());
        }
        self.reopen(Rc::new(scenario));
    }
}
