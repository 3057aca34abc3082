//! What the page and the engine say to each other.
//!
//! The run lives in a worker, so that the page never waits for it. The page sends a [`Request`], and each is
//! answered by one [`Reply`] that brings whatever is new. Both sides are built together, and exchange bytes by
//! [`quorate_sim::wire`].

pub mod ballots;
pub mod bugs;
pub mod builder;
pub mod dashboard;
pub mod lanes;
pub mod logs;
pub mod merges;
pub mod scaling;
pub mod stage;
pub mod stories;
pub mod tombstones;

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Focus, LeaderTerm, MarkKind, Snapshot, Update, wire_enum, wire_struct};

use crate::notice::Notice;
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

pub use scaling::{DecisionMark, DecisionWords};

/// What the page asks for.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// Go on for a moment, in which the wall clock of the page shows so many milliseconds.
    Turn {
        /// How often turns come.
        cadence: Cadence,
        /// The time of this one.
        wall_ms: f64,
    },
    /// Open a run.
    Open(RunSource),
    /// Read the file again that left a question open, with this one of its answers.
    Answer(usize),
    /// Do something on the stage, and show its effect.
    Gesture(stage::Gesture),
    /// Play one step of the story.
    Continue,
    /// Play a solution of the chapter's goal.
    ShowMe,
    /// Simulate the run again up to now, with other settings of its autoscaler.
    Tune {
        /// The settings.
        tuning: scaling::Tuning,
        /// Whether the visitor still holds the slider, so that more values will follow.
        is_dragging: bool,
    },
    /// Put the story aside.
    Explore,
    /// Take the last action back.
    Undo,
    /// Do it again.
    Redo,
    /// Show the future that an action in the past had replaced, and keep this one instead.
    SwapFutures,
    /// Tell where both futures part, and what differs now.
    CompareFutures,
    /// Go to a moment.
    Seek(Micros),
    /// Pause, and go to a moment.
    Visit(Micros),
    /// Pause, and process one event or go back by one.
    Step(Direction),
    /// Go to the end of what has happened, or from there to the end of the scenario.
    ToTheEnd,
    /// Run or pause.
    ToggleRunning,
    /// Run at another speed.
    SetSpeed(Speed),
    /// Concentrate on this subject.
    SetSubject(Subject),
    /// Pause right after each event that leaves a mark of one of these kinds.
    PauseOn(Vec<MarkKind>),
    /// Pause at the previous or the next merge.
    GoToMerge(Direction),
    /// Keep the cards of these nodes open, wherever the action is.
    HoldCards(Vec<NodeId>),
    /// Look at this part of the log.
    SetFocus(Focus),
    /// Look at the decision of this moment, or at the latest.
    SetDecision(Option<Micros>),
    /// Pause, and look at the ballot with this number until the run moves.
    ShowBallot(u64),
    /// Apply the entries of the cluster builder's form.
    Build(builder::Submission),
    /// Write the scenario as a file.
    Write,
    /// Replay the current run without its injected bug.
    RemoveBug,
}

/// Where a run comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSource {
    /// The run that is shown where nothing else was asked for.
    Default,
    /// By a link: the run, and the moment in it, at which it stands still.
    Link(Link),
    /// From the list of scenarios, by its name there.
    Preset(String),
    /// The run that was last shown under a subject, or else its story.
    Subject(Subject),
    /// The same after a visit to another page. If the engine no longer has the run, the link restores it.
    Resume((Subject, Link)),
    /// A new cluster of this many nodes, for the current subject.
    Nodes(u32),
    /// As the present one up to now, under the default policy of this kind.
    Policy(String),
    /// As the present one, with nodes of another size or number.
    Fleet(Fleet),
    /// The chapter with this name, after this number of its steps, or after all if it has fewer.
    Chapter((&'static str, usize)),
    /// The run that shows the bug with this name.
    Bug(String),
    /// As the present one, by another seed.
    Seed(u64),
    /// As the present one, under another load.
    Load(LoadKind),
    /// As the present one, under the trace at hand: from another place, at another speed.
    Trace(TracePlay),
    /// An experiment with tombstones.
    Tombstones(tombstones::Experiment),
}

/// The nodes that the autoscaler orders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Fleet {
    /// How many requests one of them serves in a second.
    pub capacity: u32,
    /// The fewest.
    pub least: u32,
    /// The most.
    pub most: u32,
}

