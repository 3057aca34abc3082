//! Random histories of one counter, judged by a ledger of calls, and repeated with differently split amounts.
//!
//! The nth addition adds ±4ⁿ, so the digits of the value show how often each addition counts.

use std::ops::ControlFlow;

use quorate::crdt::doc::Undo;
use quorate_testing::sweep;

use super::counter_ledger::{Call, Calls, Kind, View};
use super::{test, *};

/// The size of a history.
#[derive(Clone, Copy)]
struct Size {
    users: usize,
    steps: usize,
}

const LONG: Size = Size {
    users: 3,
    steps: 48,
};
/// After a few races, the ledger allows both results for most additions. A short history still has one exact total.
const SHORT: Size = Size {
    users: 2,
    steps: 12,
};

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

/// A counter in a card, which is a list item or lies under a key.
struct Board {
    cards: Place,
    item: Option<Vec<u8>>,
    card: Place,
    counter: Place,
}

impl Board {
    fn new(doc: &mut Doc, is_list: bool) -> Self {
        let cards = place("cards", if is_list { Shape::List } else { Shape::Map });
        let item = is_list.then(|| {
            doc.insert(Micros(1), &cards, 0, Held::Container(Shape::Map))
                .unwrap()
        });
        let key = item.as_deref().map_or(Key::Name("card"), Key::Item);
        let card = cards.within(key, Shape::Map).unwrap();
        let counter = within(&card, "votes", Shape::Counter);
        Self {
            cards,
            item,
            card,
            counter,
        }
    }

    /// An edit cannot create a deleted item again.
    fn is_writable(&self, doc: &Doc) -> bool {
        self.item.is_none() || doc.exists(&self.card)
    }

    fn delete(&self, doc: &mut Doc, now: Micros, way: u64) -> Kind {
        let key = Key::Name("votes");
        match (way, &self.item) {
            (0 | 1, Some(item)) => {
                doc.remove(now, &self.cards, Key::Item(item)).unwrap();
                return Kind::DeleteItem;
            }
            (0, _) => doc.remove(now, &self.cards, Key::Name("card")).map(drop),
            (1, _) => doc.clear(now, &self.card),
            (2, _) => doc.remove(now, &self.card, key).map(drop),
            _ => doc.put(now, &self.card, key, Held::Container(Shape::Counter)),
        }
        .unwrap();
        Kind::Delete
    }
}

struct History {
    random: Random,
    splits: Random,
    /// Each amount is added in up to so many calls.
    most_parts: u64,
    sign: i64,
    /// Whether users delete, clear, undo and restore.
    habits: [bool; 4],
    board: Board,
    /// The share of calls before which a user merges all others, in thousandths.
    syncs: u32,
    users: Vec<User>,
    ledger: Vec<Call>,
    additions: Vec<usize>,
    /// The document after each call.
    versions: Vec<Doc>,
    story: Vec<String>,
    /// The ledger's verdict in each check of an addition that the replica has seen.
    verdicts: Vec<Option<bool>>,
}

impl History {
    fn run(seed: u64, size: Size, is_list: bool, most_parts: u64) -> Self {
        let (mut random, mut start) = (Random::new(seed), doc(9));
        let board = Board::new(&mut start, is_list);
        let mut history = Self {
            splits: Random::new(!seed ^ most_parts),
            most_parts,
            sign: [1, -1][random.index(2)],
            habits: [700, 700, 700, 500].map(|share| random.chance(share)),
            syncs: [0, 500, 1_000][random.index(3)],
            random,
            board,
            users: (1..)
                .take(size.users)
                .map(|node| User::new(reload(&start, node), 0))
                .collect(),
            ledger: Vec::new(),
            additions: Vec::new(),
            versions: Vec::new(),
            story: Vec::new(),
            verdicts: Vec::new(),
        };
        for id in 0..size.steps {
            if history.step(id).is_break() {
                break;
            }
        }
        history
    }

