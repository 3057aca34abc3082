//! The messages between the dashboard and its worker. Each [`Request`] is answered by one [`Frame`].

use quorate_base::{Micros, NodeId};
use quorate_sim::{EventRow, wire_enum, wire_struct};

use crate::shared::subject::Subject;

/// The name with which `index.html` starts the worker.
pub const WORKER: &str = "dashboard";

/// How far back the chart reaches.
pub const CHART_SPAN: Micros = Micros::from_secs(25);

/// Follows [`View::value`] in the address while the page is paused.
pub const PAUSED: &str = "&paused";

/// What the dashboard asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Lets this much time pass.
    Advance(Micros),
    /// Asks for a view of the current moment.
    Look,
    /// Takes over the run, and acts on it. A control that has become impossible since it was offered has no effect.
    Act(Control),
    /// Restores what a [`View::value`] describes. An empty or a damaged value starts the tour again.
    Open(String),
}

/// Something that a visitor can do to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields explain themselves")]
pub enum Control {
    /// Adds an element on a node.
    Add { node: NodeId, element: Element },
    /// Removes an element on a node.
    Remove { node: NodeId, element: Element },
    /// Cuts a node off from all others.
    CutOff(NodeId),
    /// Connects it again.
    Reconnect(NodeId),
    /// Crashes a node.
    Crash(NodeId),
    /// Restarts it.
    Restart(NodeId),
    /// Sets the load, in requests per second.
    SetLoad(u32),
}

/// An element of the replicated set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the variants explain themselves")]
pub enum Element {
    Apple,
    Lemon,
    Grapes,
    Pear,
}

impl Element {
    /// All elements, in the order in which a node displays them.
    pub const ALL: [Self; 4] = [Self::Apple, Self::Lemon, Self::Grapes, Self::Pear];

    /// The string that the set holds.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Apple => "apple",
            Self::Lemon => "lemon",
            Self::Grapes => "grapes",
            Self::Pear => "pear",
        }
    }

    /// The element with this name.
    pub fn named(name: &[u8]) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|element| element.name().as_bytes() == name)
    }
}

/// An element or its tombstone, in a replica or in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// The element.
    pub element: Element,
    /// Whether it is the element's tombstone.
    pub is_tombstone: bool,
}

/// The answer to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The simulated time.
    pub now: Micros,
    /// The messages to draw.
    pub flights: Vec<Flight>,
    /// The state of the cluster. It is sent ten times a second, and after every request other than
    /// [`Request::Advance`].
    pub view: Option<View>,
    /// The run as parts of a link, if those have changed.
    pub address: Option<Address>,
}

/// The parts of a link that reproduce the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Address {
    /// The scenario, with the visitor's actions.
    pub scenario: String,
    /// The positions of those among its actions. A new branch in the laboratory drops the later ones.
    pub own_actions: Vec<usize>,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flight {
    /// A number that is unique in the run.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// When it left.
    pub sent: Micros,
    /// When it will arrive.
    pub arrives: Micros,
    /// What it carries.
    pub cargo: Cargo,
}

/// What a message carries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cargo {
    /// A heartbeat or an append.
    Replication,
    /// A request for a pre-vote.
    PreVote,
    /// A request for a vote.
    Vote,
    /// The reply to a vote or pre-vote request: whether it is granted.
    Answer(bool),
    /// A delta or a full state of the set.
    Update(Vec<Item>),
}

/// The cluster at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// The simulated time.
    pub at: Micros,
    /// The text from which [`Request::Open`] restores this view.
    pub value: String,
    /// Whether the run can go on.
    pub progress: Progress,
    /// Whether the visitor has taken over from the tour.
    pub is_taken_over: bool,
    /// The latest event.
    pub sentence: Sentence,
    /// The nodes, by ID.
    pub nodes: Vec<Node>,
    /// The nodes before the latest change of the fleet.
    pub earlier_nodes: Vec<NodeId>,
    /// The time of that change.
    pub resized_at: Micros,
    /// Each leader with each voter that it reaches.
    pub links: Vec<(NodeId, NodeId)>,
    /// The latest rows of the event log, oldest first.
    pub log: Vec<EventRow>,
    /// The contents of the Merges tile.
    pub merges: Merges,
    /// The contents of the Tombstones tile.
    pub tombstones: Tombstones,
    /// The contents of the Elections tile.
    pub elections: Elections,
    /// The contents of the Scaling tile.
    pub scaling: Scaling,
    /// The six buttons, in the order of [`Purpose::ALL`].
    pub buttons: Vec<Button>,
}

/// Whether a run can go on. Only a live run offers controls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Progress {
    /// It follows the page's clock.
    #[default]
    Live,
    /// A saved run is being replayed. Each request replays another slice of it.
    Restoring,
    /// It has reached its limit.
    Ended,
}

/// A headline and its explanation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence {
    /// The tile that it belongs to.
    pub subject: Option<Subject>,
    /// The headline, or its part before the element.
    pub start: String,
    /// The element that the headline names, and the rest of the headline.
    pub rest: Option<(Element, String)>,
    /// The second line.
    pub detail: String,
}

/// One node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// Its ID.
    pub id: NodeId,
    /// Its part in Raft, which gives it its shape.
    pub rank: Rank,
    /// The status label beside its name.
    pub condition: Condition,
    /// Its CPU usage in thousandths, and its queued requests, while it runs.
    pub usage: Option<(u32, u64)>,
    /// Its elements and tombstones, each with what a click on it does.
    pub items: Vec<(Item, Option<Control>)>,
    /// What a click on its name does.
    pub control: Option<Control>,
}

