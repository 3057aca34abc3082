//! The memory and the pauses of nodes that write, send and load a snapshot of 1 GB.

use std::cell::Cell;
use std::time::{Duration, Instant};

use crate::Result;
use crate::client::Client;
use crate::process::{Addresses, Server};

const KEYS: usize = 10_000;
const VALUE_BYTES: usize = 100_000;

pub(crate) async fn run(state: &str) -> Result<()> {
    let (root, addresses) = (tempfile::tempdir_in(".")?, Addresses::free(3)?);
    let start = |mode, at| Server::quorate(state, mode, at, &addresses, 1, root.path());
    let mut leader = start("create", 0)?;
    let client = Client::connect(&addresses[0].clients).await?;
    println!("| step | seconds | writes meanwhile | longest write ms | peak resident MB |");
    println!("|---|---:|---:|---:|---:|");

    let fill = async {
        let value = vec![b'x'; VALUE_BYTES];
        for key in 0..KEYS {
            client.put(key, &value).await?;
        }
        Ok(())
    };
    let row = while_writing(&client, fill).await?;
    let peak = leader.take_peak_megabytes()?;
    println!("| fill, with automatic snapshots | {row} | {peak} |");

    // The first checkpoint waits for the last automatic snapshot.
    leader.command("checkpoint").await?;
    let row = while_writing(&client, leader.command("checkpoint")).await?;
    let peak = leader.take_peak_megabytes()?;
    println!("| write a snapshot | {row} | {peak} |");

    let member = start("join", 1)?;
    let add = async {
        leader.command("add 2").await?;
        check_state(&addresses[1]).await
    };
    let row = while_writing(&client, add).await?;
    let (sender, receiver) = (leader.take_peak_megabytes()?, member.take_peak_megabytes()?);
    println!("| add a member | {row} | {sender} (leader), {receiver} (member) |");

    drop(member);
    let (restart, member) = (Instant::now(), start("open", 1)?);
    check_state(&addresses[1]).await?;
    let (seconds, peak) = (
        restart.elapsed().as_secs_f64(),
        member.take_peak_megabytes()?,
    );
    println!("| restart the member | {seconds:.1} | | | {peak} |");
    if state == "memory" {
        return Ok(());
    }

    // With a third voter, writes can continue during a restart.
    let third = start("join", 2)?;
    let row = while_writing(&client, leader.command("add 3")).await?;
    let (sender, receiver) = (leader.take_peak_megabytes()?, third.take_peak_megabytes()?);
    println!("| add a third voter | {row} | {sender} (leader), {receiver} (member) |");
    drop(member);
    let member = start("open", 1)?;
    let row = while_writing(&client, check_state(&addresses[1])).await?;
    println!(
        "| restart the second | {row} | {} |",
        member.take_peak_megabytes()?
    );
    Ok(())
}

async fn check_state(node: &Addresses) -> Result<()> {
    let revision = Client::connect(&node.clients).await?.revision().await?;
    if revision < KEYS as u64 {
        return Err("the member lacks writes".into());
    }
    Ok(())
}

/// Runs `step` while one client writes small values, and returns the cells for its time and for those writes.
async fn while_writing(client: &Client, step: impl Future<Output = Result<()>>) -> Result<String> {
    let (start, is_done) = (Instant::now(), Cell::new(false));
    let step = async { step.await.map(|()| is_done.set(true)) };
    let write = async {
        let (mut writes, mut longest) = (0, Duration::ZERO);
        while !is_done.get() {
            let start = Instant::now();
            client.put(KEYS, b"small").await?;
            (writes, longest) = (writes + 1, longest.max(start.elapsed()));
        }
        Ok((writes, longest.as_millis()))
    };
    let ((), (writes, longest)) = tokio::try_join!(step, write)?;
    let seconds = start.elapsed().as_secs_f64();
    Ok(format!("{seconds:.1} | {writes} | {longest}"))
}
