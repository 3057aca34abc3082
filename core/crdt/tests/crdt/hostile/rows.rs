//! A counter's row, written by a replica whose row it is not.
//!
//! Its owner reads the row back and counts on from there. A row that another replica put there, or
//! took away, would be the owner's count from then on.

use std::assert_matches;

use quorate_base::Micros;
use quorate_crdt::{GCounter, LoadError, Path, PnCounter, Replicated, Store, Write};

use super::forgeries::{FORGER, OWNER, forgeries, is_foreign, row_of_owner};

fn refuses_rows_of_others<T>(mut counter: T, sum: &[u8], decode: fn(&[u8]) -> Result<T, LoadError>)
where
    T: Replicated + Clone + PartialEq + std::fmt::Debug,
{
    let before = counter.clone();
    for forger in forgeries(&Path::root(), sum, before.store()) {
        let delta = forger.delta_since(before.context()).unwrap();
        assert!(is_foreign(counter.apply(&delta).err()), "{delta:?}");
        let full = forger.full_state();
        assert!(is_foreign(counter.apply_full(&full).err()), "{full:?}");
        assert_eq!(counter, before);
        let read = decode(&forger.encode());
        assert_matches!(read, Err(LoadError::Foreign(_)));
    }
    assert_eq!(decode(&counter.encode()), Ok(before));
}

#[test]
fn a_row_is_its_owners() {
    let mut grow_only = GCounter::new(OWNER);
    grow_only.increment(Micros(1), 3).unwrap();
    refuses_rows_of_others(grow_only, &[9; 8], GCounter::load_as_saved);
    let mut counter = PnCounter::new(OWNER);
    counter.decrement(Micros(1), 3).unwrap();
    refuses_rows_of_others(counter, &[9; 16], PnCounter::load_as_saved);
}

#[test]
fn a_forged_row_says_what_is_wrong_with_it() {
    let mut forger = Store::new(FORGER);
    let row = row_of_owner(&Path::root());
    let write = Write::Put([9; 8].into());
    forger.record(Micros(1), &row, write).unwrap();
    let refused = GCounter::load_as_saved(&forger.encode()).unwrap_err();
    assert_eq!(
        refused.to_string(),
        "n2·1 at `0x00000000000000010000000000000000` is not an event of the entry's owner"
    );
}
