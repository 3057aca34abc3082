//! Leaves out the CPU that nodes burn while they start, where the host reports when they started.
//!
//! That CPU looks like load, so each order would cause the next. But nodes share the real load about evenly. So the
//! *young* nodes count as no busier than the older ones.

use super::{Moment, ready_samples};
use crate::fixed::{per_mille, scaled};
use crate::{Fleet, Level, Micros};

/// The time for which a node is young. It is also the longest that a sample's window is assumed to be.
pub(crate) const SETTLE_TIME: Micros = Micros::from_secs(300);
/// The usage, per mille of that of the old nodes, above which young nodes are visibly busier.
const BUSIER: i64 = 1_100;
/// A cut of up to one in this many parts of the young nodes' CPU is taken for uneven load.
const UNEVEN_DIVISOR: i64 = 4;

/// What is known for the time when all nodes are young, as after a rolling update.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct WarmUp {
    /// The total CPU usage that counted before the young nodes came, or the highest since, in thousandths of a node.
    cpu_total: i64,
    /// The time for which all nodes have been young.
    young_for: Micros,
}

/// The CPU that does not count.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Cut {
    /// The young nodes, if they clearly burn CPU.
    pub(super) nodes: u32,
    /// The amount, in thousandths of a node.
    pub(super) cpu: i64,
}

/// Some nodes, and their total CPU usage.
#[derive(Clone, Copy, Debug, Default)]
struct Usage {
    nodes: u32,
    cpu: i64,
}

impl WarmUp {
    /// Lowers the CPU usage of `fleet` by what its young nodes burn.
    pub(super) fn limit(&mut self, moment: &Moment<'_>, fleet: &mut Fleet) -> Cut {
        let (mut young, mut old) = (Usage::default(), Usage::default());
        let mut has_young = false;
        for sample in ready_samples(moment.observation) {
            // A restarted container burns CPU like a new one, so the last change of state counts.
            let start = sample.state_since.or(sample.started_at);
            let is_young = start.is_some_and(|at| moment.now.since(at) < SETTLE_TIME);
            has_young |= is_young;
            let Some(cpu) = sample.cpu.fresh() else {
                continue;
            };
            let usage = if is_young { &mut young } else { &mut old };
            usage.nodes += sample.count;
            usage.cpu = (usage.cpu).saturating_add(cpu.saturating_mul(sample.count.into()));
        }
        let most = if old.nodes > 0 {
            self.young_for = Micros::ZERO;
            let even = scaled(old.cpu, young.nodes.into(), old.nodes.into());
            // The means of the old nodes may date from before the young ones took a share. So while those are visibly
            // busier, their share must not raise the total.
            if young.cpu > per_mille(even, BUSIER) {
                even.min(self.cpu_total.saturating_sub(old.cpu).max(0))
            } else {
                even
            }
        } else if young.nodes > 0 {
            self.young_for = (self.young_for + moment.elapsed).min(SETTLE_TIME);
            // Nodes that keep crashing under their load never get old. They must not be left without help for ever.
            match self.young_for {
                SETTLE_TIME => young.cpu,
                _ => self.cpu_total,
            }
        } else {
            return Cut::default();
        };
        let cut = young.cpu.saturating_sub(most).max(0);
        let total = old.cpu.saturating_add(young.cpu - cut);
        // The first samples of young nodes are missing or too low. They must not lower the limit for the later ones.
        self.cpu_total = if has_young {
            self.cpu_total.max(total)
        } else {
            total
        };
        if cut > 0 {
            let mean = total / i64::from(old.nodes + young.nodes);
            fleet.cpu_total = Level::map(fleet.cpu_total, |_| total);
            fleet.cpu = Level::map(fleet.cpu, |_| mean);
        }
        let is_burning = cut > young.cpu / UNEVEN_DIVISOR;
        Cut {
            nodes: if is_burning { young.nodes } else { 0 },
            cpu: cut,
        }
    }
}
