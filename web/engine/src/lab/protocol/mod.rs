//! The messages between the laboratory page and the engine.
//!
//! The engine runs in a web worker, so that it never blocks the page. The page sends a [`Request`], and the engine
//! answers each with one [`Reply`] that contains whatever has changed. Both sides are built together, and encode their
//! messages with [`quorate_sim::wire`].

pub mod ballots;
pub mod bugs;
pub mod builder;
pub mod exercise;
pub mod lanes;
pub mod link;
pub mod logs;
pub mod merges;
pub mod scaling;
pub mod stage;
pub mod stories;
pub mod tombstones;

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Focus, LeaderTerm, MarkKind, Snapshot, Update, wire_enum, wire_struct};

use crate::lab::notice::Notice;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;
use crate::shared::tab::Tab;

pub use link::Link;
pub use scaling::{DecisionMark, DecisionText};

/// A request from the page to the engine.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// Simulate for one turn: a short slice of wall-clock time, usually one animation frame.
    Turn {
        /// How often the page requests turns.
        cadence: Cadence,
        /// The page's wall clock at this turn, in milliseconds.
        wall_ms: f64,
    },
    /// Open a run.
    Open(RunSource),
    /// Read an ambiguous file again, using the answer with this index.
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
    /// Leave the story, and let the visitor explore the run freely.
    Explore,
    /// Undo the last action.
    Undo,
    /// Redo the last undone action.
    Redo,
    /// Switch to the other branch of the run. An action in the past creates a branch.
    SwapBranches,
    /// Report where the two branches diverge, and how they differ now.
    CompareBranches,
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
    /// Switch to this subject.
    SetSubject(Subject),
    /// Pause right after each event that leaves a mark of one of these kinds.
    PauseOn(Vec<MarkKind>),
    /// Pause at the previous or the next merge.
    GoToMerge(Direction),
    /// Keep the cards of these nodes open, wherever the action is.
    HoldCards(Vec<NodeId>),
    /// Show this part of the log.
    SetFocus(Focus),
    /// Show the scaling decision made at this time. `None` selects the latest.
    SetDecision(Option<Micros>),
    /// Pause, and show the ballot with this number until the run moves.
    ShowBallot(u64),
    /// Apply the entries of the cluster builder's form.
    Build(builder::Submission),
    /// Make an exercise that starts at the present moment.
    SetExercise(exercise::Draft),
    /// Return the scenario as JSON, in [`Reply::text`], together with these parameters of its link.
    Write(String),
    /// Replay the current run without its injected bug.
    RemoveBug,
}

/// Where a run comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSource {
    /// The default run, which is the first preset.
    Default,
    /// The run that a link describes, paused at the link's time if it has one.
    Link(Link),
    /// The preset with this slug.
    Preset(String),
    /// The run that was last shown under a subject, or else its story.
    Subject(Subject),
    /// Like `Subject`, after a visit to another page. If the engine no longer has the run, the link restores it.
    Resume((Subject, Link)),
    /// A new cluster of this many nodes, for the current subject.
    Nodes(u32),
    /// The current run up to now, under the scaling policy of this kind.
    Policy(String),
    /// The current scenario with a different node capacity or fleet size.
    Fleet(Fleet),
    /// The chapter with this name, after this number of its steps, or after all if it has fewer.
    Chapter((&'static str, usize)),
    /// The run that shows the bug with this name.
    Bug(String),
    /// The current scenario with a different seed.
    Seed(u64),
    /// The current scenario with a different load pattern.
    Load(LoadKind),
    /// The current scenario with the loaded trace, replayed from a different start or at a different speed.
    Trace(TracePlay),
    /// The start of the current exercise or shared link, or else the current scenario without the visitor's actions.
    Start,
    /// The current moment without the goal of its exercise.
    WithoutGoal,
    /// An experiment with tombstones.
    Tombstones(tombstones::Experiment),
}

/// The capacity and the size limits of the autoscaled fleet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Fleet {
    /// The requests per second that one node serves.
    pub capacity: u32,
    /// The minimum number of nodes.
    pub least: u32,
    /// The maximum number of nodes.
    pub most: u32,
}

/// The start and the speed of a trace's replay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracePlay {
    /// The date at which to start. `None` means the first row.
    pub from: Option<String>,
    /// How many times faster than recorded the trace is replayed.
    pub speed: u32,
}

/// A direction in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Earlier.
    Back,
    /// Later.
    Forward,
}

/// How often the page requests turns. This determines how long one turn may take.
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
    /// A constant rate.
    #[default]
    Constant,
    /// A daily cycle.
    Diurnal,
    /// A temporary traffic spike.
    FlashCrowd,
    /// A recorded trace from a file.
    Trace,
}

/// A message from the engine to the page.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The answer to a request.
    Reply(Box<Reply>),
    /// The progress of reading a file: its name, and the percentage read.
    Reading((String, u64)),
}

