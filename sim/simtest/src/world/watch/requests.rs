//! Each error of a request must be true.

use quorate_base::Micros;
use quorate_host::{Node, Refusal, Request, RequestError, RequestId, Uncertainty};

use super::{Checked, Watch, require};

pub(super) struct Asked {
    deadline: Micros,
    /// The size of its command, if it has one.
    bytes: Option<usize>,
    is_read: bool,
    /// Whether it changes the members or the leader. Only such a request fails at once without the leader.
    needs_leader: bool,
}

impl Asked {
    pub(super) fn new(request: &Request, deadline: Micros) -> Self {
        Self {
            deadline,
            bytes: match request {
                Request::Propose(command) | Request::Call { command, .. } => Some(command.len()),
                _ => None,
            },
            is_read: *request == Request::Read,
            needs_leader: matches!(
                request,
                Request::ChangeMembers(_) | Request::TransferLeadership(_)
            ),
        }
    }
}

impl Watch {
    pub(super) fn check_error(
        &mut self,
        now: Micros,
        node: &Node,
        id: RequestId,
        error: &RequestError,
    ) -> Checked {
        let Some(asked) = self.requests.remove(&id) else {
            return Ok(());
        };
        // Some nodes have such small limits that they refuse requests without any fault.
        self.waste += usize::from(*error != Refusal::QueueFull.into());
        let (is_late, own) = (asked.deadline <= now, node.raft().id());
        let is_true = match error {
            RequestError::Refused(refusal) => match *refusal {
                Refusal::TooLarge { bytes, limit } => {
                    (Some(bytes), limit) == (asked.bytes, self.options.max_command_bytes)
                }
                Refusal::NoLeader => is_late || asked.needs_leader,
                Refusal::NotLeader(leader) => asked.needs_leader && leader != own,
                Refusal::TimedOut { .. } => is_late,
                Refusal::DiskHangs => is_late && node.status().disk_stall > Micros::ZERO,
                Refusal::MissingFounders { ref missing } => {
                    is_late && !missing.is_empty() && !missing.contains(&own)
                }
                Refusal::UnsafeChange { ref silent } => {
                    !silent.is_empty() && !silent.contains(&own)
                }
                Refusal::NotLoaded => false,
                Refusal::Stopped => node.is_stopped() || !(asked.is_read || asked.needs_leader),
                _ => true,
            },
            // A read changes nothing, so its outcome is never unknown.
            RequestError::Unknown(_) if asked.is_read => false,
            RequestError::Unknown(Uncertainty::TimedOut { .. }) => is_late,
            RequestError::Unknown(Uncertainty::Stopped) => node.is_stopped(),
            RequestError::Unknown(_) => true,
        };
        require!(is_true, "fails a request with an untrue error: {error}");
        Ok(())
    }
}
