//! Seeded platforms: how nodes start and share the load, and how their metrics reach the autoscaler.
//!
//! Times are in *ticks* of 15 seconds, and amounts of CPU in fully used nodes.

use quorate::Random;

use super::load::Dice;

/// The seconds of a tick, which is also the time between two decisions.
pub(crate) const TICK: u32 = 15;

/// The seeds of a platform's independent parts. A search changes one at a time.
pub(crate) type Genes = [u64; 10];

/// The metrics that a fleet reports, and what happens to the work that it cannot do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Metrics {
    CpuAndWorkWaits,
    CpuAndWorkIsLost,
    CpuAndBacklog,
    ServedAndBacklog,
}

/// What the host tells the autoscaler about the state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reports {
    StartTimes,
    States,
    AllReady,
}

/// Something that happens besides the load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trouble {
    None,
    /// Twice a day, all nodes are replaced, with a surplus of a quarter.
    RollingUpdates,
    /// Twice a day, up to 60% of the nodes fail. They are unready for a while, and then start again.
    FailedNodes,
    /// A node can use up to three times the CPU that it requests.
    CpuAboveRequest,
}

/// The way from a node's CPU to the autoscaler.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pipeline {
    pub(crate) scrape: u32,
    pub(crate) window: u32,
    pub(crate) delay: u32,
    /// The age at which a node has its first sample.
    pub(crate) first_sample: u32,
}

/// The CPU that a node burns from `before` its readiness until `after` it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Burn {
    pub(crate) cpu: f64,
    pub(crate) before: u32,
    pub(crate) after: u32,
}

#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Platform {
    pub(crate) pipeline: Pipeline,
    /// Whether the nodes are scraped at four different times.
    pub(crate) has_phases: bool,
    /// Whether a young node's mean covers only its age, and not the whole window.
    pub(crate) averages_over_age: bool,
    /// The share of the samples that get lost.
    pub(crate) missing: f64,
    pub(crate) burn: Burn,
    pub(crate) boot: u32,
    /// Whether a quarter of the nodes take 50% longer to boot.
    pub(crate) has_slow_nodes: bool,
    /// Whether the user has told the strategy the boot time.
    pub(crate) sets_start_up: bool,
    /// How far the busiest and the idlest nodes are from the mean.
    pub(crate) imbalance: f64,
    /// The time over which the load balancer raises a new node's share.
    pub(crate) slow_start: u32,
    pub(crate) metrics: Metrics,
    pub(crate) reports: Reports,
    pub(crate) has_sample_times: bool,
    pub(crate) trouble: Trouble,
}

impl Pipeline {
    pub(crate) const PERFECT: Self = Self::of(1, 1, 0, 0);
    pub(crate) const METRICS_SERVER: Self = Self::of(4, 1, 1, 2);

    pub(crate) const fn of(scrape: u32, window: u32, delay: u32, first_sample: u32) -> Self {
        Self {
            scrape,
            window,
            delay,
            first_sample,
        }
    }

    /// Draws metrics-server (30%), Prometheus (40%) or `CloudWatch` (30%).
    fn draw(dice: &mut Dice) -> Self {
        let (kind, first_sample) = (dice.whole(0, 9), dice.whole(1, 8));
        let scrape = [1, 2, 4][dice.0.index(3)];
        match kind {
            0..3 => Self::of(scrape, dice.whole(1, 2), dice.whole(0, 2), first_sample),
            3..7 => {
                let window = [4, 8, 20][dice.0.index(3)].max(4 * scrape);
                Self::of(scrape, window, dice.whole(0, 2), first_sample)
            }
            7..9 => Self::of(4, 4, dice.whole(4, 12), first_sample),
            _ => Self::of(20, 20, dice.whole(8, 20), first_sample),
        }
    }
}

impl Platform {
    /// Instant and exact metrics of equal nodes, which boot in two minutes.
    pub(crate) const PERFECT: Self = Self {
        pipeline: Pipeline::PERFECT,
        has_phases: false,
        averages_over_age: true,
        missing: 0.0,
        burn: Burn {
            cpu: 0.0,
            before: 0,
            after: 0,
        },
        boot: 8,
        has_slow_nodes: false,
        sets_start_up: true,
        imbalance: 0.0,
        slow_start: 0,
        metrics: Metrics::ServedAndBacklog,
        reports: Reports::States,
        has_sample_times: false,
        trouble: Trouble::None,
    };

    pub(crate) fn genes(seed: u64) -> Genes {
        let mut random = Random::new(!seed);
        std::array::from_fn(|_| random.next_u64())
    }

    pub(crate) fn draw(genes: Genes) -> Self {
        let [
            pipeline,
            phases,
            young,
            missing,
            burn,
            boot,
            balance,
            metrics,
            reports,
            times,
        ] = &mut genes.map(|gene| Dice(Random::new(gene)));
        Self {
            pipeline: Pipeline::draw(pipeline),
            has_phases: phases.0.chance(500),
            averages_over_age: young.0.chance(500),
            missing: missing.between(-0.05, 0.05).max(0.0),
            burn: Burn {
                cpu: [0.0, 0.3, 1.0][burn.0.index(3)],
                before: burn.whole(0, 4),
                after: burn.whole(0, 12),
            },
            boot: boot.whole(1, 20),
            has_slow_nodes: boot.0.chance(500),
            sets_start_up: boot.0.chance(500),
            imbalance: balance.between(-0.15, 0.3).max(0.0),
            slow_start: balance.whole(0, 24).saturating_sub(12),
            metrics: [
                Metrics::CpuAndWorkWaits,
                Metrics::CpuAndWorkIsLost,
                Metrics::CpuAndBacklog,
                Metrics::ServedAndBacklog,
            ][metrics.0.index(4)],
            reports: [Reports::StartTimes, Reports::States, Reports::AllReady][reports.0.index(3)],
            has_sample_times: times.0.chance(500),
            trouble: Trouble::None,
        }
    }

    /// Returns the most CPU that a node can use.
    pub(crate) fn ceiling(&self) -> f64 {
        match self.trouble {
            Trouble::CpuAboveRequest => 1.5 + f64::from(self.boot % 4) / 2.0,
            _ => 1.0,
        }
    }
}
