//! The clock, randomness and blocking calls.

use std::time::UNIX_EPOCH;
use std::{future, panic};

use quorate_base::Micros;
use tokio::task::{JoinError, spawn_blocking};

pub(crate) fn now() -> Micros {
    let elapsed = UNIX_EPOCH.elapsed().unwrap_or_default();
    u64::try_from(elapsed.as_micros()).map_or(Micros::MAX, Micros)
}

pub(crate) fn random() -> u64 {
    getrandom::u64().expect("the operating system provides random numbers")
}

/// Returns a file name that ends in 12 random hexadecimal digits.
pub(crate) fn random_name(prefix: &str) -> String {
    format!("{prefix}{:012x}", random() >> 16)
}

/// Runs `work` on a thread that may block. It runs to its end even if the future is dropped.
pub(crate) async fn blocking<R: Send + 'static>(work: impl FnOnce() -> R + Send + 'static) -> R {
    match spawn_blocking(work)
        .await
        .map_err(JoinError::try_into_panic)
    {
        Ok(result) => result,
        Err(Ok(payload)) => panic::resume_unwind(payload),
        // The runtime is shutting down, and will drop this task.
        Err(Err(_)) => future::pending().await,
    }
}
