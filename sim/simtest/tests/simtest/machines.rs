//! Correct state machines pass, and broken ones are found and explained.
#![expect(clippy::disallowed_types, reason = "the hash map is the bug to find")]

use std::assert_matches;
use std::collections::{BTreeMap, HashMap};
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use quorate_simtest::{Failure, Group, Problem, Random, StateMachine};
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
enum Command {
    Put(u64, String),
    Remove(u64),
    List,
}

fn command(random: &mut Random) -> Command {
    match random.below(4) {
        0 => Command::List,
        1 => Command::Remove(random.below(5)),
        _ => Command::Put(random.below(5), format!("v{}", random.below(100))),
    }
}

/// Defines a machine with the given fields, whose `apply` returns a list of numbers.
macro_rules! machine {
    ($name:ident { $($fields:tt)* }, |$state:ident, $command:pat_param| $apply:expr) => {
        #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
        struct $name { $($fields)* }

        impl StateMachine for $name {
            type Command = Command;
            type Reply = Vec<u64>;

            fn apply(&mut self, $command: Command) -> Vec<u64> {
                let $state = self;
                $apply
            }
        }
    };
}

fn failure<M>() -> Failure
where
    M: StateMachine<Command = Command, Reply: std::fmt::Debug> + PartialEq + std::fmt::Debug,
{
    let failure = Group::<M>::new(3, command)
        .try_check(0..3)
        .expect_err("the machine has a bug");
    println!("{failure}");
    failure
}

#[test]
fn a_hash_map_passes_if_its_order_does_not_matter() {
    machine!(Store { items: HashMap<u64, String> }, |store, command| {
        match command {
            Command::Put(key, value) => drop(store.items.insert(key, value)),
            Command::Remove(key) => drop(store.items.remove(&key)),
            Command::List => {}
        }
        vec![store.items.keys().sum()]
    });
    assert!(Group::<Store>::new(3, command).try_check(0..5).unwrap() > 200);
}

#[test]
fn iteration_over_a_hash_map_is_found() {
    machine!(Store { items: HashMap<u64, String> }, |store, command| {
        match command {
            Command::Put(key, value) => drop(store.items.insert(key, value)),
            Command::Remove(key) => drop(store.items.remove(&key)),
            Command::List => return store.items.keys().copied().collect(),
        }
        Vec::new()
    });
    let failure = failure::<Store>();
    assert_eq!(failure.problem, Problem::Nondeterminism);
    // Two keys are enough, but they have the same order in half of the attempts.
    assert!((3..=6).contains(&failure.commands.len()));
    assert_eq!(failure.commands.last().unwrap(), "List");
    assert!(failure.to_string().contains("same items in another order"));
}

#[test]
fn a_random_number_is_found() {
    machine!(Tokens { tokens: BTreeMap<u64, u64> }, |state, command| {
        if let Command::Put(key, _) = command {
            state.tokens.insert(key, RandomState::new().hash_one(key));
        }
        Vec::new()
    });
    let failure = failure::<Tokens>();
    assert_eq!(failure.problem, Problem::Nondeterminism);
    assert_matches!(&failure.commands[..], [put] if put.starts_with("Put("));
    assert!(failure.to_string().contains("the states differ"));
}

#[test]
fn a_clock_is_found() {
    machine!(Stamps { removed_at: u128 }, |state, command| {
        if let Command::Remove(_) = command {
            state.removed_at = SystemTime::now()
                .duration_since(UNIX_EPOCH)
                .unwrap()
                .as_nanos();
        }
        Vec::new()
    });
    let failure = failure::<Stamps>();
    assert_eq!(failure.problem, Problem::Nondeterminism);
    assert!(failure.commands.last().unwrap().starts_with("Remove("));
}

#[test]
fn a_field_that_the_snapshot_omits_is_found() {
    machine!(Queue { items: Vec<u64>, #[serde(skip)] next_id: u64 }, |queue, command| {
        if let Command::Put(..) = command {
            queue.next_id += 1;
            queue.items.push(queue.next_id);
        }
        Vec::new()
    });
    let failure = failure::<Queue>();
    assert_eq!(
        (failure.problem, failure.commands.len()),
        (Problem::Snapshot, 1)
    );
    let report = failure.to_string();
    assert!(report.contains("original  Queue { items: [1], next_id: 1 }"));
    assert!(report.contains("restored  Queue { items: [1], next_id: 0 }"));
}

#[test]
fn an_omitted_field_that_equality_ignores_is_found_by_its_replies() {
    #[derive(Debug, Default)]
    struct Hidden(u64);
    impl PartialEq for Hidden {
        fn eq(&self, _: &Self) -> bool {
            true
        }
    }
    machine!(
        Counter {
            #[serde(skip)]
            count: Hidden
        },
        |counter, _| {
            counter.count.0 += 1;
            vec![counter.count.0]
        }
    );
    let failure = failure::<Counter>();
    assert_eq!(
        (failure.problem, failure.commands.len()),
        (Problem::Snapshot, 2)
    );
    assert!(failure.to_string().contains("the replies differ"));
}

