//! Histories by hand: two tabs, a save that is too old, three programs under one id.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    AnswerError, ApplyError, EncodingError, EwFlag, LoadError, LwwRegister, MvRegister, OrMap,
    OrSet, PruneOptions, ReconcileError, ReplicaId, Replicated, Store,
};

use super::exchange::{fresh, is_reuse, settle, sync, tell};

type Set = OrSet<String>;

const SERVER: ReplicaId = ReplicaId::first(NodeId(9));

fn values(set: &Set) -> String {
    set.iter().collect::<Vec<_>>().join(" ")
}

/// A set with a tent, as it was saved, and a server that has it, too.
fn saved() -> (Vec<u8>, Set) {
    let mut first = Set::new(ReplicaId::first(NodeId(1)));
    first.add(Micros(1), "tent").unwrap();
    let mut server = Set::new(SERVER);
    server.merge(&first).unwrap();
    (first.encode(), server)
}

/// Programs that go on from the save under its own id, each with something to add.
fn under_one_id<const N: usize>(saved: &[u8], elements: [&str; N]) -> [Set; N] {
    let mut now = 10;
    elements.map(|element| {
        let mut set = Set::load_as_saved(saved).unwrap();
        now += 1;
        set.add(Micros(now), element).unwrap();
        set
    })
}

#[test]
fn tabs_that_load_one_state_under_ids_of_their_own_lose_nothing() {
    let (saved, mut server) = saved();
    let mut session = 0;
    let mut tabs = ["stove", "rope", "lamp"].map(|element| {
        session += 1;
        let mut tab = Set::load(&saved, fresh(session)).unwrap();
        assert_eq!(tab.context(), Set::load_as_saved(&saved).unwrap().context());
        tab.add(Micros(5), element).unwrap();
        tab
    });
    for round in 0..2 {
        for tab in &mut tabs {
            sync(tab, &mut server).unwrap();
        }
        assert_eq!(values(&server), "lamp rope stove tent", "round {round}");
    }
    assert!(tabs.iter().all(|tab| tab.iter().eq(server.iter())));
}

#[test]
fn an_id_that_the_state_has_events_of_is_refused() {
    let (saved, _) = saved();
    let used = ReplicaId::first(NodeId(1));
    let refused = ApplyError::OwnEventsAhead {
        replica: used,
        claimed: 1,
        made: 0,
    };
    let refused = EncodingError::Content(refused);
    assert_eq!(Store::load(&saved, used), Err(refused.clone()));
    assert_eq!(Set::load(&saved, used), Err(LoadError::Encoding(refused)));
}

#[test]
fn every_type_goes_on_under_another_id() {
    let old = ReplicaId::first(NodeId(1));
    let mut map = OrMap::<String>::new(old);
    map.edit(Micros(1)).write("city", "London").unwrap();
    let mut map = OrMap::<String>::load(&map.encode(), fresh(0)).unwrap();
    let event = map.edit(Micros(0)).write("city", "Paris").unwrap();
    assert_eq!(event.dot.replica, fresh(0));
    assert_eq!(
        map.view().register::<String>("city").as_deref(),
        Some("Paris"),
        "a later stamp"
    );

    let mut register = LwwRegister::<String>::new(old);
    register.set(Micros(9), "late").unwrap();
    let mut register = LwwRegister::<String>::load(&register.encode(), fresh(0)).unwrap();
    register.set(Micros(1), "later").unwrap();
    assert_eq!(register.get().as_deref(), Some("later"));

    let mut multi = MvRegister::<String>::new(old);
    multi.set(Micros(1), "a").unwrap();
    let multi = MvRegister::<String>::load(&multi.encode(), fresh(0)).unwrap();
    assert_eq!(multi.values(), ["a"]);

    let mut flag = EwFlag::new(old);
    flag.enable(Micros(1)).unwrap();
    let mut flag = EwFlag::load(&flag.encode(), fresh(0)).unwrap();
    assert_eq!(
        flag.disable(Micros(2)).unwrap().unwrap().dot.replica,
        fresh(0)
    );
}

