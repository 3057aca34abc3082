//! The cards of the gallery: for each bug, a run and the harm that the bug does in it.
//!
//! The description of each bug, and the real system that had it, are in [`quorate_sim::gallery`].

use quorate_sim::gallery::{Specimen, specimens};
use quorate_sim::{Mutant, Scenario};

use self::Source::{CalmScene, Scene, Script};
use super::harm::Harm;
use super::scripts::{fleet, raft, sets};
use crate::protocol::bugs::Bug;
use crate::subject::Subject::{self, Elections, Merges, Scaling, Tombstones};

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
    /// A seed with which the harm occurs. The test below finds another if a change to the simulator spoils it.
    pub(super) seed: u64,
}

/// Where the scenario of a card comes from.
#[derive(Clone, Copy, Debug)]
enum Source {
    Script(fn() -> Scenario),
    /// The scene in which the mutation suite tests the bug.
    Scene,
    /// That scene without its faults and clients.
    CalmScene,
}

const fn card(
    (title, subject): (&'static str, Subject),
    (bug, harm): (&'static str, Harm),
    (source, seed): (Source, u64),
) -> Card {
    Card {
        bug,
        title: Some(title),
        subject,
        harm,
        source,
        seed,
    }
}

/// A bug for which no run with harm is known.
const fn caught(bug: &'static str, subject: Subject, seed: u64) -> Card {
    Card {
        bug,
        title: None,
        subject,
        harm: Harm::Caught,
        source: Scene,
        seed,
    }
}

/// Two bugs are left out, because no scenario alone brings them out: `commit_within_match` and
/// `snapshot_from_before_joining`.
static CARDS: &[Card] = &[
    card(
        ("A skipped update never arrives", Merges),
        ("delta_attaches", Harm::AddLost),
        (Script(sets::missed_delta), 0),
    ),
    card(
        ("Offline edits are wiped out", Merges),
        ("full_state_is_joined", Harm::AddLost),
        (Script(sets::long_partition), 2),
    ),
    card(
        ("Replicas disagree forever", Merges),
        ("durable_before_shown", Harm::Diverged),
        (Script(sets::unsaved_add), 0),
    ),
    card(
        ("Edits after a restart are ignored", Merges),
        ("counter_outlives_events", Harm::AddLost),
        (Script(sets::restart_after_delete), 0),
    ),
    card(
        ("A departed node's edit is lost", Merges),
        ("close_needs_equality", Harm::AddLost),
        (Scene, 46),
    ),
    card(
        ("Deleted rows come back", Tombstones),
        ("forgetting_raises_floor", Harm::Undeleted),
        (Script(sets::long_downtime), 0),
    ),
    card(
        ("A delete never reaches one replica", Tombstones),
        ("delta_stays_above_floor", Harm::Undeleted),
        (Script(sets::long_partition), 0),
    ),
    card(
        ("A delete is lost on the second hop", Tombstones),
        ("floor_comes_with_full_state", Harm::Undeleted),
        (Script(sets::relayed_delete), 0),
    ),
    card(
        ("Added twice, it survives a delete", Tombstones),
        ("superseding_add_is_journalled", Harm::Undeleted),
        (Script(sets::added_twice), 0),
    ),
    card(
        ("A returning replica undoes a delete", Tombstones),
        ("readmitted_keeps_dots", Harm::Undeleted),
        (Scene, 0),
    ),
    card(
        ("Figure 8 of the Raft paper", Elections),
        ("commits_own_term_only", Harm::OldValueRead),
        (Script(raft::figure_8), 18),
    ),
    card(
        ("Two leaders in one term", Elections),
        ("vote_is_durable", Harm::TwoLeaders),
        (Script(raft::forgotten_vote), 0),
    ),
    card(
        ("A power cut loses a confirmed write", Elections),
        ("ack_is_durable", Harm::OldValueRead),
        (Script(raft::power_failure), 0),
    ),
    card(
        ("A write dies with its leader", Elections),
        ("commit_needs_quorum", Harm::OldValueRead),
        (Script(raft::lone_leader), 0),
    ),
    card(
        ("A deaf leader blocks all writes", Elections),
        ("leader_checks_quorum", Harm::Unanswered),
        (Script(raft::deaf_leader), 0),
    ),
    card(
        ("Endless elections, no leader", Elections),
        ("pre_vote_checks_log", Harm::NoLeader),
        (Scene, 3),
    ),
    card(
        ("A node cannot restart", Elections),
        ("entries_before_hard_state", Harm::RestartFailed),
        (Script(raft::torn_write), 10),
    ),
    card(
        ("The leader cannot hand over", Elections),
        ("transfer_skips_pre_vote", Harm::TransferFailed),
        (Script(raft::handover), 0),
    ),
    card(
        ("An old leader serves a stale read", Elections),
        ("lease_allows_for_drift", Harm::OldValueRead),
        (Script(raft::slow_leader_clock), 0),
    ),
    card(
        ("A retried write runs twice", Elections),
        ("sessions_apply_once", Harm::OldValueRead),
        (Script(raft::late_retry), 0),
    ),
    card(
        ("A late message erases a write", Elections),
        ("cut_only_conflicts", Harm::OldValueRead),
        (Script(raft::late_append), 0),
    ),
    card(
        ("Scaling past the maximum", Scaling),
        ("bounds_hold", Harm::OverMaximum),
        (CalmScene, 1),
    ),
    card(
        ("The fleet flaps", Scaling),
        ("cooldown_holds_both_directions", Harm::Flapping),
        (CalmScene, 1),
    ),
    card(
        ("The change budget is spent twice", Scaling),
        ("budget_window_slides", Harm::Violates("Change budget")),
        (CalmScene, 0),
    ),
    card(
        ("A percentage limit compounds", Scaling),
        (
            "budget_share_is_of_the_start",
            Harm::Violates("Change budget"),
        ),
        (CalmScene, 0),
    ),
    card(
        ("A returning node never catches up", Scaling),
        ("returning_worker_rejoins", Harm::Violates("Log catch-up")),
        (Script(fleet::two_peaks), 0),
    ),
    card(
        ("A returning node serves stale data", Scaling),
        ("old_log_is_not_membership", Harm::Violates("Set catch-up")),
        (Script(fleet::two_peaks), 0),
    ),
    card(
        ("A removed node never shuts down", Scaling),
        (
            "successor_finishes_removals",
            Harm::Violates("Order outcome"),
        ),
        (Script(fleet::handover_during_removal), 0),
    ),
    card(
        ("Orders pile up and the fleet collapses", Scaling),
        ("one_order_at_a_time", Harm::OrdersPileUp),
        (CalmScene, 1),
    ),
    caught("cut_keeps_killers", Merges, 2),
    caught("stamps_are_hybrid", Merges, 0),
    caught("reports_end_with_epoch", Merges, 0),
    caught("freeze_is_durable", Merges, 1),
    caught("fenced_is_not_heard", Merges, 36),
    caught("vote_outlives_role", Elections, 6),
    caught("change_after_own_commit", Elections, 8),
    caught("campaign_after_change", Elections, 0),
    caught("stale_write_proves_nothing", Elections, 0),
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

    fn specimen(&self, all: &[Specimen]) -> Specimen {
        let mutant = self.mutant();
        let found = all.iter().find(|specimen| specimen.mutant == mutant);
        *found.expect("every mutant is a specimen")
    }

    /// The card's scenario with this seed.
    pub(super) fn scenario(&self, seed: u64) -> Scenario {
        let mut scenario = match self.source {
            Script(script) => script(),
            Scene | CalmScene => self.specimen(&specimens()).scene.scenario(seed),
        };
        if matches!(self.source, CalmScene) {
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

/// Every bug of the gallery, in the order in which the page lists them.
pub(in crate::run) fn bugs() -> Vec<Bug> {
    let all = specimens();
    let describe = |card: &Card| {
        let specimen = card.specimen(&all);
        Bug {
            name: card.bug,
            title: card.title,
            subject: card.subject,
            mistake: specimen.bug,
            precedent: specimen.precedent().map(|it| (it.system, it.account)),
        }
    };
    CARDS.iter().map(describe).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use quorate_sim::Lab;

    use super::super::{Trial, cause};
    use super::*;
    use crate::protocol::bugs::Comparison;

    /// The comparison at the harm, if that occurs with the bug and shows, while the run without the bug stays correct.
    fn shown_harm(card: &Card, seed: u64) -> Option<Comparison> {
        let scenario = card.scenario(seed);
        let mut trial = Trial::new(&scenario, Mutant::NONE).expect("the run of a card");
        let at = trial.harm_at()?;
        let mut correct = Lab::new(scenario, None).unwrap();
        let is_harmless = card.harm.find(&mut correct, at).is_none();
        let comparison = trial.compare(&correct, &mut String::new());
        let differs = comparison.rows.iter().any(|row| row.with != row.without);
        let shows = is_harmless
            && !correct.world().is_violated()
            && !comparison.steps.is_empty()
            && (differs || card.harm == Harm::Caught);
        shows.then_some(comparison)
    }

    #[test]
    fn every_card_shows_its_harm_and_cause_with_the_bug_and_no_harm_without_it() {
        let mut wrong = Vec::new();
        for card in CARDS {
            let Some(comparison) = shown_harm(card, card.seed) else {
                let other = (0..100).find(|seed| shown_harm(card, *seed).is_some());
                wrong.push(format!(
                    "{} needs another seed, such as {other:?}",
                    card.bug
                ));
                continue;
            };
            wrong.extend(cause::tests::check(&comparison).err());
        }
        assert!(wrong.is_empty(), "{wrong:#?}");
    }

    #[test]
    fn all_mutants_but_two_have_a_card_with_a_name_of_its_own() {
        let bugs: BTreeSet<_> = CARDS.iter().map(Card::mutant).collect();
        let runs: BTreeSet<_> = CARDS.iter().map(Card::run_name).collect();
        assert_eq!([bugs.len(), runs.len()], [Mutant::all().len() - 2; 2]);
    }
}
