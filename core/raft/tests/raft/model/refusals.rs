//! The inputs that a node must reject, with their errors. No message of a correct peer is invalid in itself.

use quorate_base::NodeId;
use quorate_raft::{
    Body, EntryKind, Forwarding, Input, MembershipChange, Message, Role, Standing, StepError,
};

use super::Model;

type Refusal = Result<(), StepError>;

impl Model {
    pub(super) fn refusal(&self, input: &Input) -> Refusal {
        let leads = self.role == Role::Leader;
        match input {
            Input::Receive(message) if leads => self.refuse_message(message),
            Input::Propose { payload } => self.refuse_commands(payload.len()),
            Input::ProposeBatch { payloads } => {
                require(!payloads.is_empty(), StepError::BatchSize { proposals: 0 })?;
                self.refuse_commands(payloads.iter().map(|it| it.len()).sum())
            }
            Input::ProposeMembership { change } if leads => {
                self.refuse_proposal()?;
                self.refuse_change(&change.encode())
            }
            Input::ProposeMembership { .. } => self.refuse_proposal(),
            Input::TransferLeadership { to } if leads => self.refuse_transfer(*to),
            Input::Read { .. } | Input::TransferLeadership { .. } => {
                require(self.leader.is_some(), StepError::NoLeader)
            }
            Input::Campaign if !leads => {
                require(self.is_electable(), StepError::NotElectable)?;
                self.refuse_during_lease()
            }
            Input::ForgetLeader if !leads && self.leader.is_some() => self.refuse_during_lease(),
            Input::Quiesce if leads => require(self.is_idle(), StepError::NotIdle),
            Input::Quiesce => Err(self.not_leader()),
            &Input::SnapshotTaken { index } => {
                let (oldest, applied_index) =
                    (self.old.snapshot().position.index, self.applied_index);
                let error = StepError::SnapshotOutOfRange {
                    index,
                    oldest,
                    applied_index,
                };
                require(oldest <= index && index <= applied_index, error)
            }
            &Input::Compact { index } => {
                let snapshot_index = self.old.snapshot().position.index;
                let error = StepError::CompactsBeyondSnapshot {
                    index,
                    snapshot_index,
                };
                require(index <= snapshot_index, error)
            }
            &(Input::SnapshotSent { to: peer, .. } | Input::Unreachable { peer }) if leads => {
                let is_follower = peer != self.config.id && self.lead().peers.contains_key(&peer);
                require(is_follower, StepError::UnknownPeer { peer })
            }
            _ => Ok(()),
        }
    }

    pub(super) fn refuse_change(&self, payload: &[u8]) -> Refusal {
        let (pending_index, applied_index) = (self.lead().pending_index, self.applied_index);
        let error = StepError::MembershipPending {
            pending_index,
            applied_index,
        };
        require(pending_index <= applied_index, error)?;
        let change = MembershipChange::decode(payload).unwrap();
        let changed = self.membership_at(applied_index).changed(&change);
        changed.map(drop).map_err(StepError::Membership)
    }

    pub(super) fn not_leader(&self) -> StepError {
        let error = |leader| StepError::NotLeader { leader };
        self.leader.map_or(StepError::NoLeader, error)
    }

    fn refuse_message(&self, message: &Message) -> Refusal {
        let from = message.from;
        match &message.body {
            Body::Propose { kind, payload } => {
                self.refuse_commands(payload.len())?;
                if *kind == EntryKind::Membership {
                    self.refuse_change(payload)?;
                }
                Ok(())
            }
            Body::TransferLeadership { to } => self.refuse_transfer(*to),
            Body::AppendAccepted { .. }
            | Body::AppendRejected { .. }
            | Body::HeartbeatReply { .. } => {
                let is_known = message.term != self.term || self.lead().peers.contains_key(&from);
                require(is_known, StepError::UnknownSender { from })
            }
            _ => Ok(()),
        }
    }

    fn refuse_proposal(&self) -> Refusal {
        let Some(lead) = &self.lead else {
            let forwards = self.leader.is_some() && self.config.forwarding == Forwarding::ToLeader;
            return require(forwards, self.not_leader());
        };
        let stays = !self.is_leaving() && lead.peers.contains_key(&self.config.id);
        require(stays, StepError::Removed)
    }

    fn refuse_commands(&self, bytes: usize) -> Refusal {
        self.refuse_proposal()?;
        let Some(lead) = &self.lead else {
            return Ok(());
        };
        let uncommitted_bytes = lead.uncommitted_bytes + self.requests.deferred_bytes();
        let max_uncommitted_bytes = self.config.max_uncommitted_bytes;
        let fits = uncommitted_bytes + bytes as u64 <= max_uncommitted_bytes;
        let error = StepError::TooMuchUncommitted {
            uncommitted_bytes,
            max_uncommitted_bytes,
        };
        require(fits || uncommitted_bytes == 0, error)
    }

    fn refuse_transfer(&self, to: NodeId) -> Refusal {
        let can_lead = self.counted().standing(to) == Standing::Voter;
        require(can_lead, StepError::NotTransferable { to })
    }

    fn refuse_during_lease(&self) -> Refusal {
        let until = Some(self.elections.silent_until).filter(|until| self.now < *until);
        until.map_or(Ok(()), |until| Err(StepError::LeaseHeld { until }))
    }

    fn is_idle(&self) -> bool {
        let (lead, last_index) = (self.lead(), self.last_index());
        self.applied_index == last_index
            && lead.peers.values().all(|it| it.match_index == last_index)
            && lead.transfer.is_none()
            && !self.requests.is_confirming()
            && !self.newest().is_joint()
    }
}

fn require(holds: bool, error: StepError) -> Refusal {
    if holds { Ok(()) } else { Err(error) }
}
