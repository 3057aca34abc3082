//! The card and the panel of the Tombstones subject. The card follows one tombstone, and the panel shows their total
//! cost.

mod card;
mod settings;

use leptos::prelude::*;

use crate::lab::costs::Charts;
use crate::lab::state::LabState;
use crate::lab::turns::soon;
use crate::tombstone;

pub(super) use card::TombstoneCard;
use settings::SettingsForm;

/// Shows the cost charts, the pruning settings and the pruning rule.
#[component]
pub(super) fn TombstonesPanel() -> impl IntoView {
    let rule = expect_context::<LabState>().view(|snapshot| tombstone::rule(&snapshot.sets));
    view! {
        {soon(Charts)}
        {soon(SettingsForm)}
        <p class="sub">{rule}</p>
    }
}
