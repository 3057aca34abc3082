//! A fixed-size history of recent decisions.
//!
//! [`History`] keeps the latest decisions in full, so you can explain them later, and counts all decisions.

use alloc::collections::VecDeque;

use super::Decision;

/// A ring buffer of the most recent decisions, oldest first.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::Micros;
/// use quorate::autoscale::history::History;
/// use quorate::autoscale::{Observation, Policy, State, decide};
///
/// let (policy, mut state) = (Policy::default(), State::new());
/// let mut history = History::new(2)?;
/// for seconds in [0, 15, 30] {
///     let now = Micros::from_secs(seconds);
///     history.record(decide(&policy, &mut state, &Observation::default(), now));
/// }
/// assert_eq!((history.len(), history.recorded()), (2, 3));
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(try_from = "UncheckedHistory"))]
pub struct History {
    /// The maximum length of `decisions`, from 1 to [`History::MAX_CAPACITY`].
    capacity: usize,
    /// The number of decisions ever recorded, which is at least the length of `decisions`.
    recorded: u64,
    /// The most recent decisions, oldest first.
    decisions: VecDeque<Decision>,
}

impl History {
    /// The maximum capacity, which holds eleven days of decisions at one every 15 seconds.
    pub const MAX_CAPACITY: usize = 65_536;

    /// Creates an empty history that keeps the latest `capacity` decisions.
    ///
    /// # Errors
    ///
    /// Fails if `capacity` is 0 or above [`History::MAX_CAPACITY`].
    pub const fn new(capacity: usize) -> Result<Self, HistoryError> {
        if capacity == 0 || capacity > Self::MAX_CAPACITY {
            return Err(HistoryError::Capacity { given: capacity });
        }
        Ok(Self {
            capacity,
            recorded: 0,
            decisions: VecDeque::new(),
        })
    }

    /// Appends `decision`, dropping the oldest decision if the history is full. Takes O(1) time.
    pub fn record(&mut self, decision: Decision) {
        if self.decisions.len() == self.capacity {
            self.decisions.pop_front();
        }
        self.decisions.push_back(decision);
        self.recorded = self.recorded.saturating_add(1);
    }

    /// Returns an iterator over the stored decisions, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Decision> + ExactSizeIterator {
        self.decisions.iter()
    }

    /// Returns the most recent decision, or `None` if the history is empty.
    pub fn latest(&self) -> Option<&Decision> {
        self.decisions.back()
    }

    /// Returns the number of stored decisions.
    pub fn len(&self) -> usize {
        self.decisions.len()
    }

    /// Returns `true` if the history holds no decisions.
    pub fn is_empty(&self) -> bool {
        self.decisions.is_empty()
    }

    /// Returns the maximum number of decisions that the history stores.
    pub const fn capacity(&self) -> usize {
        self.capacity
    }

    /// Returns the total number of decisions ever recorded, including dropped ones.
    pub const fn recorded(&self) -> u64 {
        self.recorded
    }
}

/// An invalid history capacity, or an inconsistent deserialized history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HistoryError {
    /// The capacity is 0 or above [`History::MAX_CAPACITY`].
    #[error(
        "the history size is {given}; it must be from 1 to {}",
        History::MAX_CAPACITY
    )]
    Capacity {
        /// The rejected capacity.
        given: usize,
    },
    /// A deserialized history holds more decisions than its capacity or its recorded total.
    #[error("the history holds {kept} decisions, more than its capacity or total allows")]
    Overfull {
        /// The number of decisions in the deserialized history.
        kept: usize,
    },
}

/// A deserialized history before validation.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
struct UncheckedHistory {
    capacity: usize,
    recorded: u64,
    decisions: VecDeque<Decision>,
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedHistory> for History {
    type Error = HistoryError;
    fn try_from(unchecked: UncheckedHistory) -> Result<Self, HistoryError> {
        let UncheckedHistory {
            capacity,
            recorded,
            decisions,
        } = unchecked;
        let kept = decisions.len();
        let is_within_total = u64::try_from(kept).is_ok_and(|kept| kept <= recorded);
        if kept > capacity || !is_within_total {
            return Err(HistoryError::Overfull { kept });
        }
        Ok(Self {
            recorded,
            decisions,
            ..Self::new(capacity)?
        })
    }
}
