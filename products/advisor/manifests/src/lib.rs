//! Converts policies to and from the configuration formats of cloud autoscalers.
//!
//! Import your current configuration as the baseline of a comparison, and export the policy that you chose. [`hpa`]
//! reads and writes the Kubernetes `HorizontalPodAutoscaler`. [`ec2`] and [`vmss`] write step policies for EC2 Auto
//! Scaling and rules for Azure's scale sets. [`read`] imports from Kubernetes, KEDA, Knative, Datadog, Nomad and AWS.
//!
//! The same setting means different things in different systems. Every setting without an equivalent produces a
//! [`Note`] with its path, so nothing is dropped silently.
#![warn(clippy::missing_errors_doc)]

pub mod ec2;
pub mod edit;
pub mod hpa;
pub mod mapping;
#[doc(hidden)]
pub mod unmeasured;
pub mod vmss;
#[doc(hidden)]
pub mod workload;

mod choose;
mod error;
mod excerpt;
mod guards;
mod import;
mod meaning;
mod note;
mod pod;
mod quantity;
mod sketch;
mod yaml;

pub use error::{CloudError, CloudFault};
pub use excerpt::{Excerpt, copied_from, excerpts, obstacle};
pub use import::{Found, is_manifest, names, read, read_policy, recognize};
pub use note::{Note, NoteKind};
pub use pod::Pod;
pub use quantity::{Quantity, QuantityError};
pub use yaml::{MAX_BYTES, Place, YamlFault};

/// A policy exported to another system's configuration format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exported {
    /// The exported document.
    pub text: String,
    /// The policy's settings that the document omits or only approximates.
    pub notes: Vec<Note>,
}
