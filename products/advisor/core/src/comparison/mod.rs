//! Compares several policies on one recorded load, and returns data for charts.
//!
//! A score says which policy was better, but not when. Keeping every tick takes gigabytes for a year of seconds, and
//! keeping every n-th tick loses the peaks. Each run is therefore aggregated into a fixed number of buckets that hold
//! the minimum and the maximum of each quantity, so a peak of one tick stays visible when three months are 700 pixels
//! wide. A bounded number of notable moments is also kept: the first and last scaling actions, the largest flips and
//! the worst shortages, with explanations on request.
//!
//! A [`Comparison`] is plain data with stable field names in JSON. [`explain`] returns one decision in full detail by
//! replaying the load up to that tick; the same inputs give the same decision.

mod contender;
mod data;
mod error;
mod explain;
mod figures;
mod moments;
mod recording;
mod run;
mod series;
mod timeline;

pub use contender::Contender;
pub use data::{Comparison, DemandSeries, OracleRow, PolicyRun, ScoreRow, Series, TraceFacts};
pub use error::ComparisonError;
pub use explain::{explain, explain_each};
pub use figures::Figures;
pub use moments::{Breach, Explanation, Moment, Moments};
pub use recording::Recording;
pub use run::{Comparing, ComparisonOptions, Progress, compare};
pub use timeline::{Supply, Timeline};
