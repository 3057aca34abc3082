//! The lines for the beginning and the end of an incident.

use std::collections::{BTreeMap, BTreeSet};

use super::event::Time;
use super::group::Group;
use super::incidents::{Incident, TOGETHER};
use super::timeline::Line;
use super::troubles::{End, Kind, Outcome, Trouble};
use super::words::{duration, nodes};
use crate::output::count;

pub(super) fn lines(incidents: &[Incident], group: &Group) -> Vec<Line> {
    let outages = outages(incidents);
    let mut tombstones = BTreeMap::new();
    let mut shown = Vec::new();
    for (index, incident) in incidents.iter().enumerate() {
        if let Some(outage) = outage_that_released(incident, &outages) {
            let most = tombstones.entry(outage).or_insert(0);
            *most = most_tombstones(incident.iter()).unwrap_or(0).max(*most);
        } else {
            shown.push((index, incident));
        }
    }
    let overlapped = overlapped(incidents);
    let mut lines = Vec::new();
    for (index, incident) in shown {
        let troubles: Vec<_> = incident.iter().collect();
        let first = troubles[0];
        let beginning = statement(&troubles, group);
        lines.push(Line::new(first.began, first.term, beginning));
        let endings = endings(incident);
        for (position, ending) in endings.iter().enumerate() {
            let is_whole = ending.len() == incident.len() && !overlapped.contains(&index);
            let mut text = recovery(ending, is_whole, group);
            if let Some(number) = tombstones.get(&index)
                && position + 1 == endings.len()
            {
                let waited = count(number, "tombstone");
                text = format!("{text} {waited} had waited for it.");
            }
            let (_, end) = ending[0];
            // The end must follow the beginning, whichever clocks they are from.
            let (at, term) = (end.at.max(first.began), end.term.max(first.term));
            lines.push(Line::new(at, term, text));
        }
    }
    lines
}

/// Says how the troubles of one incident began.
pub(super) fn statement(troubles: &[&Trouble], group: &Group) -> String {
    let reporters = nodes(troubles.iter().map(|trouble| trouble.reporter.node));
    let subject = nodes(troubles[0].subject);
    let text = match troubles[0].kind {
        Kind::PeerDown if troubles.iter().all(|trouble| trouble.is_since_start) => {
            format!("{reporters} heard nothing from {subject} after starting")
        }
        Kind::PeerDown => format!("{subject} stopped answering {reporters}"),
        Kind::MajorityLost => format!("{reporters} had no leader, and reached no majority"),
        Kind::LeaderUnstable => format!("{reporters} reached a majority, but had no stable leader"),
        Kind::DiskSlow => format!("{subject}'s disk became slow"),
        Kind::TombstonesWaiting => {
            let waiting = tombstones(troubles.iter().copied());
            format!("{waiting} on {reporters} began to wait for {subject}")
        }
    };
    let label = group.label(troubles.iter().map(|trouble| trouble.reporter.source));
    if troubles.iter().any(|trouble| trouble.is_flapping) {
        format!("{text}{label}, again and again.")
    } else {
        format!("{text}{label}.")
    }
}

/// Says how some troubles ended. `is_whole` is whether no other node is known to have the same trouble.
fn recovery(ending: &[(&Trouble, End)], is_whole: bool, group: &Group) -> String {
    let troubles = || ending.iter().map(|(trouble, _)| *trouble);
    let reporters = nodes(troubles().map(|trouble| trouble.reporter.node));
    let (first, end) = ending[0];
    let subject = nodes(first.subject);
    let text = match first.kind {
        Kind::PeerDown if end.is_removal => format!("{subject} was removed while it was down"),
        Kind::PeerDown if is_whole => format!("{subject} is back"),
        Kind::PeerDown => format!("{subject} answers {reporters} again"),
        Kind::MajorityLost => format!("{reporters} reached a majority again"),
        Kind::LeaderUnstable => format!("{reporters} had a stable leader again"),
        Kind::DiskSlow => format!("{subject}'s disk is fast again"),
        Kind::TombstonesWaiting => {
            let waiting = tombstones(troubles());
            let removed = if end.is_removal { "the removed " } else { "" };
            format!("{waiting} on {reporters} stopped waiting for {removed}{subject}")
        }
    };
    let label = group.label(troubles().map(|trouble| trouble.reporter.source));
    let length = duration(end.length);
    match ending.iter().map(|(_, end)| end.occurrences).max() {
        Some(times @ 2..) => format!("{text}{label}, after {length}. It happened {times} times."),
        _ => format!("{text}{label}, after {length}."),
    }
}

