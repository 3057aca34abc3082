//! Tells the visitor when the recorded answers of a user's scaling rule do not describe the run that is shown.
//!
//! A link holds the rule's answers and not its code, so the page cannot ask the rule about a changed run.

use quorate_base::Micros;
use quorate_sim::{Answers, Lab, Mutant, Scenario};

use crate::lab::driver::Driver;
use crate::shared::format;

/// The state of the answers, or `None` if neither the run nor a rival has a user's rule.
pub(super) fn of(driver: &Driver) -> Option<Answers> {
    let scenario = driver.lab().scenario();
    let mut policies = std::iter::once(&scenario.autoscale).chain(&driver.earlier_policies);
    let autoscale = policies.find(|policy| policy.needs_rule())?.clone();
    if driver.mutant != Mutant::NONE {
        return Some(Answers::Outdated);
    }
    let recorded = Scenario {
        autoscale,
        ..scenario.clone()
    };
    Some(recorded.answers())
}

/// The headline and the detail of the notice, unless the answers apply at this moment.
pub(super) fn notice(answers: Answers, lab: &Lab) -> Option<(String, String)> {
    let (headline, detail) = match answers {
        Answers::Until(end) if lab.now() < end => return None,
        Answers::Until(end) => {
            let end = format::tick(end - Micros(1), Micros::from_secs(1), lab.end());
            (
                format!("The recorded answers end at {end}."),
                "Your rule makes no decision after that. Record a longer run with Simulation.scaleWith.",
            )
        }
        Answers::Outdated => (
            "The recorded answers no longer apply.".into(),
            "They are from a different run. Undo your change, or record a new run with Simulation.scaleWith.",
        ),
        Answers::Missing => (
            "This run has no recorded answers.".into(),
            "Your rule makes no decision. Record it with Simulation.scaleWith.",
        ),
    };
    Some((headline, detail.into()))
}
