//! Two devices edit a shopping list offline. The example saves, loads, prunes and syncs an `OrSet`.
//!
//! ```sh
//! cargo run -p quorate --example crdt_sync
//! ```

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::time::{SystemTime, UNIX_EPOCH};
use std::{env, fs, process};

use quorate::crdt::{Answer, Greeting, OrSet, PruneOptions, ReplicaId, Replicated};
use quorate::{Micros, NodeId};

type List = OrSet<String>;

fn now() -> Micros {
    let time = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    Micros(u64::try_from(time.as_micros()).unwrap_or(u64::MAX))
}

/// Returns a new replica ID. You supply the randomness; use `getrandom` in a real program.
fn fresh(node: u64) -> ReplicaId {
    ReplicaId::fresh(
        NodeId(node),
        RandomState::new().hash_one(now().0).to_le_bytes(),
    )
}

/// Sends `to` the edits that it lacks. The request and the response are encoded as they would be on a network.
fn sync(from: &mut List, to: &mut List) -> Result<(), Box<dyn Error>> {
    let greeting = to.greeting().encode();
    if let Some(answer) = from.answer(&Greeting::decode(&greeting)?) {
        to.accept(&Answer::decode(&answer.encode())?)?;
    }
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    let mut phone = List::new(fresh(1));
    let mut laptop = List::new(fresh(2));
    for item in ["milk", "bread"] {
        phone.add(now(), item)?;
    }
    sync(&mut phone, &mut laptop)?;

    // Save the list and load it under a new replica ID, so that it is safe to open the same file twice.
    // A crash during `fs::write` can destroy the file. `tag_store/node.rs` replaces a file safely.
    let file = env::temp_dir().join(format!("quorate-crdt-sync-{}", process::id()));
    fs::write(&file, phone.encode())?;
    let mut phone = List::load(&fs::read(&file)?, fresh(1))?;
    fs::remove_file(&file)?;

    // Both devices edit concurrently.
    phone.add(now(), "tea")?;
    laptop.remove(now(), "milk")?;

    // The laptop prunes its tombstone. The phone still has the milk, but cannot bring it back.
    let forget = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    laptop.prune(now(), &forget);
    sync(&mut phone, &mut laptop)?;
    sync(&mut laptop, &mut phone)?;

    println!("{:?}", phone.iter().collect::<Vec<_>>());
    assert!(phone.iter().eq(["bread", "tea"]));
    assert!(laptop.iter().eq(phone.iter()));
    Ok(())
}

#[test]
fn both_devices_end_with_one_list() {
    main().unwrap();
}
