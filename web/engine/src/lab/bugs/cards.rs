//! The cards of the list of bugs: for each bug, a run and the harm that the bug does in it.
//!
//! The description of each bug, and the real system that had it, are in [`quorate_sim::mutation`].

use quorate_sim::mutation::{Case, cases};
use quorate_sim::{Mutant, Scenario};

use self::Source::{CalmGenerator, Generator, Script};
use super::harm::Harm;
use super::scripts::{fleet, raft, sets};
use crate::lab::protocol::bugs::Bug;
use crate::shared::subject::Subject::{self, Elections, Merges, Scaling, Tombstones};

/// A line for each card: its bug, its seed, and the node and the millisecond at which the broken rule acts.
const SEEDS: &str = include_str!("seeds.txt");

/// A bug and the run that shows it.
#[derive(Debug)]
pub(super) struct Card {
    /// The name of the mutant.
    pub(super) bug: &'static str,
    /// The harm in a few words. It is also the name of the run, by which a link finds its card.
    title: Option<&'static str>,
    pub(super) subject: Subject,
    pub(super) harm: Harm,
    source: Source,
}

/// Where the scenario of a card comes from.
#[derive(Clone, Copy, Debug)]
enum Source {
    Script(fn() -> Scenario),
    /// The generator in which the mutation suite tests the bug.
    Generator,
    /// That generator without its faults and clients.
    CalmGenerator,
}

