//! The dashboard's engine, driven by the same requests as the page sends.

#[cfg(target_family = "wasm")]
#[macro_use(test)]
extern crate quorate_testing;

mod actions;
mod oracle;
mod saving;
mod tour;
mod visit;
mod visitors;
