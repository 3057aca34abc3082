//! What the tour shows when nobody touches it.

use std::fmt::Write as _;

use quorate_base::{Micros, NodeId};
use quorate_engine::dashboard::Dashboard;
use quorate_engine::dashboard::protocol::{Cargo, Request, View};
use quorate_engine::shared::subject::Subject;
use quorate_testing::sweep;

use crate::oracle;
use crate::visit::{STEP, Visit, both_lines};

const LOOP: Micros = Micros::from_secs(90);

/// The views of one loop, with this much time between two frames.
fn play(frame: Micros) -> Visit {
    finish(Visit::open(), frame)
}

fn finish(mut visit: Visit, frame: Micros) -> Visit {
    let end = visit.now + LOOP;
    while visit.now + frame < end {
        visit.send(Request::Advance(frame));
    }
    visit
}

/// Each text with the time at which it appears.
fn changes(views: &[View], text: impl Fn(&View) -> String) -> String {
    let (mut lines, mut last) = (String::new(), String::new());
    for view in views {
        let text = text(view);
        if text != last {
            writeln!(lines, "{} {text}", view.at).expect("a string takes any text");
            last = text;
        }
    }
    lines
}

fn sentence(view: &View) -> String {
    let tile = view.sentence.subject.map_or("-", Subject::title);
    format!("{tile}: {}", both_lines(&view.sentence))
}

#[test]
fn it_names_its_events_in_the_same_words_at_any_frame_rate() {
    for frame in [STEP, Micros(16_667)] {
        let visit = play(frame);
        let said = changes(&visit.views, sentence);
        assert!(said == include_str!("tour.txt"), "{said}");
    }
}

/// The headlines of a transcript, without their times. A second line follows the cluster while its headline stands, so
/// only the oracle judges it. The prunings come last, because the seed decides whether one ends before a node stops.
fn headlines(transcript: &str) -> Vec<&str> {
    let sentences = transcript.lines().filter_map(|it| it.split_once(' '));
    let mut headlines: Vec<_> = sentences
        .filter_map(|(_, sentence)| sentence.split(" / ").next())
        .collect();
    headlines.dedup();
    headlines.sort_by_key(|headline| headline.ends_with("is pruned."));
    headlines
}

#[test]
fn it_tells_the_same_true_story_with_any_seed() {
    sweep(60, |seed| {
        let visit = finish(Visit::of(Dashboard::with_seed(seed)), STEP);
        let said = changes(&visit.views, sentence);
        assert!(
            headlines(&said) == headlines(include_str!("tour.txt")),
            "{said}"
        );
        oracle::check(&visit.address, &visit.views);
        let opening = &visit.views[0];
        assert_eq!(visit.view.merges, opening.merges);
        assert_eq!(visit.view.nodes.len(), opening.nodes.len());
    });
}

#[test]
fn all_that_it_shows_is_true_of_the_run_that_its_link_opens() {
    let visit = play(STEP);
    oracle::check(&visit.address, &visit.views);
}

#[test]
fn the_tiles_explain_the_election_and_the_late_scale_out() {
    let tiles = |millis| {
        let view = Visit::at(millis).view;
        let scaling = format!("{} / {}", view.scaling.text, view.scaling.reason);
        [
            view.merges.text,
            view.tombstones.text,
            view.elections.text,
            scaling,
        ]
    };
    assert_eq!(
        tiles(55_440),
        [
            "4 running replicas hold 2 versions",
            "1 tombstone waits for n1 and n3 to confirm",
            "No leader: n4 has 1 of 5 votes, and needs 3",
            "No leader: no decision / Only the leader runs the autoscaler",
        ]
    );
    assert_eq!(
        tiles(58_500)[3],
        "n4 kept 5 nodes at its last check / CPU averaged 100%, above 80%, but some did not report"
    );
    assert_eq!(
        tiles(64_100),
        [
            "8 running replicas hold 2 versions",
            "No tombstones",
            "n4 leads term 2, elected with 3 of 5 votes",
            "n4 ordered 3 more nodes (5 to 8), 4 s ago / CPU averaged 100%, above the 80% limit",
        ]
    );
    assert_eq!(
        tiles(75_200),
        [
            "All 8 running replicas agree",
            "No tombstones",
            "n4 leads term 2, elected with 3 of 5 votes",
            "n4 kept 8 nodes at its last check / CPU averaged 65%, between the limits of 30% and 80%",
        ]
    );
}

