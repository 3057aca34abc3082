//! Tells the scenarios that the page offers from those with settings of the visitor's own.

use quorate_sim::{Scenario, presets};

use super::{chapters, sizes};
use crate::shared::subject::Subject;

/// Whether no chapter, preset or standard size would bring back the scenario's settings.
pub(crate) fn has_own_settings(scenario: &Scenario) -> bool {
    let settings = |scenario: Scenario| Scenario {
        name: String::new(),
        actions: Vec::new(),
        ..scenario.with_jitter_drawn()
    };
    let chapter = chapters::chapter_of(scenario).map(|chapter| (chapter.script)());
    let presets = presets::all().into_iter().map(|preset| preset.scenario);
    let (_, nodes) = scenario.fleet_bounds();
    let sizes = Subject::ALL.map(|subject| sizes::cluster(subject, nodes));
    let named = presets
        .chain(sizes)
        .filter(|stock| stock.name == scenario.name);
    let own = settings(scenario.clone());
    !named.chain(chapter).any(|stock| settings(stock) == own)
}
