//! The messages between `measure.html`, its engine and its runners.
//!
//! The engine holds the comparison and its results, and simulates nothing, so it answers at once. It hands out
//! [`Job`]s. The page passes each to a runner, whose answer returns to the engine as [`Request::Finished`].

pub mod form;

use quorate_sim::measure::{self, Run};
use quorate_sim::{wire_enum, wire_struct};

use crate::shared::subject::Subject;
use form::{Describe, Form};

/// The name of the worker that holds the comparison.
pub const WORKER: &str = "measure";
/// The name of a worker that runs seeds.
pub const RUNNER: &str = "runner";

/// The position of the axis's right end. Its left end is 0.
pub const AXIS_END: u32 = 10_000;

/// A request to the engine.
#[derive(Clone, Debug, PartialEq)]
pub enum Request {
    /// Show the comparison of a link.
    Open {
        /// The link's fragment.
        link: String,
        /// The number of runners.
        runners: usize,
        /// The scenario of the laboratory's last run in this tab, as a fragment.
        last_run: Option<String>,
    },
    /// Change the comparison.
    Edit(Edit),
    /// Select a dot.
    Select {
        /// The index of its row.
        row: usize,
        /// Which dot of that row.
        pick: Pick,
    },
    /// Switch between the chart and the table.
    ToggleTable,
    /// Stop the runs, or continue them.
    ToggleStopped,
    /// Return the comparison in another form.
    Export(Export),
    /// Record the answer of a runner.
    Finished(Batch),
    /// Use the form that describes a cluster.
    Describe(Describe),
}

/// A change to the comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Turn to the question of a subject.
    Ask(Subject),
    /// Choose an option of a menu.
    Choose {
        /// The menu.
        menu: MenuKind,
        /// The index of the option.
        option: usize,
    },
    /// Replace a value with what the visitor typed, or add it if `row` is past the last row.
    SetValue {
        /// The index of the value.
        row: usize,
        /// The new value.
        text: String,
    },
    /// Remove the value with this index.
    RemoveValue(usize),
    /// Run this many seeds for each value, as [`View::more_runs`] offers.
    SetRuns(u64),
    /// Replace the value of a setting that all rows share with what the visitor typed.
    SetHeld {
        /// Its index in [`View::held`].
        index: usize,
        /// The new value.
        text: String,
    },
    /// Return the setting with this index in [`View::held`] to the cluster's own value.
    RemoveHeld(usize),
    /// Use a scenario file as the cluster.
    UseFile {
        /// The file's name.
        name: String,
        /// Its text. The page reads no more than one byte past the size limit of a scenario.
        text: String,
    },
}

/// A dot within a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pick {
    /// The dot of this seed.
    Seed(u64),
    /// The dot this many places to the right of the selected one, or the last in that direction.
    Step(i32),
}

/// A drop-down among the settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    /// The setting whose values are compared.
    Setting,
    /// The nodes and their regions.
    Cluster,
    /// The share of lost messages.
    Loss,
    /// The number of seeds for each value.
    Runs,
    /// The way in which the leader fails.
    Failure,
    /// The quality of the metrics that a policy gets.
    Metrics,
    /// A further setting to give one value for all rows.
    Hold,
}

/// A form in which the visitor takes the comparison along.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Export {
    /// A file with a row for each run. It waits for the runs, unless the visitor has stopped them.
    Csv,
    /// The visitor's own cluster and the comparison on it, as a scenario file.
    Cluster,
}

/// Some seeds of one row, for one runner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// Identifies the job, so that the engine can ignore the answer to one that it has withdrawn.
    pub number: u64,
    /// The question.
    pub subject: measure::Subject,
    /// The row's scenario, as JSON.
    pub scenario: String,
    /// The seeds. A runner answers early with the first of them, if they are slow.
    pub seeds: Vec<u64>,
}

/// A runner's answer to a job.
#[derive(Clone, Debug, PartialEq)]
pub struct Batch {
    /// The job's number.
    pub number: u64,
    /// The finished runs.
    pub runs: Vec<Run>,
    /// Why the scenario cannot run.
    pub error: Option<String>,
}

/// Tells a runner to give up its job, and to start another if there is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The runner's index.
    pub runner: usize,
    /// Its next job.
    pub job: Option<Job>,
}

/// The engine's answer to a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reply {
    /// What the page shows.
    pub view: View,
    /// The runners whose work changes.
    pub assignments: Vec<Assignment>,
    /// Whether the view is a new entry of the browser's history.
    pub is_new_entry: bool,
    /// Whether the request was an edit, also if that was refused.
    pub is_edit: bool,
    /// A file to download.
    pub file: Option<Download>,
}

/// A text file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Download {
    /// Its name.
    pub name: String,
    /// Its content.
    pub text: String,
}

