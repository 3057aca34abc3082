//! What the dashboard says when a visitor takes over.

use quorate_base::{Micros, NodeId};
use quorate_engine::dashboard::protocol::{Condition, Control, Element, Purpose, Request, View};
use quorate_sim::Scenario;
use quorate_testing::is_full;

use crate::oracle;
use crate::visit::{Visit, headline};

const N3: NodeId = NodeId(3);

fn says(start: &'static str) -> impl Fn(&View) -> bool {
    move |view| headline(&view.sentence).starts_with(start)
}

fn has_leader(view: &View) -> bool {
    view.elections.text.contains("leads term")
}

fn seconds(count: u64) -> Micros {
    Micros::from_secs(count)
}

#[test]
fn the_first_action_ends_the_script_and_keeps_the_load() {
    // The load is rising, and the leader's crash is next.
    let mut visit = Visit::at(49_500);
    let load = |visit: &Visit| {
        visit
            .view
            .scaling
            .samples
            .last()
            .expect("the view has it")
            .load
    };
    let before = load(&visit);
    visit.press("Add an element");
    assert_eq!(
        visit.said(),
        "n2 adds apple. / It sends the edit straight to its peers. The solid lines are only for Raft."
    );
    assert!(visit.view.log.iter().all(|it| !it.text.contains("load")));
    visit.wait(seconds(100));
    assert_eq!(
        (load(&visit), visit.node(1).condition),
        (before, Condition::Leader)
    );
    assert_eq!(visit.node(3).condition, Condition::CutOffServing);

    visit.send(Request::Open(String::new()));
    let tour = Visit::open();
    assert_eq!((visit.view, visit.address), (tour.view, tour.address));
}

#[test]
fn a_control_that_has_become_impossible_does_nothing() {
    let (mut visit, tour) = (Visit::open(), Visit::open());
    visit.act(Control::Restart(N3));
    visit.act(Control::Reconnect(N3));
    visit.act(Control::Crash(NodeId(8)));
    visit.act(Control::Remove {
        node: N3,
        element: Element::Lemon,
    });
    assert_eq!((visit.view, visit.address), (tour.view, tour.address));
}

#[test]
fn an_add_survives_a_concurrent_removal_and_is_named_once() {
    let mut visit = Visit::open();
    visit.press("Cut off n3");
    for _ in 0..2 {
        visit.act(visit.node(3).items[0].1.expect("the view has it"));
    }
    assert_eq!(
        visit.said(),
        "n3 adds apple. / It is cut off, so no other node knows yet."
    );
    assert_eq!(
        visit.view.merges.text,
        "All 5 running replicas hold the same elements"
    );
    visit.press("Remove an element");
    visit.wait(seconds(3));
    visit.press("Reconnect n3");
    visit.wait(seconds(15));
    let mut said: Vec<_> = visit.views.iter().map(|it| &it.sentence).collect();
    said.dedup();
    said.retain(|it| headline(it) == "apple survives its removal.");
    let details: Vec<_> = said.iter().map(|it| &it.detail).collect();
    assert_eq!(
        details,
        ["n3 added it again, and n5 had not seen that add."]
    );
}

#[test]
fn a_tombstone_waits_for_a_crashed_node_only_if_some_replica_lacks_its_confirmation() {
    // n3 has been cut off since before the removal.
    let mut visit = Visit::at(45_000);
    visit.press("Crash the leader");
    visit.press("Reconnect n3");
    visit.wait(seconds(30));
    assert_eq!(
        visit.view.tombstones.text,
        "1 tombstone waits for n1 to confirm"
    );

    let mut visit = Visit::at(30_500);
    visit.press("Remove an element");
    // The replicas prune on whole seconds. Just before this one, they have all confirmations.
    visit.wait(Micros::from_millis(31_950).since(visit.now));
    assert_eq!(visit.view.tombstones.text, "1 tombstone is on every node");
    visit.press("Crash the leader");
    assert_eq!(visit.view.tombstones.text, "1 tombstone is being pruned");
    visit.wait(seconds(1));
    assert_eq!(visit.view.tombstones.text, "No tombstones, except on n1");
}

