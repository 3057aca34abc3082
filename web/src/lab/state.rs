//! What every part of the page shares: the published picture, the selection, the run's controls.
//!
//! The run itself is in the engine, a thread of its own. The page asks it for things, and is told what is new: at
//! most once per animation frame an immutable picture, from which everything on the page is derived.

use std::ops::Deref;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Focus, History, MarkKind, Snapshot};
use web_sys::File;

use crate::lab::first_pause::{DECISIONS, FirstPause};
use crate::lab::keep;
use crate::notice::Notice;
use crate::protocol::ballots::BallotView;
use crate::protocol::bugs::Comparison;
use crate::protocol::builder::Form;
use crate::protocol::merges::MergeView;
use crate::protocol::stage::{Gesture, StageNotes};
use crate::protocol::stories::{Phase, StoryView};
use crate::protocol::{
    Cadence, DecisionMark, DecisionWords, Direction, Message, Picture, Reply, Request, Run,
    RunSource,
};
use crate::shared::connection::Connection;
use crate::shared::moment::{self, Moment};
use crate::shared::url::{self, Entry};
use crate::shared::{download, preferences};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

pub use crate::shared::selection::Selection;

/// While the run moves, text follows it ten times a second at most: faster is unreadable, and laying out text is the
/// most expensive thing the page does. Of more than ten nodes there is more to read, so it follows less often.
fn reading_interval_ms(nodes: usize) -> f64 {
    const EACH: f64 = 10.0;
    EACH * f64::from(u32::try_from(nodes.max(10)).unwrap_or(u32::MAX))
}

/// A handle to everything shared. Copy it into closures freely; it is provided as a context.
///
/// It is one pointer wide, because hundreds of closures hold a copy, and the code that copies it is downloaded.
#[derive(Clone, Copy, Debug)]
pub struct LabState(&'static Shared);

impl Deref for LabState {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        self.0
    }
}

/// The signals that all parts of the page share. They live as long as the page.
#[derive(Debug)]
pub struct Shared {
    /// The picture, published at most once per animation frame: what canvases draw.
    pub frame: ReadSignal<Arc<Snapshot>>,
    /// The same picture, at most ten times a second while the run moves: what text shows.
    pub reading: ReadSignal<Arc<Snapshot>>,
    /// What stays the same while the run goes on.
    pub run: ReadSignal<Run>,
    /// The details of `reading`. Both change together, so that no two texts describe different moments.
    pub notes: ReadSignal<Notes>,
    /// The chapter that the run belongs to, and the reader's place in it.
    pub story: ReadSignal<Option<StoryView>>,
    /// What is selected.
    pub selection: RwSignal<Selection>,
    /// Whether the run moves by itself.
    pub running: ReadSignal<bool>,
    /// How fast it moves.
    pub speed: RwSignal<Speed>,
    /// What it reaches of that, in thousandths, if that is clearly less.
    pub reached: ReadSignal<Option<u32>>,
    /// How far a seek has come, in thousandths, while one is in progress.
    pub seeking: ReadSignal<Option<u32>>,
    /// Bumped when the theme or the root font size changes: canvases take a new palette.
    pub theme_epoch: RwSignal<u32>,
    /// What the page has to say outside the simulation.
    pub notice: RwSignal<Option<Notice>>,
    /// Whether all tools and panels are offered.
    pub is_advanced: RwSignal<bool>,
    /// The open panel.
    pub tab: RwSignal<Option<Tab>>,
    /// What the headline, the stage and the card are about.
    pub subject: RwSignal<Subject>,
    /// The kinds of marks at which the run pauses.
    pub pause_on: RwSignal<Vec<MarkKind>>,
    /// A line about what is shown, which travels with the link.
    pub caption: RwSignal<String>,
    /// The reader's answer to the open chapter, which travels with the link.
    pub guess: RwSignal<Option<usize>>,
    /// Whether the cluster builder is open.
    pub is_building: RwSignal<bool>,
    /// The cluster builder's form, as the engine last sent it.
    pub form: ReadSignal<Form>,
    /// Changes when another run was opened.
    pub run_epoch: ReadSignal<u32>,
    published: Published,
    /// The page's copy of what happened in the run.
    history: StoredValue<History>,
    dialogue: StoredValue<Dialogue, LocalStorage>,
}