/// Groups the troubles that ended together, in the order of their ends.
fn endings(incident: &Incident) -> Vec<Vec<(&Trouble, End)>> {
    let ended = incident.iter().filter_map(|it| Some((it, it.end()?)));
    let mut ended: Vec<_> = ended.collect();
    // They began together, so their lengths order their ends without comparing two clocks.
    ended.sort_by_key(|(_, end)| end.length);
    let together = ended.chunk_by_mut(|(_, one), (_, next)| {
        one.is_removal == next.is_removal && next.length - one.length <= TOGETHER
    });
    let endings = together.map(|ending| {
        ending.sort_by_key(|(_, end)| end.at);
        ending.to_vec()
    });
    endings.collect()
}

/// Returns the incidents that another one of their kind and subject may outlast, so that only some nodes recover.
fn overlapped(incidents: &[Incident]) -> BTreeSet<usize> {
    let until = |trouble: &Trouble| match trouble.outcome {
        Outcome::Ended(end) => end.at,
        Outcome::Interrupted => trouble.reported_at,
        Outcome::Open { .. } => Time::MAX,
    };
    let mut overlapped = BTreeSet::new();
    let mut longest = BTreeMap::new();
    for (index, incident) in incidents.iter().enumerate() {
        let first = &incident[0];
        let end = incident.iter().map(until).fold(first.began, Time::max);
        let (other, other_end) = longest
            .entry((first.kind, first.subject))
            .or_insert((index, end));
        if other_end.saturating_sub(end) > TOGETHER {
            overlapped.insert(index);
        } else if end > *other_end {
            if first.began < *other_end && end.saturating_sub(*other_end) > TOGETHER {
                overlapped.insert(*other);
            }
            (*other, *other_end) = (index, end);
        }
    }
    overlapped
}

/// For each peer and beginning of an outage that has ended, the index of its incident and its last end.
type Outages = BTreeMap<(Option<u64>, Time), (usize, Time)>;

fn outages(incidents: &[Incident]) -> Outages {
    let outages = incidents
        .iter()
        .enumerate()
        .filter_map(|(index, troubles)| {
            let first = troubles.first().filter(|it| it.kind == Kind::PeerDown)?;
            let until = troubles.iter().filter_map(|it| Some(it.end()?.at)).max()?;
            Some(((first.subject, first.began), (index, until)))
        });
    outages.collect()
}

/// Returns the outage whose end released all the tombstones of `incident`. Its last line then mentions them.
fn outage_that_released(incident: &Incident, outages: &Outages) -> Option<usize> {
    let first = &incident[0];
    if first.kind != Kind::TombstonesWaiting || first.tombstones.is_none() {
        return None;
    }
    let earlier = (first.subject, Time::MIN)..=(first.subject, first.began + TOGETHER);
    let (_, (index, until)) = outages.range(earlier).next_back()?;
    let is_released =
        |trouble: &Trouble| (trouble.end()).is_some_and(|end| (end.at - until).abs() <= TOGETHER);
    incident.iter().all(is_released).then_some(*index)
}

/// Replicas hold the same tombstones, so their numbers are not added.
fn most_tombstones<'a>(troubles: impl Iterator<Item = &'a Trouble>) -> Option<u64> {
    troubles.filter_map(|trouble| trouble.tombstones).max()
}

fn tombstones<'a>(troubles: impl Iterator<Item = &'a Trouble>) -> String {
    most_tombstones(troubles).map_or_else(|| "Tombstones".into(), |most| count(most, "tombstone"))
}
