//! Chooses the positions of list items. There is room between any two, and none is used twice.
//!
//! An index does not identify a place while others insert concurrently. A reference to a neighbour does, but that
//! neighbour could then never be pruned. So each item has a byte string of its own, its *position*, and the list is in
//! the order of these strings. A deleted item leaves nothing behind.
//!
//! If a position were one fraction, the items that two users insert at one place would interleave. So it is a path of
//! steps, and a step belongs to a *bunch*: items that one session inserted one after the other.
//!
//! ```text
//! step   = rank, tag, bunch, index
//! rank   : a whole number and a fraction, which order the bunches that lie side by side
//! tag    : identifies the session that made the bunch
//! bunch  : a number that this session uses once
//! index  : the item's place in its bunch, which grows at both ends; between two items, it has a fraction
//! ```
//!
//! Every part is written so that the order of the bytes is the order of the numbers. A new bunch lies beside that of
//! its left neighbour, at the first step in which the two neighbours differ. It lies below the left neighbour only if
//! both steps have one rank. So positions stay short when replicas take turns.
//!
//! A later session of the same node *resumes* a bunch: it takes the bunch's rank and tag, with a higher random number.
//! Other replicas insert under their own tags, so nothing of theirs comes between the two.
//!
//! A step takes nine bytes, so a position would grow by that much whenever a session splits the bunch of the one
//! before. Long positions therefore get no further steps. Each item has a rank of its own there, and the ranks of
//! consecutive insertions stay together because they begin with the same random digits.

use alloc::vec::Vec;

use quorate_base::Random;
use quorate_crdt::collections::integers::narrow;

use super::fraction;
use crate::doc::paths::position::{
    END, HIGHEST, Rank, Step, TAG, ZERO, put_number, steps, with_index,
};

/// Beyond this length, each item has a rank of its own.
const LONG: usize = 128;
/// Beyond this length, ranks have no random digits, so that the remaining bytes last for thousands of insertions.
const VERY_LONG: usize = 3072;

/// The widest room that is left between two bunches.
const GAP: u64 = 8;

/// A resumed bunch has one of this many numbers, about as many as there are tags.
const RESUMED_NUMBERS: u64 = 1 << 39;

/// Makes the positions of one session.
#[derive(Clone, Debug)]
pub(in crate::doc) struct Positions {
    tag: [u8; TAG],
    random: Random,
    /// The bunches that this session has made or resumed. The number of one that it has made is its index here.
    bunches: Vec<Bunch>,
    /// The tags and numbers of the resumed bunches, in order, each with its index in `bunches`.
    resumed: Vec<(([u8; TAG], i64), usize)>,
    /// Is appended to each fraction of an index. See [`new_fraction`](Self::new_fraction).
    era: usize,
    /// Whether an item has left its position since `era` last rose.
    has_vacancy: bool,
}

/// What a position is for. A moved item does not extend a bunch of inserted ones: later insertions often go between the
/// two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::doc) enum Purpose {
    Insertion,
    Move,
}

#[derive(Clone, Copy, Debug)]
struct Bunch {
    /// The lowest and the highest index so far. An index is not used again after its item was deleted, because a
    /// replica that has not seen the deletion may still write to that item.
    first: i64,
    last: i64,
    purpose: Purpose,
    /// Set if the bunch is a single item with a [long](LONG) position: how many digits of its rank the next insertion
    /// shares.
    shared_digits: Option<usize>,
}

/// Where the step of a new bunch goes.
struct Room<'a> {
    /// The steps that come before it.
    parent: &'a [u8],
    /// The ranks that it must lie between. `None` leaves that side open.
    low: Option<Rank<'a>>,
    high: Option<Rank<'a>>,
}

impl<'a> Room<'a> {
    /// Finds the room at the first step in which two positions differ.
    fn between(left: &'a [u8], right: &'a [u8]) -> Self {
        let room = |parent, low, high| Self { parent, low, high };
        let mut lefts = steps(left);
        let mut rights = steps(right);
        loop {
            match (lefts.next(), rights.next()) {
                (Some(low), Some(high)) => {
                    if left[low.start..low.end] == right[high.start..high.end] {
                        continue;
                    }
                    if low.rank != high.rank {
                        return room(&left[..low.start], Some(low.rank), Some(high.rank));
                    }
                    // No rank lies between two bunches of one rank, or two items of one bunch. But whatever begins
                    // with the left step sorts before the right one. So the room is below the left step, after the
                    // rest of `left`.
                    let below = lefts.next().map(|step| step.rank);
                    return room(&left[..low.end], below, None);
                }
                (Some(low), None) => return room(&left[..low.start], Some(low.rank), None),
                (None, high) => return room(left, None, high.map(|step| step.rank)),
            }
        }
    }
}

