//! Random visitors of the laboratory, whose every sentence is checked against the snapshot that is drawn with it.
//! Also teachers and students, who set and solve exercises.

#[cfg(target_family = "wasm")]
#[macro_use(test)]
extern crate quorate_testing;

mod claims;
#[cfg(test)]
mod exercises;
mod visitors;
