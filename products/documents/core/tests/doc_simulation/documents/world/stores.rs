//! The stores of the processes: loading, writing and acknowledging.

use quorate::crdt::sync::{Origin, StoreId, StoreLayout};
use quorate_testing::op;

use super::super::erasure;
use super::super::oracle::{Call, Property, Verdict};
use super::{SERVER, World, device};

/// A store as one process has attached it.
pub(super) struct Attachment {
    store: usize,
    id: StoreId,
    pub(super) is_loaded: bool,
}

impl World {
    /// The stores of a process. The tabs of device 2 have none, so they cannot make up for what the server loses.
    pub(super) fn stores_of(&self, process: usize) -> Vec<usize> {
        let first = Some(device(process)).filter(|&device| device != 2);
        let second =
            (self.setting.has_second_stores && process < 2).then_some(self.skews.len() + process);
        first.into_iter().chain(second).collect()
    }

    pub(super) fn attach_stores(&mut self, process: usize) {
        for store in self.stores_of(process) {
            let layout = self.stores[store].layout;
            let id = op!(self.session(process).doc, attach_store(layout));
            self.process(process).stores.push(Attachment {
                store,
                id,
                is_loaded: false,
            });
        }
    }

    /// Lets the next process continue the logs of one that ends with everything stored.
    pub(super) fn close_logs(&mut self, index: usize) {
        let Some(process) = &self.processes[index] else {
            return;
        };
        for attachment in &process.stores {
            let store = &mut self.stores[attachment.store];
            store.is_closed = store.layout == StoreLayout::Log
                && attachment.is_loaded
                && process.session.doc.is_stored();
        }
    }

    /// Detaches the stores of a process, and attaches them again.
    pub(super) fn attach_again(&mut self, process: usize) {
        self.abort_writes(process);
        for attachment in std::mem::take(&mut self.process(process).stores) {
            op!(self.session(process).doc, detach_store(attachment.id));
        }
        self.attach_stores(process);
    }

    /// Loads one of the stores that a process has not loaded yet.
    pub(super) fn load_stores(&mut self, index: usize) -> Verdict {
        let (now, process) = (
            self.now(index),
            self.processes[index].as_mut().expect("it runs"),
        );
        let mut waiting: Vec<&mut Attachment> = process
            .stores
            .iter_mut()
            .filter(|it| !it.is_loaded)
            .collect();
        if waiting.is_empty() {
            return Ok(());
        }
        let attachment = waiting.swap_remove(self.random.index(waiting.len()));
        let (store, id, doc) = (attachment.store, attachment.id, &mut process.session.doc);
        attachment.is_loaded = true;
        self.oracle
            .reached
            .extend((store >= self.skews.len()).then_some("second store"));
        if self.stores[store].unwritten.is_some() {
            self.oracle.reached.insert("restart after a failed fsync");
        }
        let mut loaded = None;
        if let Some(damaged) = self.stores[store].damaged_log(&mut self.random) {
            self.oracle.reached.insert("flipped bit");
            self.stores[store].is_closed = false;
            // When damage is reported, the operator puts the backup in place.
            let intact = doc.load_log(now, id, &damaged, Origin::NONE).ok();
            loaded = intact.map(|intact| self.stores[store].log.truncate(intact));
        }
        let loaded = loaded.map_or_else(|| self.stores[store].load(doc, id, now), Ok);
        process.session.observe(&mut self.oracle, Call::Other)?;
        if let Err(error) = loaded {
            // The session wrote under an ID of which the store has other events. The application starts again.
            Property::Durability.require(error.is_reused_id() && self.oracle.reuses_ids, || {
                format!("{index} cannot load: {error}")
            })?;
            self.crash(index);
            return Ok(());
        }
        let revision = process.session.doc.stored_revision(id);
        self.oracle
            .acknowledge(&process.session.witness, revision, store);
        self.check_store(store)
    }

    pub(super) fn begin_writes(&mut self, index: usize) {
        let process = self.processes[index].as_mut().expect("it runs");
        for attachment in &process.stores {
            let store = &mut self.stores[attachment.store];
            if store.takes_write() {
                let write = op!(process.session.doc, next_write(attachment.id));
                let is_grown = write
                    .as_ref()
                    .is_some_and(|write| write.replaces && store.log.len() > 200 << 10);
                self.oracle
                    .reached
                    .extend(is_grown.then_some("grown log replaced"));
                store.in_flight.extend(write.map(|write| (index, write)));
            }
        }
    }

