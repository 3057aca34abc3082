//! Fills a Prometheus with two weeks of 50 workloads, and runs a command against it.
//!
//! The command gets the manifests on standard input, and the server's address as its last argument:
//! `cargo run --example namespace -- /usr/bin/time quorate advise --prometheus`.

#[path = "../tests/commands/cluster.rs"]
mod cluster;

use std::error::Error;
use std::fs::{self, File};
use std::process::{self, Command};
use std::time::UNIX_EPOCH;

use cluster::{Prometheus, Workload};

fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let program = arguments.next().ok_or("name the command to run")?;
    let workload = |index: u32| Workload {
        name: format!("service-{index}"),
        kind: "Deployment",
        cores: 0.5 + f64::from(index % 7) / 2.0,
        target: 35 + index,
        is_meshed: false,
        throttled: None,
        has_replicas: true,
        hot: 1.0,
        earlier_target: None,
    };
    let workloads: Vec<_> = (0..50).map(workload).collect();
    let directory = std::env::temp_dir().join(format!("quorate-namespace-{}", process::id()));
    let server = Prometheus::start(
        &directory,
        &workloads,
        14,
        UNIX_EPOCH.elapsed()?.as_secs().try_into()?,
    )?;
    let manifests = directory.join("shop.yaml");
    fs::write(&manifests, cluster::list(&workloads))?;
    let status = Command::new(program)
        .args(arguments)
        .arg(&server.url)
        .stdin(File::open(manifests)?)
        .status();
    drop(server);
    fs::remove_dir_all(directory)?;
    process::exit(status?.code().unwrap_or(1))
}
