//! Two futures of one past: that of an action in the past, and the one that it replaced.

use quorate_base::Micros;
use quorate_sim::{Difference, Divergence, Lab, LeaderTerm, NextEvent, Progress};

use super::Engine;
use crate::format;
use crate::notice::Notice;
use crate::protocol::OtherFuture;

/// The future that is not shown.
#[derive(Debug)]
pub(super) struct Other {
    lab: Lab,
    /// Where it leaves the other one.
    from: Micros,
}

impl Other {
    /// It in outlines.
    pub(super) fn outline(&self) -> OtherFuture {
        let history = self.lab.history();
        let is_later = |leader: &&LeaderTerm| leader.to.is_none_or(|to| to > self.from);
        OtherFuture {
            from: self.from,
            to: history.end(),
            leaders: history.leaders().iter().filter(is_later).cloned().collect(),
        }
    }
}

impl Engine {
    /// Keeps the future that is about to be replaced.
    pub(super) fn keep_future(&mut self, lab: Lab) {
        self.other = Some(Other {
            from: lab.now(),
            lab,
        });
        self.notify(Notice::info(
            "You started a new branch.",
            "Click “Other branch” to return to the earlier one.",
        ));
    }

    /// Shows the other branch at the same moment.
    pub(super) fn swap_futures(&mut self) {
        let Some(mut other) = self.other.take() else {
            return;
        };
        let now = self.driver.lab().now();
        self.driver.exchange(&mut other.lab);
        self.other = Some(other);
        self.driver.seek(now);
        // Its history is another one.
        self.history_cursor = quorate_sim::HistoryCursor::default();
        self.unsent.of_run = true;
    }

    /// Tells where both part, and what differs at one and the same time: now, or where the other one ends.
    pub(super) fn compare_futures(&mut self) {
        let Some(other) = &self.other else {
            return;
        };
        let labs = [self.driver.lab(), &other.lab];
        let (at, end) = (labs[0].now().min(other.lab.history().end()), labs[1].end());
        let [mut here, mut there] = labs.map(|lab| copy_at(lab, at));
        let differences = here.compare(&there).differences;
        // An event further, since the one that parts them may be the next.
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

/// A copy of a run at a time that it has been at.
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
        |it| format!("{} at {}", it.text, format::moment(it.at, end)),
    )
}

/// A row for each node that differs, below a head; nothing if none does.
fn table(differences: &[Difference]) -> Vec<Vec<String>> {
    if differences.is_empty() {
        return Vec::new();
    }
    let row = |of_node: &[Difference]| {
        let side = |side: usize| {
            let facts = of_node.iter().map(|it| match (it.what, &*it.sides[side]) {
                (what, "") => format!("{what}: none"),
                ("process" | "role", value) => value.to_owned(),
                (what, value) => format!("{what}: {value}"),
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
            let reply = engine.answer(Request::CompareFutures, &|| 0.0);
            let notice = reply.notice.unwrap();
            assert!(notice.detail.contains(compared), "{}", notice.detail);
            let row = notice.table.iter().find(|row| row[0] == "n2").unwrap();
            assert!(row[1].starts_with("crashed") && row[2].starts_with("running"));
        }
    }
}
