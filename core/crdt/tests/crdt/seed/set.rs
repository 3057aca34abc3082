//! The set as such: tags, tombstones, merging.

use quorate_crdt::seed::{Timestamp, TombstoneOrSet, tag_of};

use super::{MINUTE, morning, test};

#[test]
fn a_tag_is_the_node_and_thirty_two_hexadecimal_digits() {
    assert_eq!(tag_of("n1", 0xab), format!("n1:{}ab", "0".repeat(30)));
    let mut set = TombstoneOrSet::new();
    let tags = [0, u128::MAX].map(|unique| set.add("x", "n1", unique));
    assert_ne!(tags[0], tags[1]);
    assert!(tags.iter().all(|tag| tag.len() == 3 + 32));
    assert_eq!(set.add_tags("x").count(), 2);
}

#[test]
fn a_removal_takes_what_it_saw_and_remembers_the_first_time() {
    let mut set = TombstoneOrSet::new();
    assert_eq!(set.remove("x", morning()), 0);
    assert_eq!(set, TombstoneOrSet::new());

    let first = set.add("x", "n1", 1);
    assert_eq!(set.remove("x", morning()), 1);
    let second = set.add("x", "n1", 2);
    assert!(set.contains("x"));
    assert_eq!(set.live_tags("x").collect::<Vec<_>>(), [&second]);

    let later = morning().plus(MINUTE);
    assert_eq!(set.remove("x", later), 1);
    assert_eq!(set.removed_at("x", &first), morning());
    assert_eq!(set.removed_at("x", &second), later);
    assert_eq!(set.removed_at("x", "unknown"), Timestamp::MIN);
    assert_eq!((set.len(), set.tombstones()), (0, 2));
    assert!(set.is_empty());
}

#[test]
fn a_merge_takes_the_earlier_time() {
    let (mut left, mut right) = (TombstoneOrSet::new(), TombstoneOrSet::new());
    let tag = left.add("x", "n1", 1);
    right.join(&left);
    left.remove("x", morning().plus(MINUTE));
    right.remove("x", morning());
    left.join(&right);
    assert_eq!(left.removed_at("x", &tag), morning());
    right.join(&left);
    assert_eq!(left, right);
}

#[test]
fn a_merge_keeps_any_number_of_old_tombstones() {
    let mut set = TombstoneOrSet::new();
    set.add("milk", "n1", 0);
    let offline = set.clone();
    set.remove("milk", Timestamp::MIN);
    for unique in 1..=10_000 {
        set.add(&unique.to_string(), "n1", unique);
        set.remove(&unique.to_string(), Timestamp::MIN);
    }
    set.join(&TombstoneOrSet::new());
    set.join(&offline);
    assert_eq!((set.len(), set.tombstones()), (0, 10_001));
}
