//! Three processes under kills, pauses, cut connections, a full disk and a wiped disk, with a checked history.
//!
//! `QUORATE_CHAOS_ROUNDS` repeats the faults. `QUORATE_CHAOS_HISTORY` names a file for `quorate lincheck`.

mod child;
mod clients;
mod cluster;
mod drill;

use std::assert_matches;
use std::collections::BTreeSet;
use std::{env, fs};

use quorate_base::Random;
use quorate_lincheck::format::{Format, Recorded};
use quorate_lincheck::{DEFAULT_STEPS, Verdict};
use rustix::process::Signal;

use self::child::Exit;
use self::clients::{Clients, Record};
use self::cluster::Cluster;

/// The filter with which the child processes run this test. It names no module, so that it fits earlier releases too.
const TEST: &str = "::no_acknowledged_write_is_lost";

#[derive(Clone, Copy, Debug)]
enum Fault {
    Kill,
    Pause,
    Cut,
    FullDisk,
    KillAll,
    WipedDisk,
}

#[tokio::test]
async fn no_acknowledged_write_is_lost() {
    use Fault::{Cut, FullDisk, Kill, KillAll, Pause, WipedDisk};

    if let Ok(arguments) = env::var(child::ARGUMENTS) {
        child::run(&arguments).await;
    }
    let rounds = env::var("QUORATE_CHAOS_ROUNDS").map_or(1, |it| it.parse().unwrap());
    let mut cluster = Cluster::found(env::current_exe().unwrap()).await;
    let (clients, mut random) = (Clients::start(&cluster), Random::new(rounds));
    for round in 0..rounds {
        for fault in [Kill, Pause, Cut, FullDisk, KillAll, WipedDisk] {
            // The first round always hits the leader. A read on every node shows that the group has recovered.
            let leader = cluster.leader().await;
            let slot = if round == 0 { leader } else { random.index(3) };
            println!("round {round}: {fault:?} for node {}", cluster.id(slot));
            clients.wait_for_writes().await;
            inject(fault, slot, &mut cluster, &clients).await;
        }
    }
    cluster.leader().await;
    let record = clients.stop().await;
    for slot in 0..3 {
        check_writes(&record, &cluster.insist(slot, "written").await);
    }
    check_history(&record);
}

fn check_history(record: &Record) {
    if let Ok(path) = env::var("QUORATE_CHAOS_HISTORY") {
        fs::write(path, &record.history).unwrap();
    }
    let history = Recorded::read(&record.history, Format::JsonLines).unwrap();
    let verdict = history.check(DEFAULT_STEPS).verdict;
    assert_matches!(verdict, Verdict::Linearizable);
}

async fn inject(fault: Fault, slot: usize, cluster: &mut Cluster, clients: &Clients) {
    match fault {
        Fault::Kill => {
            cluster.kill(slot);
            clients.wait_for_writes().await;
            cluster.start(slot, "open").await;
        }
        Fault::Pause => {
            cluster.signal(slot, Signal::STOP);
            clients.wait_for_writes().await;
            cluster.signal(slot, Signal::CONT);
        }
        Fault::Cut => {
            cluster.switch.isolate(Some(cluster.id(slot)));
            clients.wait_for_writes().await;
            cluster.switch.isolate(None);
        }
        Fault::FullDisk => {
            cluster.ask(slot, "fill").await;
            assert_eq!(cluster.wait_for_exit(slot).await, Exit::Storage as i32);
            clients.wait_for_writes().await;
            cluster.start(slot, "open").await;
        }
        Fault::KillAll => {
            (0..3).for_each(|slot| cluster.kill(slot));
            for slot in 0..3 {
                cluster.start(slot, "open").await;
            }
        }
        Fault::WipedDisk => {
            cluster.kill(slot);
            fs::remove_dir_all(cluster.directory(slot)).unwrap();
            // The operator's mistake: the node returns under its old ID.
            cluster.start(slot, "join").await;
            assert_eq!(cluster.wait_for_exit(slot).await, Exit::Excluded as i32);
            cluster.replace(slot).await;
        }
    }
}

/// Checks the values that a node has applied against what the clients were told.
fn check_writes(record: &Record, written: &str) {
    let mut applied = BTreeSet::new();
    for value in written.split(' ').map(|it| it.parse::<u64>().unwrap()) {
        assert!(applied.insert(value), "{value} was applied twice");
        assert!(!record.refused.contains(&value), "{value} was refused");
    }
    let lost: Vec<_> = record.acknowledged.difference(&applied).collect();
    assert!(lost.is_empty(), "acknowledged writes are lost: {lost:?}");
}
