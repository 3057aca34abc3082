//! Random scenarios, by the thousand: the search for a run in which something breaks.
//!
//! A random scenario with a bit of every fault is worse than it looks: faults hide each other (where
//! every second message is lost no lease is ever held), and after a while every run is alike. So
//! each seed draws which faults it has at all, and how much of them (*swarm testing*, Groce and others
//! 2012). What comes out is a plain [`Scenario`](crate::Scenario): a failure can be opened in the
//! lab, sent as a link and made smaller, like any other run.
//!
//! # Layout
//!
//! - [`swarm`], [`swarm_of`]: a seed becomes a scenario; [`Fault`] is what can be in it, and outside of
//!   the fault model [`OutsideFault`].
//! - [`long_swarm`]: a scenario with several scaling cycles. [`campaign_scenario`] mixes both kinds.
//! - [`run`], [`run_with`]: a scenario becomes an [`Outcome`]. [`explore`] also lists the rare situations that
//!   the run reached, and [`Coverage`] counts them for a campaign.
//! - [`Peace`]: the end of a run, in which all must come right again.
//! - [`Campaign`]: many outcomes become a few distinct [`Failure`]s.
//! - [`RunRecord`]: the stored result of one seed, from which campaigns are merged.

mod campaign;
mod coverage;
mod fault;
mod long;
mod outcome;
mod outside;
mod peace;
mod ranges;
mod record;
mod swarm;

pub use campaign::{Campaign, Failure, LossTally, News};
pub use coverage::{Coverage, Reached};
pub use fault::Fault;
pub use long::{campaign_scenario, long_swarm};
#[cfg(feature = "mutants")]
pub(crate) use outcome::words_of;
pub use outcome::{ExpectedLoss, Outcome, Signature, Violation, explore, run, run_with};
pub use outside::OutsideFault;
pub use peace::Peace;
pub use ranges::Ranges;
pub use record::RunRecord;
pub use swarm::{Model, swarm, swarm_of};
