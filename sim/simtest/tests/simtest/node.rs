//! The node keeps its guarantees under faults, and the simulation notices when it does not.

use quorate_simtest::{Coverage, Faults, Setup, simulate};
use quorate_testing::sweep;

type Count = fn(&Coverage) -> usize;

const SEEDS: u64 = 1_000;

fn setup(seed: u64) -> Setup {
    let setup = Setup::new([3, 3, 5, 3, 1, 3, 2, 3, 4, 3][(seed % 10) as usize]);
    #[cfg(feature = "mutants")]
    let setup = {
        let mut setup = setup;
        setup.has_stragglers = seed % 3 == 1;
        setup
    };
    setup
}

#[test]
fn no_seed_breaks_a_guarantee_and_every_situation_occurs() {
    let runs = sweep(SEEDS, |seed| match simulate(setup(seed), seed) {
        Ok(run) => run.coverage,
        Err(violation) => panic!("{violation}"),
    });
    let situations: [(&str, Count); 23] = [
        ("broken links", |it| it.broken_links),
        ("stray founders", |it| it.stray_founders),
        ("divergences", |it| it.divergences),
        ("repaired divergences", |it| it.repaired_divergences),
        ("resumed states", |it| it.resumed_states),
        ("hung disks", |it| it.hung_disks),
        ("throttles", |it| it.throttles),
        ("commands", |it| it.commands),
        ("reads", |it| it.reads),
        ("refusals", |it| it.refusals),
        ("unknown outcomes", |it| it.unknown_outcomes),
        ("torn writes", |it| it.torn_writes),
        ("lost renames", |it| it.lost_renames),
        ("storage failures", |it| it.storage_failures),
        ("failed snapshots", |it| it.failed_snapshots),
        ("backlogs", |it| it.backlogs),
        ("restores", |it| it.restores),
        ("refused rollbacks", |it| it.refused_rollbacks),
        ("wrong clocks", |it| it.wrong_clocks),
        ("oversized snapshots", |it| it.oversized_snapshots),
        ("lost disks", |it| it.lost_disks),
        ("installed snapshots", |it| it.installed_snapshots),
        ("membership changes", |it| it.membership_changes),
    ];
    for (name, count) in situations {
        let seen = runs.iter().filter(|run| count(run) > 0).count();
        let total: usize = runs.iter().map(count).sum();
        println!("{name}: {total} in {seen} of {} runs", runs.len());
        // A few seeds cannot be expected to reach every situation.
        let is_sample = (runs.len() as u64) < SEEDS;
        assert!(
            is_sample || seen * 20 >= runs.len(),
            "{name} occur in only {seen} runs"
        );
    }
}

#[test]
fn a_seed_always_gives_the_same_run() {
    let run = |seed| simulate(Setup::new(3), seed).unwrap();
    assert_eq!(run(7), run(7));
    assert_ne!(run(7), run(8));
}

#[test]
fn a_group_without_faults_keeps_its_first_leader_and_loses_no_write() {
    let mut setup = Setup::new(3);
    setup.faults = Faults::none();
    let coverage = simulate(setup, 0).unwrap().coverage;
    assert_eq!(coverage.elections, 1);
    assert_eq!(coverage.torn_writes + coverage.storage_failures, 0);
    assert!(coverage.commands > 50, "{coverage:?}");
}

#[cfg(feature = "mutants")]
#[test]
fn every_injected_bug_is_caught() {
    use quorate_host::Bug;

    for bug in Bug::ALL {
        let mut setup = Setup::new(3);
        setup.injected_bug = Some(*bug);
        let recorded = match bug {
            Bug::ReusesReadIds
            | Bug::RetriesAsNewCommand
            | Bug::StartsWithoutFounder
            | Bug::TrustsStrangers => 1,
            Bug::RaisesVersionAlone | Bug::StampsOwnTime | Bug::RestoreReusesIndexes => 3,
            Bug::ForgetsDivergence => 4,
            Bug::IgnoresStorageFailure | Bug::AcceptsNewerVersions | Bug::PromotesBeforeLoading => {
                5
            }
            Bug::AdmitsLostDisks | Bug::ReservesNoDiskSpace | Bug::IgnoresFirstState => 6,
            Bug::AcceptsOtherFirstState => 9,
            Bug::JoinsWithOwnState => 12,
            Bug::RetriesAbandonedCommands => 19,
            Bug::ClearsBeforeJournal => 41,
            _ => 0,
        };
        let caught = quorate_testing::catch_bug(bug, recorded, 0..SEEDS, |seed| {
            Some((seed, simulate(setup, seed).err()?))
        });
        let (seed, violation) = caught.unwrap_or_else(|| panic!("{bug:?} is not caught"));
        println!("{bug:?}, seed {seed}: {violation}");
        assert!(simulate(Setup::new(3), seed).is_ok());
    }
}
