//! The engine of `measure.html`: it holds a comparison, hands out its seeds, and describes the results.
//!
//! Every figure comes from [`quorate_sim::measure`], so the page and the command line agree.
//!
//! - `comparison` is the one value that determines the page, and `link` is its form in an address.
//! - `plan` derives the scenarios from it, `menus` the drop-downs, and `edits` changes it.
//! - `schedule` keeps the results and the jobs, and [`runner`] carries out a job.
//! - `view`, `axis` and `text` describe the results, and [`swarm`] places their dots.

mod axis;
mod comparison;
mod edits;
mod link;
mod menus;
mod plan;
pub mod protocol;
pub mod runner;
mod schedule;
pub mod swarm;
#[cfg(test)]
mod tests;
mod text;
mod view;

use quorate_sim::measure::{self, Subject};

use comparison::{Comparison, Selection};
use plan::Plan;
use protocol::{Download, Edit, Export, Pick, Reply, Request, View};
use schedule::Schedule;

/// The file that the copied command reads, if the cluster is the visitor's own.
const CLUSTER_FILE: &str = "cluster.json";

/// The state of one open page.
#[derive(Debug)]
pub struct Session {
    plan: Plan,
    schedule: Schedule,
    /// The scenario of the laboratory's last run, as a fragment.
    last_run: Option<String>,
    /// It stays in the address until the visitor changes something, so that a reload shows the same.
    refused_link: Option<RefusedLink>,
    problem: Option<String>,
    is_stopped: bool,
}

#[derive(Debug)]
struct RefusedLink {
    fragment: String,
    message: String,
}

impl Default for Session {
    fn default() -> Self {
        Self {
            plan: Plan::first(Subject::Elections),
            schedule: Schedule::default(),
            last_run: None,
            refused_link: None,
            problem: None,
            is_stopped: false,
        }
    }
}

impl Session {
    /// Carries out a request, and returns what the page then shows.
    pub fn answer(&mut self, request: Request) -> Reply {
        let mut reply = Reply::default();
        match request {
            Request::Open {
                link,
                runners,
                last_run,
            } => {
                self.schedule.use_runners(runners);
                self.last_run = last_run;
                self.open(link);
            }
            Request::Edit(edit) => reply.is_new_entry = self.edit(edit),
            Request::Select { row, pick } => self.select(row, pick),
            Request::ToggleTable => {
                self.refused_link = None;
                self.plan.comparison.is_table ^= true;
            }
            Request::ToggleStopped => self.is_stopped ^= true,
            Request::Export(form) => reply.file = self.export(form),
            Request::Finished(batch) => {
                if let Err(reason) = self.schedule.record(batch) {
                    self.problem = Some(format!("This cluster cannot run: {reason}."));
                    self.is_stopped = true;
                }
            }
        }
        reply.assignments = self.schedule.assign(&self.plan, self.is_stopped);
        reply.view = self.view();
        reply
    }

    fn open(&mut self, fragment: String) {
        (self.problem, self.refused_link, self.is_stopped) = (None, None, false);
        match link::read(&fragment).and_then(Plan::new) {
            Ok(plan) => self.plan = plan,
            Err(reason) => {
                self.plan = Plan::first(link::subject(&fragment).unwrap_or(Subject::Elections));
                let message = format!(
                    "This link cannot be opened: {reason}. The page shows a different comparison instead. \
                     Ask the sender for the whole link."
                );
                self.refused_link = Some(RefusedLink { fragment, message });
            }
        }
    }

    /// Returns whether the edit was accepted.
    fn edit(&mut self, edit: Edit) -> bool {
        match edits::apply(&self.plan, edit, self.last_run.as_deref()) {
            Ok(edited) => {
                (self.plan, self.problem) = (edited.plan, edited.warning);
                (self.refused_link, self.is_stopped) = (None, false);
                true
            }
            Err(message) => {
                self.problem = Some(message);
                false
            }
        }
    }

    fn select(&mut self, row: usize, pick: Pick) {
        let view = self.view();
        let Some(dots) = view.rows.get(row).map(|row| &row.dots) else {
            return;
        };
        let rank_of = |seed| dots.iter().position(|dot| dot.seed == seed);
        let rank = match pick {
            Pick::Seed(seed) => rank_of(seed),
            Pick::Step(places) => {
                let selected = view.selected.filter(|selected| selected.row == row);
                let from = selected.and_then(|selected| rank_of(selected.seed));
                let to = from
                    .unwrap_or(dots.len() / 2)
                    .saturating_add_signed(places as isize);
                Some(to.min(dots.len().saturating_sub(1)))
            }
        };
        if let Some(dot) = rank.and_then(|rank| dots.get(rank)) {
            self.refused_link = None;
            self.plan.comparison.selection = Some(Selection {
                row,
                seed: dot.seed,
            });
        }
    }

    fn export(&self, form: Export) -> Option<Download> {
        let Comparison { subject, own, .. } = &self.plan.comparison;
        Some(match form {
            Export::Csv => Download {
                name: format!("{}.csv", subject.slug()),
                text: measure::csv(&self.schedule.rows(&self.plan)),
            },
            Export::Cluster => Download {
                name: CLUSTER_FILE.into(),
                text: own.as_ref()?.scenario.to_json(),
            },
        })
    }

    fn command(&self) -> String {
        let comparison = &self.plan.comparison;
        let file = comparison.own.as_ref().map(|_| CLUSTER_FILE);
        let (fixed, compared) = (comparison.fixed(), comparison.compared());
        measure::command(comparison.subject, file, &fixed, &compared, comparison.runs)
    }

    fn view(&self) -> View {
        let refused = self.refused_link.as_ref();
        View {
            link: refused.map_or_else(
                || link::write(&self.plan.comparison),
                |link| link.fragment.clone(),
            ),
            command: self.command(),
            link_problem: refused.map(|link| link.message.clone()),
            problem: self.problem.clone(),
            is_stopped: self.is_stopped,
            ..view::describe(&self.plan, &self.schedule.rows(&self.plan))
        }
    }
}
