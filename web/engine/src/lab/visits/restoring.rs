//! A link or a saved file shows what the visitor saw, and a new branch has nothing of the old one.

use std::collections::BTreeSet;
use std::io::Cursor;

use quorate_base::{Micros, NodeId, Random};
use quorate_recordings::TextFile;
use quorate_sim::{Action, Scenario};
use quorate_testing::scaled;

use super::{Visit, act, add, online, remove};
use crate::lab::driver::Mode;
use crate::lab::protocol::builder::{Intent, Submission};
use crate::lab::protocol::scaling::{Setting, Tuning};
use crate::lab::protocol::stage::{Gesture, POLICIES};
use crate::lab::protocol::{Direction, Link, Reply, Request, RunSource, link};
use crate::lab::scenarios::policies::tuning_of;
use crate::shared::subject::Subject;

impl Visit {
    /// The parameters of the link, as the page writes them.
    fn parameters(&self) -> String {
        let Link { bookmark, bug, .. } = self.link();
        let at = bookmark.at.map(|at| format!("&t={}", link::seconds(at)));
        let decision = bookmark.decision.map(|at| format!("&decision={}", at.0));
        let bug = bug.map(|bug| format!("&rule={bug}"));
        let parts = [at, decision, bug, Some(bookmark.view.to_string())];
        parts.into_iter().flatten().collect()
    }

    /// Opens the link of this moment in a fresh engine.
    fn reloaded(&self) -> Self {
        let mut visit = Self::of(self.engine.subject);
        let fragment = self.engine.run.address.clone() + &self.parameters();
        visit.ask(Request::Open(RunSource::Link(Link::parse(&fragment))));
        visit.arrive();
        visit
    }

    /// Saves this moment as a file, and opens that in a fresh engine.
    fn saved_and_loaded(&mut self) -> Self {
        let text = self.ask(Request::Write(self.parameters())).text.unwrap();
        let mut visit = Self::of(self.engine.subject);
        visit.load(text);
        visit.arrive();
        visit
    }

    fn load(&mut self, text: String) -> Reply {
        let file = TextFile::new(Cursor::new(text)).unwrap();
        self.engine.open_file("scenario.json", file, &mut |_| {});
        self.engine.reply()
    }

    /// Sends a request, finishes its seeks, and pauses.
    fn settle(&mut self, request: Request) {
        self.ask(request);
        if self.engine.driver.mode() != Mode::Paused {
            self.engine.driver.set_mode(Mode::Paused);
        }
        self.arrive();
    }

    /// All that the page shows, part by part, except the timeline and the undo list.
    fn shown(&mut self) -> Vec<String> {
        let (picture, run) = (self.engine.picture(), &self.engine.run);
        vec![
            picture.snapshot.status.clone(),
            format!(
                "{} {:?} {:?} {} {:?}",
                run.name, run.broken, run.other, run.is_edited, run.victims
            ),
            format!("{:?} {}", picture.snapshot.now, picture.snapshot.digest),
            format!("{:?}", picture.story),
            format!("{:?}", picture.ballot),
            format!("{:?}", picture.merge),
            format!("{:?}", picture.featured),
            format!("{:?}", picture.decision),
            format!("{:?}", picture.comparison),
            format!("{:?}", picture.stage),
            self.parameters(),
        ]
    }

    fn own_actions(&self) -> Vec<String> {
        let (driver, scenario) = (&self.engine.driver, self.engine.driver.lab().scenario());
        let own = driver.script.own_actions(scenario).into_iter();
        own.map(|index| scenario.actions[index].action.to_string())
            .collect()
    }
}