#[test]
fn one_name_for_two_events_is_noticed_and_nothing_is_lost() {
    let (saved, mut server) = saved();
    let [mut left, mut right] = under_one_id(&saved, ["stove", "rope"]);
    sync(&mut left, &mut server).unwrap();
    assert_eq!(
        right.context(),
        server.context(),
        "by the vectors all is well"
    );
    let before = [right.clone(), server.clone()];
    let error = tell(&mut right, &mut server).unwrap_err();
    assert_matches!(error, AnswerError::Clash { dot: Some(dot) } if dot.counter == 2,
        "{error}");
    assert!(
        tell(&mut server, &mut right).is_err_and(|error| is_reuse(&error)),
        "on both sides"
    );
    assert_eq!([&right, &server], [&before[0], &before[1]], "refused");

    assert!(settle(&mut right, &mut server, Micros(20), fresh(2)));
    assert!(!settle(&mut left, &mut server, Micros(21), fresh(3)));
    for set in [&left, &right, &server] {
        assert_eq!(values(set), "rope stove tent");
        assert_eq!(set.store().encode_state(), server.store().encode_state());
    }
}

#[test]
fn a_removal_and_an_add_of_one_name_are_noticed() {
    let (saved, mut server) = saved();
    let mut left = Set::load_as_saved(&saved).unwrap();
    left.remove(Micros(10), "tent").unwrap();
    let [mut right] = under_one_id(&saved, ["rope"]);
    sync(&mut left, &mut server).unwrap();
    assert_eq!(
        (values(&server).as_str(), right.context()),
        ("", server.context())
    );
    for [from, to] in [[&right, &server], [&server, &right]] {
        let refused = tell(&mut from.clone(), &mut to.clone());
        assert!(refused.is_err_and(|error| is_reuse(&error)));
    }
    assert!(settle(&mut right, &mut server, Micros(20), fresh(2)));
    assert_eq!(
        (values(&right).as_str(), values(&server).as_str()),
        ("rope tent", "rope tent")
    );
}

#[test]
fn three_programs_under_one_id_lose_nothing_either() {
    let (saved, mut server) = saved();
    let mut tabs = under_one_id(&saved, ["stove", "rope", "lamp"]);
    let mut clashes = 0;
    for round in 0..2_u64 {
        for (at, tab) in (0..).zip(&mut tabs) {
            let spare = fresh(10 * round + at);
            clashes += usize::from(settle(tab, &mut server, Micros(30), spare));
        }
    }
    assert_eq!(
        (clashes, values(&server).as_str()),
        (2, "lamp rope stove tent")
    );
    assert!(tabs.iter().all(|tab| tab.iter().eq(server.iter())));
}

#[test]
fn a_clash_is_noticed_while_each_has_something_that_the_other_lacks() {
    let (saved, mut server) = saved();
    let [mut left, mut right] = under_one_id(&saved, ["stove", "rope"]);
    sync(&mut left, &mut server).unwrap();
    server.add(Micros(15), "map").unwrap();
    right.add(Micros(16), "lamp").unwrap();
    let error = tell(&mut right, &mut server).unwrap_err();
    assert!(is_reuse(&error), "{error}");
    assert!(settle(&mut right, &mut server, Micros(20), fresh(2)));
    assert_eq!(values(&server), "lamp map rope stove tent");
}

#[test]
fn what_was_removed_here_alone_hides_a_clash_until_the_next_exchange() {
    let (saved, mut server) = saved();
    let [mut left, right] = under_one_id(&saved, ["stove", "rope"]);
    sync(&mut left, &mut server).unwrap();
    server.remove(Micros(15), "tent").unwrap();
    let third = fresh(7);
    let mut right = Set::load(&right.encode(), third).unwrap();
    right.add(Micros(16), "lamp").unwrap();
    tell(&mut right, &mut server).unwrap();
    assert!(tell(&mut server, &mut right).is_err_and(|error| is_reuse(&error)));
    assert!(settle(&mut right, &mut server, Micros(20), fresh(2)));
    assert_eq!(
        values(&server),
        "lamp rope stove tent",
        "removed on one side only: there again"
    );
    assert_eq!(values(&right), values(&server));
}

#[test]
fn a_removal_that_names_another_event_is_noticed() {
    let (saved, mut server) = saved();
    let [mut left, mut right] = under_one_id(&saved, ["stove", "rope"]);
    sync(&mut left, &mut server).unwrap();
    // Only then does a removal name its element.
    server.set_auto_prune(None);
    server.remove(Micros(15), "stove").unwrap();
    let error = tell(&mut server, &mut right).unwrap_err();
    assert!(is_reuse(&error), "{error}");
    assert_eq!(values(&right), "rope tent");
}

