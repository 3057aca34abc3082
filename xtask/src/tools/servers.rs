//! Debian's Prometheus, for the tests of `quorate advise`, and its proxies, for those of `quorate-tags`.
//!
//! The packages are unpacked and not installed, because installing them starts servers on every interface.

use std::fs;
use std::path::PathBuf;

use super::{Tool, system};
use crate::process;

/// With package lists of its own, this needs no root.
const PREPARE: &str = r#"set -e
    apt="apt-get -qq -o Dir::State::Lists=$PWD/lists -o Dir::Cache=$PWD -o APT::Sandbox::User=$(id -un)"
    $apt update || true"#;

/// Newer releases have a separate package for `promtool`.
const PROMETHEUS: &str = "$apt download prometheus
    $apt download promtool 2>/dev/null || true";

/// The proxies need libraries that the system may lack, so a script starts each with the unpacked ones.
const PROXIES: &str = r#"$apt -o Debug::NoLocking=1 -o Dir::Cache::Archives="$PWD" \
        install --download-only --reinstall --no-install-recommends haproxy nginx
    mkdir -p unpacked/usr/bin
    for name in haproxy nginx; do
        printf '%s\n' '#!/bin/sh' 'usr=${0%/*}/..' \
            'LD_LIBRARY_PATH=$(echo "$usr"/lib/*-linux-*) exec "$usr/sbin/${0##*/}" "$@"' >unpacked/usr/bin/$name
        chmod +x unpacked/usr/bin/$name
    done"#;

const UNPACK: &str = r#"for package in *.deb; do dpkg -x "$package" unpacked; done
    mv unpacked/usr usr
    rm -rf unpacked lists ./*.deb ./*.bin"#;

pub(super) fn prometheus() -> Result<Option<PathBuf>, String> {
    ensure(Tool::Prometheus, ["prometheus", "promtool"], PROMETHEUS)
}

pub(super) fn proxies() -> Result<Option<PathBuf>, String> {
    ensure(Tool::Proxies, ["haproxy", "nginx"], PROXIES)
}

/// Returns the directory of the programs, or `None` if they are on the path.
fn ensure(tool: Tool, programs: [&str; 2], download: &str) -> Result<Option<PathBuf>, String> {
    if programs
        .iter()
        .all(|name| process::find_on_path(name).is_some())
    {
        return Ok(None);
    }
    let directory = super::cargo_tool::cache_directory()?.join(programs[0]);
    if !directory.join("usr/bin").is_dir() {
        fs::create_dir_all(directory.join("lists/partial")).map_err(|error| error.to_string())?;
        let script = [PREPARE, download, UNPACK].join("\n");
        process::run_aside(
            process::command("sh")
                .args(["-c", &script])
                .current_dir(&directory),
        )
        .map_err(|_| system::advice(tool, &programs.join(" or ")))?;
    }
    Ok(Some(directory.join("usr/bin")))
}
