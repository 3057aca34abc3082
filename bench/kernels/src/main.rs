//! Six pieces of work of the kernel, one a call: `quorate-bench-kernels set-add`, or with another size than its own,
//! `quorate-bench-kernels set-add 100000`.
//!
//! They are small, since their instructions are counted by valgrind, and always the same. `cargo xtask test
//! instructions` compares the counts with those in `bench/kernels/base.toml`, and with each other to see how the
//! work grows.

use std::hint::black_box;
use std::process::ExitCode;

use quorate::autoscale::{Guards, Policy, Strategy};
use quorate::crdt::{Delta, FullState, OrSet, ReplicaId, Replicated};
use quorate::{Micros, NodeId, Random};
use quorate_advisor::{Model, PolicyScaler, replay};
use quorate_bench_measure::sample::{Samples, timed};
use quorate_bench_raft::subject::{Group, elected};
use quorate_sim::{Recording, Scenario, World, presets};

/// A workload, which takes its size.
type Kernel = fn(usize);

/// The work by name, with the size it has if none is given.
const KERNELS: [(&str, Kernel, usize); 6] = [
    ("raft", raft, 0),
    ("set-add", set_add, 10_000),
    ("set-merge", set_merge, 20_000),
    ("set-state", set_state, 10_000),
    ("autoscale", autoscale, 5_000),
    ("simulator", simulator, 20_000),
];

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let is_wanted = |name: &str| arguments.first().is_some_and(|wanted| wanted == name);
    let kernel = KERNELS.iter().find(|(name, ..)| is_wanted(name));
    let size = arguments.get(1).map(|size| size.parse()).transpose();
    if let (Some((_, work, usual)), Ok(size)) = (kernel, size) {
        work(size.unwrap_or(*usual));
        return ExitCode::SUCCESS;
    }
    let names = KERNELS.map(|(name, ..)| name).join(", ");
    eprintln!("error: name one of {names}, and a size if you want another than usual");
    ExitCode::FAILURE
}

/// Runs what is counted.
fn counted<T>(work: impl FnOnce() -> T) -> T {
    timed(&mut Samples::default(), work)
}

/// Three nodes replicate 2,000 entries, one after the other, after a log of some length.
fn raft(length: usize) {
    let mut group = elected(3);
    let length = length as u64;
    (0..length)
        .step_by(100)
        .for_each(|number| group.replicate(number..number + 100));
    let numbers = length..length + 2_000;
    counted(|| {
        numbers
            .clone()
            .for_each(|number| group.replicate(number..number + 1));
    });
    assert!(
        group
            .machines()
            .iter()
            .all(|machine| machine.applied == numbers.end)
    );
}

/// A set with every second one of `0..2 * count`, in an order that is random and always the same.
fn set(replica: u64, count: usize) -> OrSet<String> {
    let mut set = OrSet::new(ReplicaId::first(NodeId(replica)));
    let mut random = Random::new(2);
    let mut order: Vec<usize> = (0..count).collect();
    for last in (1..count).rev() {
        order.swap(last, random.index(last + 1));
    }
    for (at, element) in (1..).zip(order) {
        set.add(Micros(at), &name(2 * element))
            .expect("no id is used twice");
    }
    set
}

fn name(index: usize) -> String {
    format!("element-{index:06}")
}

/// 500 elements are added to a set, each sent and applied by itself.
fn set_add(size: usize) {
    let mut here = set(1, size);
    let mut there = OrSet::new(ReplicaId::first(NodeId(2)));
    there.merge(&here).expect("both are in one epoch");
    counted(|| {
        for added in 0..500 {
            here.add(Micros(size as u64), &name(2 * (added * 17 % size) + 1))
                .expect("no id is used twice");
            let message = here.store().update_since(Some(there.context())).bytes;
            let delta = Delta::decode(&message).expect("nothing was pruned");
            there
                .apply(&delta)
                .expect("the receiver's version was asked for");
        }
    });
    assert_eq!(here.len(), there.len());
}

/// A set takes over one that has an element more, 500 times.
///
/// A single merge is too little to count: what the allocator has at hand changes it by more than 4 %, and that
/// depends on the length of this program's path.
fn set_merge(size: usize) {
    let mut here = set(1, size);
    let mut there = OrSet::new(ReplicaId::first(NodeId(2)));
    there.merge(&here).expect("both are in one epoch");
    for added in 0..500 {
        there
            .add(Micros(size as u64 + 1), &name(2 * (added * 17 % size) + 1))
            .expect("no id is used twice");
        counted(|| here.merge(&there).expect("both are in one epoch"));
    }
    assert_eq!(here.len(), size + 500);
}

/// The whole state of a set is written and read.
fn set_state(size: usize) {
    let here = set(1, size);
    let mut there = OrSet::<String>::new(ReplicaId::first(NodeId(2)));
    counted(|| {
        let message = here.full_state().encode();
        let full = FullState::decode(&message).expect("the message was made here");
        there.apply_full(&full).expect("both are in one epoch");
    });
    assert_eq!(here.len(), there.len());
}

/// Five policies see so many minutes of load.
fn autoscale(minutes: usize) {
    let minute = Micros::from_secs(60);
    let mut random = Random::new(3);
    let load: Vec<u64> = (0..minutes as u64)
        .map(|at| (600 + 500 * (at % 1_440).abs_diff(720) / 720 + random.below(100)) * 1_000)
        .collect();
    let peak = load.iter().copied().max().unwrap_or_default();
    for kind in ["quorate", "hpa", "kpa", "step_scaling", "threshold"] {
        let strategy = Strategy::of_kind(kind).expect("there is such a kind");
        let policy = Policy::new(strategy, Guards::default()).expect("the defaults make sense");
        let mut scaler = PolicyScaler::new(&policy, minute).expect("it may see a minute");
        let played = || {
            replay(
                Model::default(),
                peak,
                minute,
                load.iter().copied(),
                &mut scaler,
            )
        };
        black_box(counted(played).expect("the model makes sense"));
    }
}

/// Five nodes work, lose messages and crash for so many events, with every invariant checked.
fn simulator(events: usize) {
    let preset = presets::find("bad-network").expect("it is built in");
    let scenario = Scenario {
        until: Micros::from_secs(1_000_000),
        ..preset.scenario
    };
    let mut world = World::new(scenario, None, Recording::Off).expect("presets are valid");
    let events = events as u64;
    counted(|| while world.events() < events && world.step() {});
    assert_eq!(world.events(), events);
}
