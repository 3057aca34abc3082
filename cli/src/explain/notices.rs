//! The lines for events that are neither elections nor troubles, including kinds of later releases.

use std::collections::BTreeMap;

use super::event::Event;
use super::group::Group;
use super::summary::Outlook;
use super::timeline::{KnownTerms, Line};
use super::troubles;
use super::words::date_and_time;

/// Also tells `outlook` of each node whose last event is its failure.
pub(super) fn lines(group: &Group, outlook: &mut Outlook) -> Vec<Line> {
    let mut lines = Vec::new();
    // Every node applies the same changes, each at its own time. A list of members can recur, so they are counted.
    let mut changes = BTreeMap::<_, Line>::new();
    for (member, history) in &group.histories {
        let terms = KnownTerms::of(history);
        let mut occurrences = BTreeMap::new();
        for event in history {
            if event.election().is_some() || troubles::classify(event).is_some() {
                continue;
            }
            let line = Line::new(event.at, terms.before(event), text(event, group));
            if event.kind != "members_changed" {
                lines.push(line);
                continue;
            }
            let occurrence = occurrences.entry(&event.members).or_insert(0_usize);
            *occurrence += 1;
            let change = (member.source, &event.members, *occurrence);
            if changes.get(&change).is_none_or(|first| line.at < first.at) {
                changes.insert(change, line);
            }
        }
        if let Some(last) = history.last()
            && last.kind == "stopped"
            && last.has_reason("failed")
        {
            let failure = format!("{}  {}", date_and_time(last.at), text(last, group));
            outlook.wrong.push(failure);
        }
    }
    lines.extend(changes.into_values());
    lines
}

fn text(event: &Event, group: &Group) -> String {
    let name = format!("n{}", event.member.node);
    let label = group.label([event.member.source]);
    let mut words = event.message.split(|it: char| !it.is_alphanumeric());
    if words.any(|word| word == name) {
        format!("{}{label}", event.message)
    } else {
        format!("{name}{label}: {}", event.message)
    }
}
