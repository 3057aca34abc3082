//! Random visitors of the laboratory, whose every sentence is checked against the snapshot that is drawn with it.

#[cfg(target_family = "wasm")]
#[macro_use(test)]
extern crate quorate_testing;

mod claims;
mod visitors;
