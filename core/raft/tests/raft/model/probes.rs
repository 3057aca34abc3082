//! Inputs that are tried on a copy of the node. They show a wrong counter or flag at once, and not only when the
//! history happens to depend on it.

use quorate_base::NodeId;
use quorate_raft::Input;

use super::Model;

impl Model {
    /// Call it between steps.
    pub(super) fn probe(&self) {
        let (choice, has_changed) = (self.now.as_millis(), self.old.effects().role.is_some());
        if !has_changed && !choice.is_multiple_of(if self.lead.is_some() { 8 } else { 64 }) {
            return;
        }
        // The refusal of a command above the limit names the uncommitted bytes.
        let bytes = usize::try_from(self.config.max_uncommitted_bytes).unwrap() + 1;
        let payload = vec![0; bytes].into();
        let other = match choice / 64 % 4 {
            0 => Input::Quiesce,
            1 => Input::Campaign,
            2 => Input::ForgetLeader,
            _ => Input::TransferLeadership {
                to: NodeId(1 + choice % 7),
            },
        };
        for input in [Input::Propose { payload }, other] {
            let expected = self.refusal(&input).err();
            assert_eq!(self.old.clone().step(self.now, input).err(), expected);
        }
        self.probe_silence();
    }

    /// Only while a leader is quiesced does silence say nothing about its members.
    fn probe_silence(&self) {
        let Some(lead) = self.lead.as_ref().filter(|_| self.is_quiesced) else {
            return;
        };
        let mut later = self.old.clone();
        let now = self.now + self.config.election_timeout.times(10);
        assert!(later.step(now, Input::Tick).unwrap().send.is_empty());
        for (id, peer) in &lead.peers {
            assert_eq!(later.is_responsive(*id), peer.is_active, "{id}");
        }
    }
}
