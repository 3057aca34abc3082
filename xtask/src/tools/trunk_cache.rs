//! Gives trunk its `wasm-bindgen` without a download.
//!
//! A hook cannot change trunk's PATH. Trunk looks in its cache before it downloads a tool, so the hook puts ours there.

use std::path::Path;
use std::{env, fs};

use etcetera::app_strategy::{AppStrategy as _, AppStrategyArgs, choose_native_strategy};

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
    let name = format!("wasm-bindgen{}", env::consts::EXE_SUFFIX);
    if cache.join(&name).exists() {
        return Ok(());
    }
    // Trunk would run an interrupted copy.
    let partial = cache.join(format!("{name}.{}", std::process::id()));
    fs::create_dir_all(&cache)
        .and_then(|()| fs::copy(directory.join(&name), &partial))
        .and_then(|_| fs::rename(&partial, cache.join(&name)))
        .map_err(Error::file(&cache))
}
