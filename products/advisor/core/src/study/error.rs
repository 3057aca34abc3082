//! The errors of a study.

use quorate_autoscale::BoundsError;
use quorate_traces::RefinementError;

use crate::ModelError;
use crate::comparison::ComparisonError;

/// The reason why a study or a tuning cannot start.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum StudyError {
    /// The trace cannot be cut into the requested ticks.
    #[error(transparent)]
    Ticks(#[from] RefinementError),
    /// The fleet model is invalid.
    #[error(transparent)]
    Model(#[from] ModelError),
    /// The fleet's minimum is above its maximum.
    #[error(transparent)]
    Bounds(#[from] BoundsError),
    /// A policy cannot be replayed.
    #[error(transparent)]
    Comparison(#[from] ComparisonError),
    /// The capacity of a replica is zero, or so small that the peak needs more than 10,000.
    #[error(
        "at {capacity} requests per second for each replica, the peak of {peak} needs more than \
         10,000 replicas; check the capacity and the unit of the recording"
    )]
    Capacity {
        /// The capacity of a replica, in requests per second.
        capacity: String,
        /// The peak of the recording, in requests per second.
        peak: String,
    },
    /// The recording is in cores, and the CPU request of a replica is unknown.
    #[error(
        "the recording is CPU usage, but the CPU request of a replica is unknown; add the Deployment or StatefulSet \
         to the manifest, with a request for the pod or for every container (an HPA needs that too), or give the \
         CPU request"
    )]
    NoCpuRequest,
    /// The recording could be requests or CPU usage.
    #[error("the recording does not say whether it measures requests or CPU usage; give its unit")]
    NoUnit,
    /// The CPU request, the CPU limit and the service level contradict each other.
    #[error("{0}")]
    Cpu(&'static str),
    /// The request duration is zero.
    #[error("the request duration must be longer than zero")]
    NoDuration,
    /// A mapping names a metric that no policy reads.
    #[error("no policy reads a metric named `{name}`; {}", list("the policies read", "they read only CPU and the load", .known))]
    UnknownMetric {
        /// The name in the mapping.
        name: String,
        /// The metrics that can be mapped.
        known: Vec<String>,
    },
    /// A mapping names a column that the recording lacks.
    #[error("the recording has no column named `{name}`; {}", list("besides the load, it has", "it has only the load", .known))]
    UnknownColumn {
        /// The name in the mapping.
        name: String,
        /// The columns besides the time and the load.
        known: Vec<String>,
    },
    /// A column cannot be read.
    #[error("cannot read the column `{name}`: {reason}")]
    Column {
        /// The name of the column.
        name: String,
        /// The reader's message.
        reason: String,
    },
    /// No policy has a score, or the one that is to be advised has none. The text says what is missing.
    #[error("{0}")]
    NoScore(String),
}

fn list(some: &str, none: &str, names: &[String]) -> String {
    if names.is_empty() {
        return none.to_owned();
    }
    format!("{some} {}", names.join(", "))
}