    /// Ends the history once the total can be any number.
    fn step(&mut self, id: usize) -> ControlFlow<()> {
        let [who, other] = [(); 2].map(|()| self.random.index(self.users.len()));
        if self.random.chance(self.syncs) {
            self.sync(who);
        }
        let (seen, before) = (self.users[who].seen, self.shown(who)?);
        let mut steps = Vec::new();
        let kind = self.act(id, [who, other], &mut steps);
        let user = &mut self.users[who];
        steps.push(user.doc.changes().1);
        if !matches!(kind, Kind::Revert(_) | Kind::Merge) {
            user.stacks[0].push((id, steps));
            user.stacks[1].clear();
        }
        user.seen |= 1 << id;
        user.doc.check_invariants();
        self.versions.push(user.doc.clone());
        self.story
            .push(format!("{id}: user {who} {kind:?} {other}"));
        self.ledger.push(Call {
            kind,
            user: who,
            seen,
            before,
            after: None,
        });
        let ControlFlow::Continue(after) = self.shown(who) else {
            // Without its result, the line would differ from that of a history that goes on.
            self.story.pop();
            return ControlFlow::Break(());
        };
        self.ledger[id].after = after;
        if let Kind::Restore(saved) = kind {
            assert_eq!(after, self.ledger[saved].after, "{}", self.story.join("\n"));
        }
        if let Some(shown) = after {
            self.judge(id, self.users[who].seen, shown);
        }
        ControlFlow::Continue(())
    }

    fn sync(&mut self, who: usize) {
        for other in 0..self.users.len() {
            let (theirs, their_calls) = (self.users[other].doc.clone(), self.users[other].seen);
            let user = &mut self.users[who];
            user.doc.merge(&theirs).unwrap();
            user.seen |= their_calls;
        }
        // The merges are no part of the user's next step.
        self.users[who].doc.changes();
    }

    fn judge(&mut self, id: usize, seen: Calls, shown: Calls) {
        let mut counting = self.additions.clone();
        counting.retain(|addition| shown >> addition & 1 == 1);
        self.story[id] = format!("{} {counting:?}", self.story[id]);
        for &addition in &self.additions {
            let verdict = View {
                ledger: &self.ledger,
                seen,
            }
            .counts(addition);
            let is_right = verdict.is_none_or(|it| it == counting.contains(&addition));
            assert!(
                is_right,
                "addition {addition} is wrong:\n{}",
                self.story.join("\n")
            );
            if seen >> addition & 1 == 1 {
                self.verdicts.push(verdict);
            }
        }
    }

    fn act(&mut self, id: usize, [who, other]: [usize; 2], steps: &mut Vec<Undo>) -> Kind {
        let (theirs, their_calls) = (self.users[other].doc.clone(), self.users[other].seen);
        let (user, now) = (&mut self.users[who], Micros(2 + id as u64));
        let (counter, is_writable) = (&self.board.counter, self.board.is_writable(&user.doc));
        let [deletes, clears, has_undo, restores] = self.habits;
        match self.random.below(27) {
            0..6 if is_writable => {
                let mut rest = self.sign << (2 * self.additions.len());
                for _ in 0..self.splits.below(self.most_parts) {
                    let part = [-5, 3, 11][self.splits.index(3)];
                    user.doc.increment(now, counter, part).unwrap();
                    steps.extend(self.splits.chance(500).then(|| user.doc.changes().1));
                    rest -= part;
                }
                user.doc.increment(now, counter, rest).unwrap();
                self.additions.push(id);
                Kind::Add
            }
            6 | 7 if clears => user.doc.clear(now, counter).map(|()| Kind::Clear).unwrap(),
            8..11 if deletes && is_writable => {
                self.board.delete(&mut user.doc, now, self.random.below(4))
            }
            action @ 11..17 if has_undo => user
                .revert(now, usize::from(action > 14))
                .unwrap_or(Kind::Merge),
            17 => {
                *user = User::new(reload(&user.doc, 10 + id as u64), user.seen);
                Kind::Merge
            }
            18..21 if restores => {
                let is_known = |&call: &usize| {
                    user.seen >> call & 1 == 1 && self.board.is_writable(&self.versions[call])
                };
                let known: Vec<usize> = (0..id).filter(is_known).collect();
                let Some(&saved) = known.get(self.random.index(known.len() + 1)) else {
                    return Kind::Merge;
                };
                user.doc.restore(now, &self.versions[saved]).unwrap();
                Kind::Restore(saved)
            }
            _ => {
                user.doc.merge(&theirs).unwrap();
                user.seen |= their_calls;
                Kind::Merge
            }
        }
    }

