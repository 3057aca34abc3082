//! Calls that an application makes rarely, in the middle of a run.

use quorate::Micros;
use quorate::crdt::PruneOptions;
use quorate::crdt::sync::{Origin, SyncError, SyncedDoc};
use quorate_testing::op;

use super::super::oracle::{Call, Property, Verdict};
use super::super::peers::{Steps, Wire};
use super::{SERVER, World};

/// The origin of presence that the application delivers itself.
const GUESTS: Origin = Origin(9);

/// A document that the server once had under the same name.
pub(super) fn deleted_document() -> SyncedDoc {
    let mut deleted = SyncedDoc::new(u64::MAX);
    deleted.set(0, "deleted", "true");
    deleted
}

impl World {
    pub(super) fn rare_call(&mut self, process: usize) -> Verdict {
        match self.random.below(6) {
            0 if self.setting.prunes => {
                let options = PruneOptions {
                    max_tombstones: self.random.index(20),
                    stability_threshold: Micros::from_millis(self.random.below(2_000)),
                    ..PruneOptions::default()
                };
                let (now, session, oracle) = self.call(process);
                op!(session.doc, prune_with(now, &options));
                session.observe(oracle, Call::Other)
            }
            1 => self.session(process).reset_history(),
            2 => self.host_guest(process),
            3 if process == SERVER => self.offer_deleted_document(),
            _ => self.compare_by_hand(process),
        }
    }

    /// Announces a participant from outside, and withdraws all such participants.
    fn host_guest(&mut self, process: usize) -> Verdict {
        let guest = format!("\"guest {}\"", self.time.0);
        let list = format!("[[{guest},1,true]]");
        let has_owner = self.random.chance(500);
        let doc = &mut self.session(process).doc;
        let sees = |doc: &SyncedDoc| doc.participants().any(|(id, _)| id == guest);
        if has_owner {
            op!(doc, apply_owned_presence(list.as_bytes(), "1 99,", GUESTS))
        } else {
            op!(doc, apply_presence(list.as_bytes(), GUESTS))
        }
        .expect("a list");
        let has_arrived = sees(doc);
        op!(doc, forget_presence(GUESTS));
        Property::Liveness.require(has_arrived && !sees(doc), || {
            format!("{guest} did not come and go at {process}")
        })
    }

    fn offer_deleted_document(&mut self) -> Verdict {
        let mut copy = deleted_document();
        let (_, server, oracle) = self.call(SERVER);
        let wire = Wire::to_server(&mut copy, &mut server.doc);
        let outcome = wire.run(&mut copy, &mut server.doc).map(drop);
        server.doc.disconnect(wire.right);
        Property::Erasure.require(
            matches!(outcome, Err(SyncError::Deleted | SyncError::StorageFailed)),
            || format!("a copy of a deleted document gets {outcome:?}"),
        )?;
        server.observe(oracle, Call::Other)
    }

    /// Gives a tab the whole document of another process, and reconciles if that shows a reused ID.
    fn compare_by_hand(&mut self, process: usize) -> Verdict {
        let other = &self.processes[self.random.index(self.processes.len())];
        let Some(other) = other.as_ref().filter(|_| process != SERVER) else {
            return Ok(());
        };
        let everything = other.session.doc.full_update();
        let (now, session, oracle) = self.call(process);
        let Err(error) = session.doc.apply(now, &everything, Origin::REMOTE) else {
            return session.observe(oracle, Call::Other);
        };
        session.observe(oracle, Call::Other)?;
        let outcome = op!(session.doc, reconcile(now, &everything, Origin::REMOTE));
        Property::Liveness.require(
            error.is_reused_id() && oracle.reuses_ids && outcome.is_ok(),
            || {
                format!(
                    "{process} refuses a whole document ({error}), and reconciles with {outcome:?}"
                )
            },
        )?;
        session.observe(oracle, Call::Reconcile)
    }
}
