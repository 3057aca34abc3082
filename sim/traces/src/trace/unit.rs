//! The quantity that a recording measures.

/// The unit of a recorded load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadUnit {
    /// Requests, messages or other pieces of work.
    Requests,
    /// The CPU usage of all replicas, in cores.
    Cores,
    /// The CPU usage of all replicas, in thousandths of a core.
    Millicores,
    /// The average CPU usage of a replica, in cores.
    CoresPerReplica,
    /// The average CPU usage of a replica, in thousandths of a core.
    MillicoresPerReplica,
    /// The average CPU usage of a replica, where 100 is its request.
    Percent,
    /// The average CPU usage of a replica, where 1 is its request.
    Fraction,
}

impl LoadUnit {
    /// Every unit.
    pub const ALL: &[Self] = &[
        Self::Requests,
        Self::Cores,
        Self::Millicores,
        Self::CoresPerReplica,
        Self::MillicoresPerReplica,
        Self::Percent,
        Self::Fraction,
    ];

    /// Returns the name that the option `--unit` takes.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Requests => "requests",
            Self::Cores => "cores",
            Self::Millicores => "millicores",
            Self::CoresPerReplica => "cores-per-replica",
            Self::MillicoresPerReplica => "millicores-per-replica",
            Self::Percent => "percent",
            Self::Fraction => "fraction",
        }
    }

    /// Returns the unit with this [name](Self::name).
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|unit| unit.name() == name)
    }

    /// Returns the text that follows the total load of all replicas, such as `cores`.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Requests => "requests/s",
            Self::Cores | Self::CoresPerReplica => "cores",
            Self::Millicores | Self::MillicoresPerReplica => "millicores",
            Self::Percent => "% of a replica",
            Self::Fraction => "replicas",
        }
    }
}