    /// The additions that count for a user. Fails if one counts twice, negatively or in part.
    fn shown(&self, who: usize) -> ControlFlow<(), Option<Calls>> {
        let view = View {
            ledger: &self.ledger,
            seen: self.users[who].seen,
        };
        if view.has_no_promise() {
            return ControlFlow::Break(());
        }
        let (doc, counter) = (&self.users[who].doc, &self.board.counter);
        let (mut rest, mut shown) = (doc.count(counter) * i128::from(self.sign), 0);
        for (number, addition) in self.additions.iter().enumerate() {
            let amount = rest & 1 << (2 * number);
            shown |= Calls::from(amount != 0) << addition;
            rest -= amount;
        }
        // Each part of a split amount is an addition of its own. Where the guide allows both results, some parts can
        // count without the others, and the total then no longer says which amounts count.
        if self.most_parts > 1 {
            let verdicts = || self.additions.iter().map(|&it| (it, view.counts(it)));
            let is_wrong = verdicts().any(|(it, verdict)| verdict == Some(shown >> it & 1 == 0));
            if (rest != 0 || is_wrong && doc.exists(counter))
                && verdicts().any(|(_, verdict)| verdict.is_none())
            {
                return ControlFlow::Break(());
            }
        }
        assert!(rest == 0, "{rest} is left over:\n{}", self.story.join("\n"));
        ControlFlow::Continue(doc.exists(counter).then_some(shown))
    }

    /// How many verdicts allowed both results, and how many there were.
    fn precision(&self) -> [usize; 2] {
        [
            self.verdicts.iter().filter(|it| it.is_none()).count(),
            self.verdicts.len(),
        ]
    }
}

fn reload(doc: &Doc, node: u64) -> Doc {
    Doc::load(&doc.encode(), ReplicaId::first(NodeId(node))).unwrap()
}

/// Fails if the ledger allows both results in too many of its verdicts to notice faults.
fn assert_precise(most_percent: usize, runs: &[[usize; 2]]) {
    let [open, all] = [0, 1].map(|column| runs.iter().map(|run| run[column]).sum::<usize>());
    println!("{open} of {all} verdicts allowed both results");
    assert!(runs.len() < 100 || 100 * open < most_percent * all);
}

#[test]
fn a_counter_follows_its_calls_however_amounts_are_split() {
    assert_precise(
        25,
        &sweep(300, |seed| {
            let whole = History::run(seed, LONG, false, 1);
            for most_parts in [2, 4] {
                let split = History::run(seed, LONG, false, most_parts);
                // If a restore races with an undo, the ledger allows both results, and the split can decide.
                if let [.., true, true] = whole.habits {
                    continue;
                }
                for (step, line) in split.story.iter().enumerate() {
                    assert_eq!(
                        *line,
                        whole.story[step],
                        "\n{}",
                        whole.story[..step].join("\n")
                    );
                }
            }
            whole.precision()
        }),
    );
}

#[test]
fn a_counter_in_a_list_item_follows_its_calls() {
    assert_precise(
        25,
        &sweep(300, |seed| History::run(seed, LONG, true, 1).precision()),
    );
}

#[test]
fn nearly_every_short_history_has_one_exact_total() {
    let run = |seed| History::run(seed, SHORT, seed % 2 == 1, 1).precision();
    // They are so quick that CI runs twenty for each of its seeds.
    let runs = sweep(300, |seed| {
        (0..20)
            .map(|part| run(20 * seed + part))
            .collect::<Vec<_>>()
    });
    assert_precise(4, &runs.concat());
}