#[test]
fn the_tombstones_tile_has_the_bytes_of_the_last_pruning() {
    let freed = |millis| Visit::at(millis).view.tombstones.freed;
    assert_eq!(freed(59_000), "Nothing has been pruned yet");
    assert_eq!(
        freed(118_000),
        "The last pruning freed 292 bytes on 4 nodes"
    );
}

#[test]
fn the_log_has_each_edit_once_with_its_dot() {
    let visit = play(STEP);
    let mut rows: Vec<_> = visit.views.iter().flat_map(|it| &it.log).collect();
    rows.sort_by_key(|it| it.event);
    rows.dedup();
    let naming = |word: &str| {
        let rows = rows.iter().filter(|it| it.text.contains(word));
        rows.map(|it| it.text.as_str()).collect::<Vec<_>>()
    };
    assert_eq!(
        naming(" lemon "),
        ["n2 adds lemon (dot n2·1)", "n2 removes lemon (dot n2·2)"]
    );
    assert_eq!(naming("Not carried out"), [""; 0]);
    assert!(rows.iter().all(|it| it.kind != "refused"));
    for view in &visit.views {
        let commits = view
            .log
            .iter()
            .filter(|it| it.text.ends_with("scaling evaluated"));
        assert!(commits.count() <= 2, "one for each term: {:?}", view.log);
    }
}

#[test]
fn an_edit_is_drawn_once_for_each_peer_and_no_message_to_an_absent_node() {
    let mut visit = Visit::open();
    let mut drawn = visit.flights.clone();
    while visit.now < Micros(57_800_000) {
        visit.send(Request::Advance(Micros(16_667)));
        for flight in &visit.flights {
            assert!((flight.sent..=flight.arrives).contains(&visit.now));
            if !drawn.contains(flight) {
                assert!(visit.now.since(flight.sent) <= Micros(16_667), "{flight:?}");
                drawn.push(flight.clone());
            }
        }
    }
    let receivers = |from: u64, to: u64| {
        let span = Micros::from_secs(from)..Micros::from_secs(to);
        let updates = drawn
            .iter()
            .filter(|it| matches!(it.cargo, Cargo::Update(_)));
        let mut nodes: Vec<_> = updates
            .filter(|it| span.contains(&it.sent))
            .map(|it| it.to.0)
            .collect();
        nodes.sort_unstable();
        nodes
    };
    assert_eq!(receivers(30, 36), [1, 3, 4, 5], "lemon");
    assert_eq!(receivers(36, 60), [1, 2, 4], "the removal of apple");
    let late = drawn.iter().filter(|it| it.sent > Micros::from_secs(52));
    assert!(
        late.clone()
            .all(|it| ![NodeId(1), NodeId(3)].contains(&it.to))
    );
    assert_eq!(late.filter(|it| it.cargo == Cargo::Answer(true)).count(), 4);
}

#[test]
fn it_returns_to_its_opening_with_the_same_link() {
    let mut visit = Visit::open();
    let (opening, address) = (visit.view.clone(), visit.address.clone());
    visit.send(Request::Advance(LOOP.since(STEP)));
    assert_eq!(visit.view.merges, opening.merges);
    assert_eq!(visit.view.nodes.len(), opening.nodes.len());
    visit.send(Request::Advance(STEP));
    assert_eq!((visit.view, visit.address), (opening, address));
}

#[test]
fn text_changes_ten_times_a_second() {
    assert_eq!(play(Micros(16_667)).views.len(), 900);
}
