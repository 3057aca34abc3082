//! Sets, counters, keyspaces and documents: images on disks, and updates that were sent and not read yet.

use quorate::crdt::doc::{Doc, Held as Data, Key, Place, Shape};
use quorate::crdt::keyspace::{
    self, KeyKind, Keyspace, Operation, Registry, TagName, Value as Held,
};
use quorate::crdt::{
    Delta, FullState, GCounter, OrSet, PnCounter, PruneOptions, ReplicaId, Replicated, Store,
    VersionVector,
};
use quorate::{Micros, NodeId};
use serde_json::{Value, json};

use crate::files::{Reader, Sample};

pub(crate) const READERS: &[Reader] = &[
    ("or-set", |bytes| set(&OrSet::load_as_saved(bytes).unwrap())),
    ("g-counter", |bytes| {
        g_counter(&GCounter::load_as_saved(bytes).unwrap())
    }),
    ("pn-counter", |bytes| {
        pn_counter(&PnCounter::load_as_saved(bytes).unwrap())
    }),
    ("keyspace", |bytes| objects(&Store::decode(bytes).unwrap())),
    ("document", |bytes| {
        document(&Doc::load_as_saved(bytes).unwrap())
    }),
    ("delta", |bytes| {
        let mut receiver = OrSet::new(NEWCOMER);
        receiver.apply(&Delta::decode(bytes).unwrap()).unwrap();
        set(&receiver)
    }),
    ("full", |bytes| {
        let mut receiver = OrSet::new(NEWCOMER);
        receiver
            .apply_full(&FullState::decode(bytes).unwrap())
            .unwrap();
        set(&receiver)
    }),
];

const A: ReplicaId = ReplicaId::first(NodeId(1));
const B: ReplicaId = ReplicaId {
    node: NodeId(70_000),
    incarnation: 3,
};
/// A replica that has nothing yet.
const NEWCOMER: ReplicaId = ReplicaId::first(NodeId(9));

/// A time such as a clock shows.
const fn at(second: u64) -> Micros {
    Micros(1_750_000_000_000_000 + second * 1_000_000)
}

pub(crate) fn samples() -> Vec<Sample> {
    let whole = groceries();
    let mut pruned = whole.clone();
    let options = PruneOptions {
        max_tombstones: 1,
        ..PruneOptions::default()
    };
    pruned.prune(at(13), &options);
    let (delta, full) = (
        whole.delta_since(&VersionVector::new()).unwrap(),
        pruned.full_state(),
    );
    let [mut by_delta, mut by_full] = [NEWCOMER; 2].map(OrSet::new);
    by_delta.apply(&delta).unwrap();
    by_full.apply_full(&full).unwrap();
    let (visits, balance, shop, trip) = (visits(), balance(), shop(), trip());
    let notes = notes();
    let sample = |file, bytes, says| Sample { file, bytes, says };
    vec![
        sample("groceries.or-set", pruned.encode(), set(&pruned)),
        sample("groceries.delta", delta.encode(), set(&by_delta)),
        sample("groceries.full", full.encode(), set(&by_full)),
        sample("visits.g-counter", visits.encode(), g_counter(&visits)),
        sample("balance.pn-counter", balance.encode(), pn_counter(&balance)),
        sample("shop.keyspace", shop.encode(), objects(&shop)),
        sample("trip.document", trip.encode(), document(&trip)),
        sample("notes.document", notes.encode(), document(&notes)),
        sample("packed.document", notes.encode_packed(), document(&notes)),
    ]
}

/// What is left after two replicas added, removed and added again at the same time.
fn groceries() -> OrSet<String> {
    let [mut a, mut b] = [A, B].map(OrSet::new);
    for (second, element) in (0..).zip(["bread", "milk", "crème brûlée", "", "日本茶"]) {
        a.add(at(second), element).unwrap();
    }
    b.merge(&a).unwrap();
    a.remove(at(10), "milk").unwrap();
    b.add(at(11), "milk").unwrap();
    b.remove(at(12), "bread").unwrap();
    a.merge(&b).unwrap();
    a
}

fn set(set: &OrSet<String>) -> Value {
    let elements = set.iter().map(|element| {
        let dots = set.dots(&element).map(|dot| dot.to_string());
        (element.clone(), dots.collect::<Value>())
    });
    json!({ "elements": elements.collect::<Value>(), "store": store(set.store()) })
}

fn visits() -> GCounter {
    let [mut a, mut b] = [A, B].map(GCounter::new);
    a.increment(at(0), 3).unwrap();
    a.increment(at(1), 39).unwrap();
    b.increment(at(2), u64::MAX).unwrap();
    a.merge(&b).unwrap();
    a
}

fn g_counter(counter: &GCounter) -> Value {
    json!({ "value": counter.value().to_string(), "store": store(counter.store()) })
}

fn balance() -> PnCounter {
    let [mut a, mut b] = [A, B].map(PnCounter::new);
    a.increment(at(0), 10).unwrap();
    b.decrement(at(1), 25).unwrap();
    a.merge(&b).unwrap();
    a
}

fn pn_counter(counter: &PnCounter) -> Value {
    json!({ "value": counter.value().to_string(), "store": store(counter.store()) })
}

/// What a store knows beyond what is in it: which replicas it has heard, and which removals it remembers.
fn store(store: &Store) -> Value {
    let context = store.context().iter();
    let context = context.map(|(replica, counter)| (replica.to_string(), json!(counter)));
    let removals = store.tombstones().map(|tombstone| {
        let removes = tombstone.removes.iter().map(ToString::to_string);
        json!([
            tombstone.dot.to_string(),
            tombstone.at.0,
            removes.collect::<Vec<_>>()
        ])
    });
    json!({
        "replica": store.replica().to_string(),
        "context": context.collect::<Value>(),
        "journal": removals.collect::<Vec<_>>(),
    })
}

