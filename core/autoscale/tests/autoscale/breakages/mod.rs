//! Every rule of the autoscaler is broken once, and the check that it belongs to has to notice.
//!
//! The checks are laws, stated without regard to how the code keeps them. The unbroken code passes
//! all of them.
mod controller;
mod guards;
mod strategies;
pub(crate) mod subject;
mod threshold;

use quorate::autoscale::Rule;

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
fn the_unbroken_code_passes_every_check() {
    for check in checks() {
        if let Err(noticed) = check.run(Subject::Unbroken) {
            panic!("{} fails without a broken rule: {noticed}", check.name);
        }
    }
}

#[cfg(feature = "mutants")]
#[test]
fn every_broken_rule_is_noticed_by_the_check_it_belongs_to() {
    let checks = checks();
    let is_noticed = |rule| {
        let mut belonging = checks.iter().filter(|check| check.rules.contains(&rule));
        belonging.any(|check| check.run(Subject::Breaking(rule)).is_err())
    };
    let unnoticed: Vec<Rule> = Rule::ALL
        .into_iter()
        .filter(|rule| !is_noticed(*rule))
        .collect();
    assert!(
        unnoticed.is_empty(),
        "nothing notices that {unnoticed:?} is broken"
    );
}

#[test]
fn there_are_enough_rules_and_each_is_named_once() {
    let mut rules = Rule::ALL.to_vec();
    rules.sort_unstable();
    rules.dedup();
    assert_eq!(rules.len(), Rule::ALL.len());
    assert!(rules.len() >= 25);
}
