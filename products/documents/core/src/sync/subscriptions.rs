//! Which events a document reports.

use super::{Event, Origin, SyncedDoc};
use crate::doc::{Interest, Place, Scopes};

/// Reports the step that has just ended. Only a program that subscribes contains its code.
type Reporter = fn(&mut SyncedDoc, Origin);

#[derive(Debug, Default)]
pub(super) struct Subscriptions {
    pub(super) updates: bool,
    changes: Option<Reporter>,
    text: Option<Reporter>,
    formatting: bool,
    /// Set by the first call of `listen`.
    scopes: Option<Scopes>,
}

impl SyncedDoc {
    /// Selects whether the document notifies you of encoded updates ([`Event::Update`]) and of changed values
    /// ([`Event::Changes`]). By default neither is.
    pub fn subscribe(&mut self, updates: bool, changes: bool) {
        self.reports.updates = updates;
        self.reports.changes = changes.then_some(Self::report_changes);
        self.watch();
    }

    /// Selects whether the document notifies you of edits to its texts ([`Event::Text`]), which is all that a text
    /// editor needs. By default it is not.
    pub fn subscribe_text(&mut self, is_reported: bool) {
        self.reports.text = is_reported.then_some(Self::report_text);
        self.watch();
    }

    /// Selects whether those notifications include attributes ([`Event::FormattedText`]). By default they do not.
    pub fn subscribe_formatting(&mut self, is_reported: bool) {
        self.reports.formatting = is_reported;
    }

    /// For the npm binding, in place of `subscribe`.
    #[doc(hidden)]
    pub fn subscribe_updates(&mut self, is_reported: bool) {
        self.reports.updates = is_reported;
    }

    /// For the npm binding: adds listeners to a container or the document, or removes them if `count` is negative.
    ///
    /// From then on, only what listeners want is reported, and patches have abbreviated paths.
    #[doc(hidden)]
    pub fn listen(&mut self, place: Option<&Place>, interest: Interest, count: i32) {
        let scopes = self.reports.scopes.get_or_insert_default();
        scopes.listen(place, interest, count);
        let (changes, text) = (scopes.has(Interest::Patches), scopes.has(Interest::Text));
        // Stopping to watch in between would lose the notes of an open step.
        self.reports.changes = changes.then_some(Self::report_changes);
        self.subscribe_text(text);
    }

    /// For the npm binding's listeners that were added during a step: reports the edits since an earlier call, which
    /// returned `start`. The whole step is still reported when it ends.
    #[doc(hidden)]
    pub fn report_since(&mut self, start: usize, origin: Origin) -> usize {
        self.doc.skip_notes(start);
        self.report(origin);
        self.doc.skip_notes(0)
    }

    pub(super) fn watch(&mut self) {
        let has_listeners = self.reports.changes.or(self.reports.text).is_some();
        self.doc.watch(has_listeners || !self.histories.is_empty());
    }

    pub(super) fn report_step(&mut self, origin: Origin) {
        self.report(origin);
        self.doc.discard_changes();
    }

    fn report(&mut self, origin: Origin) {
        if let Some(report) = self.reports.text {
            report(self, origin);
        }
        if let Some(report) = self.reports.changes {
            report(self, origin);
        }
    }

    fn report_text(&mut self, origin: Origin) {
        let scopes = self.reports.scopes.as_ref().unwrap_or(Scopes::ALL);
        self.doc.visit_text_edits(scopes, &mut |place, edits| {
            if self.reports.formatting && !edits.formatted.is_empty() {
                let ops = edits.formatted;
                self.events
                    .push_back(Event::FormattedText { place, ops, origin });
            } else if !edits.plain.is_empty() {
                let ops = edits.plain;
                self.events.push_back(Event::Text { place, ops, origin });
            }
        });
    }

    fn report_changes(&mut self, origin: Origin) {
        let patches = self.doc.patches_for(self.reports.scopes.as_ref());
        if !patches.is_empty() {
            self.events.push_back(Event::Changes { patches, origin });
        }
    }
}
