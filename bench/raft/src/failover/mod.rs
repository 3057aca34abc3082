//! Failover: the simulated time from the leader's crash until a new leader has committed an entry of its own term.
//!
//! All libraries get the same links, disks and timeouts, with pre-vote on.

mod links;
mod openraft;
mod quorate;
mod raft_rs;
mod setting;
mod stepped;

use quorate_bench_measure::figure::{Figures, Sheet, Unit};
use quorate_bench_measure::report::count;
use quorate_bench_measure::sample::Samples;

use self::setting::{Failover, SETTINGS, Setting};
use crate::subject::Name;

/// Measures `seeds` failovers of each library in each setting.
pub fn run(subjects: &[Name], seeds: u64, figures: &mut Figures) {
    for setting in &SETTINGS {
        for &subject in subjects {
            let Some(simulate) = simulation_of(subject) else {
                continue;
            };
            let (mut times, mut splits) = (Samples::default(), 0);
            for seed in 0..seeds {
                let failover = simulate(setting, seed);
                times.push(count(failover.time.0) * 1e3);
                splits += u64::from(failover.terms > 1);
            }
            let mut sheet = Sheet {
                figures,
                workload: "failover",
                case: setting.name.to_owned(),
                subject: subject.title(),
            };
            let only = |value| {
                let mut samples = Samples::default();
                samples.push(value);
                samples
            };
            sheet.put("median", Unit::Nanoseconds, &times);
            let slow = times.percentile(99);
            sheet.put("99th percentile", Unit::Nanoseconds, &only(slow));
            let share = 100.0 * count(splits) / count(seeds);
            sheet.put("more than one term", Unit::Percent, &only(share));
        }
    }
}

/// Returns `None` for the variants of a library that differ only in how they propose commands.
fn simulation_of(subject: Name) -> Option<fn(&'static Setting, u64) -> Failover> {
    match subject {
        Name::Quorate => Some(stepped::simulate::<quorate::Quorate>),
        Name::RaftRs => Some(stepped::simulate::<raft_rs::RaftRs>),
        Name::Openraft => Some(openraft::simulate),
        Name::RaftRsBatchAppend | Name::RaftRsOneProposal | Name::OpenraftWriteMany => None,
    }
}

#[cfg(test)]
mod tests {
    use ::quorate::Micros;

    use super::{Name, SETTINGS, simulation_of};

    /// The last heartbeat left at most one interval before the crash, and a vote and a commit take two round trips.
    #[test]
    fn every_library_recovers_but_not_before_a_timeout_and_two_round_trips() {
        let setting = &SETTINGS[3];
        let least = setting.election_timeout - setting.heartbeat_interval + Micros::from_millis(60);
        for subject in [Name::Quorate, Name::RaftRs, Name::Openraft] {
            for seed in 0..20 {
                let failover = simulation_of(subject).expect("it is a library")(setting, seed);
                let is_plausible = (least..Micros::from_secs(10)).contains(&failover.time);
                assert!(
                    is_plausible && failover.terms >= 1,
                    "{subject:?}: {failover:?}"
                );
            }
        }
    }
}
