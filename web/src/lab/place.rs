//! Where the reader is: the subject, the open panel, and the address that leads back there.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::shared::moment::Moment;
use crate::shared::preferences;
use crate::shared::url::{self, Entry};
use crate::subject::Subject;
use crate::tab::Tab;

impl LabState {
    /// Opens a panel, and turns to its subject if it has one.
    pub fn show_tab(self, tab: Tab) {
        self.tab.set(Some(tab));
        self.is_advanced.set(true);
        if let Some(subject) = Subject::of(tab) {
            self.set_subject(subject);
        }
    }

    /// Opens the panel that the user chose, and puts it in the address so that a reload keeps it.
    pub fn choose_tab(self, tab: Tab) {
        self.show_tab(tab);
        self.write_url(Entry::Same);
    }

    /// Turns to a subject, and keeps the run.
    pub fn set_subject(self, subject: Subject) {
        if subject != self.subject.get_untracked() {
            self.subject.set(subject);
            self.ask(&Request::SetSubject(subject));
        }
    }

    /// The time of the scaling decision that the page explains.
    pub fn shown_decision(self) -> Option<Micros> {
        Some(self.notes.read().decision.as_ref()?.mark.at)
    }

    /// The same, if the visitor chose it instead of the latest.
    pub fn chosen_decision(self) -> Option<Micros> {
        let notes = self.notes.read();
        Some(notes.decision.as_ref().filter(|it| it.is_chosen)?.mark.at)
    }

    /// Puts the run and the moment into the address bar.
    pub fn write_url(self, entry: Entry) {
        if let Some(fragment) = self.fragment() {
            url::write(&fragment, entry);
            if self.run.read_untracked().is_kept && self.seeking.get_untracked().is_none() {
                preferences::keep_run(self.subject.get_untracked(), &fragment);
            }
        }
    }

    /// The part of a link after `#` that leads to this moment. There is none until the engine has encoded the run.
    pub fn fragment(self) -> Option<String> {
        let (at, run) = (self.frame.read_untracked().now, self.run.read_untracked());
        let moment = Moment {
            decision: untrack(|| self.chosen_decision()),
            at: (at > Micros::ZERO).then_some(at),
            speed: Some(self.speed.get_untracked()),
            // A shared link should open with the card in view.
            tab: self.tab.get_untracked().filter(|tab| *tab != Tab::Scenario),
            subject: Some(self.subject.get_untracked()),
            selection: self.selection.get_untracked(),
            caption: self.caption.get_untracked(),
            guess: self.guess.get_untracked(),
            rule: run.broken.clone(),
            load: run.linked_load.clone(),
        };
        (!run.address.is_empty()).then(|| format!("{}{}", run.address, moment.write()))
    }
}
