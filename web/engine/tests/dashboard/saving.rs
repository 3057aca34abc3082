//! A view's saved link, `View::value`, restores that view, and a damaged link does no harm.
//!
//! A link is `c1.`, the visitor's steps as `time.kind.arguments`, and `&t=` with the moment that is shown. Times are
//! in microseconds. The tour runs from 30 s to 120 s.

use quorate_base::{Micros, NodeId, Random};
use quorate_engine::dashboard::protocol::{Condition, Control, PAUSED, Progress, Request, View};
use quorate_testing::sweep;

use crate::visit::Visit;
use crate::visitors::{any_control, choose};

const DAMAGED: &str =
    "This link is damaged. / The tour plays instead. Ask its sender for the whole link.";

/// A link with every kind of step, as the first release of this format wrote it.
const RELEASED: &str = "c1.31000000.cut.3,32000000.add.3.lemon,33000000.remove.5.apple,34000000.load.520,\
                        35000000.crash.1,36000000.restart.1,37000000.reconnect.3&t=37200000";

fn offers_a_control(view: &View) -> bool {
    let mut items = view.nodes.iter().flat_map(|node| &node.items);
    view.buttons.iter().any(|button| button.control.is_some())
        || view.nodes.iter().any(|node| node.control.is_some())
        || items.any(|(_, control)| control.is_some())
}

/// Does what a page does between two clicks, none of which is saved: uneven frames, pauses and outdated controls.
fn idle(visit: &mut Visit, random: &mut Random, longest_frame: Micros) {
    for _ in 0..random.below(8) {
        match random.below(4) {
            0 => visit.send(Request::Look),
            1 => visit.act(Control::Restart(NodeId(99))),
            _ => visit.send(Request::Advance(Micros(random.below(longest_frame.0)))),
        }
    }
}

#[test]
fn a_restored_page_shows_the_same_text_and_figures_and_goes_on_in_the_same_way() {
    sweep(100, |seed| {
        let random = &mut Random::new(seed);
        let tour_moment_ms = 30_000 + random.below(89_000);
        let mut visit = Visit::at(tour_moment_ms);
        let longest_frame = Micros::from_millis([100, 1_000, 6_000][choose(random, 3)]);
        // One page opens all links in turn, so nothing of an earlier run may remain in it.
        let mut other = Visit::open();
        for _ in 0..4 {
            idle(&mut visit, random, longest_frame);
            other.restore(&visit.view.value);
            assert_eq!((&other.view, &other.address), (&visit.view, &visit.address));
            for _ in 0..random.below(7) {
                visit.act(any_control(&visit, random));
                idle(&mut visit, random, longest_frame);
            }
        }
        visit.send(Request::Look);
        other.restore(&format!("{}{PAUSED}", visit.view.value));
        for _ in 0..50 {
            assert_eq!(other.view, visit.view);
            for page in [&mut visit, &mut other] {
                page.send(Request::Advance(Micros::from_millis(100)));
            }
        }
    });
}

#[test]
fn a_released_link_opens_with_all_of_its_steps() {
    let visit = Visit::restored(RELEASED);
    assert_eq!(visit.view.value, RELEASED);
    assert!(visit.said().starts_with("n3 is reconnected."));
    assert_eq!(visit.view.merges.text, "5 running replicas hold 2 versions");
}

#[test]
fn a_worker_that_boots_after_a_pruning_never_shows_the_removed_element() {
    let link = "c1.31000000.load.520,55000000.load.140,100000000.remove.5.apple,110000000.load.520&t=110100000";
    let mut visit = Visit::restored(link);
    assert_eq!(
        (visit.view.value.as_str(), visit.view.nodes.len()),
        (link, 5)
    );
    visit.views.clear();
    visit.wait_for(|view| view.merges.text == "All 8 running replicas agree");
    let nodes = visit.views.iter().flat_map(|view| &view.nodes);
    let mut items = nodes.flat_map(|node| &node.items);
    assert!(items.all(|(item, _)| item.element.name() != "apple"));
}

#[test]
fn the_successor_of_a_worker_that_stopped_while_cut_off_is_connected() {
    // In the tour, n6 is about to stop.
    let mut visit = Visit::restored("c1.112500000.cut.6,112600000.cut.3&t=112700000");
    visit.wait_for(|view| view.nodes.len() == 5);
    visit.act(Control::SetLoad(520));
    visit.wait_for(|view| view.nodes.len() > 5);
    visit.wait_for(|view| view.nodes[5].condition == Condition::Worker);
    assert_eq!(visit.node(3).condition, Condition::CutOffServing);
}

