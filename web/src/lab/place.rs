//! Navigation within the laboratory: changes the subject and the open panel, and writes them to the URL.

use leptos::prelude::*;
use quorate_base::Micros;

use crate::lab::state::LabState;
use crate::protocol::Request;
use crate::protocol::link::Bookmark;
use crate::shared::address::{self, Entry};
use crate::shared::moment::Moment;
use crate::shared::preferences;
use crate::subject::Subject;
use crate::tab::Tab;

impl LabState {
    /// Opens a panel. If the panel belongs to a subject, also switches to that subject.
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

    /// Switches to a subject, and keeps the run.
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

    /// The time of that decision if the visitor chose it. `None` if the page follows the latest decision.
    pub fn chosen_decision(self) -> Option<Micros> {
        let notes = self.notes.read();
        Some(
            notes
                .decision
                .as_ref()
                .filter(|decision| decision.is_chosen)?
                .mark
                .at,
        )
    }

    /// Writes the run and the moment to the URL. If the run can be resumed later, also stores them for its subject.
    pub fn write_url(self, entry: Entry) {
        // A link that is still opening, or that waits for its trace, must stay in the address for a reload.
        if let Some(fragment) = self.fragment().filter(|_| !self.is_opening_link()) {
            address::write(&fragment, entry);
            preferences::keep_scenario(&self.run.read_untracked().address);
            if self.run.read_untracked().is_kept {
                preferences::keep_run(self.subject.get_untracked(), &fragment);
            }
        }
    }

    /// Returns the URL fragment that opens this moment, or `None` until the engine has encoded the run.
    pub fn fragment(self) -> Option<String> {
        let address = self.run.read_untracked().address.clone();
        (!address.is_empty()).then(|| address + &self.moment().write())
    }

    /// Has the engine write the run and this moment as a file. Like any scenario, it only names its trace.
    pub fn save(self) {
        let moment = Moment {
            load: None,
            ..self.moment()
        };
        self.ask(&Request::Write(moment.write()));
    }

    /// Everything besides the scenario that determines what the page shows.
    fn moment(self) -> Moment {
        let (Bookmark { at, decision, view }, run) = (self.bookmark(), self.run.read_untracked());
        let subject = self.subject.get_untracked();
        Moment {
            at,
            decision,
            view,
            speed: Some(self.speed.get_untracked()),
            // Leave out the Scenario panel, so that a shared link opens with the card in view.
            tab: self.tab.get_untracked().filter(|tab| *tab != Tab::Scenario),
            subject: Some(subject),
            selection: self.selection.get_untracked(),
            caption: self.caption.get_untracked(),
            guess: self.guess.get_untracked(),
            rule: run.broken.clone(),
            load: run.linked_load.clone(),
            shows_race: subject == Subject::Scaling && self.shows_race.get_untracked(),
            shows_table: self.shows_table.get_untracked(),
        }
    }
}