/// The writable side of the signals that only the engine's replies set.
#[derive(Debug)]
struct Published {
    frame: RwSignal<Arc<Snapshot>>,
    reading: RwSignal<Arc<Snapshot>>,
    run: RwSignal<Run>,
    notes: RwSignal<Notes>,
    story: RwSignal<Option<StoryView>>,
    running: RwSignal<bool>,
    reached: RwSignal<Option<u32>>,
    seeking: RwSignal<Option<u32>>,
    form: RwSignal<Form>,
    run_epoch: RwSignal<u32>,
}

/// What the engine tells beside the picture.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Notes {
    /// The merge that is shown, while sets are the subject.
    pub merge: Option<MergeView>,
    /// The ballot that is shown, while elections are the subject.
    pub ballot: Option<BallotView>,
    /// The last decisions about the size of the fleet.
    pub decisions: Vec<DecisionMark>,
    /// The one that is looked at.
    pub decision: Option<DecisionWords>,
    /// Why what broke had to, if that is so.
    pub excuse: Option<String>,
    /// In a run from the list of bugs: what a user sees with and without the bug.
    pub comparison: Option<Comparison>,
    /// What the classic OR-Set holds on each node, while tombstones are the subject.
    pub classic: Vec<(NodeId, Vec<String>)>,
    /// The details of the tombstones, while they are the subject.
    pub tombstones: Option<Arc<crate::protocol::tombstones::Report>>,
    /// The tombstone that the headline is about.
    pub featured: Option<crate::protocol::tombstones::Featured>,
    /// The details of the stage.
    pub stage: StageNotes,
}

/// Where the page and the engine are in what they say to each other.
#[derive(Debug)]
struct Dialogue {
    connection: Connection,
    /// Requests that were not answered yet.
    asked: u32,
    /// What the link that is being opened says beside the run.
    arriving: Option<Moment>,
    /// When text followed the run last.
    last_reading_ms: f64,
    /// The details of the latest frame, until text follows it.
    unread: Option<Notes>,
    first_pause: FirstPause,
}

impl LabState {
    /// The state of a page that shows nothing yet: the first reply brings the picture.
    pub fn new(connection: Connection, first: &Picture) -> Self {
        let published = Published {
            frame: RwSignal::new(first.snapshot.clone()),
            reading: RwSignal::new(first.snapshot.clone()),
            run: RwSignal::default(),
            notes: RwSignal::default(),
            story: RwSignal::default(),
            running: RwSignal::default(),
            reached: RwSignal::default(),
            seeking: RwSignal::default(),
            form: RwSignal::default(),
            run_epoch: RwSignal::default(),
        };
        Self(Box::leak(Box::new(Shared {
            frame: published.frame.read_only(),
            reading: published.reading.read_only(),
            run: published.run.read_only(),
            notes: published.notes.read_only(),
            story: published.story.read_only(),
            selection: RwSignal::new(Selection::None),
            running: published.running.read_only(),
            speed: RwSignal::new(Speed::INITIAL),
            reached: published.reached.read_only(),
            seeking: published.seeking.read_only(),
            theme_epoch: RwSignal::new(0),
            notice: RwSignal::new(None),
            is_advanced: RwSignal::new(preferences::is_advanced() && !url::is_embedded()),
            tab: RwSignal::new(None),
            subject: RwSignal::new(Subject::default()),
            pause_on: RwSignal::new(Vec::new()),
            caption: RwSignal::new(String::new()),
            guess: RwSignal::new(None),
            is_building: RwSignal::new(false),
            form: published.form.read_only(),
            run_epoch: published.run_epoch.read_only(),
            published,
            history: StoredValue::new(History::default()),
            dialogue: StoredValue::new_local(Dialogue {
                connection,
                // The one that brought the first picture.
                asked: 1,
                arriving: None,
                last_reading_ms: f64::NEG_INFINITY,
                unread: None,
                first_pause: FirstPause::default(),
            }),
        })))
    }