#[test]
fn a_lost_quorum_is_named_again_after_every_other_sentence() {
    let lost = "The quorum is lost. / The set still merges, but nothing is elected or scaled.";
    let mut visit = Visit::open();
    for _ in 0..3 {
        visit.wait_for(has_leader);
        visit.press("Crash the leader");
    }
    assert_eq!(visit.control(Purpose::Crash), None);
    visit.wait(seconds(20));
    assert_eq!(visit.said(), lost);
    visit.press("Add an element");
    visit.wait(Micros::from_millis(1_900));
    assert!(visit.said().contains("adds lemon"));
    visit.wait(Micros::from_millis(200));
    assert_eq!(visit.said(), lost);
    assert_eq!(visit.view.merges.text, "All 2 running replicas agree");
    visit.act(visit.control(Purpose::Restart).expect("the view has it"));
    visit.wait_for(|it| headline(&it.sentence).ends_with("wins the election."));
}

#[test]
fn the_last_connected_voter_cannot_be_cut_off() {
    let mut visit = Visit::open();
    for id in 1..=4 {
        visit.act(visit.node(id).control.expect("the view has it"));
    }
    assert_eq!(visit.node(5).control, None);
    assert_eq!(
        visit.control(Purpose::Connection),
        Some(Control::Reconnect(NodeId(1)))
    );
}

#[test]
fn the_fleet_stays_within_its_bounds_and_waits_for_a_silent_node() {
    let mut visit = Visit::open();
    assert_eq!(
        visit.view.scaling.reason,
        "CPU averaged 28%, below 30%, but 5 is the minimum"
    );
    visit.press("Raise the load");
    assert_eq!(
        visit.said(),
        "The load rises. / Above 80% CPU, the leader orders more nodes."
    );
    visit.wait_for(says("n1 orders 3 more nodes"));
    assert_eq!(
        visit.view.sentence.detail,
        "They boot once the order is committed to the Raft log."
    );
    visit.wait_for(says("3 workers have merged the set"));
    visit.wait(seconds(10));
    visit.press("Cut off n3");
    visit.wait(seconds(5));
    visit.press("Lower the load");
    assert_eq!(
        visit.said(),
        "The load falls. / No node is removed while n3 does not report."
    );
    visit.wait(seconds(120));
    assert_eq!(visit.view.nodes.len(), 8);
    assert_eq!(
        visit.view.scaling.reason,
        "CPU averaged 17.5%, below 30%, but n3 did not report"
    );
    visit.press("Reconnect n3");
    visit.wait_for(says("n8 has stopped."));
}

#[test]
fn a_node_that_has_just_left_does_not_promise_to_stop_a_drain() {
    for delay in (0..4_000).step_by(500).map(Micros::from_millis) {
        let mut visit = Visit::at(78_000);
        visit.act(Control::CutOff(NodeId(7)));
        visit.wait(delay);
        visit.press("Lower the load");
        visit.wait(seconds(20));
        oracle::check(&visit.address, &visit.views);
    }
}

#[test]
fn scaling_resumes_after_a_leader_crashes_during_a_scale_in() {
    for delay in [0, 300, 1_600] {
        let mut visit = Visit::at(79_000);
        visit.press("Lower the load");
        visit.wait_for(|view| view.scaling.text.contains("ordered 1 node fewer"));
        visit.wait(Micros::from_millis(delay));
        visit.press("Crash the leader");
        visit.wait(seconds(3));
        visit.press("Restart n4");
        visit.wait_for(|view| view.nodes.len() == 5);
    }
}

