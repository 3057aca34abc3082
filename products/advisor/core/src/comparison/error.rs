//! Why policies cannot be compared, or a tick not be explained.

use quorate_autoscale::PolicyError;

use super::super::ModelError;

/// The most policies of one comparison.
pub(super) const MAX_POLICIES: usize = 16;
/// The most buckets of a series.
pub(super) const MAX_POINTS: usize = 4_096;
/// The most moments of a kind.
pub(super) const MAX_KEPT: usize = 1_024;
/// The longest name of a policy, in bytes.
pub(super) const MAX_NAME: usize = 128;

/// The reason why policies cannot be compared, or a decision cannot be explained.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ComparisonError {
    /// The number of policies is not between 1 and 16.
    #[error("a comparison needs 1 to {MAX_POLICIES} policies, not {0}")]
    Policies(usize),
    /// A policy's name is empty or longer than 128 bytes.
    #[error("{}", wrong_name(.0))]
    Name(String),
    /// Two policies have this name.
    #[error("two policies are named {0:?}")]
    NameTwice(String),
    /// The number of buckets per series is not between 1 and 4,096.
    #[error("points must be from 1 to {MAX_POINTS}, not {0}")]
    Points(usize),
    /// More than 1,024 moments of each kind were requested.
    #[error("kept must be at most {MAX_KEPT}, not {0}")]
    Kept(usize),
    /// The fleet model is invalid.
    #[error(transparent)]
    Model(#[from] ModelError),
    /// A policy is invalid when it is evaluated once per tick.
    #[error("{name}: {error}")]
    Policy {
        /// The policy's name.
        name: String,
        /// The reason why the policy is invalid.
        error: PolicyError,
    },
    /// The recording ends before the requested tick.
    #[error("there is no tick {tick}: the recording has {ticks} ticks, numbered from 0")]
    NoSuchTick {
        /// The requested tick, counted from zero.
        tick: u64,
        /// The number of ticks in the recording.
        ticks: u64,
    },
}

fn wrong_name(name: &str) -> String {
    match name.len() {
        0 => String::from("a policy needs a name"),
        length => format!("a policy name has {length} bytes; the limit is {MAX_NAME}"),
    }
}
