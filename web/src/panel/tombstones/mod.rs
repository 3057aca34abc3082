//! The subject Tombstones: a card with the life of one, and a panel with their cost and the pruning settings.

mod card;
mod settings;

use leptos::prelude::*;

use crate::costs::Charts;
use crate::state::LabState;
use crate::tombstone;
use crate::turns::soon;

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
