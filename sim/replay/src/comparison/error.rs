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

/// Why policies cannot be compared, or a tick not be explained.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ComparisonError {
    /// No policy, or more than 16.
    #[error("a comparison needs 1 to {MAX_POLICIES} policies, not {0}")]
    Policies(usize),
    /// A policy has no name, or one of more than 128 bytes.
    #[error("{}", wrong_name(.0))]
    Name(String),
    /// Two policies have this name.
    #[error("two policies are named {0:?}")]
    NameTwice(String),
    /// A series of no bucket, or of more than 4,096.
    #[error("points must be from 1 to {MAX_POINTS}, not {0}")]
    Points(usize),
    /// More moments of a kind are to be kept than 1,024.
    #[error("kept must be at most {MAX_KEPT}, not {0}")]
    Kept(usize),
    /// The model cannot be played.
    #[error(transparent)]
    Model(#[from] ModelError),
    /// A policy cannot be asked once per tick.
    #[error("{name}: {error}")]
    Policy {
        /// Its name.
        name: String,
        /// Why.
        error: PolicyError,
    },
    /// The recording ends before that tick.
    #[error("there is no tick {tick}: the recording has {ticks} ticks, numbered from 0")]
    NoSuchTick {
        /// The one that was asked for, counted from zero.
        tick: u64,
        /// How many there are.
        ticks: u64,
    },
}

fn wrong_name(name: &str) -> String {
    match name.len() {
        0 => String::from("a policy needs a name"),
        length => format!("a policy name has {length} bytes; the limit is {MAX_NAME}"),
    }
}
