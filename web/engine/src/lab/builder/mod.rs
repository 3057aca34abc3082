//! The cluster builder: turns the entries of the settings form into a scenario.
//!
//! The form has no state of its own. It is a function of the current scenario and the user's entries, so an automatic
//! adjustment disappears together with the entry that caused it. An entry is never adjusted: two entries that
//! contradict each other are an error.

mod draft;
mod settings;
#[cfg(test)]
mod tests;
mod unit;

use quorate_base::Micros;
use quorate_sim::exercise::Exercise;
use quorate_sim::exercise::settings::Range;
use quorate_sim::{Scenario, ScenarioError};

use crate::lab::protocol::builder::{Field, Form};
use crate::shared::{BUILT_CLUSTER, format};
use draft::Draft;
use settings::{
    BASE_LOAD, CLIENT_TIMEOUT, ELECTION_TIMEOUT, HEARTBEAT, LOAD_PATTERN, MAX_LATENCY, MAX_NODES,
    MIN_LATENCY, MIN_NODES, PEAK_LOAD, POLICY, Setting, VOTERS, find,
};
use unit::MS;

pub(crate) use settings::POLICIES;

/// Pairs of settings of which the first may not exceed the second.
const ORDERED: [(&str, &str); 5] = [
    (VOTERS, MIN_NODES),
    (VOTERS, MAX_NODES),
    (MIN_NODES, MAX_NODES),
    (MIN_LATENCY, MAX_LATENCY),
    (BASE_LOAD, PEAK_LOAD),
];

/// The default ratio of the election timeout to the heartbeat interval.
const HEARTBEATS_PER_TIMEOUT: u64 = 6;

/// A timeout that the form chooses is a multiple of this.
const TIMEOUT_STEP: Micros = Micros::from_millis(50);

/// The filled-in form, and the scenario that it describes.
#[derive(Debug)]
pub(crate) struct Built {
    pub form: Form,
    /// `None` if the form has an error.
    pub scenario: Option<Scenario>,
}

/// Applies the user's entries to a scenario, and adjusts the settings that depend on them.
///
/// Within an exercise, the form shows and adjusts only the settings that it allows, and takes their ranges from it.
pub(crate) fn build_within(
    exercise: Option<&Exercise>,
    base: &Scenario,
    entries: &[(&str, String)],
) -> Built {
    let mut editor = Editor {
        exercise,
        draft: Draft::of(base),
        entered: Vec::new(),
        adjusted: Vec::new(),
        errors: Vec::new(),
        notes: Vec::new(),
    };
    editor.enter(entries);
    editor.follow_voters(base);
    for (low, high) in ORDERED {
        editor.keep_ordered(low, high);
    }
    editor.leave_room_to_scale();
    editor.fit_heartbeat();
    editor.fit_timeouts(base);
    let result = editor.finish(base);
    let form = Form {
        fields: editor.fields(),
        notes: editor.notes,
        error: result.as_ref().err().cloned(),
        ..Form::default()
    };
    Built {
        form,
        scenario: result.ok(),
    }
}

/// A draft, with the labels of the settings that the user entered, that were adjusted, or that have an error.
struct Editor<'a> {
    exercise: Option<&'a Exercise>,
    draft: Draft,
    entered: Vec<&'static str>,
    adjusted: Vec<&'static str>,
    errors: Vec<(&'static str, String)>,
    notes: Vec<String>,
}

