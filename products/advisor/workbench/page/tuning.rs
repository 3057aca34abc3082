//! Starts, cancels and ends the tuning, and derives the headline from its phase.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_advisor::study::Basis;

use super::state::{State, send};
use crate::protocol::{Opening, Request, Tuned};

/// Tuning starts when the scores have been current for this long.
const SETTLE_MS: u32 = 400;

/// A longer recording is tuned only on request. That takes many minutes, and each replay delays the charts.
const MAX_AUTOMATIC_ROWS: usize = 200_000;

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Phase {
    /// The settings have changed, and tuning will start by itself.
    #[default]
    Waiting,
    /// With the progress from 0 to 1.
    Running(f64),
    /// The capacity of a replica is assumed, so the user has to enter it or accept the guess.
    Asking,
    Stopped,
    Done,
}

impl Phase {
    pub const fn is_pending(self) -> bool {
        matches!(self, Self::Waiting | Self::Running(_))
    }
}

pub fn start_when_settled(state: State) {
    let accepts_guess = state.setting(|settings| settings.accepts_guess);
    // A link can change this answer and nothing else. Advice must then appear or disappear with it.
    Effect::new(move |accepted: Option<bool>| {
        let is_asking = state.phase.get_untracked() == Phase::Asking;
        let accepts = accepts_guess.get();
        if accepts && is_asking || !accepts && accepted == Some(true) {
            state.repeat_job();
        }
        accepts
    });
    // Dropping the previous timer cancels it.
    Effect::new(move |_: Option<Option<Timeout>>| {
        let has_scores = state.scores.read().is_some() && state.error.read().is_none();
        let is_due = state.phase.get() == Phase::Waiting && has_scores && !state.is_busy.get();
        let rows = state.reading.read().as_ref().map_or(0, |it| it.rows);
        let is_guess = state
            .scores
            .read()
            .as_ref()
            .is_some_and(|it| it.capacity.basis == Basis::Assumed);
        let next = if is_guess && !accepts_guess.get() {
            |state| end(state, Phase::Asking, Tuned::default())
        } else if rows > MAX_AUTOMATIC_ROWS {
            stop
        } else {
            start
        };
        is_due.then(|| Timeout::new(SETTLE_MS, move || next(state)))
    });
}

pub fn start(state: State) {
    if state.phase.get_untracked() == Phase::Asking {
        state.edit(|settings| settings.accepts_guess = true);
    }
    // The worker would tune the policies of an earlier job.
    if state.is_busy.get_untracked() {
        return state.phase.set(Phase::Waiting);
    }
    state.last_tuning.update_value(|id| *id += 1);
    state.phase.set(Phase::Running(0.0));
    send(&Request::Tune(state.last_tuning.get_value()));
}

pub fn stop(state: State) {
    send(&Request::StopTuning);
    end(state, Phase::Stopped, Tuned::default());
}

pub fn advance(state: State, id: u32, share: f64) {
    if is_running(state, id) {
        state.phase.set(Phase::Running(share));
    }
}

pub fn finish(state: State, id: u32, tuned: Tuned) {
    if is_running(state, id) {
        end(state, Phase::Done, tuned);
    }
}

/// Saves the report as soon as the page has a headline for it.
pub fn save_report(state: State) {
    let has_scores = state
        .scores
        .read_untracked()
        .as_ref()
        .is_some_and(|it| !it.policies.is_empty());
    if !has_scores || state.error.read_untracked().is_some() {
        state.toast.set("There are no scores to report yet.".into());
    } else if state.phase.get_untracked().is_pending() {
        state.wants_report.set_value(true);
        state
            .toast
            .set("The report will be saved when the tuning ends.".into());
    } else {
        send(&Request::Report {
            headline: untrack(|| headline(state)),
            price: state.settings.read_untracked().price,
        });
    }
}

/// The sentences at the top of the page. They make no claim about a policy before it is tuned.
pub fn headline(state: State) -> Vec<String> {
    let (settings, scores) = (state.settings.read(), state.scores.read());
    match &*state.opening.read() {
        Opening::LacksFiles(names) if names.is_empty() => {
            return vec![
                format!("Drop a recording of the load of {}.", settings.own),
                "The advice needs its CPU usage or its requests over time, for example as a CSV file.".into(),
            ];
        }
        Opening::LacksFiles(names) => {
            return vec![
                format!("Drop {} to see the result.", names.join(" and ")),
                "A link names files, but does not contain them.".into(),
            ];
        }
        Opening::Asks(_) => return vec!["Choose above how to read your recording.".into()],
        Opening::Pending | Opening::Read(_) => {}
    }
    if let Some(error) = state.error.get() {
        return error.sentences;
    }
    let Some(scores) = scores.as_ref().filter(|_| !state.is_busy.get()) else {
        return vec!["Replaying…".into()];
    };
    let unscored = scores
        .unscored
        .iter()
        .filter(|(name, _)| *name == settings.own);
    let mut sentences: Vec<_> = unscored.map(|(_, text)| text.clone()).collect();
    match state.phase.get() {
        Phase::Done => {
            // The recommendation stands alone, above its effect.
            let headline = state.tuned.read().headline.clone().unwrap_or_default();
            sentences.extend(
                headline
                    .split_inclusive(". ")
                    .map(|it| it.trim_end().to_owned()),
            );
        }
        Phase::Asking if sentences.is_empty() => sentences.extend([
            "How much load can one replica serve?".into(),
            "Your files do not say, and the advice depends on it. Enter it below.".into(),
        ]),
        Phase::Stopped => {
            sentences.push("The policies have not been tuned, so there is no advice.".into());
        }
        _ if sentences.is_empty() => {
            sentences.push(format!("Looking for better settings for {}…", settings.own));
        }
        _ => {}
    }
    sentences
}

fn is_running(state: State, id: u32) -> bool {
    id == state.last_tuning.get_value() && matches!(state.phase.get_untracked(), Phase::Running(_))
}

fn end(state: State, phase: Phase, tuned: Tuned) {
    state.tuned.set(tuned);
    state.phase.set(phase);
    if state.wants_report.get_value() {
        state.wants_report.set_value(false);
        save_report(state);
    }
}
