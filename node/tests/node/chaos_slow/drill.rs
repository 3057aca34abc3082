//! The life of a service under load: upgrades, a replaced member, a backup, the loss of two disks, and recovery.
//!
//! `QUORATE_RELEASED_NODE` names these tests as an earlier release built them. The group then starts on that version.

use std::{env, fs};

use super::clients::Clients;
use super::cluster::Cluster;
use super::{check_history, check_writes};
use crate::support::eventually;

#[tokio::test]
async fn a_service_survives_upgrades_and_the_loss_of_its_majority() {
    let current = env::current_exe().unwrap();
    let first = env::var_os("QUORATE_RELEASED_NODE").map_or(current.clone(), Into::into);
    let mut cluster = Cluster::found(first.clone()).await;
    let clients = Clients::start(&cluster);
    clients.wait_for_writes().await;
    // The group upgrades, rolls back, and upgrades again.
    for program in [current.clone(), first, current] {
        cluster.program = program;
        roll(&mut cluster, &clients, "1").await;
    }
    cluster.is_upgraded = true;
    roll(&mut cluster, &clients, "2").await;
    let count: u64 = cluster.insist(0, "write counted -").await.parse().unwrap();

    cluster.kill(1);
    cluster.replace(1).await;
    clients.wait_for_writes().await;
    let before_backup = cluster.insist(0, "written").await;
    cluster.insist(1, "backup").await;
    clients.wait_for_writes().await;

    let survivor = (cluster.leader().await + 1) % 3;
    let lost = [(survivor + 1) % 3, (survivor + 2) % 3];
    for slot in lost {
        cluster.kill(slot);
        fs::remove_dir_all(cluster.directory(slot)).unwrap();
    }
    let mut record = clients.stop().await;
    check_history(&record);
    let survived = cluster.insist(survivor, "local").await;
    let directory = cluster.directory(survivor);
    let backup = directory.with_file_name("backup");
    // The last acknowledged writes may have been only on the lost disks.
    record.acknowledged.clear();

    for (source, expected) in [(directory, survived), (backup, before_backup)] {
        (0..3).for_each(|slot| cluster.kill(slot));
        cluster.renumber(survivor);
        cluster.start(survivor, source.to_str().unwrap()).await;
        for slot in lost {
            cluster.replace(slot).await;
        }
        cluster.kill(survivor);
        let recovered = cluster.insist(lost[0], "written").await;
        assert!(
            recovered.starts_with(&expected),
            "{} lost writes",
            source.display()
        );
        check_writes(&record, &recovered);
        assert!(
            cluster
                .insist(lost[1], "write counted -")
                .await
                .parse::<u64>()
                .unwrap()
                > count
        );
    }
}

/// Restarts one node at a time, after so many writes that it needs a snapshot.
async fn roll(cluster: &mut Cluster, clients: &Clients, version: &str) {
    for slot in 0..3 {
        cluster.kill(slot);
        for _ in 0..6 {
            clients.wait_for_writes().await;
        }
        cluster.start(slot, "open").await;
        cluster.leader().await;
        clients.wait_for_writes().await;
    }
    for slot in 0..3 {
        eventually(async { while cluster.insist(slot, "version").await != version {} }).await;
        cluster.insist(slot, "checkpoint").await;
    }
}