    /// Reads what happened. Nothing read here is tracked: pair it with the picture, which changes with it.
    pub fn with_history<T>(self, f: impl FnOnce(&History) -> T) -> T {
        self.history.with_value(f)
    }

    /// Something derived from the picture at reading pace; it changes only when its value does.
    pub fn view<T>(self, derive: impl Fn(&Snapshot) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let reading = self.reading;
        Memo::new(move |_| derive(&reading.read()))
    }

    /// Something derived from what stays the same while the run goes on.
    pub fn of_run<T>(self, derive: impl Fn(&Run) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let run = self.run;
        Memo::new(move |_| derive(&run.read()))
    }

    /// Whether a story is leading the run.
    pub fn is_guided(self) -> bool {
        self.story
            .read()
            .as_ref()
            .is_some_and(|it| it.phase != Phase::Aside)
    }

    /// Whether the visitor is trying to meet a chapter's goal.
    pub fn is_turn(self) -> bool {
        self.story.read().iter().any(|it| it.phase == Phase::Turn)
    }

    /// Whether a story points at this part of the page.
    pub fn is_about(self, part: &str) -> bool {
        self.story.read().iter().any(|it| it.is_about(part))
    }

    /// Whether an explanation could give away the answer to the story's question.
    pub fn keeps_secret(self) -> bool {
        self.story
            .read()
            .as_ref()
            .is_some_and(StoryView::keeps_secret)
    }

    /// Asks the engine for something.
    pub fn ask(self, request: &Request) {
        self.dialogue.update_value(|dialogue| {
            dialogue.asked += 1;
            dialogue.connection.send(request);
        });
    }

    /// Whether the engine has answered every request.
    pub fn is_answered(self) -> bool {
        self.dialogue.with_value(|dialogue| dialogue.asked == 0)
    }

    /// Has the engine read a file.
    pub fn open_file(self, file: &File) {
        self.dialogue.update_value(|dialogue| {
            dialogue.asked += 1;
            dialogue.connection.send_file(file);
        });
    }

    /// Opens a run.
    pub fn open(self, source: RunSource) {
        // What a link said that could not be opened is not about this run.
        self.dialogue
            .update_value(|dialogue| dialogue.arriving = None);
        let chapter = self.story.get_untracked().map(|it| it.listing.slug);
        match source {
            RunSource::Policy(_) | RunSource::Resume(_) => {}
            RunSource::Chapter((slug, done)) if done > 0 && chapter == Some(slug) => {}
            _ => self.guess.set(None),
        }
        let pause = |dialogue: &mut Dialogue| dialogue.first_pause.open(&source);
        if let Some(is_on) = self.dialogue.try_update_value(pause).flatten() {
            self.set_pause_on(&DECISIONS, is_on);
        }
        self.ask(&Request::Open(source));
    }

    /// Opens what a link describes.
    pub fn open_link(self, fragment: &str) {
        if fragment == Tab::Bugs.slug() {
            return self.choose_tab(Tab::Bugs);
        }
        let (source, moment) = moment::resumed(fragment);
        self.open(source);
        self.expect(moment);
    }

    /// Notes what is to be shown of the run that comes next.
    pub fn expect(self, moment: Moment) {
        self.dialogue
            .update_value(|dialogue| dialogue.arriving = Some(moment));
    }

    /// Acts on the cluster by hand, and starts the clock. What is refused is shown as a notice.
    pub fn act(self, action: Action) {
        self.gesture(Gesture::Act(action));
    }

    /// Does something on the stage, and shows its effect.
    pub fn gesture(self, gesture: Gesture) {
        self.ask(&Request::Gesture(gesture));
    }

    /// Goes to a moment; it may take several frames.
    pub fn seek(self, to: Micros) {
        self.ask(&Request::Seek(to));
    }

