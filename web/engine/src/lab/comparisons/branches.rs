//! Keeps, switches and compares the two branches of a run.
//!
//! An action in the past starts a new branch. The part of the run that it replaces is kept as the other branch.

use quorate_base::Micros;
use quorate_sim::{Difference, Divergence, Lab, LeaderTerm, NextEvent, Progress, Scenario};

use super::Engine;
use super::driver::{self, COPIES};
use crate::format;
use crate::notice::Notice;
use crate::protocol::OtherBranch;
use crate::protocol::link::Branch;

/// The branch that is not shown.
#[derive(Debug)]
pub(super) struct Other {
    lab: Lab,
    /// The branch as a link has it.
    pub(super) link: Branch,
}

impl Other {
    fn new(lab: Lab, from: Micros) -> Self {
        let link = Branch {
            from,
            to: lab.history().end(),
            scenario: lab.scenario().to_fragment(),
        };
        Self { lab, link }
    }

    /// How far a branch from a link has been simulated, in thousandths, until that is finished.
    pub(super) fn progress(&self) -> Option<u32> {
        self.lab.seeking()
    }

    /// Summarizes the branch for the page.
    pub(super) fn outline(&self) -> OtherBranch {
        let history = self.lab.history();
        let is_later = |leader: &&LeaderTerm| leader.to.is_none_or(|to| to > self.link.from);
        OtherBranch {
            from: self.link.from,
            to: self.link.to,
            leaders: history.leaders().iter().filter(is_later).cloned().collect(),
        }
    }
}

impl Engine {
    /// Keeps `lab` as the other branch, because an action at the time `from` has replaced it.
    pub(super) fn keep_future(&mut self, lab: Lab, from: Micros) {
        let oldest = self.other.replace(Other::new(lab, from));
        self.unsent.starts_entry = oldest.is_some();
        let detail = match oldest {
            None => "Click “Other branch” to return to the earlier one.",
            Some(_) => {
                "“Other branch” is now the one that you just left. The browser's Back button has the older one."
            }
        };
        self.notify(Notice::info("You started a new branch.", detail));
    }

    /// Warns that a run with other settings is about to replace both branches, if there are two.
    pub(super) fn warn_of_closing_other(&mut self) {
        if self.other.is_some() {
            let detail =
                "It had the earlier settings. The browser's Back button returns to both branches.";
            self.notify(Notice::info("The other branch was closed.", detail));
        }
    }

    /// Starts to simulate the other branch of a link. Returns false if it is damaged.
    pub(super) fn restore_other(&mut self, link: &Branch) -> bool {
        let trace = self.shown_trace.as_ref();
        let open = |scenario| Lab::with_mutant(scenario, trace, COPIES, self.mutant).ok();
        let Some(lab) = Scenario::from_fragment(&link.scenario).ok().and_then(open) else {
            return false;
        };
        let (mut lab, link) = (driver::watched(lab), link.clone());
        lab.seek(link.to);
        self.other = Some(Other { lab, link });
        true
    }

    /// Continues to simulate the other branch while `in_time` returns true.
    pub(super) fn continue_other(&mut self, in_time: &dyn Fn() -> bool) {
        if let Some(other) = &mut self.other {
            self.unsent.of_run |= driver::catch_up(&mut other.lab, in_time);
        }
    }

    /// Shows the other branch at the same moment.
    pub(super) fn swap_futures(&mut self) {
        let Some(Other { mut lab, link }) = self.other.take() else {
            return;
        };
        let now = self.driver.lab().now();
        self.driver.exchange(&mut lab);
        self.other = Some(Other::new(lab, link.from));
        // The run from before a change of the settings had the actions of the branch that was shown then.
        self.tuner = super::Tuner::default();
        self.driver.seek(now);
        // The branches have different histories, so the page needs the whole history again.
        self.history_cursor = quorate_sim::HistoryCursor::default();
        self.unsent.of_run = true;
    }

    /// Shows a notice that says where the branches diverge, and how their nodes differ. They are compared at the
    /// current time, or at the end of the other branch if that is earlier.
    pub(super) fn compare_futures(&mut self) {
        let Some(other) = &self.other else {
            return;
        };
        let shown = self.driver.lab();
        let at = shown.now().min(other.lab.history().end());
        let end = other.lab.end();
        let [mut here, mut there] = [shown, &other.lab].map(|lab| copy_at(lab, at));
        let differences = here.compare(&there).differences;
        // Process one more event, because the branches may diverge at the very next one.
        here.step_forward();
        there.step_forward();
        let Some(Divergence { event, sides }) = here.compare(&there).divergence else {
            return self.notify(Notice::info("The two branches are identical so far.", ""));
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
        let detail = format!("This branch: {here}. Other branch: {there}. At {at} {state}");
        self.notify(Notice {
            table: table(&differences),
            ..Notice::told(title, detail)
        });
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
    use crate::protocol::Request;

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
            crate::run::visits::act(Action::Crash { node: NodeId(2) }),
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
