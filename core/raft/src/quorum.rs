//! Quorum arithmetic for elections and commits.
//!
//! Raft's safety rests on the fact that any two majorities of the same voters overlap. Counting is easy to get subtly
//! wrong, for example with an off-by-one error in a group of even size, or by assuming that a list is sorted. So the
//! arithmetic is in pure functions, which the tests check exhaustively against a naive count.
//!
//! A joint configuration has two voter sets, or *halves*: the new (`incoming`) one and the old (`outgoing`) one.

use super::limits::MAX_VOTERS;

/// Returns the size of the smallest majority among `voters` voters.
pub const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// Returns the largest value that a majority of the voters has reached, given one value per voter.
///
/// For match indexes, this is the highest index stored on a majority. For contact times, it is the last time at which a
/// majority was in contact. Sorts `values` in place, in O(n log n) time.
///
/// # Panics
///
/// If `values` is empty.
fn reached_by_majority(values: &mut [u64]) -> u64 {
    values.sort_unstable();
    values[values.len() - majority(values.len())]
}

/// One value for each voter of a voter set, stored inline to avoid an allocation.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct VoterValues {
    values: [u64; MAX_VOTERS],
    length: usize,
}

impl VoterValues {
    /// Adds the value of another voter.
    pub(super) fn push(&mut self, value: u64) {
        self.values[self.length] = value;
        self.length += 1;
    }
}

impl AsMut<[u64]> for VoterValues {
    fn as_mut(&mut self) -> &mut [u64] {
        &mut self.values[..self.length]
    }
}

/// Returns the largest value that a majority of both voter sets of a joint configuration has reached (paper, section
/// 6).
///
/// An empty set is ignored, as in a configuration that is not joint. If both sets are empty, the result is zero.
pub(super) fn reached_by_both(incoming: &mut [u64], outgoing: &mut [u64]) -> u64 {
    match (incoming.is_empty(), outgoing.is_empty()) {
        (true, true) => 0,
        (false, true) => reached_by_majority(incoming),
        (true, false) => reached_by_majority(outgoing),
        (false, false) => reached_by_majority(incoming).min(reached_by_majority(outgoing)),
    }
}

/// The status of an election: undecided, won or lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tally {
    /// The election is undecided until more voters reply.
    Open,
    /// A majority of the voters granted their vote.
    Won,
    /// Too many voters refused for a majority to be possible.
    Lost,
}

/// Returns the status of an election, given the numbers of voters, granted votes and refusals. An election without
/// voters is lost.
const fn tally(voters: usize, granted: usize, refused: usize) -> Tally {
    let needed = majority(voters);
    if granted >= needed {
        Tally::Won
    } else if voters - refused < needed {
        Tally::Lost
    } else {
        Tally::Open
    }
}

/// Combines the election results of the two voter sets of a joint configuration. A candidate must win in both.
///
/// Both sets must have voters, because the [`tally`] of an empty set is [`Tally::Lost`]. If one set might be empty, use
/// [`tally_halves`].
const fn tally_both(incoming: Tally, outgoing: Tally) -> Tally {
    match (incoming, outgoing) {
        (Tally::Won, Tally::Won) => Tally::Won,
        (Tally::Lost, _) | (_, Tally::Lost) => Tally::Lost,
        _ => Tally::Open,
    }
}

/// The vote counts in one voter set (the old or the new) of a configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Half {
    /// The number of voters in the set.
    pub(super) voters: usize,
    /// The number of voters that granted their vote.
    pub(super) granted: usize,
    /// The number of voters that refused their vote.
    pub(super) refused: usize,
}

/// Returns the status of an election, given the vote counts of the new and the old voter set.
///
/// An empty set is ignored, as in a configuration that is not joint. If both sets are empty, the election is lost.
pub(super) const fn tally_halves(incoming: Half, outgoing: Half) -> Tally {
    let (new, old) = (incoming.tally(), outgoing.tally());
    match (incoming.voters, outgoing.voters) {
        (0, _) => old,
        (_, 0) => new,
        _ => tally_both(new, old),
    }
}

impl Half {
    const fn tally(self) -> Tally {
        tally(self.voters, self.granted, self.refused)
    }
}

#[cfg(test)]
mod tests {
    use super::{Half, Tally, majority, reached_by_both, reached_by_majority, tally, tally_halves};