    /// Pauses and goes to a moment, to look at it.
    pub fn visit(self, at: Micros) {
        self.ask(&Request::Visit(at));
    }

    /// Runs or pauses.
    pub fn toggle_running(self) {
        self.ask(&Request::ToggleRunning);
    }

    /// Pauses and goes to the nearest mark of the subject on one side of now.
    pub fn seek_mark(self, direction: Direction) {
        let (now, subject) = (
            self.frame.read_untracked().now,
            self.subject.get_untracked(),
        );
        let to = self.with_history(|history| {
            let marks = history.marks().iter();
            let mut marks = marks.filter(|mark| subject.stops_at(mark.kind));
            match direction {
                Direction::Back => marks.rfind(|mark| mark.at < now).map(|mark| mark.at),
                Direction::Forward => marks.find(|mark| mark.at > now).map(|mark| mark.at),
            }
        });
        if let Some(to) = to {
            self.visit(to);
        }
    }

    /// Changes the speed.
    pub fn set_speed(self, speed: Speed) {
        self.speed.set(speed);
        self.ask(&Request::SetSpeed(speed));
    }

    /// Turns pausing at marks of these kinds on or off.
    pub fn set_pause_on(self, kinds: &[MarkKind], is_on: bool) {
        self.pause_on.update(|all| {
            all.retain(|kind| !kinds.contains(kind));
            all.extend(kinds.iter().filter(|_| is_on));
        });
        self.ask(&Request::PauseOn(self.pause_on.get_untracked()));
    }

    /// Changes which part of the log is shown.
    pub fn set_focus(self, focus: Focus) {
        self.ask(&Request::SetFocus(focus));
    }

    /// Has the run go on for a moment, unless it stands still or the engine has not answered yet.
    pub fn turn(self, cadence: Cadence, wall_ms: f64) {
        let moves = self.running.get_untracked() || self.seeking.get_untracked().is_some();
        let is_comparing = self
            .notes
            .read_untracked()
            .stage
            .fleet
            .scores
            .iter()
            .any(|it| it.behind.is_some());
        if (moves || is_comparing) && self.is_answered() {
            self.ask(&Request::Turn { cadence, wall_ms });
        }
    }

    /// Takes what the engine says. `wall_ms` is the time of the wall clock.
    pub fn take(self, message: Message, wall_ms: f64) {
        match message {
            Message::Reply(reply) => {
                self.dialogue.update_value(|dialogue| dialogue.asked -= 1);
                self.take_reply(*reply, wall_ms);
            }
            Message::Reading((name, percent)) => {
                let notice = Notice::busy(format!("Reading {name}."), format!("{percent}% done."));
                self.notice.set(Some(notice));
            }
        }
    }

    fn take_reply(self, reply: Reply, wall_ms: f64) {
        if let Some(picture) = reply.picture {
            self.publish(picture);
        }
        if reply.subject.is_some() {
            // A reader who picks scenarios from the list keeps the list. A link may then open a panel of its own.
            self.tab
                .update(|tab| *tab = tab.filter(|tab| *tab == Tab::Scenario));
        }
        // Before the run is taken, so that its address is kept under its own subject and with its own time.
        if let Some(subject) = reply.subject.or(reply.tab.and_then(Subject::of)) {
            self.set_subject(subject);
        }
        renew(self.published.seeking, reply.seeking);
        if let Some(run) = reply.run {
            self.take_run(run, reply.wanted.is_some());
        }
        let has_stopped = self.running.get_untracked() && !reply.running;
        renew(self.published.running, reply.running);
        // A later request may have set another already, from which the next key goes on.
        if self.is_answered() {
            renew(self.speed, reply.speed);
        }
        renew(self.published.reached, reply.reached);
        if let Some(tab) = reply.tab {
            self.show_tab(tab);
        }
        if let Some(name) = reply.wanted {
            self.look_for(name);
        }
        if let Some(form) = reply.form {
            self.published.form.set(form);
        }
        if let Some(text) = reply.text {
            download::text("scenario.json", &text);
        }
        match reply.notice {
            Some(notice) => self.notice.set(Some(notice)),
            // What was being done is done.
            None if self.is_busy() => self.notice.set(None),
            None => {}
        }
        self.publish_reading(wall_ms);
        // While the run moves its address follows from time to time; where it stops it is exact.
        if has_stopped {
            self.write_url(Entry::Same);
        }
    }

