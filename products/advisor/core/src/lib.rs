//! Replays recorded load against autoscaling policies and scores the results.
//!
//! Every policy gets the same load and the same simulated fleet. Its [`Score`] has three main
//! measures: time with too few nodes, node-hours, and flips (quick reversals of direction). An
//! oracle that knows the load in advance gives the best possible score for comparison.
//!
//! ```
//! use quorate::autoscale::{Guards, Policy, Strategy};
//! use quorate_advisor::{Model, PolicyScaler, replay};
//!
//! let recording = "period,count\n2026-01-01 00:00:00,60\n2026-01-01 00:01:00,600\n";
//! let trace = quorate_recordings::parse("two minutes", recording)?;
//! let policy = Policy::new(Strategy::of_kind("hpa").unwrap(), Guards::default())?;
//! let mut scaler = PolicyScaler::new(&policy, trace.step())?;
//! let counts = trace.rows().iter().map(|row| row.count_milli);
//! let score = replay(Model::default(), trace.peak_milli(), trace.step(), counts, &mut scaler)?;
//! assert_eq!(score.duration, quorate::Micros::from_secs(120));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Layout
//!
//! - [`quorate_traces`]: how much work arrives: traces from CSV files and from Prometheus, and synthetic curves.
//! - [`Model`], [`Scaler`], [`replay()`], [`Score`]: one recording against one scaler.
//! - [`comparison`], [`sweep`], [`report`]: policy comparisons, parameter sweeps, and their charts.
//! - [`study`]: an operator's own autoscaler on their recording, and advice on its settings.
//! - [`quorate_manifests`]: policies as the manifests of Kubernetes, EC2 and Azure, and back.
//!
//! # The model
//!
//! The load of each tick is a count of requests. The capacity of one node is the largest count in the recording,
//! divided by [`Model::peak_nodes`]. In each tick,
//!
//! 1. nodes that were ordered [`Model::start_up`] ago become ready,
//! 2. the fleet is compared with the demand: the fewest nodes that hold this tick's arrivals
//!    within [`Model::slo_utilization`],
//! 3. the ready nodes do as much as they can, the rest waits for the next tick,
//! 4. the [`Scaler`] sees the [`Tick`] and answers with a size; a [`PolicyScaler`] sees it through [`Model::sensors`],
//! 5. missing nodes are ordered; surplus ones are cancelled, newest orders first, and then
//!    taken away at once.
//!
//! Ticks follow each other without gaps, in the order of the rows. Everything is an integer, so
//! that a score is the same on every platform, and the memory that a replay needs does not
//! depend on its length.
#![warn(clippy::missing_errors_doc)]

pub mod comparison;
pub mod report;
pub mod study;
pub mod sweep;

mod feed;
mod fleet;
mod model;
mod number;
mod oracle;
mod pipeline;
mod policy_scaler;
mod reading;
mod run;
mod scaler;
mod score;
mod sensors;
mod tally;

pub use model::{Model, ModelError, Timing};
pub use policy_scaler::PolicyScaler;
pub use quorate_manifests::mapping::{MappingError, MetricMapping, Source, decimal, thousandths};
#[doc(inline)]
pub use quorate_manifests::unmeasured::{MEASURED, reads_metric, unmeasured};
pub use run::{Replay, replay};
pub use scaler::{Scaler, Tick};
pub use score::{Elasticity, Score, Share};
pub use sensors::Sensors;
