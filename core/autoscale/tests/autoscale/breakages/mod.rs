//! Every bug of the autoscaler is injected once, and the check that it belongs to has to notice.
//!
//! The checks are laws, stated without regard to how the code keeps them. The correct code passes
//! all of them.
mod controller;
mod guards;
mod strategies;
pub(crate) mod subject;
mod threshold;

use quorate_autoscale::Bug;

use super::controller::bench;
use super::guards::fleet;

use self::subject::{Check, Subject};

/// Every check.
fn checks() -> Vec<Check> {
    let all = [
        super::guards::laws::CHECKS,
        guards::CHECKS,
        super::controller::laws::CHECKS,
        controller::CHECKS,
        threshold::CHECKS,
        strategies::CHECKS,
    ];
    all.into_iter().flatten().copied().collect()
}

#[test]
fn the_correct_code_passes_every_check() {
    for check in checks() {
        if let Err(noticed) = check.run(Subject::Correct) {
            panic!("{} fails without an injected bug: {noticed}", check.name);
        }
    }
}

#[cfg(feature = "mutants")]
#[test]
fn every_injected_bug_is_noticed_by_the_check_it_belongs_to() {
    let checks = checks();
    let is_noticed = |bug| {
        let mut belonging = checks.iter().filter(|check| check.bugs.contains(&bug));
        belonging.any(|check| check.run(Subject::WithBug(bug)).is_err())
    };
    let unnoticed: Vec<Bug> = Bug::ALL
        .into_iter()
        .filter(|bug| !is_noticed(*bug))
        .collect();
    assert!(unnoticed.is_empty(), "nothing detects {unnoticed:?}");
}

#[test]
fn there_are_enough_bugs_and_each_is_named_once() {
    let mut bugs = Bug::ALL.to_vec();
    bugs.sort_unstable();
    bugs.dedup();
    assert_eq!(bugs.len(), Bug::ALL.len());
    assert!(bugs.len() >= 25);
}
