//! Groups in which a majority is healthy, and the other voters are not.

use quorate_base::{Micros, Random};

/// The election timeout of every pattern.
pub(super) const TIMEOUT: Micros = Micros::from_millis(150);

/// A group without a leader, with its links and disks. Node `i + 1` is at index `i`.
#[derive(Clone, Debug)]
pub(super) struct Pattern {
    pub(super) heartbeat_interval: Micros,
    pub(super) voters: Vec<Voter>,
}

#[derive(Clone, Debug)]
pub(super) struct Voter {
    /// The one-way delay to each voter in milliseconds, or `None` if that link is cut.
    pub(super) delays_ms: Vec<Option<u64>>,
    pub(super) write_ms: u64,
    pub(super) term: u64,
    /// The term of each entry.
    pub(super) log: Vec<u64>,
    pub(super) is_witness: bool,
    /// The mean time between two restarts, if the node keeps crashing.
    pub(super) restart_ms: Option<u64>,
}

impl Pattern {
    /// Returns a new group whose disks take 1 ms. `delay_ms` takes the IDs of a sender and a receiver.
    pub(super) fn new(size: u64, delay_ms: impl Fn(u64, u64) -> Option<u64>) -> Self {
        let voter = |from| Voter {
            delays_ms: (1..=size).map(|to| delay_ms(from, to)).collect(),
            write_ms: 1,
            term: 0,
            log: Vec::new(),
            is_witness: false,
            restart_ms: None,
        };
        Self {
            heartbeat_interval: Micros::from_millis(30),
            voters: (1..=size).map(voter).collect(),
        }
    }

    /// Draws a pattern of three to nine voters. The healthy ones can finish a vote within the shortest timeout.
    pub(super) fn generate(seed: u64) -> Self {
        let random = &mut Random::new(seed);
        let size = 3 + random.index(7);
        let mut pattern = Self::new(size as u64, |_, _| Some(0));
        pattern.heartbeat_interval = Micros::from_millis([15, 30, 50][random.index(3)]);
        let longest_ms = 1 + random.below(60);
        for one in 0..size {
            pattern.voters[one].write_ms = 1 + random.below((140 - 2 * longest_ms) / 2 - 2);
            for other in 0..one {
                let delay = longest_ms - random.below(longest_ms.div_ceil(2));
                pattern.link(one, other, Some(delay));
            }
        }
        if random.chance(500) {
            pattern.draw_logs(random);
        }
        let mut order: Vec<usize> = (0..size).collect();
        order.sort_by_cached_key(|_| random.next_u64());
        let (faulty, healthy) = order.split_at(1 + random.index((size - 1) / 2));
        for &at in faulty {
            for _ in 0..=random.below(2) {
                pattern.add_fault(at, random);
            }
        }
        // A witness cannot lead, so the best log of the healthy majority must be on a full voter.
        let best = healthy
            .iter()
            .max_by_key(|at| pattern.voters[**at].log.len());
        let (best, has_witnesses) = (*best.unwrap(), random.chance(250));
        for at in (0..size).filter(|at| *at != best && has_witnesses) {
            pattern.voters[at].is_witness = random.chance(300);
        }
        pattern
    }

    fn link(&mut self, one: usize, other: usize, delay_ms: Option<u64>) {
        self.voters[one].delays_ms[other] = delay_ms;
        self.voters[other].delays_ms[one] = delay_ms;
    }

    /// Gives each voter a part of one history, and some of them a higher term.
    fn draw_logs(&mut self, random: &mut Random) {
        let history = [1, 1, 2, 2];
        for voter in &mut self.voters {
            voter.log = history[..=random.index(history.len())].to_vec();
            voter.term = 2 + random.below(3) * random.below(2);
        }
    }

    fn add_fault(&mut self, at: usize, random: &mut Random) {
        let others = (0..self.voters.len()).filter(|other| *other != at);
        let slow_ms = 50 + random.below(100);
        match random.below(8) {
            0 => others.for_each(|other| self.link(at, other, None)),
            1 => others.for_each(|other| self.voters[other].delays_ms[at] = None),
            2 => others.for_each(|other| self.voters[at].delays_ms[other] = None),
            3 => others.for_each(|other| self.link(at, other, Some(slow_ms))),
            4 => {
                for other in others {
                    match random.below(4) {
                        0 => self.voters[at].delays_ms[other] = None,
                        1 => self.voters[other].delays_ms[at] = None,
                        2 => self.link(at, other, Some(20 + random.below(130))),
                        _ => {}
                    }
                }
            }
            5 => self.voters[at].write_ms = 50 + random.below(450),
            6 => self.voters[at].restart_ms = Some(150 + random.below(600)),
            // The best log makes this node the rival to which all others yield.
            _ => {
                for voter in &mut self.voters {
                    voter.term = voter.term.max(2);
                }
                self.voters[at].log = vec![1, 1, 2, 2, 2];
                self.voters[at].write_ms = 50 + random.below(450);
            }
        }
    }
}