#[test]
fn a_drain_waits_for_an_absent_node_only_if_that_has_not_confirmed() {
    let said_after_cut = |millis| {
        let mut visit = Visit::at(79_000);
        visit.press("Lower the load");
        visit.wait(Micros::from_millis(millis));
        visit.press("Cut off n3");
        visit.wait(seconds(30));
        visit.said()
    };
    assert_eq!(
        said_after_cut(2_700),
        "n8 drains. / It stops once every node has confirmed its edits, and n3 is away."
    );
    assert!(said_after_cut(4_000).starts_with("n8 has stopped."));
}

#[test]
fn a_node_that_is_cut_off_during_a_scale_in_blocks_no_scale_out() {
    for cut in (105_500_000..112_000_000).step_by(1_000_000) {
        let load = cut + 166_731;
        let visit = Visit::restored(&format!("c1.{cut}.cut.3,{load}.load.520&t=130000000"));
        assert_eq!(visit.view.scaling.serving, 8, "cut at {cut}");
    }
}

#[test]
fn workers_that_boot_without_a_leader_say_why_they_are_empty() {
    let mut visit = Visit::at(63_000);
    visit.press("Crash the leader");
    visit.wait(seconds(2));
    assert_eq!(visit.node(8).items, []);
    assert_eq!(
        visit.view.merges.text,
        "A worker merges only once a leader admits it"
    );
}

#[test]
fn a_link_to_the_laboratory_marks_the_visitors_actions() {
    let mut visit = Visit::at(49_500);
    assert_eq!(visit.address.own_actions, [0; 0]);
    visit.press("Crash the leader");
    let scenario = Scenario::from_fragment(&visit.address.scenario).expect("the link is valid");
    // The tour's earlier actions stay script. The last two hold the load and crash the leader.
    let count = scenario.actions.len();
    assert!(count > 2);
    assert_eq!(visit.address.own_actions, [count - 2, count - 1]);
}

#[test]
fn a_leader_that_crashes_late_in_a_drain_delays_no_scale_out_by_a_minute() {
    let mut has_waited = false;
    let crashes = if is_full() {
        83_000..92_000
    } else {
        86_000..86_500
    };
    for crash in crashes.step_by(250) {
        let mut visit = Visit::at(crash);
        visit.press("Crash the leader");
        visit.wait(Micros::from_millis(1_500));
        visit.act(Control::SetLoad(520));
        visit.wait(seconds(25));
        assert_eq!(
            visit.view.scaling.serving, 7,
            "all but the leader that crashed at {crash}"
        );
        oracle::check(&visit.address, &visit.views);
        has_waited |= visit
            .views
            .iter()
            .any(|it| it.scaling.reason == "It goes ahead once n8 has stopped");
    }
    assert!(has_waited);
}

#[test]
fn the_tile_says_why_an_announced_order_came_to_nothing() {
    let mut visit = Visit::at(79_000);
    visit.press("Lower the load");
    // Without n3, the drain cannot end, so the next leader cancels it.
    visit.wait(Micros::from_millis(2_700));
    visit.press("Cut off n3");
    visit.wait(seconds(5));
    visit.press("Crash the leader");
    visit.wait_for(|view| view.scaling.text == "The order (8 to 7) was given up");
    let reason = &visit.view.scaling.reason;
    assert!(
        reason.ends_with("began before the result was reported"),
        "{reason}"
    );
}

#[test]
fn a_tombstone_that_only_a_cut_off_node_still_holds_waits_for_that_node() {
    let visit =
        Visit::restored("c1.31837138.load.520,39837139.remove.4.pear,42037139.cut.3&t=90000000");
    assert_eq!(
        visit.view.tombstones.text,
        "1 tombstone waits for n3 to reconnect"
    );
}

#[test]
fn no_order_is_promised_without_a_leader() {
    let mut visit = Visit::open();
    visit.press("Crash the leader");
    visit.press("Raise the load");
    assert_eq!(
        visit.said(),
        "The load rises. / Only a leader with a quorum can order more nodes."
    );
}
