//! Syncs a document with the server, as `npm/src/documents/sync/websocket.js` does.

mod attempt;
mod connection;
mod endpoint;
mod handshake;
mod loan;
mod session;
mod state;
#[cfg(feature = "tls")]
mod tls;
mod token;
mod wire;

pub use connection::Connection;
pub use state::{ConnectionState, Status};
pub use token::Token;
