//! A member is reported as slow only when it needs a newer snapshot before it has caught up with the last.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId};
use quorate_host::{Output, Status, Warning};
use quorate_raft::Role;

use super::{Checked, Watch, require};

#[derive(Default)]
pub(super) struct Transfers {
    /// The index and the time of the last snapshot for each member that has not caught up.
    open: BTreeMap<NodeId, (u64, Micros)>,
    /// The warning precedes its snapshot.
    reported: Option<NodeId>,
}

impl Transfers {
    pub(super) fn output(&mut self, now: Micros, output: &Output) -> Checked {
        match output {
            Output::Warning(Warning::SlowMember(member)) => self.reported = Some(*member),
            Output::SendSnapshot { index, message, .. } => {
                let earlier = self.open.insert(message.to, (*index, now));
                let is_repeat = earlier.is_some_and(|(earlier, _)| earlier < *index);
                require!(
                    self.reported
                        .take()
                        .is_none_or(|it| it == message.to && is_repeat),
                    "calls a member slow that is not"
                );
            }
            _ => {}
        }
        Ok(())
    }
}

impl Watch {
    pub(super) fn end_transfers(&mut self, now: Micros, status: &Status) {
        let mut open = std::mem::take(&mut self.transfers.open);
        open.retain(|member, (_, sent_at)| {
            let heard = self.newest_link(*member).and_then(|link| link.heard);
            let has_caught_up = heard.is_some_and(|it| it.applied >= status.snapshot_index);
            *sent_at == now || (status.role == Role::Leader && !has_caught_up)
        });
        self.transfers.open = open;
    }
}