    pub(super) fn finish_writes(&mut self, process: usize) -> Verdict {
        for store in self.stores_of(process) {
            if self.random.chance(800) {
                self.finish_write(store)?;
            }
        }
        Ok(())
    }

    /// Returns whether a write was in flight.
    pub(super) fn finish_write(&mut self, store: usize) -> Verdict<bool> {
        let Some((owner, write)) = self.stores[store].in_flight.pop_front() else {
            return Ok(false);
        };
        let is_durable = self.stores[store].write(&write, &mut self.random);
        self.oracle
            .reached
            .extend((!is_durable).then_some("failed write"));
        let process = self.process(owner);
        let id = process
            .stores
            .iter()
            .find(|it| it.store == store)
            .expect("it wrote")
            .id;
        op!(process.session.doc, finish_write(id, is_durable));
        let revision = process.session.doc.stored_revision(id);
        self.acknowledge(owner, revision, store)?;
        Ok(true)
    }

    /// Checks that a store has a revision of a process, at the moment when the process is told so.
    pub(super) fn acknowledge(&mut self, process: usize, revision: u64, store: usize) -> Verdict {
        let witness = &self.processes[process]
            .as_ref()
            .expect("it runs")
            .session
            .witness;
        if self.oracle.acknowledge(witness, revision, store) {
            self.check_store(store)?;
        }
        Ok(())
    }

    pub(super) fn abort_writes(&mut self, process: usize) {
        for store in self.stores_of(process) {
            if self.stores[store].abort(process, &mut self.random) {
                self.oracle.reached.insert("torn write");
            }
        }
    }

    /// The user clears the site's data, which aborts all transactions.
    pub(super) fn erase(&mut self, erased: usize) -> Verdict {
        debug_assert_ne!(erased, SERVER);
        self.oracle.reached.insert("erased database");
        let was_full = std::mem::replace(&mut self.stores[erased].is_full, true);
        while self.finish_write(erased)? {}
        self.stores[erased].is_full = was_full;
        self.stores[erased].records.clear();
        self.oracle.forget_store(erased);
        for process in self.processes.iter_mut().flatten() {
            for attachment in process.stores.iter().filter(|it| it.store == erased) {
                op!(process.session.doc, invalidate_store(attachment.id));
            }
        }
        Ok(())
    }

    /// Erases marked data at the server and in a tab, while writes are in flight and fail.
    pub(super) fn check_erasure(&mut self) -> Verdict {
        let [written, deleted] = erasure::marked_updates(&mut self.random);
        for process in [SERVER, 1] {
            let now = self.now(process);
            self.session(process)
                .doc
                .apply(now, &written, Origin::REMOTE)
                .expect("an update");
            self.store_and_search(process, true)?;
            self.session(process)
                .doc
                .apply(now, &deleted, Origin::REMOTE)
                .expect("an update");
            if self.random.chance(500) {
                self.begin_writes(process);
            }
            erasure::erase(&mut self.session(process).doc, now)?;
            self.store_and_search(process, false)?;
        }
        erasure::check_new_client(&mut self.session(SERVER).doc)
    }

    /// Searches the stores of a process at the moment when it is told that everything is stored.
    fn store_and_search(&mut self, index: usize, has_mark: bool) -> Verdict {
        for _ in 0..1_000 {
            if self.session(index).doc.is_stored() {
                let mut stores = self.stores_of(index).into_iter();
                return stores.try_for_each(|store| {
                    erasure::check_stored(&self.stores[store].updates(), has_mark)
                });
            }
            self.begin_writes(index);
            let process = self.processes[index].as_mut().expect("it runs");
            for attachment in &process.stores {
                let store = &mut self.stores[attachment.store];
                if let Some((_, write)) = store.in_flight.pop_front() {
                    store.is_full = self.random.chance(100);
                    let is_durable = store.write(&write, &mut self.random);
                    op!(process.session.doc, finish_write(attachment.id, is_durable));
                }
            }
        }
        Property::Liveness.require(false, || "the writes never end".into())
    }

    pub(super) fn check_store(&mut self, store: usize) -> Verdict {
        let doc = self.stores[store].contents()?;
        self.oracle.check_store(doc.doc(), store).map(drop)
    }
}
