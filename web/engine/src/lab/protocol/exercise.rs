//! An exercise as the page shows it, and the form in which a visitor sets one.

use quorate_base::Micros;
use quorate_sim::exercise::Grade;
use quorate_sim::exercise::settings::{
    AGE_LIMIT, ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, MAX_TOMBSTONES, PRUNING_INTERVAL,
};
pub use quorate_sim::exercise::settings::{POLICY, STARTUP};
use quorate_sim::wire_struct;

/// The name under which an exercise offers the slider of the scaling policy. Its path depends on the policy.
pub const POLICY_SLIDER: &str = "slider";

/// What an exercise can allow on the page: a label, and the kinds of action or the settings that it stands for.
pub const PERMITS: [(&str, &[&str]); 20] = [
    ("Add", &["add"]),
    ("Remove", &["remove"]),
    ("Prune one node", &["prune"]),
    ("Prune anyway", &["prune_all"]),
    ("Write a value", &["write"]),
    ("Campaign", &["campaign"]),
    ("Transfer leadership", &["transfer"]),
    ("Crash", &["crash"]),
    ("Kill", &["kill"]),
    ("Restart", &["restart"]),
    ("Pause and resume", &["pause", "resume"]),
    ("Partition, go offline and heal", &["partition", "heal"]),
    ("Isolate", &["isolate"]),
    ("Cut and restore a link", &["cut", "mend"]),
    ("Change the load", &["set_load", "spike"]),
    ("Move the policy's slider", &[POLICY_SLIDER]),
    ("Change the time to boot", &[STARTUP]),
    ("Choose the policy", &[POLICY]),
    (
        "Change the pruning settings",
        &[PRUNING_INTERVAL, AGE_LIMIT, MAX_TOMBSTONES],
    ),
    (
        "Change Raft's timeouts",
        &[ELECTION_TIMEOUT, HEARTBEAT_INTERVAL],
    ),
];

/// A kind of condition in the form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Kind {
    /// The name that a [`DraftCondition`] has for it. That of a limit is its measure's name.
    pub key: &'static str,
    /// The beginning of a sentence, which the value completes.
    pub label: &'static str,
    /// An example of a value.
    pub example: &'static str,
}

const fn kind(key: &'static str, label: &'static str, example: &'static str) -> Kind {
    Kind {
        key,
        label,
        example,
    }
}

/// The kinds of condition in the form.
pub const KINDS: [Kind; 20] = [
    kind("holds", "The set holds", "milk"),
    kind("lacks", "The set lacks", "milk"),
    kind("tombstones_at_most", "Tombstones: at most", "0"),
    kind("tombstones_at_least", "Tombstones: at least", "1"),
    kind("leader", "The leader is", "n3"),
    kind("committed", "This write is committed", "A"),
    kind("lost", "This write is lost", "A"),
    kind("fleet_at_least", "Nodes in the fleet: at least", "6"),
    kind("fleet_at_most", "Nodes in the fleet: at most", "3"),
    kind("agreement_s", "Time to agree: at most", "500 ms"),
    kind("sync_bytes_per_s", "Bytes sent a second: at most", "4 kB"),
    kind("tombstones", "Peak of tombstones: at most", "100"),
    kind("memory_bytes", "Peak of memory: at most", "10 kB"),
    kind("return_bytes", "Bytes on return: at most", "2 kB"),
    kind("failover_s", "Failover time: at most", "1.5 s"),
    kind(
        "needless_elections_per_h",
        "Needless elections an hour: at most",
        "0",
    ),
    kind("commit_latency_s", "Commit latency: at most", "50 ms"),
    kind("overload_s", "Time overloaded: at most", "70 s"),
    kind("node_minutes", "Node-minutes: at most", "60"),
    kind("violated", "This invariant is violated", "Election Safety"),
];

/// The parts of an exercise that do not change while its run plays.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExerciseView {
    /// The task. It comes from a link, so it must stay text.
    pub text: String,
    /// The kinds of action and the settings whose controls the page shows.
    pub offers: Vec<String>,
    /// The kind and the name of each scaling policy that the visitor may choose.
    pub policies: Vec<(String, String)>,
    /// The kind of the answer's policy.
    pub policy: String,
    /// The ends of the policy's slider, in seconds or in percent.
    pub setting_range: (u64, u64),
    /// The ends of the slider for the time to boot, in seconds.
    pub startup_range: (u64, u64),
    /// When the exercise starts.
    pub start: Micros,
    /// Whether the goal is judged at the end of the run, whichever moment is shown.
    pub needs_whole_run: bool,
}

/// How far the visitor has come with the goal of an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    /// The grade. All its conditions are open while `progress` has a value.
    pub grade: Grade,
    /// The share of the whole run that has been simulated, in thousandths, until it is judged.
    pub progress: Option<u64>,
}

/// What the visitor has entered into the form "Set an exercise".
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// The task.
    pub text: String,
    /// The conditions.
    pub conditions: Vec<DraftCondition>,
    /// The positions of the chosen [`PERMITS`].
    pub permits: Vec<usize>,
    /// The end of the run, in seconds.
    pub until: String,
    /// Whether the exercise keeps the scenario's actions after this moment.
    pub keeps_later_actions: bool,
}

/// One row of that form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DraftCondition {
    /// The key of one of the [`KINDS`].
    pub kind: &'static str,
    /// The value.
    pub value: String,
    /// The names of nodes, or nothing for every node.
    pub nodes: String,
}

impl DraftCondition {
    /// Whether the condition is about some of the nodes.
    pub fn takes_nodes(&self) -> bool {
        matches!(
            self.kind,
            "holds" | "lacks" | "tombstones_at_most" | "tombstones_at_least"
        )
    }
}

wire_struct!(ExerciseView {
    text,
    offers,
    policies,
    policy,
    setting_range,
    startup_range,
    start,
    needs_whole_run
});
wire_struct!(Standing { grade, progress });
wire_struct!(Draft {
    text,
    conditions,
    permits,
    until,
    keeps_later_actions
});
wire_struct!(DraftCondition { kind, value, nodes });
