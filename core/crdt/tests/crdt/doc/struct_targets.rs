//! An edit of a struct reaches the index, the key and the variant that it was made for.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicUsize, Ordering};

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

#[test]
fn numbers_keep_their_indices() {
    quorate_testing::sweep(1_000, |seed| {
        let mut random = Random::new(seed);
        let mut expected = field([(); 9].map(|()| random.below(3)).to_vec());
        let [mut one, mut other] = [1, 2].map(doc);
        let is_plain = random.chance(300);
        if is_plain {
            set_fields(&mut one, Micros(1), &expected);
        } else {
            one.edit(Micros(1)).map("board").store(&expected).unwrap();
        }
        exchange(&mut one, &mut other);
        let mut drafts = [&one, &other].map(draft::<Field<Vec<u64>>>);
        for user in [0, 0, 1, 1] {
            let (index, value) = (2 * random.index(4) + user, random.below(3));
            drafts[user].value[index] = value;
            expected.value[index] = value;
        }
        let [earlier, later] = drafts;
        one.edit(Micros(2)).update(earlier).unwrap();
        if is_plain || random.chance(500) {
            exchange(&mut one, &mut other);
        }
        other.edit(Micros(3)).update(later).unwrap();
        exchange(&mut one, &mut other);
        assert_eq!(expected, *draft(&one));
    });
}

#[test]
fn numbers_move_only_if_they_were_clearly_moved() {
    assert_merges(
        &field(vec![8, 8, 8, 8, 8, 0, 0]),
        [|it| it.value.swap(0, 5), |it| it.value[2] = 4],
        &field(vec![0, 8, 4, 8, 8, 8, 0]),
    );
    assert_merges(
        &field(vec![1, 2, 3, 4]),
        [|it| it.value = vec![2, 3, 4, 5], |it| it.value[2] = 9],
        &field(vec![2, 9, 4, 5]),
    );
    assert_merges(
        &field(vec![1, 2, 3]),
        [
            |it| it.value.swap(0, 1),
            |it| it.value.retain(|&id| id != 1),
        ],
        &field(vec![2, 3]),
    );
}

#[test]
fn distinct_numbers_merge_as_ids_if_at_most_one_is_new() {
    assert_merges(
        &field(vec![17, 23]),
        [|it| it.value = vec![23, 40], |it| it.value = vec![17]],
        &field(vec![40]),
    );
    assert_merges(
        &field(vec![5, 17, 23]),
        [|it| it.value = vec![5, 23, 40], |it| it.value = vec![5, 17]],
        &field(vec![5, 40]),
    );

    let [mut one, mut other] = [1, 2].map(doc);
    one.edit(Micros(1))
        .map("board")
        .store(&field(vec![5, 17, 23]))
        .unwrap();
    exchange(&mut one, &mut other);
    for (user, id) in [(&mut one, 40), (&mut other, 41)] {
        update(user, 2, |it: &mut Field<Vec<u64>>| {
            it.value = vec![5, 23, id];
        });
    }
    exchange(&mut one, &mut other);
    assert_eq!(
        draft::<Field<BTreeSet<u64>>>(&one).value,
        [5, 23, 40, 41].into()
    );
}

#[test]
fn numbers_are_cells_if_one_repeats_or_several_are_new() {
    assert_merges(
        &field(vec![1, 2, 3]),
        [|it| it.value[0] = 2, |it| it.value[1] = 7],
        &field(vec![2, 7, 3]),
    );
    assert_merges(
        &field(vec![1, 2, 3, 4]),
        [|it| it.value = vec![2, 8, 9, 4], |it| it.value[3] = 7],
        &field(vec![2, 8, 9, 7]),
    );
    assert_merges(
        &field(vec![1, 2, 3]),
        [|it| it.value[1] = 5, |it| it.value[2] = 6],
        &field(vec![1, 5, 6]),
    );
}

#[test]
fn an_alias_is_found_in_and_beside_values_that_are_validated() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Style {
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
        let [red, own] = ["red", color].map(|it| json!({"colour": it, "note": "kept"}));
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