/// What a link asks the engine for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The scenario, as [`Run::address`] writes it.
    pub scenario: String,
    /// The moment; without one it runs from its beginning.
    pub at: Option<Micros>,
    /// How fast it is to run from there.
    pub speed: Option<Speed>,
    /// The rule that its nodes break.
    pub rule: Option<String>,
    /// Its recorded load, as [`Run::linked_load`] writes it.
    pub load: Option<String>,
    /// The `&do=` of a link from a release up to 0.7.0.
    pub old_actions: Option<String>,
}

/// Where in a trace a run begins, and how many times faster than recorded it is played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracePlay {
    /// A date; nothing means the first row.
    pub from: Option<String>,
    /// How much faster.
    pub speed: u32,
}

/// One side of now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Earlier.
    Back,
    /// Later.
    Forward,
}

/// How often turns come, which decides how long one may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cadence {
    /// Once per animation frame.
    Frame,
    /// A few times a second, while the tab is hidden and nothing is drawn.
    Background,
}

/// A kind of load, as on the buttons of the Scaling panel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LoadKind {
    /// Always the same.
    #[default]
    Constant,
    /// Day and night.
    Diurnal,
    /// A crowd that comes and goes.
    FlashCrowd,
    /// A file.
    Trace,
}

/// What comes from the engine.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The answer to a request.
    Reply(Box<Reply>),
    /// A file is being read: its name, and how much of it is done, in hundredths.
    Reading((String, u64)),
}

/// What the engine answers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reply {
    /// The run, if it is another one or was changed by hand.
    pub run: Option<Run>,
    /// The picture, if it is another one.
    pub picture: Option<Picture>,
    /// Whether the run moves by itself.
    pub running: bool,
    /// How far a seek has come, in thousandths, while one is in progress.
    pub seeking: Option<u32>,
    /// How fast it is to move.
    pub speed: Speed,
    /// What it reaches of that, in thousandths, if that is clearly less.
    pub reached: Option<u32>,
    /// What a new run is about, if no panel needs to open for it.
    pub subject: Option<Subject>,
    /// The panel that shows what the run is about.
    pub tab: Option<Tab>,
    /// What there is to say.
    pub notice: Option<Notice>,
    /// The scenario as a file, if it was asked for.
    pub text: Option<String>,
    /// The cluster builder's form, if it was submitted.
    pub form: Option<builder::Form>,
    /// The name of a recorded load that a run waits for.
    pub wanted: Option<String>,
}

/// What stays the same while a run goes on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Run {
    /// Tells runs apart.
    pub number: u32,
    /// Its name.
    pub name: String,
    /// Its name in the list of scenarios; empty if it is not from there.
    pub slug: &'static str,
    /// What it is about, if that is known.
    pub about: &'static str,
    /// The names and titles of all scenarios of the list.
    pub presets: Vec<(&'static str, &'static str)>,
    /// The bugs that can be injected.
    pub bugs: Vec<bugs::Bug>,
    /// The name of the bug that the nodes of this run have.
    pub broken: Option<String>,
    /// The chapters of all stories, in order.
    pub chapters: Vec<stories::Listing>,
    /// Whether its subject returns to it after a visit to another.
    pub is_kept: bool,
    /// Whether it has actions that its chapter or preset does not script.
    pub is_edited: bool,
    /// Its seed.
    pub seed: u64,
    /// When it ends.
    pub end: Micros,
    /// How long a follower waits for its leader.
    pub patience: Micros,
    /// How long a new node takes to boot.
    pub startup: Micros,
    /// What drives it.
    pub load: LoadKind,
    /// The nodes that it may have.
    pub fleet: Fleet,
    /// How its trace is played, if it has one.
    pub trace: Option<TracePlay>,
    /// What reproduces it, actions by hand included: the end of a link.
    pub address: String,
    /// Its recorded load for a link, if it has one that is small enough.
    pub linked_load: Option<String>,
    /// The future that an action in the past has replaced, if there is one.
    pub other: Option<OtherFuture>,
    /// What can be undone, and what can be redone.
    pub undo: Option<String>,
    /// See `undo`.
    pub redo: Option<String>,
}

