//! Why a request fails, and why a node does not start.

use std::path::PathBuf;
use std::{fmt, io};

use quorate_host::machine::EncodingError;
use quorate_host::{OpenError, Refusal, RequestError, Stop, Uncertainty};

use crate::config::Secret;

/// The reason why a request did not succeed. Check [`Error::had_no_effect`] before you repeat a command.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The request had no effect and never will.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The request may have taken effect, or may do so later.
    #[error(transparent)]
    Unknown(#[from] Uncertainty),
    /// A read timed out while it waited for the state machine.
    #[error(
        "the read timed out behind a slow `apply`, read or snapshot: try again, or use another node"
    )]
    MachineBusy,
    /// The state did not meet the condition of [`Node::wait_for`](crate::Node::wait_for) in time.
    #[error("the state did not meet the condition in time: wait again, or raise the timeout")]
    ConditionNotMet,
    /// A backup could not be written.
    #[error("the backup failed ({0}): try again with a new directory")]
    Backup(String),
    /// The command cannot be encoded and decoded again, so it was not sent.
    #[error("the command cannot be encoded, so nothing was done: {0}")]
    InvalidCommand(EncodingError),
    /// The command was executed, but its reply cannot be decoded.
    #[error("the command was executed, so do not repeat it, but its reply cannot be decoded: {0}")]
    InvalidReply(EncodingError),
}

impl Error {
    /// Returns whether the request certainly had no effect, so that you can send it again to any node.
    ///
    /// Otherwise, repeat a command only through [`Node::call`](crate::Node::call), with its original session and
    /// sequence number.
    pub fn had_no_effect(&self) -> bool {
        !matches!(self, Self::Unknown(_) | Self::InvalidReply(_))
    }
}

impl From<RequestError> for Error {
    fn from(error: RequestError) -> Self {
        match error {
            RequestError::Refused(refusal) => refusal.into(),
            RequestError::Unknown(uncertainty) => uncertainty.into(),
        }
    }
}

/// The reason why a node did not start.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// The secret is too short.
    #[error(
        "the secret is too short: use at least {} random bytes",
        Secret::MIN_BYTES
    )]
    ShortSecret,
    /// Another node, in this process or another, is using the directory.
    #[error("{} is in use: stop the other node, or choose another directory", .0.display())]
    DirectoryInUse(PathBuf),
    /// The contents of the directory do not fit the call, or a setting is invalid.
    #[error("cannot start a node in {}: {reason}", directory.display())]
    Rejected {
        /// The directory of the node.
        directory: PathBuf,
        /// What is wrong.
        reason: OpenError,
    },
    /// The directory cannot be created or read.
    #[error("cannot use {} ({reason}): check the path and its permissions", directory.display())]
    Directory {
        /// The directory of the node.
        directory: PathBuf,
        /// The error of the operating system.
        reason: io::Error,
    },
    /// The node cannot listen on its address.
    #[error("cannot listen on {address} ({reason}): choose a free port on this machine")]
    Listen {
        /// The configured address.
        address: String,
        /// The error of the operating system.
        reason: io::Error,
    },
    /// A certificate or the key is invalid.
    #[error(
        "cannot set up TLS ({0}): pass a valid certificate chain for this node, its key and the authorities as PEM"
    )]
    Tls(String),
    /// The operating system did not supply a thread or random numbers.
    #[error("cannot start a thread or draw a random number ({0}): check the process limits")]
    System(io::Error),
    /// The node could not write its files or load its snapshot.
    #[error(transparent)]
    Stopped(Stop),
}

/// Shows the message, because this is what the operator sees when `main` returns the error.
impl fmt::Debug for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