#[test]
fn a_save_that_is_too_old_loses_nothing() {
    let (saved, mut server) = saved();
    let mut yesterday = Set::load_as_saved(&saved).unwrap();
    for element in ["stove", "lamp"] {
        yesterday.add(Micros(3), element).unwrap();
    }
    sync(&mut yesterday, &mut server).unwrap();

    // Under an id of its own nothing has to be done.
    let mut today = Set::load(&saved, fresh(1)).unwrap();
    today.add(Micros(9), "rope").unwrap();
    let mut other_server = server.clone();
    sync(&mut today, &mut other_server).unwrap();
    assert_eq!(
        (values(&today), values(&other_server)),
        ("lamp rope stove tent".into(), values(&today))
    );

    // Under the old one it is refused, until it goes on under another.
    let mut today = Set::load_as_saved(&saved).unwrap();
    today.add(Micros(9), "rope").unwrap();
    assert!(tell(&mut server, &mut today).is_err_and(|error| is_reuse(&error)));
    let used = today.reconcile(Micros(10), today.store().replica(), &server.full_state());
    assert_matches!(used, Err(ReconcileError::Id(_)));
    today
        .reconcile(Micros(10), fresh(1), &server.full_state())
        .unwrap();
    sync(&mut today, &mut server).unwrap();
    assert_eq!(
        (values(&today), values(&server)),
        ("lamp rope stove tent".into(), values(&today))
    );
}

#[test]
fn a_clash_is_noticed_and_mended_below_the_horizon() {
    let (saved, mut server) = saved();
    let [mut left, mut right] = under_one_id(&saved, ["stove", "rope"]);
    sync(&mut left, &mut server).unwrap();
    server.add(Micros(14), "map").unwrap();
    server.remove(Micros(15), "map").unwrap();
    let everything = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    server.prune(Micros(16), &everything);
    assert!(server.delta_since(right.context()).is_none());
    assert!(tell(&mut server, &mut right).is_err_and(|error| is_reuse(&error)));
    assert!(settle(&mut right, &mut server, Micros(20), fresh(2)));
    assert_eq!(
        (values(&right).as_str(), values(&server).as_str()),
        ("rope stove tent", "rope stove tent")
    );
}

#[test]
fn late_and_repeated_answers_are_no_clash() {
    let (saved, mut server) = saved();
    let mut tab = Set::load(&saved, fresh(1)).unwrap();
    server.add(Micros(2), "map").unwrap();
    let late = server.answer(&tab.greeting()).unwrap();
    server.remove(Micros(3), "tent").unwrap();
    server.add(Micros(4), "map").unwrap();
    let early = server.answer(&tab.greeting()).unwrap();
    tab.add(Micros(5), "rope").unwrap();
    for answer in [&early, &late, &early, &late] {
        tab.accept(answer).unwrap();
        assert_eq!(values(&tab), "map rope");
    }
    tab.remove(Micros(6), "map").unwrap();
    tab.accept(&early).unwrap();
    assert_eq!(values(&tab), "rope");
    assert!(tab.answer(&tab.greeting()).is_none());
}

#[test]
fn an_answer_over_a_gap_is_refused_as_one() {
    let (_, mut server) = saved();
    let mut tab = Set::new(fresh(1));
    let greeting = server.greeting();
    server.add(Micros(2), "map").unwrap();
    let answer = server.answer(&greeting).unwrap();
    let refused = tab.accept(&answer);
    assert_matches!(refused, Err(AnswerError::Refused(ApplyError::Gap { .. })));
}

#[test]
fn a_reconciliation_refuses_an_id_that_only_one_side_has_seen_in_use() {
    let [mut ours, theirs] = [fresh(1), fresh(2)].map(|id| {
        let mut set = Set::new(id);
        set.add(Micros(1), &id.to_string()).unwrap();
        set
    });
    let before = ours.encode();
    for used in [fresh(1), fresh(2)] {
        let result = ours.reconcile(Micros(2), used, &theirs.full_state());
        assert_matches!(result, Err(ReconcileError::Id(_)));
        assert_eq!(ours.encode(), before);
    }
}
