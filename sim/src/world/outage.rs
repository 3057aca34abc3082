//! An outage in words: for how long a cluster did nothing, and what kept it from that.

use std::fmt;

use quorate::{Micros, NodeId};

/// A time up to now in which the cluster did nothing that a client could notice.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// Since when there was no leader, or nothing was committed though clients asked.
    pub since: Micros,
    /// How long that is.
    pub lasted: Micros,
    /// Whether there is a leader nevertheless.
    pub is_led: bool,
    /// How many clients wait for an answer.
    pub waiting: usize,
    /// The likely reason.
    pub cause: Option<OutageCause>,
}

/// Why a cluster does nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OutageCause {
    /// The run was over before a leader could be elected.
    ShortRun {
        /// After so long without a leader a node stands for election, at the earliest.
        election_timeout: Micros,
    },
    /// Too few voters ran and reached each other.
    NoMajority {
        /// How many voters there are.
        voters: usize,
        /// Those that do not run, or stand still.
        down: Vec<NodeId>,
        /// For how many seconds of the outage there was a majority.
        together_s: u32,
    },
    /// An election takes longer than it may.
    SlowElections {
        /// The shortest and the longest round trip to a majority.
        round_trip: (Micros, Micros),
        /// The shortest and the longest sync of a disk. An election waits for two.
        sync: (Micros, Micros),
        /// Within this time or twice that, by chance, it must be over.
        election_timeout: Micros,
    },
    /// Most messages are lost.
    Loss {
        /// How many of a thousand, on the best links to a majority.
        permille: u32,
    },
    /// Messages queue for longer than an election may take.
    Congestion {
        /// How long.
        waiting: Micros,
        /// What a link carries.
        bytes_per_second: u64,
    },
    /// Writes queue for longer than an election may take.
    BusyDisks {
        /// How long.
        waiting: Micros,
    },
}

impl OutageCause {
    /// Its name, for programs.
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

/// A time for people: `400 ms`, `12.5 s`.
struct Span(Micros);

/// From here on times are told in seconds.
const SECONDS: Micros = Micros::from_secs(3);

/// The shortest and the longest time that something takes: `400 to 600 ms`.
struct Range((Micros, Micros));

impl fmt::Display for Range {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self((shortest, longest)) = *self;
        let to = Span(longest);
        match shortest.0 / 1_000 {
            0 => write!(f, "up to {to}"),
            _ if longest >= SECONDS => write!(f, "{} to {to}", Span(shortest)),
            millis => write!(f, "{millis} to {to}"),
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(time) = *self;
        let micros = time.0;
        if time >= SECONDS {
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
            } => fmt_slow(f, *round_trip, *sync, *election_timeout),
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

/// Names what takes long: the way, the disks, or only both together.
fn fmt_slow(
    f: &mut fmt::Formatter<'_>,
    round_trip: (Micros, Micros),
    sync: (Micros, Micros),
    election_timeout: Micros,
) -> fmt::Result {
    let is_far = round_trip.1 >= election_timeout;
    let is_slow = sync.1 + sync.1 >= election_timeout;
    if is_far || !is_slow {
        write!(f, "a round trip takes {}, ", Range(round_trip))?;
    }
    if is_slow || !is_far {
        let sync = Range(sync);
        write!(f, "a disk sync takes {sync} (an election needs two), ")?;
    }
    write!(f, "and `election_timeout` is {}", Span(election_timeout))
}
