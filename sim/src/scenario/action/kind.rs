//! The name of each kind of action.

use super::Action;

impl<N> Action<N> {
    /// Returns the kind of the action, as its field `do` has it in JSON.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash",
            Self::Kill { .. } => "kill",
            Self::Restart { .. } => "restart",
            Self::RestartEmpty { .. } => "restart_empty",
            Self::Pause { .. } => "pause",
            Self::Resume { .. } => "resume",
            Self::Isolate { .. } => "isolate",
            Self::Partition { .. } => "partition",
            Self::Cut { .. } => "cut",
            Self::CutOneWay { .. } => "cut_one_way",
            Self::Mend { .. } => "mend",
            Self::Lossy { .. } => "lossy",
            Self::Link(_) => "link",
            Self::Heal => "heal",
            Self::Disk(_) => "disk",
            Self::MendDisk { .. } => "mend_disk",
            Self::LoseDisk { .. } => "lose_disk",
            Self::Drift { .. } => "drift",
            Self::Jump { .. } => "jump",
            Self::Campaign { .. } => "campaign",
            Self::Transfer { .. } => "transfer",
            Self::Put { .. } => "put",
            Self::Get { .. } => "get",
            Self::Add { .. } => "add",
            Self::Remove { .. } => "remove",
            Self::Prune { .. } => "prune",
            Self::PruneAll => "prune_all",
            Self::Write { .. } => "write",
            Self::SetLoad { .. } => "set_load",
            Self::Spike { .. } => "spike",
            Self::ElectionTimeout { .. } => "election_timeout",
            Self::DelaySync { .. } => "delay_sync",
            Self::Answer { .. } => "answer",
            Self::EndAnswers { .. } => "end_answers",
        }
    }
}
