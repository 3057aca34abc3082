//! The oracle for barriers: a node that has reached some members shows what that many had on their disks before.

use quorate_crdt::VersionVector;
use quorate_tag_store::Barrier;
use quorate_testing::op;

use super::version;
use super::world::World;

/// The last barrier of a process.
pub(super) struct Begun {
    barrier: Barrier,
    /// By node: what its disk had when the barrier began. It is empty if that disk was replaced since.
    pub(super) stored: Vec<VersionVector>,
}

impl World {
    pub(super) fn begin_barrier(&mut self, at: usize) {
        let stored = self.nodes.iter().map(|it| it.on_disk.clone()).collect();
        let node = &mut self.nodes[at];
        let before = version(&node.store).clone();
        let is_accepted = !node.reader.is_read_only && node.store.status().is_ready;
        let result = op!(node.store, barrier(node.clock + self.elapsed));
        assert_eq!(result.is_ok(), is_accepted, "{result:?}");
        assert_eq!(
            version(&node.store).excess_over(&before),
            u64::from(is_accepted)
        );
        node.barrier = result.ok().map(|barrier| Begun { barrier, stored });
        self.note_write(at, &before);
    }

    /// Returns the number of members that the node's barrier has reached.
    pub(super) fn check_barrier(&mut self, at: usize) -> usize {
        let node = &mut self.nodes[at];
        let Some(Begun { barrier, stored }) = &mut node.barrier else {
            return 0;
        };
        let reached = barrier.reached(&node.store);
        let shown = stored.iter().filter(|it| version(&node.store).covers(it));
        assert!(
            reached <= shown.count(),
            "a barrier has passed without a write that was stored before it"
        );
        reached
    }

    /// Without faults, every barrier reaches all members.
    pub(super) fn pass_barriers(&mut self) {
        let count = self.nodes.len();
        self.pass_barrier_after_lost_reports();
        (0..count).for_each(|at| self.begin_barrier(at));
        self.until("a barrier does not pass", |world| {
            (0..count).all(|at| world.check_barrier(at) == count)
        });
    }

    /// A report repeats a changed counter only for some rounds. Node 0 misses all of those, within the timeout.
    fn pass_barrier_after_lost_reports(&mut self) {
        let count = self.nodes.len();
        (0..20).for_each(|_| self.advance());
        self.cuts.extend((1..count).map(|from| (from, 0)));
        (0..5).for_each(|_| self.write(1));
        (0..40).for_each(|_| self.advance());
        self.cuts.clear();
        // Only this node begins one, because a peer's own marker would put that counter into its next report.
        self.begin_barrier(0);
        self.until("a barrier does not pass", |world| {
            world.check_barrier(0) == count
        });
    }
}
