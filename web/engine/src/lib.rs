//! The engine of the pages: it runs the simulation in a worker and answers their requests.
//!
//! This crate does not depend on Leptos, so an edit to a page does not recompile it.
//!
//! - [`dashboard`], [`lab`] and [`measure`] each have the state and the messages of one page. They do not import each
//!   other.
//! - [`shared`] has what more than one of them needs. The workbench uses it too.
//! - [`worker`] starts one of the three in a web worker.

#[cfg(all(test, target_family = "wasm"))]
#[macro_use(test)]
extern crate quorate_testing;

pub mod dashboard;
pub mod lab;
pub mod measure;
pub mod shared;
pub mod worker;
