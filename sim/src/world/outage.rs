//! Describes an outage: how long the cluster has made no progress, and the likely cause.

use std::fmt;

use quorate_base::{Micros, NodeId};

/// An ongoing period in which the cluster has made no progress that a client could observe.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// The time since which there has been no leader, or no commit despite client requests.
    pub since: Micros,
    /// The duration of the outage so far.
    pub lasted: Micros,
    /// Whether the cluster has a leader despite the outage.
    pub is_led: bool,
    /// How many clients wait for an answer.
    pub waiting: usize,
    /// The likely cause of the outage.
    pub cause: Option<OutageCause>,
}

/// The likely reason why a cluster makes no progress.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OutageCause {
    /// The run was over before a leader could be elected.
    ShortRun {
        /// The minimum time without a leader before a node starts an election.
        election_timeout: Micros,
    },
    /// Too few voters ran and reached each other.
    NoMajority {
        /// How many voters there are.
        voters: usize,
        /// The voters that are not running or are paused.
        down: Vec<NodeId>,
        /// For how many seconds of the outage there was a majority.
        together_s: u32,
    },
    /// An election takes longer than the election timeout allows.
    SlowElections {
        /// The shortest and the longest round trip to a majority.
        round_trip: (Micros, Micros),
        /// The shortest and the longest sync of a disk. An election waits for two.
        sync: (Micros, Micros),
        /// The minimum election timeout. Even after failed attempts, an election must finish within eight times this.
        election_timeout: Micros,
    },
    /// Most messages are lost.
    Loss {
        /// The share of messages lost on the best links to a majority, in thousandths.
        permille: u32,
    },
    /// Messages queue for longer than an election may take.
    Congestion {
        /// The time that messages wait in the queue.
        waiting: Micros,
        /// The bandwidth of a link.
        bytes_per_second: u64,
    },
    /// Writes queue for longer than an election may take.
    BusyDisks {
        /// The time that writes wait in the queue.
        waiting: Micros,
    },
}

impl OutageCause {
    /// Returns the machine-readable name of the cause.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::ShortRun { .. } => "short_run",
            Self::NoMajority { .. } => "no_majority",
            Self::SlowElections { .. } => "slow_elections",
            Self::Loss { .. } => "loss",
            Self::Congestion { .. } => "congestion",
            Self::BusyDisks { .. } => "busy_disks",
        }
    }
}

/// Formats a duration: `400 ms`, `12.5 s`.
struct Span(Micros);

/// Durations of at least this length are shown in seconds.
const SECONDS_THRESHOLD: Micros = Micros::from_secs(3);

/// Formats the shortest and the longest duration as a range: `400 to 600 ms`.
struct Range((Micros, Micros));

impl fmt::Display for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self((shortest, longest)) = *self;
        let to = Span(longest);
        match shortest.0 / 1_000 {
            0 => write!(f, "up to {to}"),
            _ if longest >= SECONDS_THRESHOLD => write!(f, "{} to {to}", Span(shortest)),
            millis => write!(f, "{millis} to {to}"),
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(time) = *self;
        let micros = time.0;
        if time >= SECONDS_THRESHOLD {
            write!(f, "{}.{} s", micros / 1_000_000, micros / 100_000 % 10)
        } else if micros.is_multiple_of(1_000) {
            write!(f, "{} ms", micros / 1_000)
        } else {
            write!(f, "{}.{} ms", micros / 1_000, micros / 100 % 10)
        }
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lasted = Span(self.lasted);
        match (self.is_led, self.waiting) {
            (false, 0) => write!(f, "there was no leader for {lasted}")?,
            (false, _) => write!(
                f,
                "there was no leader and nothing was committed for {lasted}, while clients waited"
            )?,
            (true, _) => write!(
                f,
                "there was a leader, but nothing was committed for {lasted}, while clients waited"
            )?,
        }
        match &self.cause {
            Some(cause) => write!(f, ": {cause}"),
            None => Ok(()),
        }
    }
}

impl fmt::Display for OutageCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ShortRun { election_timeout } => write!(
                f,
                "the run is too short: the first election starts after 1 to 2 times `election_timeout` ({})",
                Span(*election_timeout)
            ),
            Self::NoMajority {
                voters,
                down,
                together_s,
            } => {
                let majority = voters / 2 + 1;
                write!(f, "a quorum ({majority} of {voters} voters) was ")?;
                match together_s {
                    0 => f.write_str("never running and connected")?,
                    seconds => write!(f, "running and connected for only {seconds} s")?,
                }
                if !down.is_empty() {
                    let down: Vec<String> = down.iter().map(ToString::to_string).collect();
                    write!(f, "; down at the end: {}", down.join(", "))?;
                }
                Ok(())
            }
            Self::SlowElections {
                round_trip,
                sync,
                election_timeout,
            } => fmt_slow_elections(f, *round_trip, *sync, *election_timeout),
            Self::Loss { permille } => {
                write!(f, "{permille} of 1000 messages are lost")
            }
            Self::Congestion {
                waiting,
                bytes_per_second,
            } => write!(
                f,
                "messages queue for {}, because a link carries {bytes_per_second} bytes per second",
                Span(*waiting)
            ),
            Self::BusyDisks { waiting } => {
                write!(f, "writes queue for {} on a busy disk", Span(*waiting))
            }
        }
    }
}

/// Explains slow elections by the network, the disks, or both. If neither alone is too slow, it names both.
fn fmt_slow_elections(
    f: &mut fmt::Formatter<'_>,
    round_trip: (Micros, Micros),
    sync: (Micros, Micros),
    election_timeout: Micros,
) -> fmt::Result {
    let (_, longest_round_trip) = round_trip;
    let (_, longest_sync) = sync;
    let is_network_slow = longest_round_trip >= election_timeout;
    // An election waits for two syncs.
    let is_disk_slow = longest_sync + longest_sync >= election_timeout;
    let is_neither_slow = !is_network_slow && !is_disk_slow;
    if is_network_slow || is_neither_slow {
        write!(f, "a round trip takes {}, ", Range(round_trip))?;
    }
    if is_disk_slow || is_neither_slow {
        let sync = Range(sync);
        write!(f, "a disk sync takes {sync} (an election needs two), ")?;
    }
    write!(f, "and `election_timeout` is {}", Span(election_timeout))
}
