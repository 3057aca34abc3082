//! Adds to a verdict what the figures alone do not say: why a setting had no effect, what early pruning costs, and why
//! a cluster never recovers.

use quorate_base::{Micros, NodeId};

use super::{Outcome, Row, Subject, Verdict, knobs, posing, units};
use crate::scenario::Scenario;
use crate::scenario::action::{Action, TimedAction};

impl Verdict {
    /// Like [`of`](Self::of), with the reasons that follow from the scenario of each row.
    pub fn explained(rows: &[Row], scenarios: &[&Scenario]) -> Self {
        let mut verdict = Self::of(rows);
        if rows.is_empty() || rows.iter().any(|row| row.runs().is_empty()) {
            return verdict;
        }
        let is_separated = match &verdict.outcome {
            Outcome::Better(_) => true,
            Outcome::CannotTell(lowest) => lowest.len() < rows.len(),
            Outcome::Single | Outcome::NoEffect => false,
        };
        let is_pruning =
            touches(rows, knobs::PRUNING.path) || touches(rows, knobs::TOMBSTONE_LIMIT.path);
        let is_cut_off = rows.len() > 1 && rows.iter().all(Row::is_cut_off);
        if verdict.outcome == Outcome::NoEffect || is_cut_off {
            verdict.details.splice(..0, no_effect(rows, scenarios));
        } else if is_separated && is_pruning && rows[0].subject() == Subject::Tombstones {
            verdict.add_price_of_pruning(rows);
        }
        let stuck = (rows.iter().zip(scenarios)).filter(|(row, _)| row.unrecovered() > 0);
        let reasons =
            stuck.filter_map(|(row, it)| lost_majority(it).or_else(|| short_timeout(row, it)));
        for sentence in reasons {
            if !verdict.headline.contains(&sentence) {
                verdict.headline = format!("{} {sentence}", verdict.headline);
            }
        }
        verdict
    }

    /// The traffic on return may not show the price, so the headline always names it.
    fn add_price_of_pruning(&mut self, rows: &[Row]) {
        self.headline += " After early pruning, a returning node needs more than the changes.";
        let runs = || rows.iter().flat_map(Row::runs);
        // An element that came back would have broken an invariant.
        if runs().all(|run| run.overview.finding.is_none()) {
            let sentence = "No removed element came back in any run.";
            self.details.push(sentence.into());
        }
    }
}

fn touches(rows: &[Row], start: &str) -> bool {
    (rows[0].changes().iter()).any(|change| change.path.starts_with(start))
}

/// Says why the compared setting had no effect, if the reason is known.
fn no_effect(rows: &[Row], scenarios: &[&Scenario]) -> Option<String> {
    let (subject, scenario) = (rows[0].subject(), scenarios.first()?);
    let is_fixed = |scenario: &&Scenario| scenario.fleet_bounds().0 == scenario.fleet_bounds().1;
    let interval = scenario.sets.prune.interval;
    let is_about_age = subject == Subject::Tombstones && touches(rows, knobs::PRUNING.path);
    let is_about_sync = subject == Subject::Merges && touches(rows, "/sets/sync_interval");
    let values = |row| Row::values(row, subject.measures()[0]);
    let reason = if is_about_sync && scenarios.iter().all(|it| delivers_every_edit(it)) {
        "Each edit is sent at once. The sync interval delays agreement only when messages are lost, and here none are."
    } else if !rows.iter().all(|row| values(row).eq(values(&rows[0]))) {
        // The other reasons say that the setting never came into play, which even a small difference disproves.
        return None;
    } else if subject == Subject::Scaling && scenarios.iter().all(is_fixed) {
        "The fleet cannot grow. Raise the scenario’s max_nodes."
    } else if is_about_age && (interval == Micros::ZERO || interval >= posing::ABSENCE) {
        "The replicas do not prune while the node is away. Shorten the scenario’s sets.prune.interval."
    } else if is_about_age {
        "No tombstone reaches these ages while the node is away. Try a longer absence."
    } else if touches(rows, knobs::TOMBSTONE_LIMIT.path) {
        "No replica reaches these limits. Try more edits or a longer absence."
    } else {
        return None;
    };
    Some(reason.into())
}

/// Returns whether an edit reaches every peer without a sync round.
fn delivers_every_edit(scenario: &Scenario) -> bool {
    scenario.network.loss_permille == 0
        && scenario.actions.is_empty()
        && scenario.sets.fanout >= scenario.fleet_bounds().1 - 1
}

/// Names a round trip that takes longer than the election timeout.
fn short_timeout(row: &Row, scenario: &Scenario) -> Option<String> {
    let network = &scenario.network;
    // This takes the mean latency of the link, so it gives the ping time of a description.
    let round_trip =
        (scenario.longest_latency().times(2) + network.latency_min).since(network.latency_max);
    (row.subject() == Subject::Elections && round_trip >= scenario.raft.election_timeout).then(|| {
        format!(
            "The longest round trip takes {}, so an election can time out before its votes arrive. Use an election \
             timeout of several round trips.",
            units::time(round_trip)
        )
    })
}

/// Names a region that goes silent for good, if the other voters are no majority.
fn lost_majority(scenario: &Scenario) -> Option<String> {
    let actions = || (scenario.actions.iter()).map(|TimedAction { action, .. }| action);
    if actions().any(|action| matches!(action, Action::Restart { .. })) {
        return None;
    }
    let crashes = |id: NodeId| {
        actions().any(|action| matches!(action, Action::Crash { node } if node.id() == Some(id)))
    };
    let voters = scenario.voter_ids().count();
    scenario.regions.iter().find_map(|region| {
        let own = || scenario.voter_ids().filter(|id| region.nodes.contains(id));
        let (name, count) = (&region.name, own().count());
        (2 * count >= voters && own().all(crashes)).then(|| {
            format!("The majority is lost with {name}, which has {count} of the {voters} voters.")
        })
    })
}