    /// Calls `check` with every list of `length` values below `bound`.
    fn every_list(length: usize, bound: u64, check: &mut impl FnMut(&[u64])) {
        let mut list = [0; 9];
        let list = &mut list[..length];
        loop {
            check(list);
            let Some(position) = list.iter().rposition(|value| *value + 1 < bound) else {
                return;
            };
            list[position] += 1;
            list[position + 1..].fill(0);
        }
    }

    #[test]
    fn a_majority_is_the_smallest_size_that_always_overlaps() {
        for voters in 1..=9 {
            assert!(2 * majority(voters) > voters);
            assert!(2 * (majority(voters) - 1) <= voters);
        }
    }

    #[test]
    fn the_majority_value_matches_a_naive_count() {
        for voters in 1..=7 {
            let bound = if voters <= 5 { 7 } else { 5 };
            every_list(voters, bound, &mut |values| {
                let held_by = |value: u64| values.iter().filter(|held| **held >= value).count();
                let naive = (0..bound)
                    .filter(|value| 2 * held_by(*value) > voters)
                    .max();
                let mut sorted = [0; 9];
                sorted[..voters].copy_from_slice(values);
                assert_eq!(Some(reached_by_majority(&mut sorted[..voters])), naive);
            });
        }
    }

    #[test]
    fn a_tally_is_decided_exactly_when_the_missing_answers_cannot_change_it() {
        // Each voter's answer is 0 (no reply), 1 (granted) or 2 (refused).
        for voters in 1..=7 {
            every_list(voters, 3, &mut |answers| {
                let count = |answer| answers.iter().filter(|given| **given == answer).count();
                let (silent, granted, refused) = (count(0), count(1), count(2));
                let naive = match (2 * granted > voters, 2 * (granted + silent) > voters) {
                    (true, _) => Tally::Won,
                    (false, true) => Tally::Open,
                    (false, false) => Tally::Lost,
                };
                assert_eq!(tally(voters, granted, refused), naive);
            });
        }
    }

    /// Returns the positions of the voters in one set: the incoming set if `half` is 1, and the outgoing set if `half`
    /// is 2.
    ///
    /// `roles` has one number per voter: 0 (incoming), 1 (outgoing) or 2 (both). So `role + 1` is a bit mask of that
    /// voter's sets.
    fn half_of(roles: &[u64], half: u64) -> impl Iterator<Item = usize> {
        let members = roles
            .iter()
            .enumerate()
            .filter(move |(_, role)| (**role + 1) & half != 0);
        members
            .map(|(position, _)| position)
            .collect::<alloc::vec::Vec<_>>()
            .into_iter()
    }

    /// Covers every joint configuration of up to seven voters, and every subset of those voters. The bit mask `reached`
    /// selects the subset: its voters have the value 1 and grant their vote, and the others have the value 0 and
    /// refuse.
    #[test]
    fn a_joint_configuration_needs_both_majorities() {
        for voters in 1..=7 {
            every_list(voters, 3, &mut |roles| {
                for reached in 0..1_u64 << voters {
                    let has = |position: &usize| reached >> position & 1 == 1;
                    let half_agrees = |half: u64| {
                        let size = half_of(roles, half).count();
                        size == 0 || 2 * half_of(roles, half).filter(has).count() > size
                    };
                    let naive = half_agrees(1) && half_agrees(2);
                    let list = |half: u64| {
                        let mut list = [0; 7];
                        let mut length = 0;
                        for position in half_of(roles, half) {
                            list[length] = reached >> position & 1;
                            length += 1;
                        }
                        (list, length)
                    };
                    let ((mut incoming, a), (mut outgoing, b)) = (list(1), list(2));
                    let both = reached_by_both(&mut incoming[..a], &mut outgoing[..b]);
                    assert_eq!(both == 1, naive, "{roles:?} {reached:b}");
                    let answers = |half: u64| {
                        let granted = half_of(roles, half).filter(has).count();
                        let voters = half_of(roles, half).count();
                        let refused = voters - granted;
                        Half {
                            voters,
                            granted,
                            refused,
                        }
                    };
                    let won = tally_halves(answers(1), answers(2)) == Tally::Won;
                    assert_eq!(won, naive);
                }
            });
        }
    }

    #[test]
    fn an_empty_configuration_has_no_quorum() {
        assert_eq!(reached_by_both(&mut [], &mut []), 0);
        assert_eq!(tally_halves(Half::default(), Half::default()), Tally::Lost);
    }
}
