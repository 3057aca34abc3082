//! The queueing model of one node of the simulated service.
//!
//! Requests are counted in thousandths. A node serves them up to its capacity and queues the rest. CPU usage is the
//! share of the capacity that was used. It stops at 100% while the queue keeps growing, which is why an autoscaler must
//! not look at CPU alone.

use quorate_base::Micros;

use crate::scenario::ServiceSpec;
use crate::sensor::Sensor;

/// The state of one node's service. The default is an idle node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Service {
    queue_milli: u64,
    cpu_permille: u32,
    /// The time since the node started. `None` for a node that runs from the start of the run, which stands for one
    /// that has been running for long.
    age: Option<Micros>,
    cpu: Sensor,
    queue: Sensor,
}

/// What the monitoring system shows of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Usage {
    pub(crate) cpu_permille: u32,
    pub(crate) memory_permille: u32,
    pub(crate) queue: u64,
}

/// Memory of an idle node, in thousandths.
const IDLE_MEMORY: u64 = 300;
/// The memory that a backlog of ten seconds or more adds, in thousandths.
const BACKLOG_MEMORY: u64 = 600;

impl Service {
    /// Returns the service of a node that starts at `now`.
    pub(crate) fn started(now: Micros) -> Self {
        Self {
            age: (now > Micros::ZERO).then_some(Micros::ZERO),
            ..Self::default()
        }
    }

    /// Simulates one interval, in which `arrivals_milli` requests arrive and up to `capacity_milli` are served.
    pub(crate) fn serve(&mut self, arrivals_milli: u64, capacity_milli: u64) {
        let waiting = self.queue_milli.saturating_add(arrivals_milli);
        let served = waiting.min(capacity_milli);
        self.queue_milli = waiting - served;
        let permille = served.saturating_mul(1_000) / capacity_milli.max(1);
        self.cpu_permille = u32::try_from(permille).expect("no more is served than can be");
    }

    /// Records the metrics of the second that was just served.
    pub(crate) fn measure(&mut self, spec: &ServiceSpec) {
        let start_up = match self.age {
            Some(age) if age < spec.startup_cpu_time => spec.startup_cpu_permille,
            _ => 0,
        };
        self.age = self.age.map(|age| age + Micros::from_secs(1));
        let cpu = (self.cpu_permille + start_up).min(1_000);
        self.cpu.record(spec, cpu.into());
        self.queue.record(spec, self.queue());
    }

    /// Returns the metrics that have arrived, or `None` if the node is younger than their delay.
    pub(crate) fn usage(&self, spec: &ServiceSpec) -> Option<Usage> {
        let queue = self.queue.latest(spec);
        (self.age.is_none() || self.cpu.has_arrived(spec)).then(|| Usage {
            cpu_permille: u32::try_from(self.cpu.mean(spec)).expect("at most 1,000"),
            memory_permille: memory_permille(queue, spec.capacity_per_node),
            queue,
        })
    }

    /// Returns the CPU usage of the work in the last interval, in thousandths.
    pub(crate) fn cpu_permille(&self) -> u32 {
        self.cpu_permille
    }

    /// Returns the number of queued requests, rounded down.
    pub(crate) fn queue(&self) -> u64 {
        self.queue_milli / 1_000
    }

    /// Returns the memory usage in thousandths, for a node with the given capacity.
    pub(crate) fn memory_permille(&self, capacity_per_second: u32) -> u32 {
        memory_permille(self.queue(), capacity_per_second)
    }
}

fn memory_permille(queue: u64, capacity_per_second: u32) -> u32 {
    let ten_seconds = u64::from(capacity_per_second.max(1)) * 10;
    let backlog = queue.saturating_mul(BACKLOG_MEMORY) / ten_seconds;
    u32::try_from(IDLE_MEMORY + backlog.min(BACKLOG_MEMORY)).expect("at most 900")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_saturates_while_the_queue_tells_the_demand() {
        let mut service = Service::default();
        service.serve(50_000, 100_000);
        assert_eq!((service.cpu_permille(), service.queue()), (500, 0));
        service.serve(250_000, 100_000);
        assert_eq!((service.cpu_permille(), service.queue()), (1_000, 150));
        assert_eq!(service.memory_permille(100), 390);
        service.serve(0, 100_000);
        service.serve(0, 100_000);
        assert_eq!((service.cpu_permille(), service.queue()), (500, 0));
    }
}
