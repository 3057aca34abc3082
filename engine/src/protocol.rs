//! What the page and the engine say to each other.
//!
//! The run lives in a worker, so that the page never waits for it. The page sends a [`Request`], and each is
//! answered by one [`Reply`] that brings whatever is new. Both sides are built together, and exchange bytes by
//! [`quorate_sim::wire`].

use std::sync::Arc;

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Focus, LeaderTerm, Snapshot, Update, wire_enum, wire_struct};

use crate::notice::Notice;
use crate::speed::Speed;
use crate::tab::Tab;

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
    Open(Door),
    /// Read the file again that left a question open, with this one of its answers.
    Answer(usize),
    /// Do something to the cluster, now.
    Act(Action),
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
    /// Run.
    Run,
    /// Run or pause.
    ToggleRunning,
    /// Run at another speed.
    SetSpeed(Speed),
    /// Look at this part of the log.
    SetFocus(Focus),
    /// Look at the decision of this moment, or at the latest.
    SetDecision(Option<Micros>),
    /// Write the scenario as a file.
    Write,
    /// Look for a run in which it shows that the nodes break this rule; without a name they break none.
    Break(String),
}

/// How a run comes in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Door {
    /// The run that is shown where nothing else was asked for.
    Default,
    /// By a link: the run, and the moment in it, at which it stands still.
    Link(Link),
    /// From the list of scenarios, by its name there.
    Preset(String),
    /// As the present one, with nodes of another size or number.
    Fleet(Fleet),
    /// That of a lesson, by its name.
    Lesson(String),
    /// As the present one, by another seed.
    Seed(u64),
    /// As the present one, under another load.
    Load(LoadKind),
    /// As the present one, under the trace at hand: from another place, at another speed.
    Trace(TracePlay),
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
}

/// A rule that can be broken on purpose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its name in links.
    pub name: String,
    /// What a program does that breaks it.
    pub bug: &'static str,
    /// A system that did so, and a sentence on that.
    pub precedent: Option<(&'static str, &'static str)>,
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
    /// How far a seek has come, in thousandths, while one is under way.
    pub seeking: Option<u32>,
    /// How fast it is to move.
    pub speed: Speed,
    /// What it reaches of that, in thousandths, if that is clearly less.
    pub reached: Option<u32>,
    /// The panel that shows what the run is about.
    pub tab: Option<Tab>,
    /// What there is to say.
    pub notice: Option<Notice>,
    /// The scenario as a file, if it was asked for.
    pub text: Option<String>,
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
    /// The rules that can be broken on purpose.
    pub rules: Vec<Rule>,
    /// The one that the nodes of this run break.
    pub broken: Option<String>,
    /// Its seed.
    pub seed: u64,
    /// When it ends.
    pub end: Micros,
    /// How long a follower waits for its leader.
    pub patience: Micros,
    /// What drives it.
    pub load: LoadKind,
    /// The nodes that it may have.
    pub fleet: Fleet,
    /// How its trace is played, if it has one.
    pub trace: Option<TracePlay>,
    /// The load from the beginning to the end, at equal distances, in thousandths of requests per second.
    pub curve: Vec<u64>,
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
    /// What the page's copy of the history lacks.
    pub history: Update,
    /// The last decisions about the size of the fleet, oldest first.
    pub decisions: Vec<DecisionMark>,
    /// The one that the page looks at.
    pub decision: Option<DecisionWords>,
    /// Why what broke had to, if that is so: an assumption was broken.
    pub excuse: Option<String>,
    /// In the lesson about removals that were forgotten: what a set that forgets them by age would have, by node.
    pub classic: Vec<(NodeId, Vec<String>)>,
}

/// A decision as a mark on a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecisionMark {
    /// When it was made.
    pub at: Micros,
    /// How many nodes there were.
    pub current: u32,
    /// How many there should be.
    pub target: u32,
}

/// A decision in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisionWords {
    /// What it says.
    pub mark: DecisionMark,
    /// The leader that made it.
    pub by: NodeId,
    /// That leader's term.
    pub term: u64,
    /// The log index of the order, if there was one.
    pub index: Option<u64>,
    /// From the samples to the answer.
    pub steps: Vec<StepWords>,
    /// In a sentence.
    pub what_would_change_it: String,
}

/// A step of a decision in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepWords {
    /// Its name.
    pub name: String,
    /// What was found.
    pub detail: String,
    /// What came out.
    pub value: String,
    /// Whether it decided.
    pub binding: bool,
}

wire_enum!(Request {
    0 Turn { cadence, wall_ms },
    1 Open(door),
    2 Answer(number),
    3 Act(action),
    4 Undo,
    5 Redo,
    6 Seek(to),
    7 Visit(at),
    8 Step(direction),
    9 ToTheEnd,
    10 Run,
    11 ToggleRunning,
    12 SetSpeed(speed),
    13 SetFocus(focus),
    14 SetDecision(at),
    15 Write,
    16 Break(rule),
    17 SwapFutures,
    18 CompareFutures,
});
wire_enum!(Door {
    0 Default,
    1 Link(link),
    2 Preset(slug),
    3 Seed(seed),
    4 Load(kind),
    5 Trace(play),
    6 Lesson(slug),
    7 Fleet(fleet),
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
});
wire_struct!(Rule {
    name,
    bug,
    precedent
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
    tab,
    notice,
    text,
    wanted,
});
wire_struct!(Run {
    number,
    name,
    slug,
    about,
    presets,
    rules,
    broken,
    seed,
    end,
    patience,
    load,
    fleet,
    trace,
    curve,
    address,
    linked_load,
    other,
    undo,
    redo,
});
wire_struct!(OtherFuture { from, to, leaders });
wire_struct!(Picture {
    snapshot,
    history,
    decisions,
    decision,
    excuse,
    classic,
});
wire_struct!(DecisionMark {
    at,
    current,
    target
});
wire_struct!(DecisionWords {
    mark,
    by,
    term,
    index,
    steps,
    what_would_change_it,
});
wire_struct!(StepWords {
    name,
    detail,
    value,
    binding
});