#[test]
fn a_damaged_link_opens_the_tour_and_says_so() {
    let too_many = format!("c1.{}&t=31000000", "31000000.cut.3,".repeat(2_001));
    let truncated = (1..RELEASED.len()).map(|length| &RELEASED[..length]);
    let others = [
        // An unknown version of the format.
        "c2.&t=31000000",
        // No steps, and a moment at which the tour is over.
        "c1.&t=120000000",
        // A step before the tour opens.
        "c1.1.cut.3&t=31000000",
        // A first step when the tour is over.
        "c1.120000000.cut.3&t=130000000",
        // A moment just past the limit of one hour.
        "c1.31000000.cut.3&t=3600000001",
        // A moment of `u64::MAX`.
        "c1.31000000.cut.3&t=18446744073709551615",
        // Steps out of order.
        "c1.32000000.cut.3,31000000.crash.1&t=33000000",
        // A load that the page does not offer.
        "c1.31000000.load.4294967295&t=33000000",
        // An unknown element.
        "c1.31000000.add.3.<b>&t=33000000",
        // An element in a step that takes none.
        "c1.31000000.cut.3.apple&t=33000000",
        // One step more than the limit.
        &too_many,
    ];
    let mut visit = Visit::open();
    let tour = visit.view.clone();
    for link in truncated.chain(others) {
        visit.restore(link);
        assert_eq!(visit.said(), DAMAGED, "{link}");
        assert_eq!(visit.view.value, tour.value);
    }
    visit.wait(Micros::from_secs(7));
    assert!(visit.said().starts_with("n3 is cut off"));
}

#[test]
fn steps_that_no_page_offers_do_no_harm() {
    let skipped = Visit::restored("c1.31000000.restart.3,32000000.cut.99&t=500000000");
    assert_eq!(skipped.view, Visit::open().view);
    sweep(30, |seed| {
        let random = &mut Random::new(seed);
        let step = |number: u64| {
            let kind = ["cut", "reconnect", "crash", "crash", "restart"][choose(random, 5)];
            let at = Micros::from_secs(65 + number);
            format!("{}.{kind}.{}", at.0, random.below(10))
        };
        let steps: Vec<_> = (0..40).map(step).collect();
        let visit = Visit::restored(&format!("c1.{}&t=110000000", steps.join(",")));
        assert_eq!(visit.view.at, Micros::from_secs(110));
    });
}

#[test]
fn a_long_run_is_restored_in_slices_and_says_that_it_has_ended() {
    let link = "c1.31000000.cut.3&t=3599000000";
    let mut visit = Visit::open();
    visit.send(Request::Open(link.into()));
    assert_eq!(
        visit.said(),
        "Restoring your cluster… / The simulator has replayed 3% of the run."
    );
    while visit.view.progress == Progress::Restoring {
        assert_eq!(visit.view.value, link);
        assert!(!offers_a_control(&visit.view));
        visit.act(Control::Crash(NodeId(1)));
    }
    assert_eq!(visit.view.value, link);
    assert!(offers_a_control(&visit.view));

    visit.send(Request::Advance(Micros::from_secs(5)));
    visit.act(Control::Reconnect(NodeId(3)));
    assert_eq!(
        visit.said(),
        "Your run has ended. / It has reached its limit of one hour. Replay the tour to start again."
    );
    assert_eq!(visit.view.value, "c1.31000000.cut.3&t=3600000000");
    assert_eq!(visit.node(3).condition, Condition::CutOffServing);
    assert!(!offers_a_control(&visit.view));
    visit.restore("");
    assert_eq!(visit.view, Visit::open().view);
}

#[test]
fn a_run_ends_before_its_link_has_too_many_steps_to_open() {
    let step = |number: u64| {
        let rate = [520, 140][usize::from(number % 2 == 1)];
        let at = Micros::from_secs(31) + Micros::from_millis(number);
        format!("{}.load.{rate}", at.0)
    };
    let steps: Vec<_> = (0..1_999).map(step).collect();
    let mut visit = Visit::restored(&format!("c1.{}&t=34000000", steps.join(",")));
    visit.press("Cut off n3");
    assert!(visit.said().contains("its limit of 2,000 actions"));
    assert_eq!(Visit::restored(&visit.view.value).view, visit.view);
}
