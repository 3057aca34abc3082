//! The Quorate kernel and simulator for JavaScript.
//!
//! Bindings that hand structs back and forth tend to leak: of memory, because every object must
//! be freed, and of meaning, because a wrong argument becomes a crash deep inside. So only what
//! has state is a class here ([`OrSet`], [`GCounter`], [`Simulation`]); everything else is plain
//! data that can be cloned into a worker; and every argument is parsed at the door into what the
//! kernel takes, or refused with a [`QuorateError`] that says what was wrong.
//!
//! # Layout
//!
//! - `crdt`: sets and counters, and what they tell each other.
//! - `autoscale`: policies that decide how large a fleet should be, and recorded load against them.
//! - `manifests`: such policies as files of other systems.
//! - `raft`: a member of a group that agrees on a log.
//! - `simulation`: a whole simulated cluster.
//! - `argument`, `json`, `tree`, `policy`, `trace`, `clock`: what comes in; `plain`: values that go out.
//! - `*.js`, `*.d.ts` beside this file: the entries of the package, and the types of the data.
//!
//! Each feature is a WebAssembly module of its own in one package: a page that wants a set should not
//! download a simulator, which is eight times as large.

mod argument;
#[cfg(any(feature = "autoscale", feature = "crdt"))]
mod clock;
mod error;
#[cfg(any(feature = "autoscale", feature = "manifests", feature = "simulation"))]
mod json;
#[cfg(any(
    feature = "autoscale",
    feature = "manifests",
    feature = "raft",
    feature = "simulation"
))]
mod plain;
#[cfg(any(feature = "autoscale", feature = "manifests"))]
mod policy;
#[cfg(any(feature = "autoscale", feature = "simulation"))]
mod trace;
#[cfg(any(feature = "autoscale", feature = "manifests"))]
mod tree;

#[cfg(feature = "autoscale")]
mod autoscale;
#[cfg(feature = "crdt")]
mod crdt;
#[cfg(feature = "manifests")]
mod manifests;
#[cfg(feature = "raft")]
mod raft;
#[cfg(feature = "simulation")]
mod simulation;

use wasm_bindgen::prelude::wasm_bindgen;

#[cfg(feature = "autoscale")]
pub use autoscale::{Autoscaler, replay};
#[cfg(feature = "crdt")]
pub use crdt::{DocState, GCounter, OrSet};
pub use error::{Code, QuorateError};
#[cfg(feature = "manifests")]
pub use manifests::{read_manifest, write_manifest};
#[cfg(feature = "raft")]
pub use raft::{NodeKernel, Raft, Sessions};
#[cfg(feature = "simulation")]
pub use simulation::Simulation;

/// Smaller and faster than the default allocator. An edit makes a few dozen small allocations.
#[cfg(all(feature = "crdt", target_family = "wasm"))]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// What runs when the module is loaded.
#[wasm_bindgen(start)]
fn start() {
    // A panic is a mistake of ours. The module is not usable afterwards, so at least say why.
    console_error_panic_hook::set_once();
}