    /// Gives the engine a file that the browser has kept.
    fn look_for(self, name: String) {
        let state = self;
        spawn_local(async move {
            if let Ok(file) = keep::find(&name).await {
                state.open_file(&file);
            }
        });
    }

    fn is_busy(self) -> bool {
        let notice = self.notice.read_untracked();
        notice.as_ref().is_some_and(Notice::is_busy)
    }

    /// Another run, or the same after an action by hand, which its link has to have. It may stand in for that
    /// of a link that waits for its file.
    fn take_run(self, run: Run, stands_in: bool) {
        let (number, before) = (run.number, self.run_epoch.get_untracked());
        self.published.run.set(run);
        if number == before {
            // This change succeeded, so the refusal of an earlier one is out of date.
            if self
                .notice
                .read_untracked()
                .as_ref()
                .is_some_and(Notice::is_refusal)
            {
                self.notice.set(None);
            }
            self.write_url(Entry::Same);
            return;
        }
        self.published.run_epoch.set(number);
        self.notice.set(None);
        let take = |dialogue: &mut Dialogue| dialogue.arriving.take();
        let arrived = self.dialogue.try_update_value(take).flatten();
        // What came by an address stands there already.
        let entry = match (&arrived, before) {
            (Some(_), _) | (_, 0) => Entry::Same,
            _ => Entry::New,
        };
        if arrived.as_ref().is_some_and(|it| it.tab.is_none()) {
            self.tab.set(None);
        }
        if let Some(moment) = &arrived {
            self.guess.set(moment.guess);
        }
        let moment = arrived.unwrap_or_default();
        if stands_in {
            self.expect(moment.clone());
        }
        if moment.decision.is_some() {
            self.ask(&Request::SetDecision(moment.decision));
        }
        self.selection.set(moment.selection);
        self.caption.set(moment.caption);
        if let Some(subject) = moment.subject {
            self.set_subject(subject);
        }
        if let Some(tab) = moment.tab {
            self.show_tab(tab);
        }
        self.write_url(entry);
    }

    fn publish(self, picture: Picture) {
        self.history
            .update_value(|history| history.take(picture.history));
        let notes = Notes {
            merge: picture.merge,
            ballot: picture.ballot,
            decisions: picture.decisions,
            decision: picture.decision,
            excuse: picture.excuse,
            comparison: picture.comparison,
            classic: picture.classic,
            tombstones: picture.tombstones,
            featured: picture.featured,
            stage: picture.stage,
        };
        self.dialogue
            .update_value(|dialogue| dialogue.unread = Some(notes));
        renew(self.published.story, picture.story);
        self.published.frame.set(picture.snapshot);
    }

    fn publish_reading(self, wall_ms: f64) {
        let picture = self.frame.get_untracked();
        let moving = self.seeking.get_untracked().is_some() || self.running.get_untracked();
        let last_ms = self
            .dialogue
            .with_value(|dialogue| dialogue.last_reading_ms);
        if !moving || wall_ms - last_ms >= reading_interval_ms(picture.nodes.len()) {
            let take = |dialogue: &mut Dialogue| {
                let notes = dialogue.unread.take()?;
                dialogue.last_reading_ms = wall_ms;
                Some(notes)
            };
            if let Some(notes) = self.dialogue.try_update_value(take).flatten() {
                renew(self.published.notes, notes);
                self.published.reading.set(picture);
            }
        }
    }
}

/// Sets a signal, if that changes it.
fn renew<T: PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: T) {
    if *signal.read_untracked() != value {
        signal.set(value);
    }
}