/// The engine's answer to one [`Request`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reply {
    /// The run's description, if a new run was opened or the visitor changed the current one.
    pub run: Option<Run>,
    /// The frame to draw, if it has changed.
    pub picture: Option<Picture>,
    /// Whether the run is playing, as opposed to paused.
    pub running: bool,
    /// How far a seek has come, in thousandths, while one is in progress.
    pub seeking: Option<u32>,
    /// The selected playback speed.
    pub speed: Speed,
    /// The achieved speed in thousandths of the selected one, if it falls clearly short.
    pub reached: Option<u32>,
    /// The subject to switch to for a new run, without opening a panel.
    pub subject: Option<Subject>,
    /// The panel to open for a new run.
    pub tab: Option<Tab>,
    /// A notice to show to the user.
    pub notice: Option<Notice>,
    /// The scenario as a file, if it was asked for.
    pub text: Option<String>,
    /// The cluster builder's form, if it was submitted.
    pub form: Option<builder::Form>,
    /// The name of a trace file that a run needs before it can open.
    pub wanted: Option<String>,
    /// What a link needs, besides the [`Run`], to show the same as this reply.
    pub bookmark: link::Bookmark,
    /// The parameters of the link that was saved in the file that has just been read.
    pub saved_parameters: Option<String>,
    /// Whether the previous state deserves an entry in the browser's history, because only that can bring it back.
    pub starts_entry: bool,
}

/// The description of a run: the data that does not change as simulated time passes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Run {
    /// A number that increases with every run that is opened.
    pub number: u32,
    /// Its name.
    pub name: String,
    /// The slug of its preset. Empty if the run is not a preset.
    pub slug: &'static str,
    /// The description of its preset. Empty if the run is not a preset.
    pub about: &'static str,
    /// The slug and the title of every preset.
    pub presets: Vec<(&'static str, &'static str)>,
    /// The bugs that can be injected.
    pub bugs: Vec<bugs::Bug>,
    /// The name of the bug that the nodes of this run have.
    pub broken: Option<String>,
    /// The chapters of all stories, in order.
    pub chapters: Vec<stories::Listing>,
    /// Whether the engine keeps the run while the visitor looks at another subject.
    pub is_kept: bool,
    /// Whether it has actions that its chapter or preset does not script, or differs from its exercise.
    pub is_edited: bool,
    /// Whose settings it has.
    pub origin: Origin,
    /// Its exercise, if it has a goal.
    pub exercise: Option<exercise::ExerciseView>,
    /// The nodes that the visitor has crashed or killed, the latest first.
    pub victims: Vec<NodeId>,
    /// Its seed.
    pub seed: u64,
    /// When it ends.
    pub end: Micros,
    /// The election timeout.
    pub patience: Micros,
    /// How long a new node takes to boot.
    pub startup: Micros,
    /// The load pattern.
    pub load: LoadKind,
    /// The capacity and the size limits of its fleet.
    pub fleet: Fleet,
    /// How its trace is played, if it has one.
    pub trace: Option<TracePlay>,
    /// The URL fragment that reproduces the run, including the visitor's actions.
    pub address: String,
    /// Its recorded load for a link, if it has one that is small enough.
    pub linked_load: Option<String>,
    /// The other branch, if an action in the past has created one.
    pub other: Option<OtherBranch>,
    /// A description of the action that Undo would revert.
    pub undo: Option<String>,
    /// A description of the action that Redo would repeat.
    pub redo: Option<String>,
}

/// Where the settings of a run come from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Origin {
    /// A chapter, a preset or a standard size.
    #[default]
    Stock,
    /// The visitor, a file or a link. No button brings them back.
    Own,
}

/// A summary of the branch of the run that is not shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OtherBranch {
    /// The time at which the branches diverge.
    pub from: Micros,
    /// The time up to which this branch has been simulated.
    pub to: Micros,
    /// The leaders of this branch from `from` on.
    pub leaders: Vec<LeaderTerm>,
}

/// One frame: everything that the page needs to draw the run at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The cluster.
    pub snapshot: Arc<Snapshot>,
    /// The merge that is shown, while sets are the subject.
    pub merge: Option<merges::MergeView>,
    /// The ballot that is shown, while elections are the subject.
    pub ballot: Option<ballots::BallotView>,
    /// The changes to the history since the previous frame.
    pub history: Update,
    /// The chapter that the run belongs to.
    pub story: Option<stories::StoryView>,
    /// The state of the goal, if the run is an exercise.
    pub standing: Option<exercise::Standing>,
    /// The last checks of the autoscaler, and its last decisions to resize the fleet, oldest first.
    pub decisions: Vec<DecisionMark>,
    /// The selected scaling decision, as text.
    pub decision: Option<DecisionText>,
    /// If an invariant failed because the scenario broke one of its assumptions: that assumption.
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
    15 Write(parameters),
    65 Build(submission),
    90 SetExercise(draft),
    16 RemoveBug,
    17 SwapBranches,
    18 CompareBranches,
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
    90 Start,
    91 WithoutGoal,
});
wire_enum!(Origin { 0 Stock, 1 Own });
wire_struct!(Fleet {
    capacity,
    least,
    most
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
    bookmark,
    saved_parameters,
    starts_entry,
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
    origin,
    exercise,
    victims,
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
wire_struct!(OtherBranch { from, to, leaders });
wire_struct!(Picture {
    story,
    standing,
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
