//! Tests of how a sequence divides its runs into chunks, finds indices and counts its size.

use alloc::sync::Arc;

use super::*;
use crate::text::run::tests::typed;

fn insert(sequence: &mut Sequence, steps: &[(i64, i64)]) {
    let Piece { run, text } = typed(steps, "x");
    sequence.insert(sequence.find(run.at(0)), run, &text);
    sequence.check_invariants();
}

fn erase(sequence: &mut Sequence, index: usize) {
    let Piece { run, text } = sequence.piece(sequence.seek(index).unwrap(), 1);
    sequence.erase(&run, &text, &mut Vec::new());
    sequence.check_invariants();
}

#[test]
fn an_index_counts_units_in_a_run_with_fences_and_surrogate_pairs() {
    for string in ["a\u{fffc}é\u{fffc}b", "a\u{fffc}😀é😀\u{fffc}b"] {
        let Piece { run, text } = typed(&[(1, 1)], string);
        let mut sequence = Sequence::default();
        sequence.insert(sequence.find(run.at(0)), run, &text);
        for (offset, _) in string.char_indices() {
            let units = string[..offset].encode_utf16().count();
            assert_eq!(sequence.index(sequence.seek(units).unwrap()), units);
        }
    }
}

/// So many runs of one character, with the ranks 10, 20 and so on, as a decoder appends them.
fn loaded(runs: usize) -> Sequence {
    let mut sequence = Sequence::default();
    for number in (1..).take(runs) {
        let Piece { run, text } = typed(&[(1, 10 * number)], "x");
        sequence.push(run, &text, usize::from(number == 1));
    }
    sequence
}

fn runs(sequence: &Sequence) -> Vec<usize> {
    sequence
        .chunks
        .iter()
        .map(|chunk| chunk.runs.len())
        .collect()
}

#[test]
fn loading_fills_each_chunk_and_leaves_no_spare_memory_in_it() {
    assert_eq!(runs(&loaded(CHUNK)), [CHUNK]);
    let sequence = loaded(CHUNK + 1);
    assert_eq!(runs(&sequence), [CHUNK, 1]);
    let full = &sequence.chunks[0];
    assert_eq!([full.runs.capacity(), full.text.capacity()], [CHUNK; 2]);
    assert_eq!(sequence.chunks[1].text.capacity(), 2 * CHUNK);
}

#[test]
fn a_chunk_is_halved_when_it_overflows() {
    let mut sequence = loaded(CHUNK - 1);
    insert(&mut sequence, &[(1, 15)]);
    assert_eq!(runs(&sequence), [CHUNK]);
    insert(&mut sequence, &[(1, 25)]);
    assert_eq!(runs(&sequence), [CHUNK / 2 + 1, CHUNK / 2]);
}

#[test]
fn two_chunks_are_merged_when_they_fill_half_of_one() {
    let mut sequence = loaded(2 * CHUNK + 5);
    for left in (CHUNK / 2 - 4..CHUNK).rev() {
        erase(&mut sequence, CHUNK);
        assert_eq!(runs(&sequence), [CHUNK, left, 5]);
    }
    erase(&mut sequence, CHUNK);
    assert_eq!(runs(&sequence), [CHUNK, CHUNK / 2]);
}

#[test]
fn an_empty_chunk_is_dropped() {
    let mut sequence = loaded(CHUNK + 1);
    erase(&mut sequence, CHUNK);
    assert_eq!(runs(&sequence), [CHUNK]);
}

#[test]
fn typing_at_the_end_of_a_full_chunk_continues_its_last_run() {
    for (count, expected) in [(CHUNK, &[CHUNK][..]), (CHUNK + 1, &[CHUNK, 1])] {
        let mut sequence = loaded(count);
        insert(
            &mut sequence,
            &[(1, 10 * i64::try_from(CHUNK).unwrap() + 1)],
        );
        assert_eq!(runs(&sequence), expected);
    }
}

#[test]
fn indices_and_gaps_correspond_wherever_the_last_edit_was() {
    let mut sequence = loaded(3 * CHUNK);
    for edited in [2 * CHUNK + 1, CHUNK + 1, 0] {
        erase(&mut sequence, edited);
        for index in 0..=sequence.len() {
            let gap = sequence.seek(index).unwrap();
            assert_eq!(sequence.index(gap), index);
            assert!(
                sequence
                    .after(gap)
                    .is_none_or(|next| sequence.find(next) == gap)
            );
        }
        assert_eq!(sequence.seek(sequence.len() + 1), None);
    }
}

#[test]
fn a_group_is_stored_and_counted_once() {
    let mut sequence = Sequence::default();
    for (steps, nodes) in [
        (&[(1, 5), (2, 5)][..], 3),
        (&[(1, 5), (2, 9)], 4),
        (&[(1, 5), (2, 1)], 5),
        (&[(1, 1)], 6),
        (&[(1, 5), (3, 1)], 8),
    ] {
        insert(&mut sequence, steps);
        assert_eq!(sequence.totals().size(), sequence.len() + 48 * nodes);
    }
    let groups: Vec<_> = sequence.iter().map(|(run, _)| &run.group).collect();
    assert!(Arc::ptr_eq(groups[1], groups[2]) && Arc::ptr_eq(groups[2], groups[3]));
    assert!(Arc::ptr_eq(groups[0], groups[4].parent.as_ref().unwrap()));
}
