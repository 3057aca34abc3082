//! Tests of real nodes, with files and loopback connections. They wait for events, and never judge by elapsed time.
#![cfg(test)]
#![cfg(unix)]

mod backups;
mod chaos_slow;
mod database;
mod existing_data;
mod first_state;
mod machine;
mod members;
mod monitoring;
mod requests;
mod snapshots;
mod starting;
mod stored;
mod support;
#[cfg(feature = "tls")]
mod tls;
mod transport;
mod tutorial;
