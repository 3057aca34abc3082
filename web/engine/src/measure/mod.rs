//! The engine of `measure.html`: it holds a comparison, hands out its seeds, and describes the results.
//!
//! Every figure comes from [`quorate_sim::measure`], so the page and the command line agree.
//!
//! - `comparison` is the one value that determines the page, `link` is its form in an address, and `saved` in a file.
//! - `plan` derives the scenarios from it, `menus` the drop-downs, and `edits` changes it.
//! - `description` is the form for the visitor's own cluster.
//! - `schedule` keeps the results and the jobs, and [`runner`] carries out a job.
//! - `view`, `axis` and `text` describe the results, and [`swarm`] places their dots.

mod axis;
mod comparison;
mod description;
mod edits;
mod link;
mod menus;
mod plan;
pub mod protocol;
pub mod runner;
mod saved;
mod schedule;
pub mod swarm;
#[cfg(test)]
mod tests;
mod text;
mod view;

use quorate_sim::measure::{self, Saved, Subject};

use crate::shared::format;
use comparison::Selection;
use description::Draft;
use edits::{Earlier, Edited};
use plan::Plan;
use protocol::form::Describe;
use protocol::{Download, Edit, Export, Pick, Reply, Request, View};
use schedule::Schedule;

/// The file of the visitor's own cluster. The copied command reads it, unless the cluster is described.
const CLUSTER_FILE: &str = "cluster.json";

/// The state of one open page.
#[derive(Debug)]
pub struct Session {
    plan: Plan,
    schedule: Schedule,
    earlier: Earlier,
    draft: Draft,
    /// It stays in the address until the visitor changes something, so that a reload shows the same.
    refused_link: Option<RefusedLink>,
    problem: Option<String>,
    is_stopped: bool,
    /// Whether the visitor has asked for the CSV file, and its runs are still missing.
    awaits_csv: bool,
    /// Says that the saved CSV file lacks runs. It stays until the comparison changes, or another file is saved.
    csv_note: Option<String>,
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
            earlier: Earlier::default(),
            draft: Draft::default(),
            refused_link: None,
            problem: None,
            is_stopped: false,
            awaits_csv: false,
            csv_note: None,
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
                self.earlier.last_run = last_run;
                self.open(link);
            }
            Request::Edit(edit) => {
                reply.is_edit = true;
                reply.is_new_entry = self.edit(edit);
            }
            Request::Describe(step) => reply.is_new_entry = self.describe(step),
            Request::Select { row, pick } => self.select(row, pick),
            Request::ToggleTable => {
                self.refused_link = None;
                self.plan.comparison.is_table ^= true;
            }
            Request::ToggleStopped => self.is_stopped ^= true,
            Request::Export(Export::Csv) => self.awaits_csv = true,
            Request::Export(Export::Cluster) => reply.file = self.cluster_file(),
            Request::Finished(batch) => {
                if let Err(reason) = self.schedule.record(batch) {
                    self.problem = Some(format!("This cluster cannot run: {reason}."));
                    self.is_stopped = true;
                }
            }
        }
        reply.assignments = self.schedule.assign(&self.plan, self.is_stopped);
        reply.view = self.view();
        if self.awaits_csv {
            self.deliver_csv(&mut reply);
        }
        reply
    }

    fn open(&mut self, fragment: String) {
        (self.problem, self.refused_link, self.is_stopped) = (None, None, false);
        (self.awaits_csv, self.csv_note) = (false, None);
        self.draft.is_open = false;
        self.earlier.keep(&self.plan.comparison);
        match link::read(&fragment).and_then(Plan::new) {
            Ok(plan) => self.plan = plan,
            Err(reason) => {
                let reason = reason.trim_end_matches('.');
                self.plan = Plan::first(link::subject(&fragment).unwrap_or(Subject::Elections));
                let message = format!(
                    "This link cannot be opened: {reason}. The page shows a different comparison instead. \
                     Ask the sender for the whole link."
                );
                self.refused_link = Some(RefusedLink { fragment, message });
            }
        }
        self.draft.follow(&self.plan.comparison);
    }

    /// Returns whether the edit was accepted.
    fn edit(&mut self, edit: Edit) -> bool {
        match edits::apply(&self.plan, edit, &self.earlier) {
            Ok(edited) => {
                self.accept(edited);
                true
            }
            Err(message) => {
                self.problem = Some(message);
                false
            }
        }
    }

    /// Returns whether the comparison has changed.
    fn describe(&mut self, step: Describe) -> bool {
        match step {
            Describe::Open => self.draft.open(&self.plan.comparison),
            Describe::Close => self.draft.is_open = false,
            Describe::Set { field, text } => self.draft.set(field, text),
            Describe::AddRegion => self.draft.add_region(),
            Describe::RemoveRegion(region) => self.draft.remove_region(region),
            Describe::Submit => {
                if let Some(edited) = self
                    .draft
                    .submit(|cluster| edits::describe(&self.plan, cluster))
                {
                    self.accept(edited);
                    return true;
                }
            }
        }
        false
    }

    fn accept(&mut self, edited: Edited) {
        self.earlier.keep(&self.plan.comparison);
        self.plan = edited.plan;
        self.draft.follow(&self.plan.comparison);
        self.problem = edited.warning;
        self.refused_link = None;
        self.is_stopped = false;
        (self.awaits_csv, self.csv_note) = (false, None);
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

    /// Adds the CSV file to a reply once no further run will come. A file that lacks runs says so in its name.
    fn deliver_csv(&mut self, reply: &mut Reply) {
        let is_complete = reply.view.progress.is_none();
        if !is_complete && !self.is_stopped {
            let note = "The CSV file will be saved when all runs have finished.";
            reply.view.csv_note = Some(note.into());
            return;
        }
        (self.awaits_csv, self.csv_note) = (false, None);
        let rows = self.schedule.rows(&self.plan);
        let mut name = self.plan.comparison.subject().slug().to_owned();
        if !is_complete {
            let count = rows.iter().map(|row| row.runs().len() as u64).sum();
            let count = format::thousands(count);
            self.csv_note = Some(format!(
                "The CSV file has only the {count} runs that had finished."
            ));
            name += "-incomplete";
        }
        reply.view.csv_note.clone_from(&self.csv_note);
        reply.file = Some(Download {
            name: name + ".csv",
            text: measure::csv(&rows),
        });
    }

    fn cluster_file(&mut self) -> Option<Download> {
        let comparison = &self.plan.comparison;
        match Saved::to_json(&comparison.question.source, &saved::setup(comparison)) {
            Ok(text) => Some(Download {
                name: CLUSTER_FILE.into(),
                text,
            }),
            Err(error) => {
                self.problem = Some(format!("The cluster was not saved: {error}."));
                None
            }
        }
    }

    fn command(&self) -> String {
        let comparison = &self.plan.comparison;
        let (fixed, compared) = (comparison.fixed(), comparison.compared());
        comparison
            .question
            .command(Some(CLUSTER_FILE), &fixed, &compared, comparison.runs)
    }

    fn view(&self) -> View {
        let refused = self.refused_link.as_ref();
        View {
            link: refused.map_or_else(
                || link::write(&self.plan.comparison, self.plan.own_fragment.as_deref()),
                |link| link.fragment.clone(),
            ),
            command: self.command(),
            link_problem: refused.map(|link| link.message.clone()),
            problem: self.problem.clone(),
            is_stopped: self.is_stopped,
            csv_note: self.csv_note.clone(),
            form: self.draft.form(),
            ..view::describe(&self.plan, &self.schedule.rows(&self.plan))
        }
    }
}
