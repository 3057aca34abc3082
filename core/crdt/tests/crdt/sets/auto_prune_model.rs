//! Random histories with automatic pruning and late responses, compared with a model that forgets nothing.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{Answer, GCounter, OrSet, ReplicaId, Replicated, Update};
use quorate_testing::scaled;

use super::auto_prune::random_id;

/// The edits that a replica has seen. The time of an edit identifies it.
#[derive(Clone, Default)]
struct Model {
    edits: BTreeSet<u64>,
    /// Each addition's element and time.
    added: BTreeSet<(u64, u64)>,
    removed: BTreeSet<(u64, u64)>,
}

/// A set, a counter of the edits, and their model.
struct Peer {
    set: OrSet<u64>,
    counter: GCounter,
    model: Model,
}

/// The responses to one peer's sync requests, with the model of their sender.
struct Response {
    to: usize,
    set: Option<Answer>,
    counter: Option<Answer>,
    model: Model,
}

impl Peer {
    fn new(id: ReplicaId) -> Self {
        Self {
            set: OrSet::new(id),
            counter: GCounter::new(id),
            model: Model::default(),
        }
    }

    fn edit(&mut self, now: u64, random: &mut Random) {
        let (element, model) = (random.below(12), &mut self.model);
        if random.chance(600) {
            self.set.add(Micros(now), &element).unwrap();
            model.added.insert((element, now));
        } else {
            self.set.remove(Micros(now), &element).unwrap();
            let seen = model.added.range((element, 0)..(element + 1, 0));
            model.removed.extend(seen);
        }
        self.counter.increment(Micros(now), 1).unwrap();
        model.edits.insert(now);
    }

    /// Merges a response, and returns how many of its updates were full states.
    fn receive(&mut self, response: Response) -> usize {
        if let Some(answer) = &response.set {
            self.set.accept(answer).unwrap();
        }
        if let Some(answer) = &response.counter {
            self.counter.accept(answer).unwrap();
        }
        let model = &mut self.model;
        model.edits.extend(response.model.edits);
        model.added.extend(response.model.added);
        model.removed.extend(response.model.removed);

        let live = model.added.difference(&model.removed);
        let expected: BTreeSet<u64> = live.map(|&(element, _)| element).collect();
        assert_eq!(self.set.iter().collect::<BTreeSet<_>>(), expected);
        assert_eq!(self.counter.value(), model.edits.len() as u128);
        let answers = response.set.iter().chain(&response.counter);
        answers
            .filter(|answer| matches!(answer.update, Update::Full(_)))
            .count()
    }
}

/// Runs one history, and returns the number of full states that were merged.
fn run(seed: u64) -> usize {
    let mut random = Random::new(seed);
    let chosen = ReplicaId::first(NodeId(4));
    let mut peers = [random_id(1), random_id(2), random_id(3), chosen].map(Peer::new);
    peers[0].set.set_auto_prune(Some(100));
    let (mut in_flight, mut now, mut full_states) = (Vec::new(), 0, 0);
    for _ in 0..60 {
        let (from, to) = (random.index(4), random.index(4));
        let most = if random.chance(300) { 200 } else { 4 };
        for _ in 0..random.below(most) {
            now += 1;
            peers[from].edit(now, &mut random);
        }
        let requests = (peers[to].set.greeting(), peers[to].counter.greeting());
        let sender = &mut peers[from];
        let transmit = |answer: Answer| Answer::decode(&answer.encode()).unwrap();
        in_flight.push(Response {
            to,
            set: sender.set.answer(&requests.0).map(transmit),
            counter: sender.counter.answer(&requests.1).map(transmit),
            model: sender.model.clone(),
        });
        while !in_flight.is_empty() && random.chance(600) {
            let response = in_flight.swap_remove(random.index(in_flight.len()));
            full_states += peers[response.to].receive(response);
        }
    }
    full_states
}

#[test]
fn pruning_and_smaller_responses_never_change_a_value() {
    let full_states: usize = (0..scaled(200)).map(run).sum();
    assert!(full_states > 0);
}