impl Rank<'_> {
    /// If `other` begins with this rank, returns its further digits.
    fn rest_of(self, other: Option<Rank<'_>>) -> Option<&[u8]> {
        other
            .filter(|other| other.whole == self.whole)?
            .fraction
            .strip_prefix(self.fraction)
    }
}

impl Positions {
    /// Creates a generator whose tag is derived from `number`. Two sessions with one number can make equal positions.
    pub(in crate::doc) fn new(number: u64) -> Self {
        let mut rest = number;
        let tag = [(); TAG].map(|()| {
            // No zero byte, which a path would have to escape.
            let digit = rest % 255 + 1;
            rest /= 255;
            narrow::<_, u8>(digit)
        });
        Self {
            tag,
            random: Random::new(number),
            bunches: Vec::new(),
            resumed: Vec::new(),
            era: 0,
            has_vacancy: false,
        }
    }

    /// A new position between two neighbours; `None` stands for an end of the list.
    pub(in crate::doc) fn between(
        &mut self,
        left: Option<&[u8]>,
        right: Option<&[u8]>,
        purpose: Purpose,
    ) -> Vec<u8> {
        let new = self.next_in_bunch(left, right, purpose).unwrap_or_else(|| {
            self.new_bunch(left.unwrap_or_default(), right.unwrap_or_default(), purpose)
        });
        // Only a faulty replica gives two items one position.
        debug_assert!(
            left == right || left < Some(&new[..]) && right.is_none_or(|right| new[..] < *right)
        );
        new
    }

    /// Returns whether a position is in a bunch that was made here.
    pub(in crate::doc) fn has_made(&self, position: &[u8]) -> bool {
        self.own(Some(position)).is_some()
    }

    /// A position right behind the bunch of `left`, which an earlier session has made. Returns `None` if `right` is in
    /// the way.
    pub(in crate::doc) fn resume(&mut self, left: &[u8], right: Option<&[u8]>) -> Option<Vec<u8>> {
        // A long position is not part of a bunch that grows.
        let step = steps(left).last().filter(|_| left.len() <= LONG)?;
        // Random, because other copies of the document may resume the same bunch, and its session may still be open.
        let number = step.bunch + 1 + self.random.below(RESUMED_NUMBERS).cast_signed();
        let mut position = left[..step.bunch_start].to_vec();
        put_number(&mut position, number);
        put_number(&mut position, 0);
        if number >= HIGHEST || right.is_some_and(|right| *right <= position[..]) {
            return None;
        }
        let name = (step.tag.try_into().ok()?, number);
        let index = self.resumed.binary_search_by_key(&name, |it| it.0).err()?;
        self.resumed.insert(index, (name, self.bunches.len()));
        self.bunches.push(Bunch {
            first: 0,
            last: 0,
            purpose: Purpose::Insertion,
            shared_digits: None,
        });
        Some(position)
    }

    /// Returns a position in a neighbour's bunch, if this session has made that bunch and the position fits.
    fn next_in_bunch(
        &mut self,
        left: Option<&[u8]>,
        right: Option<&[u8]>,
        purpose: Purpose,
    ) -> Option<Vec<u8>> {
        let own_left = self.own(left);
        let own_right = self.own(right);
        let grows = |bunch: Bunch| bunch.purpose == purpose && bunch.shared_digits.is_none();
        // First try after the last item of the left neighbour's bunch.
        if let (Some(left), Some((step, bunch))) = (left, own_left)
            && grows(self.bunches[bunch])
        {
            let index = self.bunches[bunch].last + 1;
            let next = with_index(left, step, index, &[]);
            if right.is_none_or(|right| next[..] < *right) {
                self.bunches[bunch].last = index;
                return Some(next);
            }
        }
        // Then try before the first item of the right neighbour's bunch.
        let right = right?;
        let (step, bunch) = own_right?;
        let index = self.bunches[bunch].first - 1;
        let next = with_index(right, step, index, &[]);
        if grows(self.bunches[bunch]) && left.is_none_or(|left| *left < next[..]) {
            self.bunches[bunch].first = index;
            return Some(next);
        }
        // Otherwise both neighbours must be in one bunch, and the new index gets a fraction. If their whole numbers
        // differ, any fraction above the left one sorts before the right neighbour.
        let left = left?;
        let (low, _) = own_left?;
        if left[..low.index_start] != right[..step.index_start] {
            return None;
        }
        let high = (low.index.whole == step.index.whole).then_some(step.index.fraction);
        let fraction = self.new_fraction(low.index.fraction, high);
        Some(with_index(left, low, low.index.whole, &fraction))
    }

