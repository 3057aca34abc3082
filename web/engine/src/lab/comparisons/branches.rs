//! Keeps, switches and compares the two branches of a run.
//!
//! An action in the past starts a new branch. The part of the run that it replaces is kept as the other branch.

use quorate_base::Micros;
use quorate_sim::{Difference, Divergence, Lab, LeaderTerm, NextEvent, Progress, Scenario};

use crate::lab::driver::{self, Driver};
use crate::lab::notice::Notice;
use crate::lab::protocol::OtherBranch;
use crate::lab::protocol::link::Branch;
use crate::shared::ballots::latest_failover;
use crate::shared::format;

/// The branch that is not shown.
#[derive(Debug)]
pub(crate) struct Other {
    lab: Lab,
    /// The branch as a link has it.
    pub(crate) link: Branch,
}

impl Other {
    pub(crate) fn new(lab: Lab, from: Micros) -> Self {
        let link = Branch {
            from,
            to: lab.history().end(),
            scenario: lab.scenario().to_fragment(),
        };
        Self { lab, link }
    }

    /// How far a branch from a link has been simulated, in thousandths, until that is finished.
    pub(crate) fn progress(&self) -> Option<u32> {
        self.lab.seeking()
    }

    /// Summarizes the branch for the page.
    pub(crate) fn outline(&self) -> OtherBranch {
        let history = self.lab.history();
        let is_later = |leader: &&LeaderTerm| leader.to.is_none_or(|to| to > self.link.from);
        OtherBranch {
            from: self.link.from,
            to: self.link.to,
            leaders: history.leaders().iter().filter(is_later).cloned().collect(),
        }
    }

    /// Starts to simulate the other branch of a link, beside the driver's run. `None` if it is damaged.
    pub(crate) fn restore(link: &Branch, driver: &Driver) -> Option<Self> {
        let scenario = Scenario::from_fragment(&link.scenario).ok()?;
        let mut lab = driver::watched(driver.variant(scenario)?);
        lab.seek(link.to);
        let link = link.clone();
        Some(Self { lab, link })
    }

    /// Continues to simulate the branch while `in_time` returns true. Returns whether it is complete.
    pub(crate) fn catch_up(&mut self, in_time: &dyn Fn() -> bool) -> bool {
        driver::catch_up(&mut self.lab, in_time)
    }

    /// Has the driver show this branch at the same moment, and returns the branch that it showed before.
    pub(crate) fn swap(mut self, driver: &mut Driver) -> Self {
        let now = driver.lab().now();
        driver.exchange(&mut self.lab);
        driver.seek(now);
        Self::new(self.lab, self.link.from)
    }

    /// A notice that says where the branches diverge, and how their nodes differ. They are compared at the
    /// current time, or at the end of the other branch if that is earlier.
    pub(crate) fn compare(&self, shown: &Lab) -> Notice {
        let at = shown.now().min(self.lab.history().end());
        let end = self.lab.end();
        let [mut here, mut there] = [shown, &self.lab].map(|lab| copy_at(lab, at));
        let differences = here.compare(&there).differences;
        let failovers = failover_times(&here, &there);
        // Process one more event, because the branches may diverge at the very next one.
        here.step_forward();
        there.step_forward();
        let Some(Divergence { event, sides }) = here.compare(&there).divergence else {
            return Notice::info("The two branches are identical so far.", "");
        };
        let [here, there] = sides.map(|side| describe_event(side.as_ref(), end));
        let state = if differences.is_empty() {
            "all nodes are in the same state."
        } else {
            "these nodes differ:"
        };
        let at = format::moment(at, end);
        let title = format!(
            "The branches diverge at event {}.",
            format::thousands(event)
        );
        let detail =
            format!("This branch: {here}. Other branch: {there}. {failovers}At {at} {state}");
        Notice {
            table: table(&differences),
            ..Notice::told(title, detail)
        }
    }
}

/// A sentence that compares the latest failovers of two branches. It is empty unless both had one, and they differ.
fn failover_times(here: &Lab, there: &Lab) -> String {
    match [here, there].map(latest_failover) {
        [Some(here), Some(there)] if here != there => format!(
            "The failover took {} in this branch, and {} in the other. ",
            format::measured(here.duration),
            format::measured(there.duration)
        ),
        _ => String::new(),
    }
}

/// Returns a copy of the run at the time `at`, which must already have been simulated.
fn copy_at(lab: &Lab, at: Micros) -> Lab {
    let mut lab = lab.fork();
    if lab.now() != at {
        lab.seek(at);
        while lab.continue_seek(u64::MAX) == Progress::Paused {}
    }
    lab
}

fn describe_event(side: Option<&NextEvent>, end: Micros) -> String {
    side.map_or_else(
        || "the run has ended".into(),
        |event| format!("{} at {}", event.text, format::moment(event.at, end)),
    )
}

/// Builds a table with a header and a row for each node that differs. It is empty if no node differs.
fn table(differences: &[Difference]) -> Vec<Vec<String>> {
    if differences.is_empty() {
        return Vec::new();
    }
    let row = |of_node: &[Difference]| {
        let side = |side: usize| {
            let facts = of_node.iter().map(|difference| {
                match (difference.what, &*difference.sides[side]) {
                    (what, "") => format!("{what}: none"),
                    ("process" | "role", value) => value.to_owned(),
                    (what, value) => format!("{what}: {value}"),
                }
            });
            facts.collect::<Vec<_>>().join(" · ")
        };
        vec![of_node[0].node.to_string(), side(0), side(1)]
    };
    let head = ["node", "this branch", "other branch"].map(String::from);
    let rows = differences.chunk_by(|a, b| a.node == b.node).map(row);
    [head.to_vec()].into_iter().chain(rows).collect()
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_sim::Action;

    use super::*;
    use crate::lab::Engine;
    use crate::lab::protocol::Request;

    fn go_to(engine: &mut Engine, at: Micros) {
        let mut lab = engine.driver.lab().fork();
        lab.seek(at);
        while lab.continue_seek(u64::MAX) == Progress::Paused {}
        engine.driver.exchange(&mut lab);
    }

    #[test]
    fn both_futures_are_compared_at_one_time() {
        let mut engine = Engine::default();
        go_to(&mut engine, Micros::from_secs(9));
        go_to(&mut engine, Micros::from_secs(2));
        engine.answer(
            crate::lab::visits::act(Action::Crash { node: NodeId(2) }),
            &|| 0.0,
        );
        // Beyond the end of the other branch, that end counts.
        for (now, compared) in [(5, "At 0:05.000 "), (20, "At 0:09.000 ")] {
            go_to(&mut engine, Micros::from_secs(now));
            let reply = engine.answer(Request::CompareBranches, &|| 0.0);
            let notice = reply.notice.unwrap();
            assert!(notice.detail.contains(compared), "{}", notice.detail);
            let row = notice.table.iter().find(|row| row[0] == "n2").unwrap();
            assert!(row[1].starts_with("crashed") && row[2].starts_with("running"));
        }
    }
}
