//! The scaling tools in one crate: everything in [`quorate_advisor`], with [`quorate_traces`] as
//! `load` and [`quorate_manifests`] as `cloud`.

pub use quorate_advisor::*;
pub use quorate_manifests as cloud;
pub use quorate_traces as load;