    /// Notes that a position is no longer in use. It must not be given again.
    pub(in crate::doc) fn note_vacancy(&mut self) {
        self.has_vacancy = true;
    }

    /// Returns a fraction between two that this session has not used there before.
    ///
    /// [`fraction::between`] gives equal results for equal neighbours. While its result is in use, those two are no
    /// longer neighbours, so it cannot repeat. Once an item has left its position, it could. So the next fraction
    /// starts a new *era*, and the fractions of different eras end with different digits.
    fn new_fraction(&mut self, low: &[u8], high: Option<&[u8]>) -> Vec<u8> {
        self.era += usize::from(core::mem::take(&mut self.has_vacancy));
        fraction::tagged(fraction::between(low, high), self.era)
    }

    /// If this session has made or resumed the bunch of a position, returns its last step and the index in `bunches`.
    fn own<'a>(&self, position: Option<&'a [u8]>) -> Option<(Step<'a>, usize)> {
        let step = steps(position?).last()?;
        let name = (step.tag.try_into().ok()?, step.bunch);
        if let Ok(index) = self.resumed.binary_search_by_key(&name, |it| it.0) {
            return Some((step, self.resumed[index].1));
        }
        let bunch = usize::try_from(step.bunch).ok()?;
        (step.tag == self.tag && bunch < self.bunches.len()).then_some((step, bunch))
    }

    /// Starts a bunch between two positions, and returns the position of its first item. An empty position stands for
    /// an end of the list.
    fn new_bunch(&mut self, left: &[u8], right: &[u8], purpose: Purpose) -> Vec<u8> {
        let Room { parent, low, high } = Room::between(left, right);
        let mut position = parent.to_vec();
        let (mut whole, mut fraction) = self.rank_between(low, high);
        let mut shared_digits = None;
        let length = position.len() + fraction.len();
        if length > LONG {
            // For each neighbour whose last step is a long one of this session, and starts where the new step will: the
            // digits that its rank shares with the next insertion, and its bunch.
            let own = [left, right].map(|neighbour| {
                let (step, bunch) = self.own(Some(neighbour))?;
                let shared = step
                    .rank
                    .fraction
                    .get(..self.bunches[bunch].shared_digits?)?;
                (step.start == position.len()).then_some((
                    Rank {
                        fraction: shared,
                        ..step.rank
                    },
                    bunch,
                ))
            });
            let mut shared = 0;
            match own {
                // The item continues the insertions on one side, so its rank begins with their shared digits.
                [Some((run, bunch)), None] | [None, Some((run, bunch))]
                    if !run.fraction.is_empty() && self.bunches[bunch].purpose == purpose =>
                {
                    let rest =
                        fraction::between(run.rest_of(low).unwrap_or_default(), run.rest_of(high));
                    whole = run.whole;
                    fraction = [run.fraction, &rest].concat();
                    shared = run.fraction.len();
                }
                // The item starts a series. Two random digits keep that apart from a concurrent series here.
                [None, None] if length < VERY_LONG => {
                    fraction
                        .extend([(); 2].map(|()| ZERO + narrow::<_, u8>(self.random.below(254))));
                    shared = fraction.len();
                    fraction.extend(fraction::between(&[], None));
                }
                _ => {}
            }
            shared_digits = Some(shared);
        }
        put_number(&mut position, whole);
        position.extend_from_slice(&fraction);
        position.push(END);
        position.extend_from_slice(&self.tag);
        let bunch = narrow::<_, i64>(self.bunches.len());
        put_number(&mut position, bunch);
        put_number(&mut position, 0);
        self.bunches.push(Bunch {
            first: 0,
            last: 0,
            purpose,
            shared_digits,
        });
        position
    }

    /// Returns the whole number and the fraction of a rank between two. It has a fraction only if no whole number is
    /// free.
    fn rank_between(&mut self, low: Option<Rank<'_>>, high: Option<Rank<'_>>) -> (i64, Vec<u8>) {
        let gap = 1 + self.random.below(GAP).cast_signed();
        match (low, high) {
            (None, None) => (0, Vec::new()),
            (None, Some(high)) => (high.whole - gap, Vec::new()),
            (Some(low), None) => (low.whole + gap, Vec::new()),
            (Some(low), Some(high)) => {
                let room = high.whole - low.whole - 1;
                if room > 0 {
                    let step = self.random.below(room.cast_unsigned()).cast_signed();
                    return (low.whole + 1 + step, Vec::new());
                }
                // If the whole numbers are adjacent, any fraction above the low one fits. If they are equal, the high
                // fraction is a bound too.
                let high = (room < 0).then_some(high.fraction);
                (low.whole, fraction::between(low.fraction, high))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doc::paths::position::{HIGHEST, LONGEST, SMALL, is_position, read_number};

    fn positions(number: u64) -> Positions {
        Positions::new(number)
    }

    #[test]
    fn numbers_are_in_the_order_of_their_bytes() {
        let edges = [
            0,
            1,
            99,
            100,
            101,
            356,
            357,
            65_636,
            65_637,
            HIGHEST,
            i64::MAX - SMALL,
        ];
        let mut numbers: Vec<i64> = edges.iter().flat_map(|&edge| [edge, -edge]).collect();
        numbers.sort_unstable();
        numbers.dedup();
        let written: Vec<Vec<u8>> = numbers
            .iter()
            .map(|&number| {
                let mut bytes = Vec::new();
                put_number(&mut bytes, number);
                assert_eq!(read_number(&bytes, &mut 0), Some(number));
                bytes
            })
            .collect();
        assert!(written.is_sorted_by(|a, b| a < b), "{written:?}");
    }

    /// Inserts at places that `choose` picks, and checks that each lies between its neighbours.
    fn grown(
        authors: &mut [Positions],
        rounds: usize,
        choose: impl Fn(usize) -> usize,
    ) -> Vec<Vec<u8>> {
        let mut list: Vec<Vec<u8>> = Vec::new();
        for round in 0..rounds {
            let at = choose(list.len()).min(list.len());
            let left = at.checked_sub(1).map(|left| &list[left][..]);
            let right = list.get(at).map(|right| &right[..]);
            let author = round % authors.len();
            let new = authors[author].between(left, right, Purpose::Insertion);
            assert!(is_position(&new), "{new:?}");
            assert!(left.is_none_or(|left| left < &new[..]), "{left:?} {new:?}");
            assert!(
                right.is_none_or(|right| &new[..] < right),
                "{new:?} {right:?}"
            );
            list.insert(at, new);
        }
        list
    }

    fn longest(list: &[Vec<u8>]) -> usize {
        list.iter().map(Vec::len).max().unwrap_or_default()
    }

    #[test]
    fn there_is_always_room_between_two() {
        let draws = core::cell::RefCell::new(Random::new(7));
        for people in 1..4 {
            let mut authors: Vec<Positions> = (0..people).map(positions).collect();
            let list = grown(&mut authors, 3_000, |len| draws.borrow_mut().index(len + 1));
            assert!(longest(&list) < 150, "{}", longest(&list));
        }
    }

    #[test]
    fn positions_stay_short() {
        let at_the_end = |len| len;
        let at_the_start = |_| 0;
        let in_the_middle = |len| len / 2;
        for (people, place, limit) in [
            (1, &at_the_end as &dyn Fn(usize) -> usize, 16),
            (1, &at_the_start, 16),
            (2, &at_the_end, 16),
            (2, &at_the_start, 16),
            (1, &|_| 1, 20),
            (2, &|_| 1, 32),
            (1, &|len: usize| len.saturating_sub(1), 20),
            (2, &|len: usize| len.saturating_sub(1), 32),
            (1, &in_the_middle, 300),
            (2, &in_the_middle, 300),
        ] {
            let mut authors: Vec<Positions> = (0..people).map(positions).collect();
            let list = grown(&mut authors, 1_000, place);
            assert!(longest(&list) <= limit, "{people}: {}", longest(&list));
        }
    }

    #[test]
    fn a_position_is_not_given_again_after_its_item_was_deleted() {
        let mut author = positions(1);
        let mut seen = Vec::new();
        for _ in 0..3 {
            seen.push(author.between(None, None, Purpose::Insertion));
        }
        let last = seen[2].clone();
        seen.push(author.between(Some(&last), None, Purpose::Insertion));
        seen.push(author.between(Some(&last), None, Purpose::Insertion));
        seen.push(author.between(None, Some(&last), Purpose::Insertion));
        seen.push(author.between(None, Some(&last), Purpose::Insertion));
        let count = seen.len();
        seen.sort_unstable();
        seen.dedup();
        assert_eq!(seen.len(), count);
    }

    #[test]
    fn what_is_no_position_is_told() {
        let mut author = positions(1);
        let good = author.between(None, None, Purpose::Insertion);
        for cut in 0..good.len() {
            assert!(!is_position(&good[..cut]), "{cut}");
        }
        assert!(!is_position(b"milk"));
        assert!(!is_position(&good.repeat(LONGEST)));
    }
}
