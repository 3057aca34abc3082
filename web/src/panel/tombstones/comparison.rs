//! Explains how the classic OR-Set on the stage differs from ours, and offers a run in which that shows.

use leptos::prelude::*;

use super::{experiment_button, of_report};
use crate::format;
use crate::protocol::tombstones::Experiment;
use crate::state::LabState;

#[component]
pub(super) fn Comparison() -> impl IntoView {
    let state = expect_context::<LabState>();
    let age = of_report(state, |report, _| {
        format::setting(report.settings.age_limit)
    });
    view! {
        <section class="sect">
            <header>
                <h2>"Can a removed element come back?"</h2>
                {experiment_button(state, "Run a long partition", Experiment::LongPartition)}
            </header>
            <p class="sub">
                "The classic set prunes by age alone, after "{age}", and then takes a returning node's old add for a "
                "new one. In Quorate, each node's version vector records the adds it has seen."
            </p>
        </section>
    }
}
