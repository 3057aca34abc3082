//! The chapters in links of versions up to 0.4.0, whose scenarios are named by their titles at that time.

use quorate::Micros;
use quorate_sim::Scenario;

use crate::protocol::Link;
use crate::subject::Subject;

/// The name of each chapter that remains, and its slug.
pub(super) const NAMES: [(&str, &str); 12] = [
    ("Two edits collide", "merges"),
    ("Concurrent adds", "concurrent-adds"),
    ("A late duplicate", "late-delta"),
    ("Pruning a tombstone", "tombstones"),
    ("The life of a tombstone", "tombstone-life"),
    ("Waiting for a node", "delayed-pruning"),
    ("A leader is cut off", "elections"),
    ("A split vote", "split-vote"),
    ("Too few voters", "no-majority"),
    ("Four policies compete", "scaling"),
    ("After the spike", "cooldown"),
    ("A crash during an order", "order-survives"),
];

/// The subject whose story replaces a removed chapter. A link with anything of the visitor's own keeps its run.
pub(in crate::run) fn successor(scenario: &Scenario, link: &Link) -> Option<Subject> {
    #[rustfmt::skip]
    let (subject, end_ms, steps) = match &*scenario.name {
        "Add against remove" => (Subject::Merges, 8_500,
            "add milk at n1, partition n1 n2 | n3, add milk at n3, remove milk at n1, the network heals"),
        "Pruned too early?" => (Subject::Tombstones, 14_500,
            "add bread at n2, add milk at n1, partition n1 n2 | n3, remove milk at n1, the network heals"),
        "Two logs that disagree" => (Subject::Elections, 3_400,
            "a client asks n1 to set key 0 to 1, a client asks n1 to set key 1 to 1, partition n3 n4 n5 | n1 n2, \
             a client asks n1 to set key 2 to 1, the network heals"),
        "A traffic spike" => (Subject::Scaling, 52_000, ""),
        _ => return None,
    };
    let actions = scenario.actions.iter().map(|it| it.action.to_string());
    let is_chapter = steps.starts_with(&actions.collect::<Vec<_>>().join(", "))
        && scenario.seed == Scenario::quiet("", 3).seed
        && link.at <= Some(Micros::from_millis(end_ms + 1))
        && link.interventions.is_none();
    is_chapter.then_some(subject)
}
