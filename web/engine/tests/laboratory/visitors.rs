//! Uses the stage of each subject at random, by the same requests as the page sends.

use quorate_base::{Micros, NodeId, Random};
use quorate_engine::lab::Engine;
use quorate_engine::lab::protocol::builder::{Intent, Submission};
use quorate_engine::lab::protocol::stage::{Gesture, POLICIES};
use quorate_engine::lab::protocol::{Cadence, Picture, Reply, Request, RunSource};
use quorate_engine::shared::subject::Subject;
use quorate_sim::Action;
use quorate_sim::wire::{from_bytes, to_bytes};
use quorate_testing::sweep;

use crate::claims;

/// Checks that the page can decode a reply. This compares bytes, because a message leaves out a snapshot's decisions.
fn assert_readable(reply: &Reply) {
    let bytes = to_bytes(reply);
    let copy: Reply = from_bytes(&bytes).expect("the page can decode it");
    assert!(to_bytes(&copy) == bytes, "{reply:?}");
}

struct Visit {
    engine: Engine,
    picture: Option<Picture>,
    /// The number of claims that have been checked.
    checked: usize,
}

impl Visit {
    fn of(subject: Subject) -> Self {
        let mut visit = Self {
            engine: Engine::default(),
            picture: None,
            checked: 0,
        };
        visit.send(Request::Open(RunSource::Subject(subject)));
        visit.send(Request::SetSubject(subject));
        visit.send(Request::Explore);
        visit
    }

    /// Sends a request, finishes its seeks without letting time pass, and checks the picture.
    fn send(&mut self, request: Request) {
        assert_eq!(from_bytes(&to_bytes(&request)).as_ref(), Ok(&request));
        assert_readable(&self.engine.answer(request, &|| 0.0));
        loop {
            let (cadence, wall_ms) = (Cadence::Frame, 0.0);
            let reply = (self.engine).answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
            assert_readable(&reply);
            self.picture = reply.picture.or(self.picture.take());
            if reply.seeking.is_none() {
                break;
            }
        }
        self.checked += claims::check(self.picture());
    }

    fn picture(&self) -> &Picture {
        self.picture.as_ref().expect("the engine has sent one")
    }

    fn wait(&mut self, span: Micros) {
        self.send(Request::Visit(self.picture().snapshot.now + span));
    }

    /// Chooses something that the subject's stage offers.
    fn any_request(&self, subject: Subject, random: &mut Random) -> Request {
        let nodes = &self.picture().snapshot.nodes;
        let node = nodes[random.index(nodes.len())].id;
        let element = ["milk", "eggs", "jam"][random.index(3)].into();
        Request::Gesture(match (random.below(10), subject) {
            (0, Subject::Elections) if random.chance(500) => Gesture::Act(Action::Kill { node }),
            (0, _) => Gesture::Act(Action::Crash { node }),
            (1 | 2, _) => Gesture::Act(Action::Restart { node }),
            (3, _) => Gesture::SetOnline {
                node,
                is_online: false,
            },
            (4, _) => Gesture::Act(Action::Heal),
            (5, Subject::Elections) => Gesture::Act(Action::Campaign { node }),
            (_, Subject::Elections) => Gesture::Write(None),
            (5, Subject::Scaling) => Gesture::Spike,
            (6, Subject::Scaling) => {
                let (policy, ..) = POLICIES[random.index(POLICIES.len())];
                return Request::Open(RunSource::Policy(policy.into()));
            }
            (_, Subject::Scaling) => Gesture::SetLoad([0, 300, 900][random.index(3)]),
            (5, Subject::Tombstones) => Gesture::PruneAll,
            (5..=7, _) => Gesture::Act(Action::Remove { node, element }),
            _ => Gesture::Act(Action::Add { node, element }),
        })
    }
}

/// Sends `steps` random requests in each seed. `patience` is the longest wait between two looks.
fn meddle(subject: Subject, seeds: u64, steps: usize, patience: Micros) {
    sweep(seeds, |seed| {
        let random = &mut Random::new(seed);
        let mut visit = Visit::of(subject);
        if subject != Subject::Scaling {
            visit.send(Request::Open(RunSource::Nodes([3, 5, 9][random.index(3)])));
        }
        for _ in 0..steps {
            visit.send(visit.any_request(subject, random));
            for longest in [patience.0 / 20, patience.0] {
                visit.wait(Micros(1 + random.below(longest)));
            }
        }
        assert!(visit.checked > steps / 2, "the sentences have changed");
    });
}

#[test]
fn the_sentences_of_merges_are_true() {
    meddle(Subject::Merges, 100, 30, Micros::from_secs(1));
}

#[test]
fn the_sentences_of_tombstones_are_true() {
    meddle(Subject::Tombstones, 100, 30, Micros::from_secs(2));
}

#[test]
fn the_sentences_of_elections_are_true() {
    meddle(Subject::Elections, 100, 30, Micros::from_secs(1));
}

#[test]
fn the_sentences_of_scaling_are_true() {
    meddle(Subject::Scaling, 40, 12, Micros::from_secs(25));
}

#[test]
fn a_forecast_needs_the_lower_edge_of_its_band_while_a_spike_ebbs() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.send(Request::Open(RunSource::Policy("quorate".into())));
    visit.send(Request::Gesture(Gesture::Spike));
    let mut has_had_spare_nodes = false;
    for _ in 0..16 {
        visit.wait(Micros::from_secs(15));
        let Picture {
            snapshot, decision, ..
        } = visit.picture();
        let mut needed = decision
            .iter()
            .filter_map(|it| claims::numbers_in(&it.cause).pop());
        has_had_spare_nodes |= needed.any(|it| it < snapshot.nodes.len());
    }
    assert!(has_had_spare_nodes);
}

#[test]
fn the_builder_does_not_report_the_timers_of_a_chapter_as_removed_actions() {
    let mut visit = Visit::of(Subject::Elections);
    let entries = vec![("Minimum latency", "200".into())];
    let submission = Submission {
        entries,
        intent: Intent::Review,
    };
    let reply = visit.engine.answer(Request::Build(submission), &|| 0.0);
    let notes = reply
        .form
        .expect("the engine answers with the form")
        .notes
        .concat();
    assert!(
        notes.contains("Election timeout raised") && !notes.contains("Removed"),
        "{notes}"
    );
}

#[test]
fn a_run_that_has_left_its_story_does_not_pause_at_the_opening() {
    for is_exploring in [true, false] {
        let mut engine = Engine::default();
        let mut wall_ms = 0.0;
        let mut send = |request| {
            engine.answer(request, &|| 0.0);
            wall_ms += 100.0;
            let cadence = Cadence::Background;
            engine.answer(Request::Turn { cadence, wall_ms }, &|| 0.0)
        };
        send(Request::Open(RunSource::Subject(Subject::Elections)));
        if is_exploring {
            send(Request::Explore);
        }
        send(Request::Visit(Micros::from_millis(900)));
        let mut reply = send(Request::Gesture(Gesture::Act(Action::Crash {
            node: NodeId(1),
        })));
        while reply.bookmark.at < Some(Micros::from_secs(3)) {
            assert!(reply.running, "it paused at {:?}", reply.bookmark.at);
            reply = send(Request::SetSubject(Subject::Elections));
        }
    }
}
