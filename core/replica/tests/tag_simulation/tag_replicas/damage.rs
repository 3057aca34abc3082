//! Damaged files, and their recovery.

use std::assert_matches;

use quorate_replica::{TagReplica, TagReplicaError};

use super::world::World;

#[test]
fn every_flipped_bit_is_refused_and_a_recovery_drops_only_its_record() {
    for is_sealed in [false, true] {
        let mut world = World::new(12, 1, 10_000);
        // The end of each record, with the tags so far.
        let mut writes = Vec::new();
        for write in 0..3 + usize::from(is_sealed) {
            match write {
                3 => world.members[0].replica.seal(world.now),
                _ => drop(world.add(0, "photo".into())),
            }
            world.advance(None);
            let member = &world.members[0];
            writes.push((member.file.len(), member.mirror.clone()));
        }
        let whole = world.members[0].file.clone();
        assert_eq!(TagReplica::damaged_record(&whole), Ok(0..0));
        for at in 0..whole.len() {
            let mut file = whole.clone();
            file[at] ^= 1 << (at % 8);
            let refusal = world.open(0, file.clone()).err();
            assert_matches!(refusal, Some(TagReplicaError::Log(_)), "byte {at}");

            let write = writes.partition_point(|(end, _)| *end <= at);
            let recovered = TagReplica::damaged_record(&file);
            // The first two edits are followed by another of their author. Another version looks like a newer one.
            if write < 2 || (at == writes[write - 1].0 + 3 && file[at] != 0) {
                assert_matches!(
                    recovered,
                    Err(TagReplicaError::Unrecoverable(_)),
                    "byte {at}"
                );
                continue;
            }
            let (start, tags) = &writes[write - 1];
            assert_eq!(recovered, Ok(*start..writes[write].0), "byte {at}");
            file.drain(recovered.unwrap());
            assert!(world.open(0, file).unwrap().mirror == *tags, "byte {at}");
        }
    }
}
