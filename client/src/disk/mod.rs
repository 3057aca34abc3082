//! Stores a document in a directory, in the format of `npm/src/documents/sync/directory-log.js`.

mod directory;
mod files;
#[cfg_attr(not(unix), path = "no_lock.rs")]
mod lock;
mod store;

pub(crate) use store::Store;