impl Editor<'_> {
    /// Parses the user's entries into the draft, skipping settings that do not apply.
    fn enter(&mut self, entries: &[(&str, String)]) {
        for (_, setting) in settings::all() {
            let entry = entries.iter().find(|(label, _)| *label == setting.label);
            let Some((_, text)) = entry.filter(|_| setting.applies(&self.draft)) else {
                continue;
            };
            self.entered.push(setting.label);
            match setting.parse(&self.draft, text, self.range(setting)) {
                Ok(value) => (setting.set)(&mut self.draft, value),
                Err(error) => self.errors.push((setting.label, error)),
            }
        }
    }

    fn is_allowed(&self, setting: &Setting) -> bool {
        let allows = |exercise: &Exercise| setting.path().is_some_and(|path| exercise.allows(path));
        self.exercise.is_none_or(allows)
    }

    fn range(&self, setting: &Setting) -> Option<Range> {
        self.exercise?.range(setting.path()?)
    }

    fn value(&self, label: &str) -> u64 {
        (find(label).get)(&self.draft)
    }

    fn is_entered(&self, label: &str) -> bool {
        self.entered.contains(&label)
    }

    fn has_error(&self, label: &str) -> bool {
        self.errors.iter().any(|(invalid, _)| *invalid == label)
    }

    /// Changes a setting and notes why. Returns false, and changes nothing, if the user has entered it or the exercise
    /// rules the value out.
    fn adjust(&mut self, label: &'static str, value: u64, reason: &str) -> bool {
        let (setting, old) = (find(label), self.value(label));
        let is_in_range = self.range(setting).is_none_or(|it| it.contains(value));
        if self.is_entered(label) || !self.is_allowed(setting) || !is_in_range {
            return false;
        }
        let verb = if value > old { "raised" } else { "lowered" };
        let (old, new) = (setting.unit.number(old), setting.unit.quantity(value));
        let note = format!("{label} {verb} from {old} to {new} {reason}.");
        self.notes.push(note);
        self.adjusted.push(label);
        (setting.set)(&mut self.draft, value);
        true
    }

    /// Reports that `label` contradicts the entry for `other`.
    fn reject(&mut self, label: &'static str, relation: &str, other: &str) {
        let limit = find(other).unit.quantity(self.value(other));
        let error = format!("{label} must be {relation} {other} ({limit}).");
        self.errors.push((label, error));
    }

    /// Ensures that `low` does not exceed `high`, by adjusting one that the user did not enter. If the user entered
    /// both, this reports an error.
    fn keep_ordered(&mut self, low: &'static str, high: &'static str) {
        let (low_value, high_value) = (self.value(low), self.value(high));
        let is_skipped = |label| self.has_error(label) || !find(label).applies(&self.draft);
        if low_value <= high_value || is_skipped(low) || is_skipped(high) {
            return;
        }
        if !self.adjust(high, low_value, &format!("to match {low}"))
            && !self.adjust(low, high_value, &format!("to match {high}"))
        {
            self.reject(high, "at least", low);
        }
    }

    /// If the user chose fewer voters, lowers the limits of the fleet that were only the earlier number of voters.
    fn follow_voters(&mut self, base: &Scenario) {
        let (voters, earlier) = (self.value(VOTERS), u64::from(base.voters));
        if voters >= earlier {
            return;
        }
        // The maximum follows only together with the minimum, below which it must not fall.
        for label in [MIN_NODES, MAX_NODES] {
            if self.value(label) != earlier
                || !self.adjust(label, voters, &format!("to match {VOTERS}"))
            {
                return;
            }
        }
    }

    /// Doubles the maximum of a fixed-size fleet if the user chose a policy or a varying load, which would otherwise
    /// have no effect.
    fn leave_room_to_scale(&mut self) {
        let wants_scaling =
            self.is_entered(POLICY) || (self.is_entered(LOAD_PATTERN) && self.draft.has_peak());
        let size = self.value(MIN_NODES);
        // The form allows at most 100 nodes.
        if wants_scaling && size == self.value(MAX_NODES) && size <= 50 {
            self.adjust(MAX_NODES, 2 * size, "so that the fleet can grow");
        }
    }

    /// Keeps the heartbeat interval below the election timeout.
    fn fit_heartbeat(&mut self) {
        let (heartbeat, timeout) = (self.value(HEARTBEAT), self.value(ELECTION_TIMEOUT));
        if heartbeat < timeout || self.has_error(HEARTBEAT) || self.has_error(ELECTION_TIMEOUT) {
            return;
        }
        let reason = "so that heartbeats arrive in time";
        if !self.adjust(ELECTION_TIMEOUT, heartbeat * HEARTBEATS_PER_TIMEOUT, reason)
            && !self.adjust(HEARTBEAT, timeout / HEARTBEATS_PER_TIMEOUT, reason)
        {
            self.reject(HEARTBEAT, "less than", ELECTION_TIMEOUT);
        }
    }

    /// If the latency has grown, raises the timeouts to allow two round trips with their disk writes. The user may
    /// enter a shorter election timeout, and gets a warning if it is below one round trip.
    fn fit_timeouts(&mut self, base: &Scenario) {
        let Scenario { network, disk, .. } = &self.draft.scenario;
        let is_slower = network.latency_max > base.network.latency_max;
        let round_trip = 2 * (network.latency_max + disk.sync_max).0;
        let enough = (2 * round_trip + self.value(HEARTBEAT)).next_multiple_of(TIMEOUT_STEP.0);
        for label in [ELECTION_TIMEOUT, CLIENT_TIMEOUT] {
            if is_slower && self.value(label) < enough {
                self.adjust(label, enough, "to allow for the latency");
            }
        }
        if self.value(ELECTION_TIMEOUT) < round_trip {
            self.notes.push(format!(
                "Elections may fail: a round trip takes up to {}, longer than the election timeout.",
                MS.quantity(round_trip)
            ));
        }
    }

    /// Returns the edited scenario without the actions that no longer fit it, or the first error.
    fn finish(&mut self, base: &Scenario) -> Result<Scenario, String> {
        if let Some((_, error)) = self.errors.first() {
            return Err(error.clone());
        }
        let Some(mut scenario) = self.draft.finish() else {
            let error = format!("{MIN_NODES} costs more than the policy's cost limit allows.");
            self.errors.push((MIN_NODES, error.clone()));
            return Err(error);
        };
        if let Some(exercise) = self.exercise {
            exercise.scale_timers(&mut scenario);
        }
        let mut actions = std::mem::take(&mut scenario.actions);
        let unfit = actions.extract_if(.., |timed| scenario.check_action(&timed.action).is_err());
        // A chapter's timers are not shown anywhere, and also go when the election timeout changes.
        let removed = unfit.filter(|timed| !timed.action.sets_timer()).count();
        if removed > 0 {
            let dropped = format::count(removed, "action", "actions");
            let note = format!(
                "Removed {dropped} from the script for nodes or voters that no longer exist."
            );
            self.notes.push(note);
        }
        scenario.actions = actions;
        if scenario != *base && self.exercise.is_none() {
            scenario.name = BUILT_CLUSTER.into();
        }
        match scenario.check() {
            Ok(()) => Ok(scenario),
            Err(ScenarioError::Setting { what, .. }) => Err(format!("A setting {what}.")),
            Err(error) => Err(format::sentence(&error.to_string())),
        }
    }

    fn fields(&self) -> Vec<Field> {
        let field = |(group, setting): (&'static str, &Setting)| {
            let error = self
                .errors
                .iter()
                .find(|(label, _)| *label == setting.label);
            Field {
                group,
                label: setting.label,
                unit: setting.unit.name,
                choices: setting.choices(&self.draft),
                text: setting.text(&self.draft),
                is_hidden: !setting.applies(&self.draft) || !self.is_allowed(setting),
                is_adjusted: self.adjusted.contains(&setting.label),
                error: error.map(|(_, message)| message.clone()),
            }
        };
        settings::all().map(field).collect()
    }
}