#[test]
fn a_panic_is_shrunk_and_reported() {
    machine!(Strict { count: u64 }, |state, command| {
        state.count += u64::from(matches!(command, Command::List));
        assert!(state.count < 2, "listed twice");
        Vec::new()
    });
    let failure = failure::<Strict>();
    assert_eq!(failure.problem, Problem::Error);
    assert_eq!(failure.commands, ["List", "List"]);
    assert!(
        failure
            .to_string()
            .contains("`apply` panicked: listed twice")
    );
}

#[test]
fn a_frozen_view_that_keeps_changing_is_found() {
    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    struct Shared(Arc<AtomicU64>);
    impl PartialEq for Shared {
        fn eq(&self, other: &Self) -> bool {
            self.0.load(Ordering::Relaxed) == other.0.load(Ordering::Relaxed)
        }
    }
    impl StateMachine for Shared {
        type Command = Command;
        type Reply = u64;

        fn apply(&mut self, _: Command) -> u64 {
            self.0.fetch_add(1, Ordering::Relaxed)
        }

        fn freeze(&self) -> Option<Self> {
            Some(self.clone())
        }
    }
    assert!(
        failure::<Shared>()
            .to_string()
            .contains("`freeze` has changed")
    );
}

#[test]
#[should_panic(expected = "To repeat this run, use `check(4..5)`")]
fn check_panics_with_the_seed() {
    machine!(Dice {}, |_dice, _| vec![RandomState::new().hash_one(0)]);
    Group::<Dice>::new(3, command).check(4..9);
}

#[test]
fn an_omitted_field_that_lasts_for_one_command_is_found() {
    machine!(
        Brief {
            count: u64,
            #[serde(skip)]
            is_marked: bool
        },
        |state, _| {
            state.count += 1;
            state.is_marked = state.count == 3;
            Vec::new()
        }
    );
    let failure = failure::<Brief>();
    assert_eq!(
        (failure.problem, failure.commands.len()),
        (Problem::Snapshot, 3)
    );
}

#[test]
fn a_bug_beyond_the_length_of_a_seed_is_found() {
    machine!(
        Cache {
            size: u64,
            evicted: u64
        },
        |cache, _| {
            cache.size += 1;
            if cache.size > 2_000 {
                cache.evicted = RandomState::new().hash_one(0);
            }
            Vec::new()
        }
    );
    let failure = failure::<Cache>();
    assert_eq!(failure.problem, Problem::Nondeterminism);
    assert!(failure.to_string().lines().count() < 60);
}

#[test]
fn a_clock_in_seconds_is_found() {
    machine!(Stamps { at: u64 }, |state, _| {
        state.at = UNIX_EPOCH.elapsed().unwrap().as_secs();
        Vec::new()
    });
    assert!(
        failure::<Stamps>()
            .to_string()
            .contains("the states differ")
    );
}

#[test]
fn a_generator_that_sees_the_state_reaches_a_valid_token() {
    machine!(Lock { token: u64 }, |lock, command| {
        assert!(
            !matches!(command, Command::Remove(token) if token == lock.token && token > 0),
            "released"
        );
        lock.token = 987_654;
        Vec::new()
    });
    let group = Group::with_state(3, |_, lock: &Lock| Command::Remove(lock.token));
    assert!(
        group
            .try_check(0..1)
            .unwrap_err()
            .to_string()
            .contains("panicked: released")
    );
}

#[test]
fn an_upgrade_is_checked_against_recorded_data() {
    fn add(count: &mut u64, amount: u64) -> Vec<u64> {
        *count += amount;
        Vec::new()
    }
    machine!(Old { count: u64 }, |it, _| add(&mut it.count, 1));
    machine!(
        Added {
            #[serde(default)]
            note: String,
            count: u64
        },
        |it, _| add(&mut it.count, 1)
    );
    machine!(
        Renamed {
            #[serde(default)]
            total: u64
        },
        |it, _| add(&mut it.total, 1)
    );
    machine!(Changed { count: u64 }, |it, _| add(&mut it.count, 2));
    let recorded = Group::<Old>::new(3, command).record().unwrap();
    assert_eq!(
        Group::<Added>::new(3, command).check_upgrade(&recorded),
        Ok(())
    );
    for (result, expected) in [
        (
            Group::<Renamed>::new(3, command).check_upgrade(&recorded),
            "at /count: ",
        ),
        (
            Group::<Changed>::new(3, command).check_upgrade(&recorded),
            "replayed  Changed { count: 20 }",
        ),
    ] {
        let failure = result.unwrap_err();
        assert_eq!(failure.problem, Problem::Upgrade);
        assert!(failure.to_string().contains(expected), "{failure}");
    }
}
