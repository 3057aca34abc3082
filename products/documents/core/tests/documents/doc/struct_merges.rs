//! Seeded concurrent changes of a family of derived types. Each value that a user writes is a unique word.

use std::collections::{BTreeMap, BTreeSet};

use quorate::crdt::doc::{DocError, Draft};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{test, *};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Task {
    id: String,
    #[serde(alias = "name", skip_serializing_if = "Option::is_none")]
    title: Option<String>,
    weight: f64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notes: Vec<String>,
    labels: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    seats: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Look::is_plain")]
    look: Look,
    inner: Option<Internal>,
    strict: Option<Adjacent>,
    outer: Option<External>,
    route: Option<Several<Vec<u32>>>,
    owners: Option<Several<BTreeSet<String>>>,
    children: Vec<Task>,
}

/// A collection that refuses to be read with fewer than two elements.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub(super) struct Several<T>(pub(super) T);

impl<'de, T: Deserialize<'de> + Clone + IntoIterator> Deserialize<'de> for Several<T> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let all = T::deserialize(deserializer)?;
        match all.clone().into_iter().nth(1) {
            Some(_) => Ok(Self(all)),
            // It imitates one of serde's own errors.
            None => Err(serde::de::Error::custom("duplicate field `title`")),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Look {
    color: String,
    font: String,
}

impl Look {
    fn is_plain(&self) -> bool {
        *self == Self::default()
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type")]
enum Internal {
    Empty,
    Words {
        value: Vec<String>,
        words: Vec<String>,
    },
    Looks {
        value: Vec<Look>,
    },
    Number {
        #[serde(skip_serializing_if = "Option::is_none")]
        value: Option<u64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        unit: Option<String>,
    },
    Look(Look),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "t", content = "c", deny_unknown_fields)]
enum Adjacent {
    Empty,
    Look(Look),
    Nested(Internal),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum External {
    Bytes(Vec<u8>),
    Pair(String, Internal),
    Styled { style: Look },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Board {
    #[serde(flatten)]
    task: Task,
    #[serde(flatten)]
    cover: External,
    #[serde(flatten)]
    kind: Internal,
    log: Vec<String>,
}

struct Users {
    random: Random,
    now: Micros,
    /// Words that must survive, and words that must not.
    added: BTreeSet<String>,
    removed: BTreeSet<String>,
}

impl Users {
    fn word(&mut self) -> String {
        format!("<{}>", self.random.next_u64())
    }

    fn kept_word(&mut self) -> String {
        let word = self.word();
        self.added.insert(word.clone());
        word
    }

    fn look(&mut self) -> Look {
        Look {
            color: self.word(),
            font: self.word(),
        }
    }

    fn internal(&mut self) -> Internal {
        match self.random.below(5) {
            0 => Internal::Empty,
            1 => Internal::Words {
                value: vec![self.word(); self.random.index(2)],
                words: vec![self.word()],
            },
            2 => Internal::Looks {
                value: vec![self.look(); self.random.index(2)],
            },
            3 => Internal::Look(self.look()),
            _ => Internal::Number {
                value: self.random.chance(500).then(|| self.random.next_u64()),
                unit: self.random.chance(500).then(|| self.word()),
            },
        }
    }

    fn external(&mut self) -> External {
        match self.random.below(3) {
            0 => External::Bytes(vec![7; self.random.index(3)]),
            1 => External::Pair(self.word(), self.internal()),
            _ => External::Styled { style: self.look() },
        }
    }

    fn change_task(&mut self, task: &mut Task) {
        let count = task.children.len();
        if count > 0 && self.random.chance(400) {
            let index = self.random.index(count);
            return self.change_task(&mut task.children[index]);
        }
        match self.random.below(19) {
            0 => task.title = self.random.chance(700).then(|| self.word()),
            1 => task.weight = f64::from_bits(self.random.next_u64() >> 2),
            2 => task
                .notes
                .insert(self.random.index(task.notes.len() + 1), self.kept_word()),
            3 => self.removed.extend(task.notes.pop()),
            4 => task.labels.extend([self.kept_word(), "common".into()]),
            5 => self
                .removed
                .extend(task.labels.pop_last().filter(|it| it != "common")),
            6 => _ = task.seats.insert(self.kept_word(), self.word()),
            7 => self.removed.extend(task.seats.pop_first().map(|it| it.0)),
            8 => {
                task.look = if self.random.chance(500) {
                    self.look()
                } else {
                    Look::default()
                }
            }
            9 | 10 => task.inner = self.random.chance(800).then(|| self.internal()),
            11 | 12 => {
                let choices = [
                    Adjacent::Empty,
                    Adjacent::Look(self.look()),
                    Adjacent::Nested(self.internal()),
                ];
                task.strict = choices.into_iter().nth(self.random.index(4));
            }
            13 => task.outer = self.random.chance(800).then(|| self.external()),
            14 => task.children.reverse(),
            15 => task.route.get_or_insert(Several(vec![1])).0.push(2),
            16 => {
                let owners = task.owners.get_or_insert(Several(BTreeSet::new()));
                owners.0.extend([self.word(), self.word()]);
            }
            _ => {
                let mut child = Task {
                    id: self.kept_word(),
                    ..Task::default()
                };
                for _ in 0..4 {
                    self.change_task(&mut child);
                }
                task.children.push(child);
            }
        }
    }

    fn change(&mut self, board: &mut Board) {
        match self.random.below(8) {
            0 => board.kind = self.internal(),
            1 => board.cover = self.external(),
            2 => board.log.push(self.kept_word()),
            _ => self.change_task(&mut board.task),
        }
    }

    /// Writes as an older JavaScript program would: an unknown key, or the title under its old name.
    fn write_foreign(&mut self, doc: &mut Doc) {
        let list = doc.map("board").item("children").unwrap().as_list();
        let id = list.and_then(|list| list.iter().nth(self.random.index(3)).map(|it| it.0));
        let key = if self.random.chance(300) {
            "name".into()
        } else {
            self.kept_word()
        };
        let mut edit = doc.edit(self.now);
        match id {
            Some(id) => edit
                .map("board")
                .list("children")
                .map(&id)
                .set(&key, "foreign"),
            None => edit.map("board").set(&key, "foreign"),
        }
        .unwrap();
    }
}

pub(super) fn draft<T: Serialize + DeserializeOwned>(doc: &Doc) -> Draft<T> {
    doc.map("board")
        .draft()
        .unwrap_or_else(|error| panic!("{error}: {}", doc.to_json().text))
}

fn exchange_all([a, b, c]: &mut [Doc; 3]) {
    exchange(a, b);
    exchange(a, c);
    exchange(a, b);
}

/// With plain arrays, the users stay online, so only their drafts are out of date.
fn collaborate(seed: u64, is_plain: bool) {
    let mut users = Users {
        random: Random::new(seed),
        now: Micros(1),
        added: BTreeSet::new(),
        removed: BTreeSet::new(),
    };
    let mut docs = [1, 2, 3].map(doc);
    for doc in docs.iter_mut().take(if is_plain { 1 } else { 2 }) {
        let board = Board {
            task: Task::default(),
            cover: users.external(),
            kind: users.internal(),
            log: Vec::new(),
        };
        if is_plain {
            set_fields(doc, users.now, &board);
        } else {
            doc.edit(users.now).map("board").store(&board).unwrap();
        }
    }
    exchange_all(&mut docs);
    let mut drafts = docs
        .each_ref()
        .map(|doc| (doc.revision(), draft::<Board>(doc)));
    for step in 0..40 {
        // Clocks are coarse, and differ.
        users.now = Micros(1 + step / 4 + users.random.below(3));
        let user = users.random.index(3);
        let [own, other] = docs.get_disjoint_mut([user, (user + 1) % 3]).unwrap();
        match users.random.below(10) {
            0 | 1 => exchange(own, other),
            2 => users.write_foreign(own),
            choice => {
                let (revision, mut board) = std::mem::replace(&mut drafts[user], (0, draft(own)));
                let is_current = revision == own.revision();
                for _ in 0..=users.random.below(3) {
                    users.change(&mut board);
                }
                let expected = board.clone();
                if choice == 3 && is_current && !is_plain {
                    own.edit(users.now).map("board").store(&expected).unwrap();
                } else {
                    own.edit(users.now).update(board).unwrap();
                }
                drafts[user] = (own.revision(), draft(own));
                if is_current {
                    assert_eq!(*drafts[user].1, expected);
                }
            }
        }
        let (revision, unchanged) = (own.revision(), draft::<Board>(own));
        own.edit(users.now).update(unchanged).unwrap();
        assert_eq!(own.revision(), revision);
        if is_plain {
            exchange_all(&mut docs);
        }
    }
    exchange_all(&mut docs);
    docs[0].check_invariants();
    assert_eq!(*draft::<Board>(&reopen(&docs[0])), *draft(&docs[2]));
    let merged = docs[0].to_json().text;
    for word in &users.added {
        let expected = usize::from(!users.removed.contains(word));
        assert_eq!(merged.matches(word).count(), expected, "{word} in {merged}");
    }
}

#[test]
fn stored_structs_read_back_stay_readable_and_keep_concurrent_edits() {
    quorate_testing::sweep(400, |seed| collaborate(seed, false));
}

#[test]
fn plain_arrays_keep_the_edits_that_arrived_after_a_draft() {
    quorate_testing::sweep(200, |seed| collaborate(seed, true));
}

/// Merges two changes of a stored value: in both orders, with the second user online and offline.
pub(super) fn assert_merges<T>(start: &T, changes: [fn(&mut T); 2], expected: &T)
where
    T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug,
{
    for (first, is_online) in [(0, false), (0, true), (1, false), (1, true)] {
        let [mut one, mut other] = [1, 2].map(doc);
        one.edit(Micros(1)).map("board").store(start).unwrap();
        exchange(&mut one, &mut other);
        let [mut earlier, mut later] = [&one, &other].map(draft::<T>);
        changes[first](&mut earlier);
        changes[1 - first](&mut later);
        one.edit(Micros(2)).update(earlier).unwrap();
        if is_online {
            exchange(&mut one, &mut other);
        }
        other.edit(Micros(3)).update(later).unwrap();
        exchange(&mut one, &mut other);
        assert_eq!(
            *draft::<T>(&one),
            *expected,
            "{first} first, online: {is_online}"
        );
    }
}

fn look(color: &str, font: &str) -> Look {
    Look {
        color: color.into(),
        font: font.into(),
    }
}

#[test]
fn unchanged_defaults_do_not_overwrite_other_edits() {
    let task = |look| Task {
        look,
        ..Task::default()
    };
    let set_font: fn(&mut Task) = |it| it.look.font.push('b');
    assert_merges(
        &Task::default(),
        [|it| it.look.color.push('a'), set_font],
        &task(look("a", "b")),
    );
    assert_merges(
        &task(look("a", "")),
        [|it| it.look.color.clear(), set_font],
        &task(look("", "b")),
    );
}

#[test]
fn the_fields_of_a_variant_merge_and_a_switch_wins_over_them() {
    fn number(value: u64, unit: &str) -> Internal {
        Internal::Number {
            value: Some(value),
            unit: Some(unit.into()),
        }
    }
    const LOOKS: Internal = Internal::Looks { value: Vec::new() };
    assert_merges(
        &number(1, "m"),
        [|it| *it = number(2, "m"), |it| *it = number(1, "s")],
        &number(2, "s"),
    );
    assert_merges(
        &number(1, "m"),
        [|it| *it = number(2, "s"), |it| *it = LOOKS],
        &LOOKS,
    );
}

#[test]
fn a_new_item_is_not_taken_for_a_removed_one() {
    let [start, expected] =
        [look("a", "b"), look("c", "d")].map(|it| BTreeMap::from([(0, vec![it])]));
    assert_merges(
        &start,
        [
            |it| _ = it.insert(0, vec![look("c", "d")]),
            |it| _ = it.insert(0, Vec::new()),
        ],
        &expected,
    );
}

#[test]
fn store_converts_plain_arrays_with_their_unknown_keys() {
    let mut doc = doc(1);
    let stored = json!({"children": [{"id": "a", "name": "old", "owner": "ada", "notes": ["n"]}]});
    set_fields(&mut doc, Micros(1), &stored);
    let task = draft::<Task>(&doc);
    doc.edit(Micros(2)).map("board").store(&*task).unwrap();
    assert_eq!(*draft::<Task>(&doc), *task);
    let children = doc
        .map("board")
        .item("children")
        .unwrap()
        .as_list()
        .unwrap();
    let child = children.item(0).unwrap().as_map().unwrap();
    assert_eq!(child.get::<Value>("owner"), Ok(Some(json!("ada"))));
    assert!(child.item("notes").unwrap().as_list().is_some());
}

#[test]
fn store_refuses_what_would_not_read_back() {
    #[derive(Serialize, Deserialize)]
    struct Flat {
        #[serde(flatten)]
        seats: BTreeMap<u32, bool>,
    }
    let mut doc = doc(1);
    doc.edit(Micros(1)).map("taken").set("notes", &7).unwrap();
    let revision = doc.revision();
    let mut edit = doc.edit(Micros(2));
    let results = [
        edit.map("board").store(&Flat {
            seats: [(1, true)].into(),
        }),
        edit.map("board")
            .store(&BTreeMap::from([(1, Some(None::<bool>))])),
        edit.map("board").store(&External::Bytes(Vec::new())),
        edit.map("taken").store(&Task::default()),
    ];
    assert_eq!(
        (results, doc.revision()),
        ([Err(DocError::Unreadable); 4], revision)
    );
}

#[test]
fn half_an_emoji_reads_as_a_replacement_character() {
    let (mut doc, json) = (doc(1), Held::Json(r#""\ud83d\ud83d\ude00\ude00\\ud83d""#));
    doc.put(
        Micros(1),
        &place("board", Shape::Map),
        Key::Name("id"),
        json,
    )
    .unwrap();
    assert_eq!(draft::<Task>(&doc).id, "\u{fffd}😀\u{fffd}\\ud83d");
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Numbers {
    #[serde(default = "first_numbers")]
    all: Vec<Number>,
}

/// Unlike numbers, these are the items of a list.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct Number {
    id: i32,
}

fn numbers(ids: impl IntoIterator<Item = i32>) -> Vec<Number> {
    ids.into_iter().map(|id| Number { id }).collect()
}

fn first_numbers() -> Vec<Number> {
    numbers([1, 2])
}

#[test]
fn edits_at_both_ends_of_a_long_list_leave_the_other_items_in_place() {
    let start = Numbers {
        all: numbers((0..2_100).map(|it| it % 7)),
    };
    let changes: [fn(&mut Numbers); 2] = [
        |it| it.all[497].id = 99,
        |it| {
            it.all = [
                &it.all[1..1_000],
                &numbers([8]),
                &it.all[1_000..],
                &numbers([9]),
            ]
            .concat();
        },
    ];
    let mut expected = start.clone();
    for change in changes {
        change(&mut expected);
    }
    assert_merges(&start, changes, &expected);
}

#[test]
fn the_items_of_a_default_appear_once() {
    let [mut one, mut other] = [1, 2].map(doc);
    for (doc, all) in [(&mut one, vec![0, 1, 2]), (&mut other, vec![1, 2, 3])] {
        let mut changed = draft::<Numbers>(doc);
        changed.all = numbers(all);
        doc.edit(Micros(1)).update(changed).unwrap();
    }
    exchange(&mut one, &mut other);
    one.check_invariants();
    assert_eq!(draft::<Numbers>(&one).all, numbers([0, 1, 2, 3]));
}

/// From each value, two users switch to any two. One wins, and any later value reads back.
pub(super) fn assert_switches<T>(values: &[T])
where
    T: Clone + Serialize + DeserializeOwned + PartialEq + std::fmt::Debug + Sync,
{
    quorate_testing::sweep(300, |seed| {
        let mut random = quorate::Random::new(seed);
        let [start, first, second, last] = [(); 4].map(|()| &values[random.index(values.len())]);
        let [mut one, mut other] = [1, 2].map(doc);
        let is_online = random.chance(500);
        let mut write = |doc: &mut Doc, mut draft: Draft<T>, value: &T| {
            *draft = value.clone();
            doc.edit(Micros(1 + random.below(4))).update(draft).unwrap();
        };
        one.edit(Micros(1)).map("board").store(start).unwrap();
        exchange(&mut one, &mut other);
        let [earlier, later] = [&one, &other].map(draft::<T>);
        write(&mut one, earlier, first);
        if is_online {
            exchange(&mut one, &mut other);
        }
        write(&mut other, later, second);
        exchange(&mut one, &mut other);
        let merged = draft::<T>(&one);
        assert!(values.contains(&merged), "{:?}", *merged);
        write(&mut one, merged, last);
        assert_eq!(*draft::<T>(&one), *last);
    });
}

#[test]
fn nested_tags_win_or_lose_together() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "shape")]
    enum Outer {
        Point { x: i32, y: i32 },
        Label(Inner),
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "label")]
    enum Inner {
        Named { x: String },
        Numbered { number: i32 },
    }
    assert_switches(&[
        Outer::Point { x: 0, y: 0 },
        Outer::Point { x: 1, y: 0 },
        Outer::Label(Inner::Named { x: "a".into() }),
        Outer::Label(Inner::Named { x: "b".into() }),
        Outer::Label(Inner::Numbered { number: 1 }),
    ]);
}

#[test]
fn a_flattened_variant_that_has_lost_does_not_return() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Size {
        Exact { x: i32 },
        Named(BTreeSet<i32>),
        Range(i32, i32),
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    struct Item {
        #[serde(flatten)]
        size: Size,
    }
    let named = |numbers: &[i32]| Size::Named(numbers.iter().copied().collect());
    let sizes = [
        Size::Exact { x: 0 },
        named(&[]),
        named(&[1]),
        Size::Range(0, 1),
    ];
    assert_switches(&sizes.map(|size| Item { size }));
}