/// A request that the stage of the visit's subject offers.
fn random_request(visit: &mut Visit, random: &mut Random) -> Request {
    let (subject, now) = (visit.engine.subject, visit.now());
    let number = 1 + random.below(3);
    let node = NodeId(number);
    let stride = if subject == Subject::Scaling {
        20_000_000
    } else {
        1_500_000
    };
    match (random.below(18), subject) {
        (0..=2, _) => Request::Visit(now + Micros(random.below(stride))),
        (3 | 4, _) => Request::Visit(now.since(Micros(random.below(stride)))),
        (5, _) => Request::Step([Direction::Back, Direction::Forward][random.index(2)]),
        (6, _) => [Request::Undo, Request::Redo, Request::SwapBranches][random.index(3)].clone(),
        (7, _) => [Request::Explore, Request::Continue, Request::ShowMe][random.index(3)].clone(),
        (8, _) => act(Action::Crash { node }),
        (9, _) => act(Action::Restart { node }),
        (10, _) => Request::Gesture(online(number, random.below(2) == 0)),
        (11, _) => {
            // The run is paused, so Run comes before Pause.
            visit.ask(Request::ToggleRunning);
            Request::ToggleRunning
        }
        (12..=14, Subject::Elections) => Request::Gesture(Gesture::Write(None)),
        (_, Subject::Elections) => {
            let earlier = visit
                .engine
                .picture()
                .ballot
                .and_then(|ballot| ballot.earlier);
            earlier.map_or(act(Action::Campaign { node }), Request::ShowBallot)
        }
        (12, Subject::Scaling) => Request::Gesture(Gesture::Spike),
        (13, Subject::Scaling) => Request::SetDecision(Some(Micros::from_secs(15 * number))),
        (14 | 15, Subject::Scaling) => {
            Request::Open(RunSource::Policy(POLICIES[random.index(4)].0.into()))
        }
        (_, Subject::Scaling) => {
            let current = tuning_of(visit.engine.driver.lab().scenario());
            let setting = current.setting.map(|setting| match setting {
                Setting::Cooldown(_) => Setting::Cooldown(Micros::from_secs(10 * number)),
                Setting::Target(_) => Setting::Target([40, 55, 90][random.index(3)]),
            });
            Request::Tune {
                tuning: Tuning { setting, ..current },
                is_dragging: false,
            }
        }
        (12, _) => Request::Gesture(Gesture::PruneAll),
        (13 | 14, _) => Request::Gesture(remove(number, "milk")),
        _ => Request::Gesture(add(number, "milk")),
    }
}

/// The runs with which a random visit starts.
fn openings() -> Vec<(Subject, RunSource)> {
    vec![
        (Subject::Merges, RunSource::Chapter(("merges", 2))),
        (
            Subject::Tombstones,
            RunSource::Chapter(("tombstones", usize::MAX)),
        ),
        (
            Subject::Elections,
            RunSource::Chapter(("elections", usize::MAX)),
        ),
        (Subject::Elections, RunSource::Nodes(5)),
        (Subject::Scaling, RunSource::Chapter(("spike", 2))),
        #[cfg(feature = "mutants")]
        (
            Subject::Tombstones,
            RunSource::Bug("forgetting_raises_floor".into()),
        ),
    ]
}

#[test]
fn after_any_requests_a_link_a_file_and_a_fresh_engine_show_the_same() {
    let mut used = BTreeSet::new();
    for round in 0..scaled(4).max(4) {
        for ((subject, source), seed) in openings().into_iter().zip(100 * round..) {
            let mut random = Random::new(seed);
            let [mut visit, mut twin] = [(); 2].map(|()| Visit::of(subject));
            let mut request = Request::Open(source);
            let mut twin_random = Random::new(seed);
            let mut requests = Vec::new();
            for step in 0..24 {
                requests.push(request.clone());
                visit.settle(request.clone());
                twin.settle(request);
                used.extend(link::parameters(&visit.parameters()).map(|(name, _)| name.to_owned()));
                let mut restored = if step % 2 == 0 {
                    visit.reloaded()
                } else {
                    visit.saved_and_loaded()
                };
                for other in [&mut restored, &mut twin] {
                    for (shown, expected) in other.shown().into_iter().zip(visit.shown()) {
                        assert_eq!(shown, expected, "after {requests:?}");
                    }
                }
                request = random_request(&mut visit, &mut random);
                random_request(&mut twin, &mut twin_random);
            }
        }
    }
    for name in [
        "explore", "waiting", "ballot", "before", "own", "policy", "other", "decision",
    ] {
        assert!(
            used.contains(name),
            "no visit has reached `{name}`: {used:?}"
        );
    }
}

#[test]
fn a_link_that_is_taken_during_a_seek_leads_to_its_destination() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.ask_slow_engine(Request::Open(RunSource::Chapter(("spike", 4))));
    assert!(visit.engine.seeking().is_some());
    assert!(
        visit
            .reloaded()
            .headline()
            .starts_with("The cooldown is over.")
    );
}

/// Five nodes after a write, a partition, a write and a heal, rewound to before all of them.
fn rewound_experiment() -> Visit {
    let mut visit = Visit::of(Subject::Elections);
    visit.settle(Request::Open(RunSource::Nodes(5)));
    let (start, write) = (visit.now(), Request::Gesture(Gesture::Write(None)));
    for request in [
        write.clone(),
        act(Action::Isolate { node: NodeId(5) }),
        write,
        act(Action::Heal),
    ] {
        visit.skip(200);
        visit.settle(request);
    }
    visit.settle(Request::Visit(start));
    visit
}

