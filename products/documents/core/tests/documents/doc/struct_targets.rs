//! An edit of a struct reaches the index, the key and the variant that it was made for.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicUsize, Ordering};

use quorate::crdt::sync::SyncedDoc;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::struct_merges::{Several, assert_merges, assert_switches, draft};
use super::{test, *};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Field<T> {
    value: T,
}

fn field<T>(value: T) -> Field<T> {
    Field { value }
}

fn update<T: Serialize + DeserializeOwned>(doc: &mut Doc, time: u64, change: impl FnOnce(&mut T)) {
    let mut value = draft::<T>(doc);
    change(&mut value);
    doc.edit(Micros(time)).update(value).unwrap();
}

/// Stores a value unless the map has it already, and merges two replacements, of which the second is later.
fn replaced<T>(mut one: Doc, start: &T, values: [&T; 2], is_online: bool) -> T
where
    T: Clone + Serialize + DeserializeOwned,
{
    let mut other = doc(2);
    let start = field(start.clone());
    one.edit(Micros(1)).map("board").store(&start).unwrap();
    exchange(&mut one, &mut other);
    let [mut earlier, mut later] = [&one, &other].map(draft::<Field<T>>);
    [earlier.value, later.value] = values.map(T::clone);
    one.edit(Micros(2)).update(earlier).unwrap();
    if is_online {
        exchange(&mut one, &mut other);
    }
    other.edit(Micros(3)).update(later).unwrap();
    exchange(&mut one, &mut other);
    draft::<Field<T>>(&one).value.clone()
}

fn assert_later_wins<T>([start, earlier, later]: &[T; 3])
where
    T: Clone + Serialize + DeserializeOwned + PartialEq + std::fmt::Debug,
{
    for is_online in [false, true] {
        assert_eq!(replaced(doc(1), start, [earlier, later], is_online), *later);
    }
}

#[test]
fn numbers_booleans_and_tuples_stay_whole() {
    assert_later_wins(&[vec![], vec![52.5, 13.4], vec![48.1, 11.6]]);
    assert_later_wins(&[vec![1, 2, 3, 4], vec![1, 9, 3, 4], vec![1, 2, 6, 7]]);
    assert_later_wins(&[vec![1], vec![1, 2], vec![]]);
    assert_later_wins(&[vec![], vec![1_i8], vec![2]]);
    assert_later_wins(&[vec![], vec![1_u8], vec![2]]);
    assert_later_wins(&[vec![], vec![true], vec![false]]);
    assert_later_wins(&[vec![None], vec![None, Some(1)], vec![Some(2)]]);
    assert_later_wins(&[vec![vec![1, 2]], vec![vec![1, 3]], vec![vec![4, 2]]]);
    assert_later_wins(&[(0, 0), (0, 2), (1, 0)]);
}

#[test]
fn a_set_of_numbers_and_a_sequence_of_any_values_merge_by_item() {
    let [start, one, other] = [&[][..], &[1], &[2]].map(|ids| ids.iter().copied().collect());
    let merged: BTreeSet<u64> = replaced(doc(1), &start, [&one, &other], false);
    assert_eq!(merged, [1, 2].into());

    let [start, one, other] = [1, 2, 3].map(|number| vec![json!(number)]);
    assert_eq!(replaced(doc(1), &start, [&one, &other], false).len(), 2);
}

#[test]
fn a_stored_list_of_numbers_merges_by_insertion_and_removal() {
    for (start, values, expected) in [
        (vec![], [vec![1], vec![2]], vec![1, 2]),
        (
            vec![1, 2, 3, 4],
            [vec![1, 9, 3, 4], vec![1, 8, 6, 7]],
            vec![1, 6, 7, 8, 9],
        ),
    ] {
        let (mut one, board) = (doc(1), place("board", Shape::Map));
        let list = Held::Container(Shape::List);
        one.put(Micros(1), &board, Key::Name("value"), list)
            .unwrap();
        let mut merged = replaced(one, &start, values.each_ref(), false);
        merged.sort_unstable();
        assert_eq!(merged, expected);
    }
}

#[test]
fn numbers_do_not_keep_a_new_sequence_from_becoming_a_list() {
    let (start, names) = ((vec![1], None), |name: &str| Some(vec![name.to_owned()]));
    let [start, one, other] = [start, (vec![1], names("a")), (vec![1], names("b"))]
        .map(|(point, names)| Landmark { point, names });
    let merged = replaced(doc(1), &start, [&one, &other], false);
    assert_eq!(merged.names.unwrap().len(), 2);
}

