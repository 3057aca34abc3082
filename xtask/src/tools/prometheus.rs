//! Debian's Prometheus, for the tests of `quorate advise`.
//!
//! The package is unpacked and not installed, because installing it starts a server on every interface.

use std::fs;
use std::path::PathBuf;

use super::{Tool, system};
use crate::process;

const NAME: &str = "prometheus";

/// Returns the directory of `prometheus` and `promtool`, or `None` if they are on the path.
pub(super) fn ensure() -> Result<Option<PathBuf>, String> {
    if [NAME, "promtool"]
        .iter()
        .all(|name| process::find_on_path(name).is_some())
    {
        return Ok(None);
    }
    let directory = super::cargo_tool::cache_directory()?.join(NAME);
    if !directory.join("usr/bin").is_dir() {
        fs::create_dir_all(directory.join("lists/partial")).map_err(|error| error.to_string())?;
        // With package lists of its own, this needs no root. Newer releases have a separate package for `promtool`.
        let script = r#"set -e
            apt="apt-get -qq -o Dir::State::Lists=$PWD/lists -o Dir::Cache=$PWD -o APT::Sandbox::User=$(id -un)"
            $apt update || true
            $apt download prometheus
            $apt download promtool 2>/dev/null || true
            for package in *.deb; do dpkg -x "$package" unpacked; done
            mv unpacked/usr usr
            rm -rf unpacked lists ./*.deb ./*.bin"#;
        process::run_aside(
            process::command("sh")
                .args(["-c", script])
                .current_dir(&directory),
        )
        .map_err(|_| system::advice(Tool::Prometheus, "Prometheus, with promtool,"))?;
    }
    Ok(Some(directory.join("usr/bin")))
}
