//! The commands, and what they share.

pub(crate) mod backup;
mod certificates;
pub(crate) mod import;
pub(crate) mod legacy;
mod remote;
pub(crate) mod serve;
mod signals;
pub(crate) mod status;

use std::io::{self, Read};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use tokio_rustls::rustls::crypto::{self, CryptoProvider};

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

/// Reads a file, or standard input for `-`.
fn read(path: &Path) -> Result<Vec<u8>> {
    let mut input = Vec::new();
    let bytes = if path == Path::new("-") {
        io::stdin().read_to_end(&mut input).map(|_| input)
    } else {
        std::fs::read(path)
    };
    Ok(bytes.map_err(|error| format!("cannot read {}: {error}", path.display()))?)
}

/// Shows progress on a terminal, until it is dropped.
fn progress(template: &str, total: u64) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("a valid template");
    let bar = ProgressBar::new(total)
        .with_style(style)
        .with_finish(ProgressFinish::AndClear);
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}

#[allow(
    deprecated,
    reason = "the post-quantum provider is a large C library to compile"
)]
fn cryptography() -> Arc<CryptoProvider> {
    Arc::new(crypto::ring::default_provider())
}