#[derive(Clone, Serialize, Deserialize)]
struct Landmark {
    point: Vec<i32>,
    names: Option<Vec<String>>,
}

#[test]
fn a_template_stores_numbers_as_a_list_and_overwrites_them_like_earlier_releases() {
    let mut template = SyncedDoc::template(b"board", 1);
    let list = within(&place("board", Shape::Map), "value", Shape::List);
    let doc = template.begin();
    doc.edit(Micros(1))
        .map("board")
        .store(&field(vec![1]))
        .unwrap();
    let id = doc.item(&list, 0).unwrap().to_vec();
    update(doc, 1, |it: &mut Field<Vec<i32>>| it.value[0] = 2);
    assert_eq!(doc.get(&list, Key::Item(&id)), Some(Held::Json("2")));
}

#[test]
fn an_alias_is_found_in_and_beside_values_that_are_validated() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Style {
        id: u32,
        #[serde(alias = "colour")]
        color: String,
    }
    #[derive(Serialize, Deserialize)]
    struct Figure {
        corners: Several<Vec<Style>>,
        layers: Several<BTreeMap<u32, Style>>,
        style: Style,
    }
    let stored = |color| {
        let [red, own] = [(1, "red"), (2, color)]
            .map(|(id, it)| json!({"id": id, "colour": it, "note": "kept"}));
        json!({"corners": [red, own], "layers": {"1": red, "2": own}, "style": own})
    };
    let mut doc = doc(1);
    doc.edit(Micros(1))
        .map("board")
        .store(&stored("red"))
        .unwrap();
    update(&mut doc, 2, |it: &mut Figure| {
        it.style.color = "blue".into();
        it.corners.0[1] = it.style.clone();
        it.layers.0.insert(2, it.style.clone());
    });
    assert_eq!(json(&doc)["board"], stored("blue"));
}

#[test]
fn an_update_of_a_validated_list_reads_each_item_a_fixed_number_of_times() {
    static READS: AtomicUsize = AtomicUsize::new(0);
    fn counted<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
        READS.fetch_add(1, Ordering::Relaxed);
        u32::deserialize(deserializer)
    }
    #[derive(Clone, Serialize, Deserialize)]
    struct Item {
        #[serde(deserialize_with = "counted")]
        id: u32,
        #[serde(skip_serializing_if = "Option::is_none")]
        rank: Option<u32>,
    }
    let [small, large] = [50, 200].map(|count| {
        let items: Vec<_> = (0..count)
            .map(|id| json!({"id": id, "unknown": id}))
            .collect();
        let mut doc = doc(1);
        doc.edit(Micros(1))
            .map("board")
            .store(&field(items))
            .unwrap();
        update(&mut doc, 2, |it: &mut Field<Several<Vec<Item>>>| {
            for item in &mut it.value.0 {
                item.rank = Some(item.id);
            }
        });
        READS.swap(0, Ordering::Relaxed)
    });
    assert!(large <= 5 * small, "{small} and {large} reads");
}

#[test]
fn a_validated_string_is_not_taken_for_a_tag() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Link {
        Tcp { host: Ipv4Addr, ports: Vec<u16> },
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Peer {
        #[serde(flatten)]
        link: Link,
    }
    fn peers(host: u32, port: u16) -> Field<Vec<Peer>> {
        let link = Link::Tcp {
            host: host.into(),
            ports: vec![port],
        };
        field(vec![Peer { link }])
    }
    assert_merges(
        &peers(1, 80),
        [|it| *it = peers(2, 80), |it| *it = peers(1, 443)],
        &peers(2, 443),
    );
}

#[test]
fn a_set_that_is_validated_merges_as_a_set() {
    let set = |numbers: &[i32]| field(Several(numbers.iter().copied().collect::<BTreeSet<_>>()));
    assert_merges(
        &set(&[1, 2]),
        [
            |it| it.value.0 = [1, 3].into(),
            |it| it.value.0 = [1, 4].into(),
        ],
        &set(&[1, 3, 4]),
    );
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "status")]
enum Post {
    Draft { body: String },
    Published { body: String, url: String },
    Deleted,
}

fn drafted(body: &str) -> Post {
    Post::Draft { body: body.into() }
}

fn published(body: &str) -> Post {
    Post::Published {
        body: body.into(),
        url: "/tents".into(),
    }
}

