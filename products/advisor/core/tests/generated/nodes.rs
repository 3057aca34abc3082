//! The nodes of a generated platform: their starts, their shares of the work, and their failures.
//!
//! Nodes that were ordered together and behave alike form a *group*, so a tick costs the same for any fleet size.

use super::gauge::Gauge;
use super::platform::Platform;

/// Nodes come in this many kinds, which differ in their share of the load, their scrape time and their boot time.
const KINDS: u32 = 4;
/// After this many ticks of service, no metric shows any more when a node has started.
const OLD: u32 = 64;

#[derive(Clone, Debug)]
pub(crate) struct Group {
    pub(crate) count: u32,
    pub(crate) kind: u32,
    pub(crate) ordered_at: u32,
    /// The first tick in which the nodes serve.
    pub(crate) ready_at: u32,
    /// The tick in which the nodes have failed, if they have.
    pub(crate) failed_at: Option<u32>,
    /// Whether a rolling update is going to replace the nodes.
    pub(crate) is_outdated: bool,
    /// The work that each node did in the last tick.
    pub(crate) work: f64,
    pub(crate) cpu: Gauge,
}

/// The groups, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Nodes {
    pub(crate) groups: Vec<Group>,
}

impl Group {
    pub(crate) const fn serves(&self, tick: u32) -> bool {
        self.ready_at <= tick && self.failed_at.is_none()
    }

    /// Returns the weight that the load balancer gives to each of the nodes.
    fn weight(&self, platform: &Platform, tick: u32) -> f64 {
        let own = 1.0 + platform.imbalance * [-1.0, 1.0, -0.33, 0.33][self.kind as usize];
        let warmth = f64::from(tick + 1 - self.ready_at) / f64::from(platform.slow_start + 1);
        own * warmth.min(1.0)
    }

    fn is_old(&self, tick: u32) -> bool {
        self.ready_at + OLD <= tick && self.failed_at.is_none() && !self.is_outdated
    }
}

impl Nodes {
    pub(crate) fn count(&self, is_counted: impl Fn(&Group) -> bool) -> u32 {
        let counted = self.groups.iter().filter(|group| is_counted(group));
        counted.map(|group| group.count).sum()
    }

    /// Orders `count` nodes at the start of `tick`.
    pub(crate) fn start(&mut self, count: u32, platform: &Platform, tick: u32) {
        let is_uniform =
            !platform.has_phases && !platform.has_slow_nodes && platform.imbalance == 0.0;
        let kinds = if is_uniform { 1 } else { KINDS };
        let existing = self.count(|_| true);
        for offset in 0..kinds.min(count) {
            let kind = (existing + offset) % kinds;
            let is_slow = platform.has_slow_nodes && kind == KINDS - 1;
            self.groups.push(Group {
                count: (count - offset).div_ceil(kinds),
                kind,
                ordered_at: tick,
                ready_at: tick + platform.boot + u32::from(is_slow) * platform.boot / 2,
                failed_at: None,
                is_outdated: false,
                work: 0.0,
                cpu: Gauge::default(),
            });
        }
    }

    /// Removes up to `count` of the matching nodes: the newest first, and of old ones the same share of each kind.
    pub(crate) fn remove(&mut self, mut count: u32, tick: u32, matches: impl Fn(&Group) -> bool) {
        let mut old = self.count(|group| matches(group) && group.is_old(tick));
        let matching = self.groups.iter_mut().rev().filter(|group| matches(group));
        let (old_groups, others): (Vec<_>, Vec<_>) = matching.partition(|it| it.is_old(tick));
        for group in others {
            let removed = count.min(group.count);
            group.count -= removed;
            count -= removed;
        }
        for group in old_groups {
            let share = u64::from(count) * u64::from(group.count) / u64::from(old);
            let removed = u32::try_from(share).unwrap().min(group.count);
            old -= group.count;
            group.count -= removed;
            count -= removed;
        }
        self.groups.retain(|group| group.count > 0);
    }

    /// Lets the share `permille` of the serving nodes fail.
    pub(crate) fn fail(&mut self, permille: u32, tick: u32) {
        let mut failed = Vec::new();
        for group in self.groups.iter_mut().filter(|group| group.serves(tick)) {
            let count = group.count * permille / 1_000;
            group.count -= count;
            failed.push(Group {
                count,
                failed_at: Some(tick),
                ..group.clone()
            });
        }
        failed.retain(|group| group.count > 0);
        self.groups.append(&mut failed);
    }

    /// Joins old groups of one kind.
    pub(crate) fn join_old(&mut self, tick: u32) {
        let mut firsts = [None; KINDS as usize];
        for index in 0..self.groups.len() {
            if self.groups[index].is_old(tick) {
                let first = *firsts[self.groups[index].kind as usize].get_or_insert(index);
                let count = std::mem::take(&mut self.groups[index].count);
                self.groups[first].count += count;
            }
        }
        self.groups.retain(|group| group.count > 0);
    }

    /// Divides `work` by weight, passes what a full node cannot do on to the others, and returns the work done.
    pub(crate) fn serve(&mut self, work: f64, platform: &Platform, tick: u32) -> f64 {
        let ceiling = platform.ceiling();
        for group in &mut self.groups {
            group.work = 0.0;
        }
        let mut left = work;
        loop {
            let has_room = |group: &Group| group.serves(tick) && group.work < ceiling;
            let weights = self.groups.iter().filter(|group| has_room(group));
            let total: f64 = weights
                .map(|group| f64::from(group.count) * group.weight(platform, tick))
                .sum();
            if total == 0.0 {
                return work - left;
            }
            let mut excess = 0.0;
            for group in self.groups.iter_mut().filter(|group| has_room(group)) {
                let offered = group.work + left * group.weight(platform, tick) / total;
                group.work = offered.min(ceiling);
                excess += (offered - group.work) * f64::from(group.count);
            }
            if excess == 0.0 {
                return work;
            }
            left = excess;
        }
    }
}
