//! All subjects do the same work: without that, no figure means anything.

use clap::ValueEnum;

use super::{Name, Wire};
use crate::command::{Machine, command};

/// The same commands at the same places, on every node of every subject, whatever the batch.
#[test]
fn everybody_commits_the_same_commands_in_the_same_order() {
    let commands = 3_000;
    let expected: Vec<Vec<u8>> = (0..commands)
        .map(|number| command(number).to_vec())
        .collect();
    for &name in Name::value_variants() {
        for (nodes, wire) in [
            (1, Wire::Direct),
            (3, Wire::Direct),
            (5, Wire::Direct),
            (3, Wire::Encoded),
        ] {
            for batch in [1, 16, 1_000] {
                let mut group = name.elected(nodes, wire);
                for start in (0..commands).step_by(batch) {
                    let end = commands.min(start + batch as u64);
                    group.replicate(start..end);
                    // Nobody is behind when the next batch is proposed.
                    let machines = group.machines();
                    assert!(machines.iter().all(|machine| machine.applied == end));
                }
                let what = format!("{name:?}, {wire:?}, {nodes} nodes, batch {batch}");
                assert_eq!(group.machines().len() as u64, nodes, "{what}");
                for machine in group.machines() {
                    assert_eq!(machine, Machine::after(0..commands), "{what}");
                }
                for log in group.logs() {
                    assert!(log == expected, "{what}: another log");
                }
            }
        }
    }
}
