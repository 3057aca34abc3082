//! A deterministic cluster simulator for the Quorate kernel.
//!
//! Many nodes of the real kernel run in one thread, over a network, disks and a load that are
//! simulated: an event queue ordered by time, and one seed. The same [`Scenario`] gives the same
//! run, event by event and digest by digest, natively and in the browser. After every event an
//! observer checks the invariants.
//!
//! # Layout
//!
//! - [`Scenario`], [`Action`], [`presets`]: the settings of a run, its faults and operations, and examples.
//! - [`World`]: the event loop, the network, the disks and the nodes.
//! - [`observer`]: the invariants.
//! - [`fuzz`], [`shrink`]: generate random scenarios, and reduce those that fail.
//! - [`seeds`]: one scenario with many seeds, and a summary of the results.
//! - [`measure`]: what a failover, a spike or an absent node costs, over many seeds and for each value of a setting.
//! - `mutation`, with the feature `mutants`: injected bugs, and the invariant that must detect each.
//! - [`exercise`]: judges whether a run meets the [`Goal`] of its scenario.
//! - [`Lab`]: one run with its history, which you can rewind, edit and inspect.
//! - [`sets`]: the latest edits, merges and prunes of the replicated set.
//! - [`Snapshot`]: the state of a run at one moment, for display.
//!
//! [`quorate_traces`] describes a scenario's load, and [`quorate_lincheck`] checks the history of its clients.
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod exercise;
pub mod fuzz;
pub mod measure;
#[cfg(feature = "mutants")]
pub mod mutation;
pub mod observer;
pub mod presets;
pub mod seeds;
pub mod sets;
pub mod shrink;
// `watch` and `wire` serve only the pages, and change with them.
#[doc(hidden)]
pub mod watch;
#[doc(hidden)]
pub mod wire;
pub mod writes;

mod action_error;
mod change;
mod clients;
mod clock;
mod decisions;
mod delay;
mod digest;
mod disk;
mod environment;
mod fault_model;
mod fragment;
mod history;
mod lab;
mod machine;
mod mutant;
mod network;
mod node;
mod notice;
mod orders;
mod pause;
mod queue;
mod reports;
mod scenario;
mod sensor;
mod service;
mod situation;
mod snapshot;
mod tally;
mod totals;
mod values;
mod view;
mod votes;
mod world;

pub use action_error::ActionError;
pub use clients::{Operations, Performed};
pub use decisions::{DecisionOutcome, ScalingDecision};
pub use fault_model::{Assumption, Breach, Loss, Verdict};
pub use fragment::{FragmentError, parse_seconds};
pub use history::{
    EventRow, FaultBand, History, HistoryCursor, LaneRole, LeaderTerm, Mark, MarkKind,
    MessageTrace, RoleSpan, Update,
};
pub use history::{FailedDecision, Sample};
pub use lab::{CHECKPOINT_BYTES, Comparison, Difference, Divergence, Lab, NextEvent, Progress};
pub use machine::{Operation, Reply};
pub use mutant::Mutant;
pub use notice::{Notice, NoticeKind, Recording};
pub use orders::{AbandonedOrder, Orders};
pub use scenario::action::{
    Action, DiskChange, LinkChange, Target, TimedAction, load_at, with_noise,
};
#[cfg(feature = "schema")]
pub use scenario::schema::scenario_schema;
pub use scenario::{
    Answers, Bound, ClockSpec, Condition, DiskSpec, FaultSpec, Goal, NetworkSpec, Opened,
    PruneSpec, RaftSpec, ReadSpec, Region, Scenario, ScenarioError, ServiceSpec, SetSpec,
    WorkloadSpec,
};
pub use situation::{Situation, Situations};
pub use snapshot::*;
pub use totals::{FleetSample, Totals};
pub use view::Focus;
pub use world::{Agreement, Outage, OutageCause, Scalings, World};