#[test]
fn a_switch_keeps_an_edit_of_a_field_that_it_does_not_change() {
    let correct = |it: &mut Post| *it = drafted("Tents");
    assert_merges(
        &drafted("Tnets"),
        [|it| *it = published("Tnets"), correct],
        &published("Tents"),
    );
    assert_merges(
        &drafted("Tnets"),
        [|it| *it = published("Ropes"), correct],
        &published("Ropes"),
    );
    assert_switches(&[
        drafted("a"),
        drafted("b"),
        published("a"),
        published("b"),
        Post::Deleted,
    ]);
}

#[test]
fn an_edit_that_outlasts_a_switch_is_not_taken_for_a_leftover() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "t", content = "c")]
    enum Limit {
        Off,
        Days(u32),
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    struct Page {
        post: Post,
        limit: Limit,
    }
    fn page(post: Post, limit: Limit) -> Page {
        Page { post, limit }
    }
    assert_merges(
        &page(drafted("a"), Limit::Days(1)),
        [
            |it| *it = page(published("a"), Limit::Off),
            |it| *it = page(drafted("b"), Limit::Days(2)),
        ],
        &page(published("b"), Limit::Off),
    );
}

#[test]
fn a_switch_wins_if_an_equal_value_has_another_type() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "type")]
    enum Size {
        Wide { one: i64, all: Vec<String> },
        Narrow { one: u8, all: Vec<i32> },
    }
    const NARROW: Size = Size::Narrow {
        one: 1,
        all: Vec::new(),
    };
    assert_merges(
        &Size::Wide {
            one: 1,
            all: Vec::new(),
        },
        [
            |it| *it = NARROW,
            |it| {
                *it = Size::Wide {
                    one: -1,
                    all: vec!["a".into()],
                }
            },
        ],
        &NARROW,
    );
}

#[test]
fn a_switch_wins_over_an_edit_that_its_variant_would_reject() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(try_from = "String")]
    struct Short(String);
    impl TryFrom<String> for Short {
        type Error = &'static str;

        fn try_from(text: String) -> Result<Self, Self::Error> {
            (text.len() < 8).then_some(Self(text)).ok_or("too long")
        }
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "status")]
    enum Note {
        Draft { body: String },
        Sent { body: Short },
    }
    fn unsent(body: &str) -> Note {
        Note::Draft { body: body.into() }
    }
    fn sent() -> Note {
        Note::Sent {
            body: Short("Tents".into()),
        }
    }
    assert_merges(
        &unsent("Tents"),
        [|it| *it = sent(), |it| *it = unsent("Tents and ropes")],
        &sent(),
    );
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind")]
enum Plan {
    Trial {
        size: u32,
    },
    Basic {
        #[serde(deserialize_with = "small")]
        size: u32,
    },
    Pro {
        size: u32,
    },
}

fn small<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
    let size = Some(u32::deserialize(deserializer)?).filter(|&size| size < 100);
    size.ok_or_else(|| serde::de::Error::custom("too large"))
}

#[test]
fn a_switch_keeps_its_own_value_if_its_variant_rejects_a_concurrent_one() {
    let (start, basic) = (Plan::Trial { size: 5 }, Plan::Basic { size: 5 });
    for other in [Plan::Pro { size: 500 }, Plan::Trial { size: 500 }] {
        for is_online in [false, true] {
            assert_eq!(replaced(doc(1), &start, [&other, &basic], is_online), basic);
        }
    }
}

#[test]
fn only_a_rejected_value_is_ignored_and_no_later_switch_brings_it_back() {
    type Plans = BTreeMap<u8, Plan>;
    let plans = |all: [Plan; 3]| (0..).zip(all).collect::<Plans>();
    let basic = |size| Plan::Basic { size };
    let [mut one, mut other] = [1, 2].map(doc);
    let start = plans([5; 3].map(|size| Plan::Trial { size }));
    one.edit(Micros(1)).map("board").store(&start).unwrap();
    exchange(&mut one, &mut other);
    update(&mut one, 2, |it| {
        *it = plans([7, 500, 8].map(|size| Plan::Pro { size }));
    });
    update(&mut other, 3, |it| *it = plans([5; 3].map(basic)));
    exchange(&mut one, &mut other);
    assert_eq!(*draft::<Plans>(&one), plans([7, 5, 8].map(basic)));

    let last = plans([7, 5, 8].map(|size| Plan::Pro { size }));
    update(&mut one, 4, |it: &mut Plans| it.clone_from(&last));
    assert_eq!(*draft::<Plans>(&one), last);
}
