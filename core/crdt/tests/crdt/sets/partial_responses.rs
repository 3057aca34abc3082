//! A set that lacks pruned tombstones gets only the dots of the elements that it has.

use std::assert_matches;
use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    Answer, AnswerError, ApplyError, Greeting, OrSet, PruneOptions, ReplicaId, Replicated, Update,
};
use quorate_testing::scaled;

use super::auto_prune::random_id;

type Set = OrSet<u64>;

/// The additions that a replica has seen, and those that it knows to be removed. Each is an element and a time.
#[derive(Clone, Default)]
struct Model {
    added: BTreeSet<(u64, u64)>,
    removed: BTreeSet<(u64, u64)>,
}

impl Model {
    fn edit(&mut self, set: &mut Set, now: u64, element: u64, is_add: bool) {
        if is_add {
            set.add(Micros(now), &element).unwrap();
            self.added.insert((element, now));
        } else {
            set.remove(Micros(now), &element).unwrap();
            let seen = self.added.range((element, 0)..(element + 1, 0));
            self.removed.extend(seen);
        }
    }

    fn merge(&mut self, other: &Self) {
        self.added.extend(&other.added);
        self.removed.extend(&other.removed);
    }

    fn elements(&self) -> BTreeSet<u64> {
        let live = self.added.difference(&self.removed);
        live.map(|&(element, _)| element).collect()
    }
}

fn prune_to(set: &mut Set, max_tombstones: usize) {
    let options = PruneOptions {
        max_tombstones,
        ..PruneOptions::default()
    };
    set.prune(Micros::ZERO, &options);
}

/// Returns the response to the request of `to`. Both travel as bytes, as in the guide.
fn respond(from: &mut Set, to: &Set) -> Option<Answer> {
    let request = Greeting::decode(&to.greeting().encode()).unwrap();
    let bytes = from.answer(&request)?.encode();
    assert_eq!(from.answer_bytes(&request).unwrap().bytes, bytes);
    Some(Answer::decode(&bytes).unwrap())
}

/// Returns the response to a request that asks for no partial state, as those of earlier releases do.
fn respond_whole(from: &mut Set, to: &Set) -> Answer {
    from.answer(&to.store().greeting()).unwrap()
}

fn is_partial(answer: &Answer) -> bool {
    matches!(answer.update, Update::Full(_)) && answer.update.clone().into_full().is_none()
}

fn scattered(number: u64) -> u64 {
    Random::new(number).next_u64()
}

/// Returns a set with `count` elements, and an equal replica.
fn synced(id: ReplicaId, count: u64) -> [Set; 2] {
    let [mut server, mut client] = [id, random_id(2)].map(Set::new);
    for number in 0..count {
        server.add(Micros(number), &scattered(number)).unwrap();
    }
    client.merge(&server).unwrap();
    [server, client]
}

fn remove_and_prune(set: &mut Set, numbers: impl Iterator<Item = u64>) {
    for number in numbers {
        set.remove(Micros(1 << 20), &scattered(number)).unwrap();
    }
    prune_to(set, 0);
}

#[test]
fn removals_take_at_most_two_bytes_each() {
    let [mut server, mut client] = synced(random_id(1), 4_000);
    remove_and_prune(&mut server, (0..4_000).step_by(2));
    let answer = respond(&mut server, &client).unwrap();
    assert!(answer.encode().len() < 2 * 2_000 + 200);
    assert_eq!(client.accept(&answer).unwrap().removed.len(), 2_000);
    assert!(client.iter().eq(server.iter()));
}

#[test]
fn a_small_set_with_many_authors_gets_no_larger_response() {
    let [mut server, mut client] = synced(random_id(1), 100);
    for node in 10..410 {
        let mut session = Set::new(random_id(node));
        session.add(Micros(node), &0).unwrap();
        server.merge(&session).unwrap();
    }
    server.remove(Micros(500), &0).unwrap();
    client.merge(&server).unwrap();
    remove_and_prune(&mut server, 0..10);
    let sizes = [
        respond(&mut server, &client).unwrap(),
        respond_whole(&mut server, &client),
    ]
    .map(|answer| answer.encode().len());
    assert!(sizes[0] <= sizes[1], "{sizes:?}");
}

#[test]
fn a_request_without_the_flag_and_a_set_with_a_chosen_id_get_the_whole_state() {
    let [mut server, client] = synced(random_id(1), 500);
    remove_and_prune(&mut server, 0..100);
    let whole = Update::Full(server.full_state());
    assert_eq!(respond_whole(&mut server, &client).update, whole);

    let [mut server, client] = synced(ReplicaId::first(NodeId(1)), 500);
    remove_and_prune(&mut server, 0..100);
    let whole = Update::Full(server.full_state());
    assert_eq!(respond(&mut server, &client).unwrap().update, whole);
}

