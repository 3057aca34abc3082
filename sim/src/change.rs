//! The changes to a replica that a node reports to the watcher of a run.

use std::any::Any;
use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};

use quorate_base::{Micros, NodeId};
use quorate_replica::{Effects, Replica};

use crate::scenario::PruneSpec;
use crate::sets::label;
use crate::values::set_path;

/// The part of a [`SetWatcher`](crate::watch::SetWatcher) that nodes and checkpoints use.
pub(crate) trait Listener: Any + Debug + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Called after a replica has written, merged or pruned.
    fn on_change(&mut self, change: &Change<'_>);
    /// Returns a copy for a checkpoint.
    fn boxed_clone(&self) -> Box<dyn Listener>;
    /// Estimates the bytes that a copy takes.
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
    /// The effects that the step returned.
    pub effects: &'a Effects,
    /// The bytes of its tombstones before the step.
    pub tombstones_before: usize,
    /// The pruning settings.
    pub settings: &'a PruneSpec,
    /// Whether the replica was told to prune everything, regardless of the settings.
    pub is_forced: bool,
    /// If the replica took a message: the node that sent it, and when.
    pub sender: Option<(NodeId, Micros)>,
}

impl Change<'_> {
    /// Returns a short description of what the replica merged into the set, such as `+milk` or `full state`, or `None`
    /// if it learned nothing about the set.
    pub fn merged(&self) -> Option<String> {
        let has_new_events = self.effects.merged.iter().any(|merge| merge.new_events > 0);
        if !has_new_events {
            return None;
        }
        let mut changes = self.effects.persist.iter().flat_map(|write| &write.changes);
        changes.find_map(|change| match change {
            quorate_replica::Change::Delta(delta) => label::of_set_delta(delta),
            quorate_replica::Change::Full(_)
            | quorate_replica::Change::Partial(_)
            | quorate_replica::Change::Readmitted { .. } => Some("full state".into()),
            _ => None,
        })
    }

    /// Returns the element that this change added to or removed from the replicated set, or `None` if it was not a
    /// local write to the set.
    pub fn element(&self) -> Option<String> {
        let path = &self.effects.event.as_ref()?.path;
        if !path.is_under(&set_path()) {
            return None;
        }
        let name = path.last()?;
        Some(String::from_utf8_lossy(&name).into_owned())
    }
}