/// Everything that the page shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// The fragment that restores this view.
    pub link: String,
    /// The command that gives the same figures. Safari copies only during a click, so the page must have it at hand.
    pub command: String,
    /// The subject whose question is shown.
    pub subject: Subject,
    /// The question of each subject.
    pub questions: Vec<String>,
    /// The first sentence of the answer, or the question while runs are missing.
    pub headline: String,
    /// The further sentences of the answer. There are none while runs are missing.
    pub details: Vec<String>,
    /// A number of seeds that may tell the rows apart, if these cannot.
    pub more_runs: Option<u64>,
    /// What the answer depends on, and the visitor did not set.
    pub assumptions: Vec<String>,
    /// The label and the value of each described setting that this question uses, if the cluster is described.
    pub summary: Option<Vec<(String, String)>>,
    /// The title and the value of each setting that the visitor has set for all rows.
    pub held: Vec<(String, String)>,
    /// The form that describes a cluster, while it is open.
    pub form: Option<Form>,
    /// The address that plays the cluster in the laboratory, if it is the visitor's own.
    pub laboratory: Option<String>,
    /// What has become of the CSV file, if it could not be saved whole at once.
    pub csv_note: Option<String>,
    /// How many runs have finished, while some are missing.
    pub progress: Option<String>,
    /// Whether the visitor has stopped the runs.
    pub is_stopped: bool,
    /// Why the link was refused.
    pub link_problem: Option<String>,
    /// Why the last edit was refused, in whole or in part.
    pub problem: Option<String>,
    /// Whether the table replaces the chart.
    pub is_table: bool,
    /// The titles of the columns.
    pub titles: Titles,
    /// The ticks of the axis.
    pub ticks: Vec<Tick>,
    /// A row for each value.
    pub rows: Vec<Row>,
    /// The selected run.
    pub selected: Option<Selected>,
    /// The drop-downs.
    pub menus: Vec<Menu>,
    /// The values to offer for a new row.
    pub suggestions: Vec<String>,
    /// Whether there is room for another row.
    pub can_add: bool,
    /// Whether the invariants held.
    pub note: String,
}

/// The titles of the columns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Titles {
    /// The compared setting.
    pub setting: String,
    /// What the axis measures.
    pub measure: String,
    /// The highest percentile that the number of runs supports.
    pub tail: String,
    /// The price.
    pub price: String,
    /// The columns of the table, after the first.
    pub table: Vec<String>,
}

/// A tick of the axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tick {
    /// Its position, up to [`AXIS_END`].
    pub at: u32,
    /// Its label.
    pub label: String,
}

/// The results for one value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// The value.
    pub label: String,
    /// Its finished runs, from the best to the worst.
    pub dots: Vec<Dot>,
    /// The position of the highest percentile, if it is on the axis.
    pub mark: Option<u32>,
    /// The median.
    pub median: String,
    /// The confidence interval of the median. It is empty with too few runs.
    pub interval: String,
    /// The position of that interval, if it begins on the axis.
    pub band: Option<Band>,
    /// The highest percentile.
    pub tail: String,
    /// Its cells in the table.
    pub cells: Vec<String>,
    /// The price.
    pub price: String,
    /// The count of the runs at the right edge. It is empty if there are none.
    pub beyond: String,
    /// Whether the headline names this row as the best.
    pub is_best: bool,
    /// Whether its price is the highest, and far above the lowest.
    pub is_costly: bool,
}

/// The positions of a median and its confidence interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Band {
    /// The lower end.
    pub low: u32,
    /// The median.
    pub median: u32,
    /// The upper end, or the end of the axis if that comes first.
    pub high: u32,
}

/// One run in the chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dot {
    /// Its seed.
    pub seed: u64,
    /// Its position, or `None` if it is beyond the axis or never recovered.
    pub at: Option<u32>,
    /// Whether it violated an invariant.
    pub is_violation: bool,
}

/// The selected run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selected {
    /// The index of its row.
    pub row: usize,
    /// Its seed.
    pub seed: u64,
    /// The sentence about it, after the words `Seed N`.
    pub text: String,
    /// The address that opens it in the laboratory.
    pub watch: String,
}

/// A drop-down.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Menu {
    /// What it sets.
    pub kind: MenuKind,
    /// The labels of its options.
    pub options: Vec<String>,
    /// The index of the current option.
    pub chosen: usize,
}

wire_enum!(Request {
    0 Open { link, runners, last_run },
    1 Edit(edit),
    2 Select { row, pick },
    3 ToggleTable,
    4 ToggleStopped,
    5 Export(form),
    6 Finished(batch),
    7 Describe(step),
});
wire_enum!(Edit {
    0 Ask(subject),
    1 Choose { menu, option },
    2 SetValue { row, text },
    3 RemoveValue(row),
    4 UseFile { name, text },
    5 SetRuns(runs),
    6 SetHeld { index, text },
    7 RemoveHeld(index),
});
wire_enum!(Pick {
    0 Seed(seed),
    1 Step(places),
});
wire_enum!(MenuKind {
    0 Setting,
    1 Cluster,
    2 Loss,
    3 Runs,
    4 Failure,
    5 Hold,
    6 Metrics,
});
wire_enum!(Export {
    0 Csv,
    1 Cluster,
});
wire_struct!(Job {
    number,
    subject,
    scenario,
    seeds
});
wire_struct!(Batch {
    number,
    runs,
    error
});
wire_struct!(Assignment { runner, job });
wire_struct!(Reply {
    view,
    assignments,
    is_new_entry,
    is_edit,
    file
});
wire_struct!(Download { name, text });
wire_struct!(View {
    link,
    command,
    subject,
    questions,
    headline,
    details,
    more_runs,
    assumptions,
    summary,
    held,
    form,
    laboratory,
    csv_note,
    progress,
    is_stopped,
    link_problem,
    problem,
    is_table,
    titles,
    ticks,
    rows,
    selected,
    menus,
    suggestions,
    can_add,
    note,
});
wire_struct!(Titles {
    setting,
    measure,
    tail,
    price,
    table
});
wire_struct!(Tick { at, label });
wire_struct!(Row {
    label,
    dots,
    mark,
    median,
    interval,
    band,
    tail,
    cells,
    price,
    beyond,
    is_best,
    is_costly,
});
wire_struct!(Band { low, median, high });
wire_struct!(Dot {
    seed,
    at,
    is_violation
});
wire_struct!(Selected {
    row,
    seed,
    text,
    watch
});
wire_struct!(Menu {
    kind,
    options,
    chosen
});