#[test]
fn a_chosen_id_prevents_a_partial_state_even_if_the_requester_has_all_its_events() {
    let [chosen, mut server] = synced(ReplicaId::first(NodeId(1)), 500);
    let mut client = Set::new(random_id(3));
    client.merge(&chosen).unwrap();
    remove_and_prune(&mut server, 0..100);
    let whole = Update::Full(server.full_state());
    assert_eq!(respond(&mut server, &client).unwrap().update, whole);
}

#[test]
fn a_replica_behind_the_requester_gets_a_gap_and_nothing_takes_the_response_for_a_whole_state() {
    let [mut server, mut client] = synced(random_id(1), 500);
    let behind = client.clone();
    server.add(Micros(500), &7).unwrap();
    client.merge(&server).unwrap();
    remove_and_prune(&mut server, 0..100);
    let answer = respond(&mut server, &client).unwrap();
    for before in [behind, Set::new(random_id(3))] {
        let mut set = before.clone();
        assert!(set.adopt(&answer.encode(), |_| true).is_none());
        let error = set.accept(&answer).unwrap_err();
        let is_gap = matches!(error, AnswerError::Refused(ApplyError::Gap { .. }));
        assert!(is_gap && set == before, "{error}");
    }
    let Update::Full(state) = &answer.update else {
        panic!("the tombstones are pruned, so there is no delta");
    };
    let before = client.clone();
    assert!(client.store_mut().apply_full(state).is_err());
    assert!(client.reconcile(Micros(0), random_id(4), state).is_err());
    assert_eq!(client, before);
    client.join(&answer.update).unwrap();
    assert!(client.iter().eq(server.iter()));
}

/// A copy of a set in memory writes under the same random ID as its original.
#[test]
fn a_reused_id_among_the_omitted_events_is_detected_before_the_merge() {
    let edits: [fn(&mut Set); 2] = [
        |twin| drop(twin.add(Micros(501), &2).unwrap()),
        |twin| drop(twin.remove(Micros(501), &scattered(499)).unwrap()),
    ];
    for edit in edits {
        let [mut server, mut client] = synced(random_id(1), 500);
        let mut twin = server.clone();
        server.add(Micros(500), &1).unwrap();
        edit(&mut twin);
        client.merge(&twin).unwrap();
        remove_and_prune(&mut server, 0..100);
        let (answer, before) = (respond(&mut server, &client).unwrap(), client.clone());
        assert!(is_partial(&answer));
        let error = client.accept(&answer).unwrap_err();
        assert_matches!(error, AnswerError::Clash { .. }, "{error}");
        assert_eq!(client, before);
    }
}

/// Runs a history in which responses arrive late, twice or at another replica. Returns how many partial states merged.
fn run(seed: u64) -> usize {
    let mut random = Random::new(seed);
    let mut peers = [1, 2, 3, 4].map(|node| (Set::new(random_id(node)), Model::default()));
    peers[0].0.set_auto_prune(Some(20));
    let (mut responses, mut now, mut partial_states) = (Vec::new(), 0, 0);
    for _ in 0..50 {
        let (from, to) = (random.index(4), random.index(4));
        let receiver = peers[to].0.clone();
        let (set, model) = &mut peers[from];
        let most = [4, 4, 200][random.index(3)];
        for _ in 0..random.below(most) {
            now += 1;
            model.edit(set, now, random.below(300), random.chance(600));
        }
        if random.chance(300) {
            prune_to(set, [0, 10, 100][random.index(3)]);
        }
        if let Some(answer) = respond(set, &receiver) {
            let whole = respond_whole(set, &receiver);
            assert!(answer.encode().len() <= whole.encode().len());
            let [mut one, mut other] = [receiver.clone(), receiver];
            assert_eq!(one.accept(&answer), other.accept(&whole));
            assert_eq!(one.encode(), other.encode());
            responses.push((to, answer, model.clone()));
        }
        while !responses.is_empty() && random.chance(650) {
            let (requester, answer, theirs) =
                &responses[responses.len() - 1 - random.index(responses.len().min(3))];
            let to = [*requester, *requester, random.index(4)][random.index(3)];
            let (set, model) = &mut peers[to];
            match set.accept(answer) {
                Ok(_) => {
                    model.merge(theirs);
                    partial_states += usize::from(is_partial(answer));
                }
                Err(AnswerError::Refused(ApplyError::Gap { .. })) if to != *requester => {}
                Err(error) => panic!("{error}"),
            }
            assert_eq!(set.iter().collect::<BTreeSet<_>>(), model.elements());
        }
    }
    partial_states
}

#[test]
fn a_partial_state_has_the_effect_of_the_whole_one_in_any_history() {
    assert!((0..scaled(200)).map(run).sum::<usize>() > 0);
}
