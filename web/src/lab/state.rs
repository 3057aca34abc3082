//! The state that all parts of the laboratory share, and its exchange of messages with the engine.
//!
//! The engine simulates the run in a worker thread. The page sends it requests, and gets one reply to each. A reply can
//! carry an immutable snapshot, at most once per animation frame. Everything on the page is derived from that snapshot.

use std::ops::Deref;
use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Focus, History, MarkKind, Snapshot};
use web_sys::File;

use crate::lab::file_cache;
use crate::lab::first_pause::{DECISIONS, FirstPause};
use crate::notice::Notice;
use crate::protocol::ballots::BallotView;
use crate::protocol::bugs::Comparison;
use crate::protocol::builder::Form;
use crate::protocol::link::Bookmark;
use crate::protocol::merges::MergeView;
use crate::protocol::stage::{Gesture, StageNotes};
use crate::protocol::stories::{Phase, StoryView};
use crate::protocol::{
    Cadence, DecisionMark, DecisionText, Direction, Message, Picture, Reply, Request, Run,
    RunSource,
};
use crate::shared::address::Entry;
use crate::shared::connection::Connection;
use crate::shared::moment::{self, Moment};
use crate::shared::url;
use crate::shared::{download, preferences};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

pub use crate::shared::selection::Selection;

/// Returns the minimum time between two updates of the page's text while the run plays.
///
/// Text updates at most ten times a second: faster text is unreadable, and text layout is the page's most expensive
/// work. With more than ten nodes there is more text, so it updates less often.
fn reading_interval_ms(nodes: usize) -> f64 {
    const MS_PER_NODE: f64 = 10.0;
    MS_PER_NODE * f64::from(u32::try_from(nodes.max(10)).unwrap_or(u32::MAX))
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
    /// The latest snapshot, which the canvases draw. It changes at most once per animation frame.
    pub frame: ReadSignal<Arc<Snapshot>>,
    /// The snapshot that text shows. It follows `frame`, at most ten times a second while the run plays.
    pub reading: ReadSignal<Arc<Snapshot>>,
    /// The properties of the run that do not change as it plays.
    pub run: ReadSignal<Run>,
    /// The engine's explanations of `reading`. Both change together, so that no two texts describe different moments.
    pub notes: ReadSignal<Notes>,
    /// The chapter that the run belongs to, and the reader's place in it.
    pub story: ReadSignal<Option<StoryView>>,
    /// What is selected.
    pub selection: RwSignal<Selection>,
    /// Whether the run is playing.
    pub running: ReadSignal<bool>,
    /// The chosen playback speed.
    pub speed: RwSignal<Speed>,
    /// The speed that the engine reaches, in thousandths of `speed`. `None` unless it is clearly slower.
    pub reached: ReadSignal<Option<u32>>,
    /// The progress of a seek in thousandths, while one is in progress.
    pub seeking: ReadSignal<Option<u32>>,
    /// Incremented when the theme or the root font size changes, so that the canvases read the palette again.
    pub theme_epoch: RwSignal<u32>,
    /// The notice under the masthead, such as an error or a confirmation.
    pub notice: RwSignal<Option<Notice>>,
    /// Whether all tools and panels are offered.
    pub is_advanced: RwSignal<bool>,
    /// The open panel.
    pub tab: RwSignal<Option<Tab>>,
    /// What the headline, the stage and the card are about.
    pub subject: RwSignal<Subject>,
    /// The kinds of marks at which the run pauses.
    pub pause_on: RwSignal<Vec<MarkKind>>,
    /// The caption of this moment, which is stored in the URL.
    pub caption: RwSignal<String>,
    /// The reader's answer to the open chapter's question, which is stored in the URL.
    pub guess: RwSignal<Option<usize>>,
    /// Whether Scaling shows all four policies, which is stored in the URL.
    pub shows_race: RwSignal<bool>,
    /// Whether the stage is shown as tables, which is stored in the URL.
    pub shows_table: RwSignal<bool>,
    /// Whether the cluster builder is open.
    pub is_builder_open: RwSignal<bool>,
    /// The cluster builder's form, as the engine last sent it.
    pub form: ReadSignal<Form>,
    /// Changes when another run was opened.
    pub run_epoch: ReadSignal<u32>,
    published: Published,
    /// The page's copy of the run's history.
    history: StoredValue<History>,
    engine: StoredValue<EngineLink, LocalStorage>,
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

/// The explanations that the engine sends with a snapshot.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Notes {
    /// The merge that is shown, while sets are the subject.
    pub merge: Option<MergeView>,
    /// The ballot that is shown, while elections are the subject.
    pub ballot: Option<BallotView>,
    /// The last decisions about the size of the fleet.
    pub decisions: Vec<DecisionMark>,
    /// The decision that is shown.
    pub decision: Option<DecisionText>,
    /// The reason why a violated invariant is an expected loss, if it is one.
    pub excuse: Option<String>,
    /// In a run from the list of bugs: what a user sees with and without the bug.
    pub comparison: Option<Comparison>,
    /// What the classic OR-Set holds on each node, while tombstones are the subject.
    pub classic: Vec<(NodeId, Vec<String>)>,
    /// The details of the tombstones, while they are the subject.
    pub tombstones: Option<Arc<crate::protocol::tombstones::Report>>,
    /// The tombstone that the headline is about.
    pub featured: Option<crate::protocol::tombstones::Featured>,
    /// The state of the goal, if the run is an exercise.
    pub standing: Option<crate::protocol::exercise::Standing>,
    /// The details of the stage.
    pub stage: StageNotes,
}