/// A node's part in Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rank {
    /// It leads.
    Leader,
    /// It votes, and does not lead.
    Voter,
    /// It has no vote.
    Worker,
}

/// The status label of a node. If several apply, the first variant wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition {
    /// It is down.
    Crashed,
    /// It reaches no other node, but takes requests.
    CutOffServing,
    /// It reaches no other node, while it boots or drains.
    CutOff,
    /// It has been ordered, and is not ready yet.
    Booting,
    /// It takes no more requests, and will stop.
    Draining,
    /// It leads.
    Leader,
    /// It asks for votes or pre-votes.
    Candidate,
    /// It is a worker.
    Worker,
    /// It is a follower.
    Follower,
}

/// Which replicas hold which elements.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Merges {
    /// The summary.
    pub text: String,
    /// The most common versions of the set.
    pub versions: Vec<Version>,
}

/// The replicas that hold the same elements.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    /// The elements.
    pub elements: Vec<Element>,
    /// Each node, and whether it is cut off.
    pub nodes: Vec<(NodeId, bool)>,
}

/// What the tombstones wait for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tombstones {
    /// The summary.
    pub text: String,
    /// The memory that the latest pruning freed.
    pub freed: String,
    /// The element of the featured tombstone.
    pub element: Option<Element>,
    /// Each node, and whether it has that removal and holds back no tombstone.
    pub chips: Vec<(NodeId, bool)>,
}

/// The state of the current election.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Elections {
    /// The summary.
    pub text: String,
    /// Each voter, and whether it has said yes to a candidate.
    pub chips: Vec<(NodeId, bool)>,
}

/// The latest decision, and the load.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scaling {
    /// What was decided.
    pub text: String,
    /// The reason for that decision.
    pub reason: String,
    /// The samples that reach into the last [`CHART_SPAN`], oldest first.
    pub samples: Vec<Sample>,
    /// The number of nodes that served in the latest sample.
    pub serving: u32,
    /// The number of all nodes at that time.
    pub fleet: u32,
}

/// The load and the capacity in one second, in requests per second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sample {
    /// The start of that second.
    pub at: Micros,
    /// The requests that arrive.
    pub load: u32,
    /// The requests that the fleet can serve.
    pub capacity: u32,
}

/// What one of the six buttons is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Adds an element.
    Add,
    /// Removes an element.
    Remove,
    /// Cuts a node off, or reconnects it.
    Connection,
    /// Raises or lowers the load.
    Load,
    /// Crashes the leader.
    Crash,
    /// Restarts a node.
    Restart,
}

impl Purpose {
    /// All buttons, in the order in which a phone shows them.
    pub const ALL: [Self; 6] = [
        Self::Add,
        Self::Remove,
        Self::Connection,
        Self::Load,
        Self::Crash,
        Self::Restart,
    ];
}

/// A button at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Button {
    /// Its text.
    pub label: String,
    /// What it does, unless that is impossible now.
    pub control: Option<Control>,
}

wire_enum!(Request {
    0 Advance(span),
    1 Look,
    2 Act(control),
    3 Open(value),
});
wire_enum!(Control {
    0 Add { node, element },
    1 Remove { node, element },
    2 CutOff(node),
    3 Reconnect(node),
    4 Crash(node),
    5 Restart(node),
    6 SetLoad(rate),
});
wire_enum!(Element {
    0 Apple,
    1 Lemon,
    2 Grapes,
    3 Pear,
});
wire_struct!(Item {
    element,
    is_tombstone
});
wire_struct!(Frame {
    now,
    flights,
    view,
    address
});
wire_struct!(Address {
    scenario,
    own_actions
});
wire_struct!(Flight {
    id,
    from,
    to,
    sent,
    arrives,
    cargo
});
wire_enum!(Cargo {
    0 Replication,
    1 PreVote,
    2 Vote,
    3 Answer(is_granted),
    4 Update(items),
});
wire_enum!(Progress {
    0 Live,
    1 Restoring,
    2 Ended,
});
wire_struct!(View {
    at,
    value,
    progress,
    is_taken_over,
    sentence,
    nodes,
    earlier_nodes,
    resized_at,
    links,
    log,
    merges,
    tombstones,
    elections,
    scaling,
    buttons,
});
wire_struct!(Sentence {
    subject,
    start,
    rest,
    detail
});
wire_struct!(Node {
    id,
    rank,
    condition,
    usage,
    items,
    control
});
wire_enum!(Rank {
    0 Leader,
    1 Voter,
    2 Worker,
});
wire_enum!(Condition {
    0 Crashed,
    1 CutOffServing,
    2 CutOff,
    3 Booting,
    4 Draining,
    5 Leader,
    6 Candidate,
    7 Worker,
    8 Follower,
});
wire_struct!(Merges { text, versions });
wire_struct!(Version { elements, nodes });
wire_struct!(Tombstones {
    text,
    freed,
    element,
    chips
});
wire_struct!(Elections { text, chips });
wire_struct!(Scaling {
    text,
    reason,
    samples,
    serving,
    fleet
});
wire_struct!(Sample { at, load, capacity });
wire_struct!(Button { label, control });
