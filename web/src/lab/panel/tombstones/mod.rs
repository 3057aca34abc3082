//! The subject Tombstones: a card with the life of one, and a panel with their cost and the pruning settings.

mod card;
mod settings;

use leptos::prelude::*;

use crate::lab::costs::Charts;
use crate::lab::state::LabState;
use crate::lab::turns::soon;
use crate::tombstone;

pub(super) use card::TombstoneCard;
use settings::SettingsForm;

/// The panel.
#[component]
pub(super) fn TombstonesPanel() -> impl IntoView {
    let rule = expect_context::<LabState>().view(|snapshot| tombstone::rule(&snapshot.sets));
    view! {
        {soon(Charts)}
        {soon(SettingsForm)}
        <p class="sub">{rule}</p>
    }
}