/// The connection to the engine, and the non-reactive state of the exchange with it.
#[derive(Debug)]
struct EngineLink {
    connection: Connection,
    /// The number of requests that the engine has not answered yet.
    pending_requests: u32,
    /// The moment from the link that is being opened. It is applied when the run arrives.
    pending_moment: Option<Moment>,
    /// Whether that link's run cannot open until the visitor provides its trace.
    awaits_trace: bool,
    /// The bookmark of the latest reply.
    bookmark: Bookmark,
    /// The wall time at which `reading` was last updated.
    last_reading_ms: f64,
    /// The notes of the latest snapshot, until `reading` catches up with it.
    pending_notes: Option<Notes>,
    first_pause: FirstPause,
}

impl LabState {
    /// Creates the state from the engine's first snapshot. The caller must then pass the reply that carried it to
    /// [`Self::handle_message`].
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
            shows_race: RwSignal::new(false),
            shows_table: RwSignal::new(false),
            is_builder_open: RwSignal::new(false),
            form: published.form.read_only(),
            run_epoch: published.run_epoch.read_only(),
            published,
            history: StoredValue::new(History::default()),
            engine: StoredValue::new_local(EngineLink {
                connection,
                // The request that opened the first run. Its reply has not been handled yet.
                pending_requests: 1,
                pending_moment: None,
                awaits_trace: false,
                bookmark: Bookmark::default(),
                last_reading_ms: f64::NEG_INFINITY,
                pending_notes: None,
                first_pause: FirstPause::default(),
            }),
        })))
    }

    /// Reads the run's history. The read is not tracked, so also track `frame` or `reading` to be notified of changes.
    pub fn with_history<T>(self, f: impl FnOnce(&History) -> T) -> T {
        self.history.with_value(f)
    }

    /// Returns a memo derived from `reading`, the throttled snapshot that text shows.
    pub fn view<T>(self, derive: impl Fn(&Snapshot) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        let reading = self.reading;
        Memo::new(move |_| derive(&reading.read()))
    }

    /// Returns a memo derived from the run's fixed properties.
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
            .is_some_and(|story| story.phase != Phase::Aside)
    }

    /// Whether the visitor is trying to meet a chapter's goal.
    pub fn is_turn(self) -> bool {
        self.story
            .read()
            .iter()
            .any(|story| story.phase == Phase::Turn)
    }

    /// Whether a story points at this part of the page.
    pub fn is_about(self, part: &str) -> bool {
        self.story.read().iter().any(|story| story.is_about(part))
    }

    /// Whether an explanation could give away the answer to the story's question.
    pub fn hides_answer(self) -> bool {
        self.story
            .read()
            .as_ref()
            .is_some_and(StoryView::hides_answer)
    }

    /// Sends a request to the engine.
    pub fn ask(self, request: &Request) {
        self.engine.update_value(|engine| {
            engine.pending_requests += 1;
            engine.connection.send(request);
        });
    }

    /// Whether the engine has answered every request.
    pub fn is_answered(self) -> bool {
        self.engine
            .with_value(|engine| engine.pending_requests == 0)
    }

    /// Sends a file to the engine, which opens it.
    pub fn open_file(self, file: &File) {
        self.engine.update_value(|engine| {
            engine.pending_requests += 1;
            engine.connection.post(file);
        });
    }

    /// Opens a run.
    pub fn open(self, source: RunSource) {
        // Discard the moment of an earlier link that has not opened. It does not belong to this run.
        self.engine
            .update_value(|engine| engine.pending_moment = None);
        let chapter = self.story.get_untracked().map(|story| story.listing.slug);
        // The guess survives a change of policy, a resumed run, and a move to a later pause of the same chapter.
        match source {
            RunSource::Policy(_) | RunSource::Resume(_) => {}
            RunSource::Chapter((slug, done)) if done > 0 && chapter == Some(slug) => {}
            _ => self.guess.set(None),
        }
        let pause = |engine: &mut EngineLink| engine.first_pause.open(&source);
        if let Some(is_on) = self.engine.try_update_value(pause).flatten() {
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
        self.set_pending_moment(moment);
    }

    /// Stores the moment to show when the next run arrives.
    pub fn set_pending_moment(self, moment: Moment) {
        self.engine
            .update_value(|engine| engine.pending_moment = Some(moment));
    }

    /// Whether the run of a link has yet to arrive.
    pub fn is_opening_link(self) -> bool {
        self.engine.with_value(|engine| {
            engine.pending_moment.is_some() && (engine.pending_requests > 0 || engine.awaits_trace)
        })
    }

    /// The engine's part of the link to this moment.
    pub fn bookmark(self) -> Bookmark {
        self.engine.with_value(|engine| engine.bookmark.clone())
    }

    /// Applies the visitor's action to the cluster, and starts playing. If the engine rejects the action, a notice says
    /// so.
    pub fn act(self, action: Action) {
        self.gesture(Gesture::Act(action));
    }

    /// Sends a gesture that the visitor made on the stage.
    pub fn gesture(self, gesture: Gesture) {
        self.ask(&Request::Gesture(gesture));
    }

    /// Seeks to a time. The seek may take several frames.
    pub fn seek(self, to: Micros) {
        self.ask(&Request::Seek(to));
    }

    /// Pauses and seeks to a time.
    pub fn visit(self, at: Micros) {
        self.ask(&Request::Visit(at));
    }

    /// Runs or pauses.
    pub fn toggle_running(self) {
        self.ask(&Request::ToggleRunning);
    }

    /// Pauses and seeks to the previous or next mark of the current subject.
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

    /// Asks the engine to advance, if it has work to do and has answered all earlier requests.
    pub fn turn(self, cadence: Cadence, wall_ms: f64) {
        let is_moving = self.running.get_untracked() || self.seeking.get_untracked().is_some();
        // The simulations of the compared policies may have to catch up even while the run is paused.
        let is_comparing = self
            .notes
            .read_untracked()
            .stage
            .fleet
            .scores
            .iter()
            .any(|score| score.behind.is_some());
        if (is_moving || is_comparing || self.is_grading()) && self.is_answered() {
            self.ask(&Request::Turn { cadence, wall_ms });
        }
    }

    /// Handles a message from the engine. `wall_ms` is the current wall time.
    pub fn handle_message(self, message: Message, wall_ms: f64) {
        match message {
            Message::Reply(reply) => {
                self.engine
                    .update_value(|engine| engine.pending_requests -= 1);
                self.apply_reply(*reply, wall_ms);
            }
            Message::Reading((name, percent)) => {
                let notice = Notice::busy(format!("Reading {name}."), format!("{percent}% done."));
                self.notice.set(Some(notice));
            }
        }
    }

    fn apply_reply(self, reply: Reply, wall_ms: f64) {
        self.engine
            .update_value(|engine| engine.bookmark = reply.bookmark);
        if let Some(picture) = reply.picture {
            self.publish(picture);
        }
        if let Some(parameters) = &reply.saved_parameters {
            let (_, moment) = moment::parse(parameters);
            self.set_pending_moment(moment);
        }
        if reply.subject.is_some() {
            // Close the open panel, except the Scenario panel, so that a reader can try one scenario after another. A
            // link may open its own panel below.
            self.tab
                .update(|tab| *tab = tab.filter(|tab| *tab == Tab::Scenario));
        }
        // Set the subject first, because `apply_run` stores the run's URL under the subject.
        if let Some(subject) = reply.subject.or(reply.tab.and_then(Subject::of)) {
            self.set_subject(subject);
        }
        set_if_changed(self.published.seeking, reply.seeking);
        let ends_waiting =
            reply.run.is_some() || reply.notice.as_ref().is_some_and(Notice::is_refusal);
        if let Some(run) = reply.run {
            self.apply_run(run, reply.wanted.is_some(), reply.starts_entry);
        }
        self.engine.update_value(|engine| {
            engine.awaits_trace = reply.wanted.is_some() || (engine.awaits_trace && !ends_waiting);
            // The link has failed, or has led to the run that was already open. Its moment belongs to no later run.
            if engine.pending_requests == 0 && !engine.awaits_trace {
                engine.pending_moment = None;
            }
        });
        let has_stopped = self.running.get_untracked() && !reply.running;
        set_if_changed(self.published.running, reply.running);
        // While requests are pending, one of them may have changed the speed again. This older value must not overwrite
        // it, because the next key press starts from it.
        if self.is_answered() {
            set_if_changed(self.speed, reply.speed);
        }
        set_if_changed(self.published.reached, reply.reached);
        if let Some(tab) = reply.tab {
            self.show_tab(tab);
        }
        if let Some(name) = reply.wanted {
            self.open_cached_file(name);
        }
        if let Some(form) = reply.form {
            self.published.form.set(form);
        }
        if let Some(text) = reply.text {
            download::text("scenario.json", &text);
        }
        match reply.notice {
            Some(notice) => self.notice.set(Some(notice)),
            // The operation that the notice reported has finished.
            None if self.is_busy() => self.notice.set(None),
            None => {}
        }
        self.publish_reading(wall_ms);
        // While the run plays, the URL is updated only once a second. Write the exact time when it stops.
        if has_stopped {
            self.write_url(Entry::Same);
        }
    }

    /// Sends the cached file with this name to the engine, if there is one.
    fn open_cached_file(self, name: String) {
        spawn_local(async move {
            if let Ok(file) = file_cache::find(&name).await {
                self.open_file(&file);
            }
        });
    }

    fn is_busy(self) -> bool {
        let notice = self.notice.read_untracked();
        notice.as_ref().is_some_and(Notice::is_busy)
    }

    /// Applies a run from the engine, and writes it to the URL. It is either a new run, or the same run after an action
    /// by the visitor.
    ///
    /// `is_placeholder` is true if the run only stands in for a linked run whose file is missing. The link's moment
    /// then stays pending until the file arrives. For `starts_entry`, see [`Reply::starts_entry`].
    fn apply_run(self, run: Run, is_placeholder: bool, starts_entry: bool) {
        let (number, previous_number) = (run.number, self.run_epoch.get_untracked());
        self.published.run.set(run);
        if number == previous_number {
            // This change succeeded, so the refusal of an earlier one is out of date.
            let shows_refusal = self
                .notice
                .read_untracked()
                .as_ref()
                .is_some_and(Notice::is_refusal);
            if shows_refusal {
                self.notice.set(None);
            }
            self.write_url(if starts_entry {
                Entry::New
            } else {
                Entry::Same
            });
            return;
        }
        self.published.run_epoch.set(number);
        self.notice.set(None);
        let take_moment = |engine: &mut EngineLink| engine.pending_moment.take();
        let linked_moment = self.engine.try_update_value(take_moment).flatten();
        // A run from a link, and the first run of the page, already have their entry in the browser's history.
        let has_history_entry = (linked_moment.is_some() && !starts_entry) || previous_number == 0;
        let entry = if has_history_entry {
            Entry::Same
        } else {
            Entry::New
        };
        if linked_moment
            .as_ref()
            .is_some_and(|moment| moment.tab.is_none())
        {
            self.tab.set(None);
        }
        if let Some(moment) = &linked_moment {
            self.guess.set(moment.guess);
            self.shows_race.set(moment.shows_race);
            self.shows_table.set(moment.shows_table);
        }
        let moment = linked_moment.unwrap_or_default();
        if is_placeholder {
            self.set_pending_moment(moment.clone());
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

    /// Publishes a snapshot to the canvases. Its notes wait for [`Self::publish_reading`].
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
            standing: picture.standing,
            stage: picture.stage,
        };
        self.engine
            .update_value(|engine| engine.pending_notes = Some(notes));
        set_if_changed(self.published.story, picture.story);
        self.published.frame.set(picture.snapshot);
    }

    /// Publishes the latest snapshot and its notes to the text. While the run plays or seeks, this is throttled.
    fn publish_reading(self, wall_ms: f64) {
        let snapshot = self.frame.get_untracked();
        let is_moving = self.seeking.get_untracked().is_some() || self.running.get_untracked();
        let last_ms = self.engine.with_value(|engine| engine.last_reading_ms);
        if !is_moving || wall_ms - last_ms >= reading_interval_ms(snapshot.nodes.len()) {
            let take = |engine: &mut EngineLink| {
                let notes = engine.pending_notes.take()?;
                engine.last_reading_ms = wall_ms;
                Some(notes)
            };
            if let Some(notes) = self.engine.try_update_value(take).flatten() {
                set_if_changed(self.published.notes, notes);
                self.published.reading.set(snapshot);
            }
        }
    }
}

/// Sets a signal only if the value differs, so that its subscribers do not run needlessly.
fn set_if_changed<T: PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: T) {
    if *signal.read_untracked() != value {
        signal.set(value);
    }
}
