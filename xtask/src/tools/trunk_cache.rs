//! Gives trunk its `wasm-bindgen` without a download.
//!
//! A hook cannot change trunk's PATH. Trunk looks in its cache before it downloads a tool, so the hook puts ours there.

use std::path::Path;

use etcetera::app_strategy::{AppStrategy as _, AppStrategyArgs, choose_native_strategy};

use super::bindgen;
use crate::error::Error;

/// Copies `wasm-bindgen` from `directory`, unless trunk has this version already.
pub(super) fn provide(directory: &Path, version: &str) -> Result<(), Error> {
    let trunk = choose_native_strategy(AppStrategyArgs {
        top_level_domain: "dev".into(),
        author: "trunkrs".into(),
        app_name: "trunk".into(),
    })
    .map_err(|error| Error::Other(format!("trunk's cache was not found: {error}")))?;
    let cache = trunk.in_cache_dir(format!("wasm-bindgen-{version}"));
    if cache.join(bindgen::file_name()).exists() {
        return Ok(());
    }
    bindgen::copy(directory, &cache).map_err(Error::file(&cache))
}