/// A document with a container of every shape, of two replicas that changed it at the same time.
fn trip() -> Doc {
    let [mut a, mut b] = [A, B].map(Doc::new);
    let place = |name, shape| Place::new(name, shape).unwrap();
    let todos = place("todos", Shape::List);
    a.insert(at(0), &todos, 0, Data::Json(r#""tent""#)).unwrap();
    let stove = a.insert(at(1), &todos, 1, Data::Container(Shape::Map));
    let stove = todos
        .within(Key::Item(&stove.unwrap()), Shape::Map)
        .unwrap();
    let title = Data::Json(r#""crème brûlée""#);
    a.put(at(2), &stove, Key::Name("title"), title).unwrap();
    b.merge(&a).unwrap();
    a.shift(at(3), &todos, 0, 1).unwrap();
    b.insert(at(3), &todos, 1, Data::Json("[1,null]")).unwrap();
    b.add(at(4), &place("tags", Shape::Set), "日本茶").unwrap();
    b.increment(at(5), &place("visits", Shape::Counter), -3)
        .unwrap();
    b.raise(at(6), &place("packed", Shape::Flag), true).unwrap();
    let photo = Data::Bytes(&[0, 1, 255]);
    b.put(
        at(7),
        &place("files", Shape::Map),
        Key::Name("photo"),
        photo,
    )
    .unwrap();
    a.merge(&b).unwrap();
    a
}

/// A text with concurrent edits, and a list that is long enough to be packed.
fn notes() -> Doc {
    let [mut a, mut b] = [A, B].map(Doc::new);
    let text = Place::new("notes", Shape::Text).unwrap();
    a.insert_text_utf16(at(0), &text, 0, "Pack the tent")
        .unwrap();
    b.merge(&a).unwrap();
    a.insert_text_utf16(at(1), &text, 9, "🏕 ").unwrap();
    b.delete_text_utf16(at(1), &text, 5, 4).unwrap();
    let days = Place::new("days", Shape::List).unwrap();
    for day in 0..70 {
        let json = day.to_string();
        b.insert(at(2), &days, day / 2, Data::Json(&json)).unwrap();
    }
    a.merge(&b).unwrap();
    a
}

fn document(doc: &Doc) -> Value {
    let shown = doc.to_json();
    let content: Value = serde_json::from_str(&shown.text).unwrap();
    json!({ "content": content, "bytes": shown.bytes, "store": store(doc.store()) })
}

fn registry() -> Registry {
    let kinds = [
        ("cart/", KeyKind::Set),
        ("visits/", KeyKind::Counter),
        ("open/", KeyKind::Flag),
        ("user/", KeyKind::Map),
        ("draft/", KeyKind::MultiRegister),
    ];
    let add = |registry: Registry, (prefix, kind)| registry.prefix(prefix, kind);
    kinds.into_iter().try_fold(Registry::new(), add).unwrap()
}

/// A key of every type, one of them with a tag.
fn shop() -> Store {
    let write = |text: &str| Operation::Write { value: text.into() };
    let element = |text: &str| text.as_bytes().to_vec();
    let tag = Operation::Tag {
        name: TagName::new("review:state").unwrap(),
        value: "done".into(),
        source: "by hand".into(),
    };
    let mut store = Store::new(A);
    let mut clock = keyspace::clock_of(&store);
    for (second, (key, operation)) in (0..).zip([
        (
            "cart/7",
            Operation::Add {
                element: element("tea"),
            },
        ),
        (
            "cart/7",
            Operation::Add {
                element: element("cake"),
            },
        ),
        (
            "cart/7",
            Operation::Remove {
                element: element("tea"),
            },
        ),
        ("visits/today", Operation::Increment { by: 12 }),
        ("visits/today", Operation::Increment { by: -2 }),
        ("open/monday", Operation::Enable),
        (
            "user/ada",
            Operation::within(["city"], quorate::crdt::Kind::Register, write("London")),
        ),
        ("draft/1", write("a first line")),
        ("title", write("Ça va")),
        ("title", tag),
    ]) {
        let key = key.as_bytes();
        keyspace::apply(
            &registry(),
            &mut store,
            &mut clock,
            at(second),
            key,
            &operation,
        )
        .unwrap();
    }
    store
}

fn objects(store: &Store) -> Value {
    let registry = registry();
    let keyspace = Keyspace::new(store, &registry);
    let text = |bytes: &Vec<u8>| String::from_utf8(bytes.clone()).unwrap();
    let objects = keyspace.keys().map(|key| {
        let tags = keyspace.tags(&key).map(|(name, tag)| {
            let values = tag.values.iter().map(ToString::to_string);
            (name.to_string(), values.collect::<Value>())
        });
        let tags: Value = tags.collect();
        (text(&key), json!([held(&keyspace.get(&key)), tags]))
    });
    json!({ "objects": objects.collect::<Value>(), "store": self::store(store) })
}

fn held(value: &Held) -> Value {
    let text = |bytes: &Vec<u8>| String::from_utf8(bytes.clone()).unwrap();
    match value {
        Held::Set(elements) => elements.iter().map(text).collect(),
        Held::Counter(value) => value.to_string().into(),
        Held::Register(value) => value.as_ref().map(text).into(),
        Held::MultiRegister(values) => values.iter().map(text).collect(),
        Held::Flag(is_enabled) => (*is_enabled).into(),
        Held::Map(fields) => fields
            .iter()
            .map(|((key, _), value)| (text(key), held(value)))
            .collect(),
        Held::Tags(_) => Value::Null,
    }
}
