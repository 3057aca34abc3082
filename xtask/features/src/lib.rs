//! An empty crate whose dependencies have the features that the whole workspace gives them.
//!
//! Cargo resolves features for the selected packages only, and compiles a crate again for every different result. The
//! test commands add this package to each selection, so that they all share one build.