#[test]
fn a_new_branch_has_the_script_but_none_of_the_visitors_later_actions_also_after_a_reload() {
    for is_reloaded in [false, true] {
        let mut visit = rewound_experiment();
        if is_reloaded {
            visit = visit.reloaded();
        }
        let old = visit.own_actions();
        assert_eq!(old.len(), 4);
        visit.settle(act(Action::Crash { node: NodeId(1) }));
        assert_eq!(visit.own_actions(), ["n1 crashes"]);
        assert!(visit.skip(1_000).stage.log.written.is_empty());

        let mut reloaded = visit.reloaded();
        reloaded.settle(Request::SwapBranches);
        assert_eq!(reloaded.own_actions(), old);
        visit.settle(Request::Undo);
        assert_eq!(visit.own_actions(), old);
    }

    let mut visit = Visit::at("leader-cut-off", 2_000);
    let scripted = visit.engine.driver.lab().scenario().actions.len();
    visit.skip(10_000);
    visit.settle(Request::Visit(Micros::from_secs(2)));
    visit.settle(act(Action::Crash { node: NodeId(5) }));
    assert_eq!(
        visit.engine.driver.lab().scenario().actions.len(),
        scripted + 1
    );
}

#[test]
fn a_third_branch_leaves_the_first_to_the_browsers_history() {
    let mut visit = rewound_experiment();
    let start = visit.now();
    for (node, starts_entry) in [(1, false), (2, true)] {
        let reply = visit.ask(act(Action::Crash { node: NodeId(node) }));
        assert_eq!(reply.starts_entry, starts_entry);
        assert_eq!(
            reply.notice.unwrap().detail.contains("Back button"),
            starts_entry
        );
        visit.skip(500);
        visit.settle(Request::Visit(start));
    }
}

#[test]
fn a_link_with_a_truncated_branch_opens_its_run_and_says_so() {
    let mut visit = rewound_experiment();
    visit.settle(act(Action::Crash { node: NodeId(1) }));
    let mut link = visit.link();
    link.bookmark
        .view
        .other
        .as_mut()
        .unwrap()
        .scenario
        .truncate(20);
    let reply = visit.ask(Request::Open(RunSource::Link(link)));
    assert_eq!(
        reply.notice.unwrap().title,
        "A part of this link is damaged."
    );
    assert_eq!(reply.run.unwrap().other, None);
}

#[test]
fn a_cluster_that_is_built_without_the_actions_has_no_spike_and_no_write() {
    let mut visit = Visit::of(Subject::Scaling);
    visit.open(RunSource::Chapter(("spike", 2)));
    visit.settle(Request::Gesture(Gesture::Write(None)));
    visit.settle(Request::Build(Submission {
        entries: vec![("Scripted actions", "Remove".into())],
        intent: Intent::Run,
    }));
    assert_eq!(visit.skip(60_000).snapshot.scaling.rate_milli, 300_000);
    assert_eq!(visit.engine.driver.lab().world().writes().len(), 0);
}

#[test]
fn a_scenario_file_opens_under_its_own_subject_also_with_a_byte_order_mark() {
    let mut scenario = Scenario::quiet("From an editor", 3);
    let mut visit = Visit::of(Subject::Scaling);
    let reply = visit.load(format!("\u{feff}{}", scenario.to_json()));
    assert_eq!(
        (reply.notice, reply.subject),
        (None, Some(Subject::Elections))
    );

    let add = crate::lab::scenarios::chapters::script::add(NodeId(1), "tea");
    scenario
        .actions
        .push(quorate_sim::TimedAction::new(Micros(5), add));
    assert_eq!(
        visit.load(scenario.to_json()).subject,
        Some(Subject::Merges)
    );
}

#[test]
fn a_measured_run_pauses_where_its_period_ends_until_the_visitor_changes_it() {
    let scenario = quorate_sim::Scenario::quiet("Measured", 3).to_fragment();
    let link = Link::parse(&format!("{scenario}&t=2&speed=5&stop=2345678"));
    let mut visit = Visit::of(Subject::Elections);
    visit.open(RunSource::Link(link));
    let mut reloaded = Visit::of(Subject::Elections);
    reloaded.open(RunSource::Link(visit.link()));
    reloaded.watch(Request::ToggleRunning);
    assert_eq!(reloaded.now(), Micros(2_345_678));

    visit.ask(act(quorate_sim::Action::Heal));
    assert_eq!(visit.link().bookmark.view.measured_until, None);
}
