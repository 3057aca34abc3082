//! Answers the settings form of the cluster builder.

use quorate_sim::Mutant;

use super::Engine;
use super::driver::Mode;
use crate::builder::{self, Built};
use crate::protocol::builder::{Intent, Submission};
use crate::speed::Speed;

impl Engine {
    /// Applies the entries to the current scenario, and carries out the intent if they are valid.
    pub(super) fn submit_form(&mut self, submission: &Submission) {
        let Built { mut form, scenario } =
            builder::build(self.driver.lab().scenario(), &submission.entries);
        form.intent = submission.intent;
        if self.mutant != Mutant::NONE {
            let note = format!("The nodes keep the injected bug {}.", self.mutant.name());
            form.notes.push(note);
        }
        if let (Some(scenario), Intent::Run) = (scenario, submission.intent) {
            self.reopen(|_| scenario);
            self.driver.set_speed(Speed::REAL_TIME);
            self.driver.set_mode(Mode::Running);
        }
        self.unsent.form = Some(form);
    }
}
