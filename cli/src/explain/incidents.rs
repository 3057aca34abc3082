//! Merges the troubles that several nodes report into incidents, and judges those without an end.

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Member, SECOND, Time};
use super::group::Group;
use super::summary::Outlook;
use super::trouble_lines::statement;
use super::troubles::{self, Kind, Outcome, Trouble};
use super::words::date_and_time;

/// Nodes notice the same thing within this time, because their heartbeats and their clocks differ a little.
pub(super) const TOGETHER: Time = 3 * SECOND;

/// Troubles of one kind and subject that began together, the earliest first. Each has another reporter.
pub(super) type Incident = Vec<Trouble>;

/// Returns the incidents by their kind and subject, and then by time.
pub(super) fn all(group: &Group) -> Vec<Incident> {
    let histories = group.histories.values();
    let mut troubles: Vec<_> = histories.flat_map(|it| troubles::of(it)).collect();
    troubles.sort_by_key(|trouble| (trouble.kind, trouble.subject, trouble.began));
    let mut incidents: Vec<Incident> = Vec::new();
    let mut reporters = BTreeSet::new();
    for trouble in troubles {
        let is_new_reporter = reporters.insert(trouble.reporter);
        match incidents.last_mut() {
            Some(last) if is_new_reporter && are_same(&last[0], &trouble) => last.push(trouble),
            _ => {
                reporters = BTreeSet::from([trouble.reporter]);
                incidents.push(vec![trouble]);
            }
        }
    }
    incidents
}

fn are_same(first: &Trouble, later: &Trouble) -> bool {
    let delay = later.began - first.began;
    // Lengths do not depend on the clocks, so they also match the reports of nodes whose clocks were not corrected.
    let are_congruent = (first.end().zip(later.end())).is_some_and(|(one, other)| {
        delay < one.length && (one.length - other.length).abs() <= SECOND
    });
    (first.kind, first.subject) == (later.kind, later.subject)
        && (delay <= TOGETHER || are_congruent)
}

/// Tells `outlook` of every trouble without an end.
///
/// A healthy node is silent, so a log does not show where it was cut. A trouble counts as still open only if nothing
/// after its reporter's last event suggests that the reporter died, or that its log lacks the end.
pub(super) fn judge(incidents: &[Incident], group: &Group, outlook: &mut Outlook) {
    let later = LaterEvidence::new(incidents, group);
    for incident in incidents {
        let (mut open, mut outdated, mut interrupted) = (Vec::new(), Vec::new(), Vec::new());
        for trouble in incident {
            match trouble.outcome {
                Outcome::Ended(_) => {}
                Outcome::Interrupted => interrupted.push(trouble),
                Outcome::Open { last_event } if later.outdates(trouble, last_event) => {
                    outdated.push(trouble);
                }
                Outcome::Open { .. } => open.push(trouble),
            }
        }
        let describe = |troubles: &[&Trouble], remark: &str| {
            let began = date_and_time(troubles.first()?.began);
            Some(format!("{began}  {}{remark}", statement(troubles, group)))
        };
        outlook.wrong.extend(describe(&open, ""));
        let remark = " The log that reports it has no end, but other logs go on.";
        outlook.unknown.extend(describe(&outdated, remark));
        let remark = " A node that stops or restarts reports no end.";
        outlook.unknown.extend(describe(&interrupted, remark));
    }
}

/// The latest time of each fact that casts doubt on an older report.
#[derive(Debug, Default)]
struct LaterEvidence {
    ended: BTreeMap<(Kind, Option<u64>), Time>,
    went_down: BTreeMap<Member, Time>,
    started: BTreeMap<Member, Time>,
}

impl LaterEvidence {
    fn new(incidents: &[Incident], group: &Group) -> Self {
        let mut evidence = Self::default();
        for trouble in incidents.iter().flatten() {
            if let Some(end) = trouble.end() {
                let latest = evidence.ended.entry((trouble.kind, trouble.subject));
                let latest = latest.or_default();
                *latest = end.at.max(*latest);
            }
            if let Some(peer) = absent_peer(trouble) {
                let latest = evidence.went_down.entry(peer).or_default();
                *latest = trouble.began.max(*latest);
            }
        }
        let starts = group.events().filter(|event| event.kind == "started");
        evidence.started = starts.map(|event| (event.member, event.at)).collect();
        evidence
    }

    fn outdates(&self, trouble: &Trouble, last_event: Time) -> bool {
        let facts = [
            self.ended.get(&(trouble.kind, trouble.subject)),
            self.went_down.get(&trouble.reporter),
            absent_peer(trouble).and_then(|peer| self.started.get(&peer)),
        ];
        facts.into_iter().flatten().any(|at| *at > last_event)
    }
}

fn absent_peer(trouble: &Trouble) -> Option<Member> {
    let node = trouble.subject.filter(|_| trouble.kind == Kind::PeerDown)?;
    let source = trouble.reporter.source;
    Some(Member { node, source })
}
