//! Fuzzing: generates and runs random scenarios to find invariant violations.
//!
//! Putting a little of every fault into each scenario works poorly. Faults mask each other (if every second message is
//! lost, no lease is ever held), and the runs all become alike. Each seed therefore selects which kinds of faults
//! occur, and how often (*swarm testing*, Groce and others 2012). The result is a plain [`Scenario`](crate::Scenario),
//! so you can open a failure in the lab, share it as a link and shrink it.
//!
//! # Layout
//!
//! - [`swarm`], [`swarm_of`]: generate the scenario of a seed, with faults inside or outside the fault model.
//! - [`long_swarm`]: a scenario with several scaling cycles. [`campaign_scenario`] mixes both kinds.
//! - [`run`]: runs a scenario and returns its [`Outcome`]. [`explore`] also lists the rare situations that
//!   the run reached, and [`Coverage`] counts them for a campaign.
//! - [`Campaign`]: groups many outcomes into distinct [`Failure`]s.
//! - [`RunRecord`]: the stored result of one seed, from which campaigns are merged.

mod campaign;
mod coverage;
mod fault;
mod long;
mod outcome;
mod outside;
mod ranges;
mod record;
mod recovery;
mod swarm;

pub use campaign::{Campaign, Discovery, Failure, LossTally};
pub use coverage::{Coverage, Reached};
pub use long::{campaign_scenario, long_swarm};
#[cfg(feature = "mutants")]
pub(crate) use outcome::panic_message;
#[cfg(feature = "checking")]
pub use outcome::run_with_specification;
pub use outcome::{ExpectedLoss, Outcome, Signature, Violation, explore, run};
pub use ranges::Ranges;
pub use record::RunRecord;
#[cfg(feature = "mutants")]
pub(crate) use recovery::RecoveryPhase;
pub use swarm::{Model, swarm, swarm_of};
