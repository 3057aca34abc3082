//! Several replicas.

use super::{test, *};
use quorate::crdt::{GCounter, OrSet, PruneTrigger};
use quorate_testing::scaled;

#[test]
fn replicas_that_have_seen_the_same_show_the_same() {
    for seed in 0..scaled(20) {
        let mut random = Random::new(seed);
        let mut docs: Vec<Doc> = (1..=3).map(doc).collect();
        for step in 0..400 {
            let at = random.index(3);
            let now = Micros(step + random.below(20));
            act(&mut docs[at], &mut random, now);
            match random.below(20) {
                0..=2 => {
                    let other = (at + 1 + random.index(2)) % 3;
                    let [left, right] = docs.get_disjoint_mut([at, other]).expect("two");
                    exchange(left, right);
                    assert_eq!(json(left), json(right), "seed {seed}, step {step}");
                }
                3 => {
                    let everything = PruneOptions {
                        max_tombstones: random.index(20),
                        ..PruneOptions::default()
                    };
                    docs[at]
                        .store_mut()
                        .prune(now, &everything, PruneTrigger::Explicit);
                }
                4 => docs[at] = reopen(&docs[at]),
                5 => {
                    let shown = json(&docs[at]);
                    docs[at].sweep(now).expect("sound");
                    assert_eq!(json(&docs[at]), shown);
                }
                _ => {}
            }
        }
        for _ in 0..2 {
            let [a, b, c] = &mut docs[..] else {
                unreachable!("three")
            };
            exchange(a, b);
            exchange(b, c);
            exchange(c, a);
        }
        let shown = json(&docs[0]);
        assert!(docs.iter().all(|doc| json(doc) == shown), "seed {seed}");
        assert!(
            docs.iter().all(|doc| json(&reopen(doc)) == shown),
            "seed {seed}"
        );
    }
}

/// A to-do that one deletes while another one ticks it off.
#[test]
fn what_is_changed_in_something_deleted_does_not_come_back() {
    let todos = place("todos", Shape::Map);
    let tent = within(&todos, "tent", Shape::Map);
    let (mut left, mut right) = (doc(1), doc(2));
    left.put(
        Micros(1),
        &tent,
        Key::Name("title"),
        Held::Json(r#""tent""#),
    )
    .expect("free");
    left.put(Micros(1), &tent, Key::Name("done"), Held::Json("false"))
        .expect("free");
    exchange(&mut left, &mut right);
    assert_eq!(
        json(&right),
        serde_json::json!({"todos": {"tent": {"title": "tent", "done": false}}})
    );
    left.remove(Micros(2), &todos, Key::Name("tent"))
        .expect("there");
    right
        .put(Micros(3), &tent, Key::Name("done"), Held::Json("true"))
        .expect("there");
    merge_both(&mut left, &mut right);
    for doc in [&left, &right] {
        assert_eq!(json_at(doc, &todos), serde_json::json!({}));
        assert_eq!(doc.get(&tent, Key::Name("done")), None);
    }
    // Made again, it has nothing of before; and what is left over can be swept.
    let mut again = left.clone();
    again
        .put(Micros(4), &tent, Key::Name("title"), Held::Json("1"))
        .expect("free");
    assert_eq!(
        json_at(&again, &todos),
        serde_json::json!({"tent": {"title": 1}})
    );
    assert_eq!(left.sweep(Micros(5)), Ok(true));
    assert_eq!(left.store().live_len(), 0);
    assert_eq!(left.sweep(Micros(5)), Ok(false));
}

#[test]
fn two_that_make_one_container_share_it() {
    let todos = place("todos", Shape::Map);
    let tent = within(&todos, "tent", Shape::Map);
    let (mut left, mut right) = (doc(1), doc(2));
    left.put(Micros(1), &tent, Key::Name("title"), Held::Json("1"))
        .expect("free");
    right
        .put(Micros(1), &tent, Key::Name("done"), Held::Json("2"))
        .expect("free");
    exchange(&mut left, &mut right);
    assert_eq!(
        json_at(&left, &todos),
        serde_json::json!({"tent": {"title": 1, "done": 2}})
    );
    assert_eq!(json(&left), json(&right));
}

#[test]
fn sets_and_counters_that_stood_alone_open_the_same_everywhere() {
    let id = |node| ReplicaId::first(NodeId(node));
    let mut set = OrSet::<String>::new(id(1));
    set.add(Micros(1), "milk").expect("sound");
    set.add(Micros(2), "eggs").expect("sound");
    set.remove(Micros(3), "eggs").expect("sound");
    let mut counter = GCounter::new(id(1));
    counter.increment(Micros(1), 2).expect("small");
    counter.increment(Micros(2), 3).expect("small");
    let open = |bytes: &[u8], node| {
        let doc = Doc::adopt(bytes, id(node), "old")
            .expect("a name")
            .expect("a state");
        reopen(&doc)
    };
    let old = place("old", Shape::Counter);
    for (bytes, shown) in [
        (set.encode(), serde_json::json!({"old": ["milk"]})),
        (counter.encode(), serde_json::json!({"old": 5})),
    ] {
        let (mut left, mut right) = (open(&bytes, 2), open(&bytes, 3));
        assert_eq!(json(&left), shown);
        exchange(&mut left, &mut right);
        assert_eq!(json(&left), shown);
        if shown["old"].is_number() {
            left.increment(Micros(4), &old, 1).expect("small");
            right.increment(Micros(4), &old, -3).expect("small");
            exchange(&mut left, &mut right);
            assert_eq!((left.count(&old), right.count(&old)), (3, 3));
        }
    }
}

/// Two programs that drew one id: one of them goes on under another, and both have everything.
#[test]
fn an_id_that_was_used_twice_loses_nothing() {
    let (mut left, mut right) = (doc(1), doc(1));
    let votes = place("votes", Shape::Counter);
    let todos = place("todos", Shape::List);
    for (doc, by, text) in [(&mut left, 5_i64, "1"), (&mut right, 3, "2")] {
        doc.increment(Micros(by.unsigned_abs()), &votes, by)
            .expect("small");
        doc.insert(Micros(by.unsigned_abs()), &todos, 0, Held::Json(text))
            .expect("in range");
    }
    let answer = left.answer(&right.greeting()).expect("different");
    assert!(right.accept(&answer).is_err(), "noticed");
    right
        .reconcile(Micros(9), ReplicaId::first(NodeId(2)), &left.full_state())
        .expect("everything is there");
    if let Some(answer) = right.answer(&left.greeting()) {
        match answer.update {
            Update::Delta(delta) => left.apply(&delta),
            Update::Full(full) => left.apply_full(&full),
        }
        .expect("news");
    }
    assert_eq!(json(&left), json(&right));
    assert_eq!(left.count(&votes), 8);
    assert_eq!(left.entry_count(&todos), 2);
}

#[test]
fn a_clock_at_the_end_of_time_stops_nobody_else() {
    let map = place("map", Shape::Map);
    let (mut mad, mut sound) = (doc(1), doc(2));
    mad.put(Micros(u64::MAX - 9), &map, Key::Name("a"), Held::Json("1"))
        .expect("its own clock");
    let refused = sound.apply_full(&mad.full_state()).expect_err("far future");
    assert!(
        refused.to_string().contains("a plausible timestamp"),
        "{refused}"
    );
    assert_eq!(json(&sound), serde_json::json!({}));
    sound
        .put(Micros(1), &map, Key::Name("a"), Held::Json("2"))
        .expect("free");
}
