//! Who is measured: a whole group each, with its network, its disks and its state machines.

mod group;
#[cfg(feature = "peers")]
mod name;
#[cfg(feature = "peers")]
mod openraft;
#[cfg(feature = "peers")]
pub(crate) mod openraft_store;
mod quorate;
#[cfg(feature = "peers")]
mod raft_rs;
#[cfg(all(test, feature = "peers"))]
mod tests;
mod wire;

pub use group::Group;
#[cfg(feature = "peers")]
pub use name::Name;
pub use wire::Wire;

/// A group of so many nodes of this project, which has elected its first.
pub fn elected(nodes: u64) -> impl Group {
    quorate::Quorate::elected(nodes, Wire::Direct)
}
