//! Stores a Quorate document in a directory and syncs it with the document server, on Tokio.
//!
//! ```no_run
//! # async fn run() -> Result<(), Box<dyn std::error::Error>> {
//! let doc = quorate_client::Document::open("data/todos").await?;
//! let connection = doc.connect("ws://127.0.0.1:8080/todos", "a token of the server")?;
//! doc.edit(|edit| edit.list("todos").push("milk"))?;
//! doc.saved().await?; // The edit is on this disk, even if you are offline.
//! connection.saved().await?; // It is on the server's disk.
//! doc.close().await?;
//! # Ok(())
//! # }
//! ```
//!
//! Start with [`Document`]. For `wss:` URLs, enable the feature `tls`. The guide is `docs/guides/rust-client.md`.
//!
//! A [`SyncedDoc`](sync::SyncedDoc) decides what to send and to write. This crate moves its bytes.

#![forbid(unsafe_code)]
#![warn(clippy::missing_errors_doc)]

mod backoff;
mod disk;
mod document;
mod error;
mod net;
mod shared;
mod system;
#[cfg(test)]
mod tests;

#[doc(no_inline)]
pub use quorate_base::Micros;
#[doc(no_inline)]
pub use quorate_doc::{doc, sync};

pub use document::{Document, Events};
pub use error::{Error, ErrorKind};
pub use net::{Connection, ConnectionState, Status, Token};
