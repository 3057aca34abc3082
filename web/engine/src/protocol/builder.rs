//! The messages of the cluster builder: the settings form, and the jobs of a seed sweep.

use quorate::Micros;
use quorate_sim::seeds::Measurement;
use quorate_sim::{wire_enum, wire_struct};

/// What the user has typed into the form. All other settings come from the current scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Submission {
    /// The label and the text of each edited field.
    pub entries: Vec<(&'static str, String)>,
    /// What to do if the entries are valid.
    pub intent: Intent,
}

/// The purpose of a [`Submission`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Intent {
    /// Only return the form.
    #[default]
    Review,
    /// Open the cluster in the laboratory.
    Run,
    /// Return a [`Plan`].
    Sweep,
}

/// The answer to a [`Submission`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Form {
    /// The purpose of the submission.
    pub intent: Intent,
    /// Every field, always in the same order.
    pub fields: Vec<Field>,
    /// One sentence for each automatic adjustment or warning.
    pub notes: Vec<String>,
    /// The first error. If there is one, the intent was not carried out.
    pub error: Option<String>,
    /// The number of seeds to try.
    pub seeds: u64,
    /// Equal for two forms if their clusters differ at most in the seed.
    pub identity: String,
    /// The sweep, if the submission asked for one.
    pub plan: Option<Plan>,
}

/// One field of the form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Field {
    /// The heading of its group.
    pub group: &'static str,
    /// Its label, which is unique.
    pub label: &'static str,
    /// Its unit, or an empty string.
    pub unit: &'static str,
    /// The options of a drop-down. Empty for a number.
    pub choices: Vec<&'static str>,
    /// Its value.
    pub text: String,
    /// Whether the other settings make it irrelevant.
    pub is_hidden: bool,
    /// Whether the form changed it to fit another field.
    pub is_adjusted: bool,
    /// What is wrong with the user's entry.
    pub error: Option<String>,
}

/// The group of the fields that configure the sweep, not the cluster.
pub const SWEEP_GROUP: &str = "Try to break it";

/// The name of a worker that runs seeds, not the visible simulation.
pub const SWEEP_WORKER: &str = "quorate-sweep";

/// Everything that a worker needs to run a seed. A job is a plan and a seed, and its result is a [`Trial`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// The scenario, as a URL fragment.
    pub scenario: String,
    /// Its encoded load trace in Base64, if it has one.
    pub trace: Option<String>,
    /// The name of the injected bug, if there is one.
    pub rule: Option<String>,
    /// The simulated time for each seed.
    pub duration: Micros,
}

/// The result of one seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// What was measured.
    pub measurement: Measurement,
    /// The scenario with this seed, as a URL fragment.
    pub address: String,
}

wire_struct!(Submission { entries, intent });
wire_enum!(Intent {
    0 Review,
    1 Run,
    2 Sweep,
});
wire_struct!(Form {
    intent,
    fields,
    notes,
    error,
    seeds,
    identity,
    plan
});
wire_struct!(Field {
    group,
    label,
    unit,
    choices,
    text,
    is_hidden,
    is_adjusted,
    error
});
wire_struct!(Plan {
    scenario,
    trace,
    rule,
    duration
});
wire_struct!(Trial {
    measurement,
    address
});
