//! Keeps nested iterators from multiplying the size of the WebAssembly modules.

/// Hides every method of an iterator except `next`.
///
/// `Chain` and `FlatMap` generate specialized loops for each `find`, `any` and `filter` that is applied to them. Those
/// loops are faster, so native targets keep them. In WebAssembly, hiding them saves 6 kB of the gzipped documents
/// module.
#[cfg(target_family = "wasm")]
pub fn stepwise<I: Iterator + Clone>(mut iterator: I) -> impl Iterator<Item = I::Item> + Clone {
    core::iter::from_fn(move || iterator.next())
}

#[cfg(not(target_family = "wasm"))]
pub use core::convert::identity as stepwise;
