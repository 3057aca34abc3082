//! Showing a cluster as one node sees it.

use std::io::{self, Write};

use clap::Args;

use super::Result;
use super::remote::Target;

/// A peer that has not answered for this many seconds is shown as silent.
const SILENT: f64 = 3.0;

#[derive(Args)]
pub(crate) struct Status {
    #[command(flatten)]
    target: Target,
}

impl Status {
    pub(crate) fn run(&self) -> Result {
        let status = self.target.connect()?.json("/status", "")?;
        let state = match (status["ready"] == true, status["readOnly"] == true) {
            (_, true) => "read-only, because it cannot write its log",
            _ if status["draining"] == true => "stopping",
            (true, _) if status["caughtUp"] == false => "catching up",
            (true, _) => "ready",
            _ => "not ready",
        };
        let (mut out, mut is_healthy) = (io::stdout(), state == "ready");
        writeln!(
            out,
            "Node {} of the cluster {} is {state}.",
            status["node"], status["cluster"]
        )?;
        writeln!(
            out,
            "Objects: {}. Tombstones: {}. Changes behind: {}.",
            status["objects"], status["tombstones"], status["behind"]
        )?;
        if let Some(transfer) = status["transfer"].as_object() {
            writeln!(
                out,
                "It has {}% of a copy from node {}.",
                transfer["percent"], transfer["from"]
            )?;
        }
        for peer in status["peers"].as_array().into_iter().flatten() {
            let silence = peer["silence"].as_f64().unwrap_or_default();
            is_healthy &= silence < SILENT && peer["lag"].is_u64() && peer["connected"] == true;
            let state = match peer["lag"].as_u64() {
                None => "has not answered".into(),
                Some(lag) if silence >= SILENT => {
                    format!("has been silent for {silence:.0} s, with a lag of {lag}")
                }
                Some(lag) if peer["connected"] != true => {
                    format!("is disconnected, with a lag of {lag}")
                }
                Some(0) => "is up to date".into(),
                Some(lag) => format!("has a lag of {lag}"),
            };
            writeln!(
                out,
                "Node {} at {} {state}.",
                peer["node"],
                peer["address"].as_str().unwrap_or_default()
            )?;
        }
        is_healthy.ok_or_else(|| "the cluster is not healthy; the nodes' logs say why".into())
    }
}
