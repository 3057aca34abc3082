//! What a replica forgets, within which bounds, and what it says of it.

use quorate_crdt::{Entry, PruneCertificate, Store, VersionVector};
use quorate_replica::{Change, Effects, Input, Replica, ReplicaConfig, SyncMessage};

use super::{Group, add, config, id, remove};
use crate::ledger::Ledger;

/// What must be true of every step: the budget is kept as far as forgetting can keep it, and all that
/// was forgotten is in the one report and in the one certificate.
pub(super) fn check(
    ledger: &Ledger,
    config: &ReplicaConfig,
    before: &Store,
    replica: &Replica,
    effects: &Effects,
) {
    let store = replica.store();
    if let Some(budget) = config.metadata_budget {
        let held = store.size().metadata();
        let kept = store.journal_len();
        assert!(
            held <= budget || kept == 0,
            "{held} bytes and {kept} records under a budget of {budget}"
        );
    }
    let brings_a_horizon = |change: &Change| {
        matches!(
            change,
            Change::Full(_)
                | Change::Partial(_)
                | Change::Entered { .. }
                | Change::Readmitted { .. }
        )
    };
    let persist = effects.persist.iter();
    if persist
        .flat_map(|persist| &persist.changes)
        .any(brings_a_horizon)
    {
        return;
    }
    let new = ledger.removers(store) - ledger.removers(before);
    let forgotten = before.journal_len() + new - store.journal_len();
    let reported = effects
        .pruned
        .as_ref()
        .map_or(0, |report| report.tags_removed);
    assert_eq!(reported, forgotten, "records reported, records forgotten");
    if let Some(report) = &effects.pruned {
        assert_eq!(report.bytes_after, store.size().total());
    }
    let is_owed = forgotten > 0 && store.table().is_managed();
    assert_eq!(effects.certificate.is_some(), is_owed);
    if let Some(certificate) = &effects.certificate {
        check_ranges(certificate, before.horizon(), store.horizon());
    }
}

/// The certificate speaks of every counter over which the floor rose, and of no other.
fn check_ranges(certificate: &PruneCertificate, before: &VersionVector, after: &VersionVector) {
    for (replica, upto) in after.iter() {
        let ranges = certificate.pruned.iter().chain(&certificate.uncovered);
        let mut covered = before.get(replica);
        for (_, range) in ranges.filter(|(of, _)| *of == replica) {
            assert_eq!(*range.start(), covered + 1, "{certificate:?}");
            covered = *range.end();
        }
        assert_eq!(covered, upto, "of {replica}: {certificate:?}");
    }
}

/// 40 removals reach a replica that has room for a few.
#[test]
fn one_report_and_one_certificate_cover_all_that_a_step_forgets() {
    let mut group = Group::new("AB", &config(""));
    group.host('B').is_reachable = false;
    for number in 0..40 {
        group.give(id('A'), add(&format!("{number}"))).unwrap();
    }
    for number in 0..40 {
        group.give(id('A'), remove(&format!("{number}"))).unwrap();
    }
    let small = ReplicaConfig {
        metadata_budget: Some(1_000),
        ..config("")
    };
    let delta = group.hosts[&id('A')]
        .disk
        .delta_since(&VersionVector::new());
    let message = SyncMessage::Delta(delta.unwrap());
    group.host('B').config = small;
    group.restart(id('B'));
    let from = id('A');
    let effects = group
        .give(id('B'), Input::Receive { from, message })
        .unwrap();
    let kept = group.hosts[&id('B')].replica.store().journal_len();
    assert!((1..40).contains(&kept), "{kept}");
    let report = effects.pruned.unwrap();
    assert_eq!(report.tags_removed, 40 - kept);
    assert!(report.bytes_before > report.bytes_after + 80 * (39 - kept));
    let certificate = effects.certificate.unwrap();
    assert_eq!(certificate.uncovered, [(id('A'), 1..=80 - kept as u64)]);
}

/// A replica with little room comes back to members that remember much.
#[test]
fn a_readmission_keeps_to_the_budget() {
    let mut group = Group::new("ABC", &config(""));
    group.host('C').is_reachable = false;
    group.commit(Entry::Fence { replica: id('C') });
    for number in 0..300 {
        let name = format!("{number}");
        group.give(id('A'), add(&name)).unwrap();
        group.give(id('A'), remove(&name)).unwrap();
    }
    group.rounds(5);
    assert_eq!(group.hosts[&id('B')].replica.store().journal_len(), 300);
    let host = group.host('C');
    host.config.metadata_budget = Some(10_000);
    group.restart(id('C'));
    group.heal();
}
