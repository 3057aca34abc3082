//! Counting a problem that clients can cause, without letting them flood the log.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// A problem that persists is logged this often.
const REPEAT: Duration = Duration::from_secs(60);

/// The number of times that a problem has occurred, and when it was last logged.
#[derive(Default)]
pub(super) struct Occurrences(Mutex<(u64, Option<Instant>)>);

impl Occurrences {
    /// Counts one, and returns whether to log it.
    pub(super) fn add(&self) -> bool {
        let (count, logged_at) = &mut *self.lock();
        *count += 1;
        let is_due = logged_at.is_none_or(|at| at.elapsed() >= REPEAT);
        if is_due {
            *logged_at = Some(Instant::now());
        }
        is_due
    }

    pub(super) fn count(&self) -> u64 {
        self.lock().0
    }

    fn lock(&self) -> MutexGuard<'_, (u64, Option<Instant>)> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn every_occurrence_is_counted_and_one_is_logged_each_minute() {
        let (problem, mut logged) = (Occurrences::default(), Vec::new());
        for milliseconds in [0, 59_999, 1, 1] {
            tokio::time::advance(Duration::from_millis(milliseconds)).await;
            logged.push(problem.add());
        }
        assert_eq!(logged, [true, false, true, false]);
        assert_eq!(problem.count(), 4);
    }
}
