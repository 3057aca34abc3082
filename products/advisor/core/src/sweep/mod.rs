//! Parameter sweeps: tries combinations of a policy's settings and finds the Pareto front.
//!
//! Tuning one setting against one number hides two problems. First, a setting that reduces under-provisioned time but
//! costs more or flips more is a trade-off. Every point therefore keeps all three objectives, and the result is the
//! Pareto front. Second, settings overfit the recording on which they were chosen. You can therefore split the
//! recording: the front is chosen on the first part, and only the chosen points are replayed on the second.
//!
//! Settings are named by JSON pointers (RFC 6901) into the policy's JSON form, such as `/strategy/cover` or
//! `/guards/bounds/max_nodes`. The order of the points, and the points that a random search draws, depend only on the
//! settings and the seed.

mod assemble;
mod data;
mod error;
mod front;
mod run;
mod search;

pub use data::{Axes, Point, RefusedPoint, SplitFacts, Sweep};
pub use error::SweepError;
pub use front::pareto_front;
pub use quorate_json::sweep::{Setting, SettingError, Values};
pub use run::{Sweeping, sweep};
pub use search::{Refusals, Search, Split, SweepOptions};

pub(super) use data::plain;

/// The most values of one setting.
const MAX_VALUES: u64 = 10_000;
