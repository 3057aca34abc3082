//! Random histories in which a counter and a set get the same calls. The counter must show the sum of the set.
//!
//! The nth addition adds ±4ⁿ, so no two sets of additions have the same sum, even if one counts twice.

use quorate::crdt::doc::{DocError, Undo};
use quorate::crdt::sync::{Origin, SyncedDoc};
use quorate_testing::sweep;

use super::{test, *};

/// Undo recognizes an element by its time, and an addition by its name. With one time for all, the two agree.
const NOW: Micros = SyncedDoc::TEMPLATE_TIME;
const STEPS: u64 = 30;

/// Where the counter or the set lies.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Spot {
    Top,
    Key,
    Item,
}

#[derive(Clone, Copy, Debug)]
enum Call {
    Add(i64),
    Clear,
    DeleteKey,
    Replace,
    DeleteCard,
    /// Takes a step from this stack: 0 for an undo, and 1 for a redo.
    Revert(usize),
    /// Restores the version after this call.
    Restore(usize),
    Merge(usize),
    /// Takes the state of this user, as after a reused ID.
    Reconcile(usize),
    Reload,
    Prune,
}

struct User {
    doc: Doc,
    stacks: [Vec<Undo>; 2],
}

/// The users of one of the two containers.
struct Group {
    cards: Place,
    item: Option<Vec<u8>>,
    card: Place,
    votes: Place,
    users: Vec<User>,
    /// The document after each call.
    versions: Vec<Doc>,
}

impl Group {
    /// Each user fills the document from the same template.
    fn new(shape: Shape, spot: Spot, first: Option<i64>) -> Self {
        let is_item = spot == Spot::Item;
        let cards = place("cards", if is_item { Shape::List } else { Shape::Map });
        let mut template = SyncedDoc::template(b"poll", 1);
        let map = Held::Container(Shape::Map);
        let item = is_item.then(|| template.begin().insert(NOW, &cards, 0, map).unwrap());
        let key = item.as_deref().map_or(Key::Name("card"), Key::Item);
        let card = cards.within(key, Shape::Map).unwrap();
        let votes = match spot {
            Spot::Top => place("votes", shape),
            _ => within(&card, "votes", shape),
        };
        if let Some(amount) = first {
            add(template.begin(), &votes, amount).unwrap();
        }
        template.commit(NOW, Origin::NONE);
        template.finish_template();
        let user = |node| User {
            doc: reload(template.doc(), node),
            stacks: Default::default(),
        };
        Self {
            users: (1..=3).map(user).collect(),
            versions: Vec::new(),
            cards,
            item,
            card,
            votes,
        }
    }

    /// Returns the total that the user then sees, or `None` if the container is missing.
    fn call(&mut self, who: usize, call: Call) -> Result<Option<i128>, DocError> {
        let outcome = self.edit(who, call);
        let User { doc, stacks } = &mut self.users[who];
        let step = doc.changes().1;
        match call {
            _ if step.is_empty() => {}
            Call::Revert(from) => stacks[1 - from].push(step),
            _ => *stacks = [[&stacks[0][..], &[step]].concat(), Vec::new()],
        }
        doc.check_invariants();
        self.versions.push(doc.clone());
        let total = match self.votes.shape() {
            Shape::Counter => doc.count(&self.votes),
            _ => doc.elements(&self.votes).map(|it| amount_of(&it)).sum(),
        };
        outcome.map(|()| doc.exists(&self.votes).then_some(total))
    }

    fn edit(&mut self, who: usize, call: Call) -> Result<(), DocError> {
        let theirs = match call {
            Call::Merge(other) | Call::Reconcile(other) => self.users[other].doc.full_state(),
            _ => doc(0).full_state(),
        };
        let (User { doc, stacks }, key) = (&mut self.users[who], Key::Name("votes"));
        let node = 10 + self.versions.len() as u64;
        match call {
            Call::Add(amount) => add(doc, &self.votes, amount)?,
            Call::Clear => doc.clear(NOW, &self.votes)?,
            Call::DeleteKey => _ = doc.remove(NOW, &self.card, key)?,
            Call::Replace => doc.put(NOW, &self.card, key, Held::Container(self.votes.shape()))?,
            Call::DeleteCard => {
                let card = self.item.as_deref().map_or(Key::Name("card"), Key::Item);
                doc.remove(NOW, &self.cards, card)?;
            }
            Call::Revert(from) => doc.undo(NOW, &stacks[from].pop().unwrap_or_default())?,
            Call::Restore(version) => doc.restore(NOW, &self.versions[version])?,
            Call::Merge(_) => _ = doc.apply_full(&theirs).unwrap(),
            Call::Reconcile(_) => {
                let replica = ReplicaId::first(NodeId(node));
                doc.reconcile(NOW, replica, &theirs).unwrap();
            }
            Call::Reload => *doc = reload(doc, node),
            Call::Prune => {
                let version = doc.context().clone();
                doc.store_mut().raise_horizon(&version);
            }
        }
        Ok(())
    }
}

fn add(doc: &mut Doc, votes: &Place, amount: i64) -> Result<(), DocError> {
    match votes.shape() {
        Shape::Counter => doc.increment(NOW, votes, amount),
        _ => doc.add(NOW, votes, &amount.to_string()),
    }
}

fn amount_of(element: &str) -> i128 {
    element.parse().unwrap()
}

fn reload(doc: &Doc, node: u64) -> Doc {
    let mut doc = Doc::load(&doc.encode(), ReplicaId::first(NodeId(node))).unwrap();
    doc.watch(true);
    doc
}

fn run(seed: u64, spot: Spot) {
    let random = &mut Random::new(seed);
    let first = random.chance(500).then_some(1);
    let mut groups = [Shape::Counter, Shape::Set].map(|shape| Group::new(shape, spot, first));
    // Some histories add enough for the index of counters, and some reconcile.
    let (additions, reconciles) = ([5, 20][random.index(2)], random.chance(400));
    let mut story = vec![format!("seed {seed}, {spot:?}, template {first:?}")];
    for step in 1..=STEPS {
        let (who, other) = (random.index(3), random.index(3));
        let call = match random.below(24 + additions) {
            0 | 1 => Call::Clear,
            2 if spot != Spot::Top => Call::DeleteKey,
            3 if spot != Spot::Top => Call::Replace,
            4 if spot != Spot::Top => Call::DeleteCard,
            5..9 => Call::Revert(0),
            9 | 10 => Call::Revert(1),
            11..14 if step > 1 => Call::Restore(random.index(story.len() - 1)),
            14 => Call::Reload,
            15 => Call::Prune,
            16 | 17 if reconciles => Call::Reconcile(other),
            ..24 => Call::Merge(other),
            _ => Call::Add([1, -1][random.index(2)] << (2 * step)),
        };
        let [counter, set] = groups.each_mut().map(|group| group.call(who, call));
        story.push(format!("{}: user {who} {call:?} {counter:?}", step - 1));
        assert_eq!(counter, set, "\n{}", story.join("\n"));
    }
}

#[test]
fn a_counter_shows_the_sum_of_a_set_that_gets_the_same_calls() {
    sweep(2_000, |seed| {
        for spot in [Spot::Top, Spot::Key, Spot::Item] {
            run(seed, spot);
        }
    });
}
