//! A counter's row in a keyspace, written by a replica whose row it is not.

use quorate_base::Micros;
use quorate_crdt::{Layout as _, Store, VersionVector, Write};
use quorate_replica::keyspace::{KeyKind, Keyspace, Registry, value_path};
use quorate_replica::{Input, Replica, ReplicaConfig, ReplicaError, SyncMessage};

use super::forgeries::{FORGER, OWNER, forgeries, is_foreign, row_of_owner};

#[test]
fn a_row_in_a_keyspace_is_its_owners() {
    let registry = || Registry::new().prefix("", KeyKind::Counter).unwrap();
    let counter = value_path(b"visits", KeyKind::Counter);
    let mut owner = Store::new(OWNER);
    owner
        .record(
            Micros(1),
            &row_of_owner(&counter),
            Write::Put([3; 16].into()),
        )
        .unwrap();
    for forger in forgeries(&counter, &[9; 16], &owner) {
        let config = ReplicaConfig {
            registry: registry(),
            ..ReplicaConfig::default()
        };
        let mut replica = Replica::simulated(config, owner.clone(), Micros::ZERO, None);
        let delta = forger.delta_since(owner.context()).unwrap();
        for message in [
            SyncMessage::Delta(delta),
            SyncMessage::Full(forger.full_state()),
        ] {
            let from = FORGER;
            let Err(ReplicaError::Apply(refused)) =
                replica.step(Micros(3), Input::Receive { from, message })
            else {
                panic!("it was taken in");
            };
            assert!(is_foreign(Some(refused)));
            assert_eq!(replica.store(), &owner);
        }
    }
    // What the owner wrote arrives as ever.
    let delta = owner.delta_since(&VersionVector::new()).unwrap();
    assert_eq!(Keyspace::check_delta(&delta), Ok(()));
}
