//! The dashboard, the laboratory and Measure: three pages that run a simulated cluster of the Quorate kernel.
//!
//! One WebAssembly module serves all. It only draws: the simulation runs in a worker, and is in [`quorate_engine`].
//!
//! - `dashboard` is the first screen of `index.html`.
//! - `lab` is the laboratory, `lab.html`.
//! - `measure` compares many runs, in `measure.html`.
//! - [`shared`] has what they share. The workbench uses it too.

#![allow(
    unreachable_pub,
    reason = "`#[component]` generates public types beside private functions"
)]

#[cfg(all(test, target_family = "wasm"))]
#[macro_use(test)]
extern crate quorate_testing;

mod dashboard;
mod lab;
mod measure;
pub mod shared;

use quorate_engine::lab::{notice, partition, protocol, story, tombstone};
use quorate_engine::shared::{failure, format, speed, subject, tab};
use shared::connection::Connection;

/// Starts the page that loaded this module, once its engine is ready.
pub fn start() {
    failure::install_hook(failure::show);
    // Leptos cannot run tasks before a page is mounted.
    js_sys::futures::spawn_local(async {
        // If the engine failed to start, the page's script has shown the reason.
        let Some(engine) = Connection::open().await else {
            return;
        };
        match dashboard::root() {
            Some(root) => dashboard::start(&engine, &root),
            None if measure::is_this_page() => measure::start(&engine),
            None => lab::start(&engine),
        }
    });
}