/// A bug with a run in which it does harm.
const fn card(
    (title, subject): (&'static str, Subject),
    (bug, harm): (&'static str, Harm),
    source: Source,
) -> Card {
    Card {
        bug,
        title: Some(title),
        subject,
        harm,
        source,
    }
}

/// A bug for which no run with harm is known.
const fn caught(bug: &'static str, subject: Subject) -> Card {
    Card {
        bug,
        title: None,
        subject,
        harm: Harm::Caught,
        source: Generator,
    }
}

/// Two bugs are left out, because a scenario alone cannot trigger them: `commit_within_match` and
/// `snapshot_from_before_joining`.
static CARDS: &[Card] = &[
    card(
        ("A skipped update never arrives", Merges),
        ("delta_attaches", Harm::AddLost),
        Script(sets::missed_delta),
    ),
    card(
        ("Offline edits are wiped out", Merges),
        ("full_state_is_joined", Harm::AddLost),
        Script(sets::long_partition),
    ),
    card(
        ("Replicas disagree forever", Merges),
        ("durable_before_shown", Harm::Diverged),
        Script(sets::unsaved_add),
    ),
    card(
        ("Edits after a restart are ignored", Merges),
        ("counter_outlives_events", Harm::AddLost),
        Script(sets::restart_after_delete),
    ),
    card(
        ("A departed node's edit is lost", Merges),
        ("close_needs_equality", Harm::AddLost),
        Generator,
    ),
    card(
        ("Deleted rows come back", Tombstones),
        ("forgetting_raises_floor", Harm::Undeleted),
        Script(sets::long_downtime),
    ),
    card(
        ("A delete never reaches one replica", Tombstones),
        ("delta_stays_above_floor", Harm::Undeleted),
        Script(sets::long_partition),
    ),
    card(
        ("A delete is lost on the second hop", Tombstones),
        ("floor_comes_with_full_state", Harm::Undeleted),
        Script(sets::relayed_delete),
    ),
    card(
        ("Added twice, it survives a delete", Tombstones),
        ("superseding_add_is_journalled", Harm::Undeleted),
        Script(sets::added_twice),
    ),
    card(
        ("A returning replica undoes a delete", Tombstones),
        ("readmitted_keeps_dots", Harm::Undeleted),
        Generator,
    ),
    card(
        ("Figure 8 of the Raft paper", Elections),
        ("commits_own_term_only", Harm::OldValueRead),
        Script(raft::figure_8),
    ),
    card(
        ("Two leaders in one term", Elections),
        ("vote_is_durable", Harm::TwoLeaders),
        Script(raft::forgotten_vote),
    ),
    card(
        ("A power cut loses a confirmed write", Elections),
        ("ack_is_durable", Harm::OldValueRead),
        Script(raft::power_failure),
    ),
    card(
        ("A write dies with its leader", Elections),
        ("commit_needs_quorum", Harm::OldValueRead),
        Script(raft::lone_leader),
    ),
    card(
        ("A deaf leader blocks all writes", Elections),
        ("leader_checks_quorum", Harm::Unanswered),
        Script(raft::deaf_leader),
    ),
    card(
        ("Endless elections, no leader", Elections),
        ("pre_vote_checks_log", Harm::NoLeader),
        Generator,
    ),
    card(
        ("A node cannot restart", Elections),
        ("entries_before_hard_state", Harm::RestartFailed),
        Script(raft::torn_write),
    ),
    card(
        ("The leader cannot hand over", Elections),
        ("transfer_skips_pre_vote", Harm::TransferFailed),
        Script(raft::handover),
    ),
    card(
        ("An old leader serves a stale read", Elections),
        ("lease_allows_for_drift", Harm::OldValueRead),
        Script(raft::slow_leader_clock),
    ),
    card(
        ("A retried write runs twice", Elections),
        ("sessions_apply_once", Harm::OldValueRead),
        Script(raft::late_retry),
    ),
    card(
        ("A late message erases a write", Elections),
        ("cut_only_conflicts", Harm::OldValueRead),
        Script(raft::late_append),
    ),
    card(
        ("Scaling past the maximum", Scaling),
        ("bounds_hold", Harm::OverMaximum),
        CalmGenerator,
    ),
    card(
        ("The fleet flaps", Scaling),
        ("cooldown_holds_both_directions", Harm::Flapping),
        CalmGenerator,
    ),
    card(
        ("The change budget is spent twice", Scaling),
        ("budget_window_slides", Harm::Violates("Change budget")),
        CalmGenerator,
    ),
    card(
        ("A percentage limit compounds", Scaling),
        (
            "budget_share_is_of_the_start",
            Harm::Violates("Change budget"),
        ),
        CalmGenerator,
    ),
    card(
        ("A returning node never catches up", Scaling),
        ("returning_worker_rejoins", Harm::Violates("Log catch-up")),
        Script(fleet::two_peaks),
    ),
    card(
        ("A returning node serves stale data", Scaling),
        ("old_log_is_not_membership", Harm::Violates("Set catch-up")),
        Script(fleet::two_peaks),
    ),
    card(
        ("A removed node never shuts down", Scaling),
        (
            "successor_finishes_removals",
            Harm::Violates("Order outcome"),
        ),
        Script(fleet::handover_during_removal),
    ),
    card(
        ("Orders pile up and the fleet collapses", Scaling),
        ("one_order_at_a_time", Harm::OrdersPileUp),
        CalmGenerator,
    ),
    caught("cut_keeps_killers", Merges),
    caught("stamps_are_hybrid", Merges),
    caught("reports_end_with_epoch", Merges),
    caught("freeze_is_durable", Merges),
    caught("fenced_is_not_heard", Merges),
    caught("vote_outlives_role", Elections),
    caught("change_after_own_commit", Elections),
    caught("campaign_after_change", Elections),
    caught("stale_write_proves_nothing", Elections),
];

impl Card {
    /// The card of the bug with this name.
    pub(super) fn of_bug(name: &str) -> Option<&'static Self> {
        CARDS.iter().find(|card| card.bug == name)
    }

    /// The card whose run has this name.
    pub(super) fn of_run(name: &str) -> Option<&'static Self> {
        CARDS.iter().find(|card| card.run_name() == name)
    }

    fn run_name(&self) -> String {
        let untitled = || format!("Injected bug: {}", self.bug);
        self.title.map_or_else(untitled, String::from)
    }

    pub(super) fn mutant(&self) -> Mutant {
        Mutant::find(self.bug).expect("every card names a mutant")
    }

    /// The entry for this card's bug in the mutation suite.
    fn case(&self, all: &[Case]) -> Case {
        let mutant = self.mutant();
        let found = all.iter().find(|case| case.mutant == mutant);
        *found.expect("every mutant is a case")
    }

    /// A seed with which the harm occurs. `cargo xtask record` finds a new one if the simulator changes.
    pub(super) fn seed(&self) -> u64 {
        SEEDS
            .lines()
            .find_map(|line| {
                let mut fields = line.split(' ');
                let (bug, seed) = (fields.next()?, fields.next()?);
                (bug == self.bug).then_some(seed)
            })
            .and_then(|seed| seed.parse().ok())
            .unwrap_or(0)
    }

    /// The card's scenario with this seed.
    pub(super) fn scenario(&self, seed: u64) -> Scenario {
        let mut scenario = match self.source {
            Script(script) => script(),
            Generator | CalmGenerator => self.case(&cases()).generator.scenario(seed),
        };
        if matches!(self.source, CalmGenerator) {
            scenario.actions.clear();
            scenario.workload.client_operations_per_second_milli = 0;
            scenario.workload.set_operations_per_second_milli = 0;
        }
        let name = self.run_name();
        Scenario {
            name,
            seed,
            ..scenario
        }
    }
}