/// A future of the run that was left, and is kept.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OtherFuture {
    /// Where it leaves the one that is shown.
    pub from: Micros,
    /// How far it has come.
    pub to: Micros,
    /// Who leads in it.
    pub leaders: Vec<LeaderTerm>,
}

/// A run at one moment, and what is new in its history.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The cluster.
    pub snapshot: Arc<Snapshot>,
    /// The merge that is shown, while sets are the subject.
    pub merge: Option<merges::MergeView>,
    /// The ballot that is shown, while elections are the subject.
    pub ballot: Option<ballots::BallotView>,
    /// What the page's copy of the history lacks.
    pub history: Update,
    /// The chapter that the run belongs to.
    pub story: Option<stories::StoryView>,
    /// The last checks of the autoscaler, and its last decisions to resize the fleet, oldest first.
    pub decisions: Vec<DecisionMark>,
    /// The one that the page looks at.
    pub decision: Option<DecisionWords>,
    /// Why what broke had to, if that is so: an assumption was broken.
    pub excuse: Option<String>,
    /// In a run from the list of bugs: what a user sees with and without the bug.
    pub comparison: Option<bugs::Comparison>,
    /// The elements of the classic OR-Set on each node, while tombstones are the subject.
    pub classic: Vec<(NodeId, Vec<String>)>,
    /// The details of the tombstones, while tombstones are the subject.
    pub tombstones: Option<Arc<tombstones::Report>>,
    /// The tombstone that the headline is about.
    pub featured: Option<tombstones::Featured>,
    /// The details of the stage.
    pub stage: stage::StageNotes,
}

wire_enum!(Request {
    0 Turn { cadence, wall_ms },
    1 Open(source),
    2 Answer(number),
    21 Gesture(gesture),
    70 Continue,
    71 Explore,
    72 ShowMe,
    73 Tune { tuning, is_dragging },
    4 Undo,
    5 Redo,
    6 Seek(to),
    7 Visit(at),
    8 Step(direction),
    9 ToTheEnd,
    11 ToggleRunning,
    12 SetSpeed(speed),
    13 SetFocus(focus),
    14 SetDecision(at),
    80 ShowBallot(number),
    15 Write,
    65 Build(submission),
    16 RemoveBug,
    17 SwapFutures,
    18 CompareFutures,
    19 SetSubject(subject),
    20 PauseOn(kinds),
    40 GoToMerge(direction),
    41 HoldCards(nodes),
});
wire_enum!(RunSource {
    0 Default,
    1 Link(link),
    2 Preset(slug),
    3 Seed(seed),
    4 Load(kind),
    5 Trace(play),
    6 Chapter(place),
    7 Fleet(fleet),
    8 Subject(subject),
    9 Resume(last),
    11 Nodes(count),
    10 Policy(kind),
    60 Bug(name),
    45 Tombstones(experiment),
});
wire_struct!(Fleet {
    capacity,
    least,
    most
});
wire_struct!(Link {
    scenario,
    at,
    speed,
    rule,
    load,
    old_actions,
});
wire_struct!(TracePlay { from, speed });
wire_enum!(Direction {
    0 Back,
    1 Forward,
});
wire_enum!(Cadence {
    0 Frame,
    1 Background,
});
wire_enum!(LoadKind {
    0 Constant,
    1 Diurnal,
    2 FlashCrowd,
    3 Trace,
});
wire_enum!(Message {
    0 Reply(reply),
    1 Reading(progress),
});
wire_struct!(Reply {
    run,
    picture,
    running,
    seeking,
    speed,
    reached,
    subject,
    tab,
    notice,
    text,
    form,
    wanted,
});
wire_struct!(Run {
    number,
    name,
    slug,
    about,
    presets,
    bugs,
    broken,
    chapters,
    is_kept,
    is_edited,
    seed,
    end,
    patience,
    startup,
    load,
    fleet,
    trace,
    address,
    linked_load,
    other,
    undo,
    redo,
});
wire_struct!(OtherFuture { from, to, leaders });
wire_struct!(Picture {
    story,
    snapshot,
    merge,
    ballot,
    history,
    decisions,
    decision,
    excuse,
    comparison,
    classic,
    tombstones,
    featured,
    stage,
});
