//! Random histories of one counter, judged by a ledger of calls, and repeated with differently split amounts.
//!
//! The addition with the number `n` adds 2ⁿ, so the bits of the value show which additions count.

use quorate::crdt::doc::Undo;
use quorate_testing::sweep;

use super::{test, *};

/// A set of calls, with a bit for each.
type Calls = u64;
const STEPS: usize = 48;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Add,
    Clear,
    Delete,
    /// An undo or a redo of this call.
    Revert(usize),
    Merge,
}

struct Call {
    kind: Kind,
    seen: Calls,
    /// The additions that its user saw count.
    shown: Calls,
    /// Whether the counter was missing. Creating it deletes the additions that were hidden there.
    was_missing: bool,
}

struct User {
    doc: Doc,
    seen: Calls,
    /// The calls to undo and to redo, each with its steps.
    stacks: [Vec<(usize, Vec<Undo>)>; 2],
}

impl User {
    fn new(mut doc: Doc, seen: Calls) -> Self {
        doc.watch(true);
        Self {
            doc,
            seen,
            stacks: Default::default(),
        }
    }

    fn revert(&mut self, now: Micros, from: usize) -> Option<Kind> {
        let (call, steps) = self.stacks[from].pop()?;
        for step in steps.iter().rev() {
            self.doc.undo(now, step).unwrap();
        }
        self.stacks[1 - from].push((call, vec![self.doc.changes().1]));
        Some(Kind::Revert(call))
    }
}

/// Whether an addition counts for a replica with these calls, or `None` where the conflict rules allow both.
fn counts(ledger: &[Call], seen: Calls, addition: usize) -> Option<bool> {
    let bit = 1 << addition;
    if seen & bit == 0 || ledger[addition].kind != Kind::Add {
        return Some(false);
    }
    let calls = || (0..ledger.len()).filter(|id| seen >> id & 1 == 1);
    let later = || calls().filter(|&id| ledger[id].seen & bit != 0);
    let reverts = |id| {
        calls()
            .filter(|&it| ledger[it].kind == Kind::Revert(id))
            .count()
    };
    let deletes = |id: usize| match ledger[id].kind {
        Kind::Add => ledger[id].was_missing,
        Kind::Revert(call) => ledger[call].kind == Kind::Delete,
        kind => kind == Kind::Delete,
    };
    let clears = |id: usize| ledger[id].kind == Kind::Clear;
    let is_undone = reverts(addition) % 2 == 1;
    let is_deleted = later().any(deletes);
    // Undoing a deletion is a write. It brings back what its user had seen, whatever others did at the same time.
    if later().any(|id| deletes(id) && matches!(ledger[id].kind, Kind::Revert(_))) {
        let deletions: Vec<usize> = later().filter(|&id| deletes(id)).collect();
        let is_restored = matches!(deletions[..], [deletion, undo]
            if ledger[undo].kind == Kind::Revert(deletion)
                && ledger[deletion].shown & bit != 0
                && ledger[undo].seen == ledger[deletion].seen | 1 << deletion);
        return (is_restored && reverts(addition) == 0 && !later().any(clears)).then_some(true);
    }
    // So is a redo.
    if is_deleted && reverts(addition) > 1 {
        return None;
    }
    let clearings: Vec<usize> = later().filter(|&id| clears(id)).collect();
    let removes =
        |id: usize| (clears(id) || deletes(id)) && reverts(id) == 0 && ledger[id].shown & bit != 0;
    if is_undone || later().any(removes) {
        return Some(false);
    }
    match clearings[..] {
        _ if is_deleted => None,
        [] => Some(true),
        [only] if reverts(only) % 2 == 1 => Some(true),
        _ => None,
    }
}

/// Runs a history in which each amount is added in up to `most_parts` calls. Returns what each step showed.
fn run(seed: u64, most_parts: u64) -> Vec<String> {
    let (mut random, mut splits) = (Random::new(seed), Random::new(!seed ^ most_parts));
    let cards = place("cards", Shape::Map);
    let card = within(&cards, "card", Shape::Map);
    let (counter, key) = (within(&card, "votes", Shape::Counter), Key::Name("votes"));
    let [deletes, clears, has_undo] = [(); 3].map(|()| random.chance(700));
    let mut users = [1, 2, 3].map(|node| User::new(doc(node), 0));
    let (mut ledger, mut story) = (Vec::new(), Vec::new());
    for id in 0..STEPS {
        let [who, other] = [(); 2].map(|()| random.index(3));
        let (theirs, their_calls) = (users[other].doc.clone(), users[other].seen);
        let (user, now) = (&mut users[who], Micros(1 + id as u64));
        let (known, displayed) = (
            user.seen,
            Calls::try_from(user.doc.count(&counter)).unwrap(),
        );
        let was_missing = !user.doc.exists(&counter);
        let (action, mut steps) = (random.below(24), Vec::new());
        let kind = match action {
            0..6 => {
                let mut rest = 1 << id;
                for _ in 0..splits.below(most_parts) {
                    let part = [-5, 3, 11][splits.index(3)];
                    user.doc.increment(now, &counter, part).unwrap();
                    steps.extend(splits.chance(500).then(|| user.doc.changes().1));
                    rest -= part;
                }
                user.doc.increment(now, &counter, rest).unwrap();
                Kind::Add
            }
            6 | 7 if clears => user.doc.clear(now, &counter).map(|()| Kind::Clear).unwrap(),
            8..11 if deletes => {
                match random.below(4) {
                    0 => user.doc.remove(now, &card, key).map(drop),
                    1 => user.doc.remove(now, &cards, Key::Name("card")).map(drop),
                    2 => user.doc.clear(now, &card),
                    _ => user
                        .doc
                        .put(now, &card, key, Held::Container(Shape::Counter)),
                }
                .unwrap();
                Kind::Delete
            }
            11..17 if has_undo => user
                .revert(now, usize::from(action > 14))
                .unwrap_or(Kind::Merge),
            17 => {
                let replica = ReplicaId::first(NodeId(10 + id as u64));
                *user = User::new(Doc::load(&user.doc.encode(), replica).unwrap(), known);
                Kind::Merge
            }
            _ => {
                user.doc.merge(&theirs).unwrap();
                user.seen |= their_calls;
                Kind::Merge
            }
        };
        steps.push(user.doc.changes().1);
        if matches!(kind, Kind::Add | Kind::Clear | Kind::Delete) {
            user.stacks[0].push((id, steps));
            user.stacks[1].clear();
        }
        user.seen |= 1 << id;
        ledger.push(Call {
            kind,
            seen: known,
            shown: displayed,
            was_missing,
        });
        user.doc.check_invariants();
        let value = user.doc.exists(&counter).then(|| user.doc.count(&counter));
        story.push(format!(
            "{id}: {who} {kind:?} ({action}, {other}) {value:x?}"
        ));
        if let Some(value) = value {
            let is_wrong =
                |&it: &usize| counts(&ledger, user.seen, it) == Some(value >> it & 1 == 0);
            let wrong = (0..64).find(is_wrong);
            assert_eq!(wrong, None, "seed {seed}, {most_parts} parts: {story:#?}");
        }
    }
    story
}

#[test]
fn a_counter_follows_its_calls_however_amounts_are_split() {
    sweep(300, |seed| {
        let whole = run(seed, 1);
        for most_parts in [2, 4] {
            for (step, split) in run(seed, most_parts).iter().enumerate() {
                assert_eq!(*split, whole[step], "seed {seed}: {:#?}", &whole[..step]);
            }
        }
    });
}
