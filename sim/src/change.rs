//! The changes to a replica that a node reports to the watcher of a run.

use std::any::Any;
use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use quorate::crdt::{Effects, Replica};
use quorate::{Micros, NodeId};

use crate::scenario::PruneSpec;
use crate::values::set_path;

/// The part of a [`SetWatcher`](crate::watch::SetWatcher) that nodes and checkpoints use.
pub(crate) trait Listener: Any + Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    fn on_change(&mut self, change: &Change<'_>);
    fn boxed_clone(&self) -> Box<dyn Listener>;
    fn bytes(&self) -> usize;
}

impl Clone for Box<dyn Listener> {
    fn clone(&self) -> Self {
        (**self).boxed_clone()
    }
}

/// A notification to a simulation's `SetWatcher` that a replica of the replicated set has just written, merged or
/// pruned.
#[derive(Debug)]
#[non_exhaustive]
pub struct Change<'a> {
    /// The simulated time.
    pub now: Micros,
    /// The replica's node.
    pub node: NodeId,
    /// The replica after the step.
    pub replica: &'a Replica,
    /// What the kernel reported.
    pub effects: &'a Effects,
    /// The bytes of its tombstones before the step.
    pub journal_before: usize,
    /// The pruning settings.
    pub settings: &'a PruneSpec,
    /// Whether the replica was told to prune everything, regardless of the settings.
    pub is_forced: bool,
}

impl Change<'_> {
    /// Returns the element that this change added to or removed from the replicated set, or `None` if it was not a
    /// local write to the set.
    pub fn element(&self) -> Option<String> {
        let path = &self.effects.event.as_ref()?.path;
        let name = path.last().filter(|_| path.is_under(&set_path()))?;
        Some(String::from_utf8_lossy(&name).into_owned())
    }
}