/// Every bug of the mutation suite, in the order in which the page lists them.
pub(crate) fn bugs() -> Vec<Bug> {
    let all = cases();
    let describe = |card: &Card| {
        let case = card.case(&all);
        Bug {
            name: card.bug,
            title: card.title,
            subject: card.subject,
            mistake: case.bug,
            precedent: case
                .precedent()
                .map(|precedent| (precedent.system, precedent.account)),
        }
    };
    CARDS.iter().map(describe).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use quorate_sim::Lab;

    use super::*;
    use crate::lab::bugs::{Trial, cause};
    use crate::lab::protocol::bugs::{Cause, Comparison};

    /// The comparison at the time of the harm, if the bug does visible harm and the run without it stays correct.
    fn shown_harm(card: &Card, seed: u64) -> Option<Comparison> {
        let scenario = card.scenario(seed);
        let mut trial = Trial::new(&scenario, Mutant::NONE).expect("the run of a card");
        let at = trial.harm_at()?;
        let mut correct = Lab::new(scenario, None).unwrap();
        let is_harmless = card.harm.find(&mut correct, at).is_none();
        let comparison = trial.compare(&correct, &mut String::new());
        let differs = comparison.rows.iter().any(|row| row.with != row.without);
        // Otherwise the card could only name the first difference between the runs.
        let has_sign = |it: &Cause| !it.mistake.contains("first differ here");
        let shows = is_harmless
            && comparison.cause.as_ref().is_some_and(has_sign)
            && !correct.world().is_violated()
            && !comparison.steps.is_empty()
            && differs;
        shows.then_some(comparison)
    }

    #[test]
    fn every_card_shows_its_harm_and_cause_with_the_bug_and_no_harm_without_it() {
        let is_recording = std::env::var_os("QUORATE_WRITE").is_some();
        let (mut harmless, mut lines) = (Vec::new(), Vec::new());
        for card in CARDS {
            let others = (0..100).filter(|_| is_recording);
            let mut seeds = [card.seed()].into_iter().chain(others);
            let Some((seed, comparison)) = seeds.find_map(|it| Some((it, shown_harm(card, it)?)))
            else {
                harmless.push(card.bug);
                continue;
            };
            lines.push(format!(
                "{} {seed} {}",
                card.bug,
                cause::tests::check(&comparison)
            ));
        }
        let advice = "`cargo xtask record` searches for seeds, and records the causes";
        assert!(harmless.is_empty(), "{harmless:?} show no harm; {advice}");
        if is_recording {
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/lab/bugs/seeds.txt");
            std::fs::write(path, lines.join("\n") + "\n").unwrap();
        } else {
            assert_eq!(lines, SEEDS.lines().collect::<Vec<_>>(), "{advice}");
        }
    }

    #[test]
    fn all_mutants_but_two_have_a_card_with_a_name_of_its_own() {
        let bugs: BTreeSet<_> = CARDS.iter().map(Card::mutant).collect();
        let runs: BTreeSet<_> = CARDS.iter().map(Card::run_name).collect();
        assert_eq!([bugs.len(), runs.len()], [Mutant::all().len() - 2; 2]);
    }
}
