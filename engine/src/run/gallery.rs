//! Rules that can be broken on purpose, and the search for a run in which that shows.
//!
//! A rule that is broken may do no harm for a long time, so one random run
//! after the other is tried, a few with each turn, until the invariant that the rule is there for breaks.

use quorate_sim::gallery::{Specimen, observe, specimens};
use quorate_sim::{Lab, Mutant, Scenario};

use super::Engine;
use super::driver::{COPIES, Stop};
use crate::notice::Notice;
use crate::part::{MISSING, Part, REMEDY};
use crate::protocol::Rule;
use crate::tab::Tab;

/// So many runs are tried before the search is given up.
const MOST_RUNS: u64 = 2_000;

/// What shows only in ways that a laboratory has no eyes for: at the end of a run that was made peaceful for it,
/// or by a question that no scenario can ask.
const NOT_SHOWN: [&str; 2] = ["commit_within_match", "snapshot_from_before_joining"];

const LOOKING: &str = "Looking for a run in which it shows.";

/// A search for a run.
#[derive(Debug)]
pub(super) struct Search {
    specimen: Specimen,
    seed: u64,
}

/// What came of a part of a search.
enum Found {
    /// A run, at the event at which an invariant breaks.
    Run(Box<Lab>),
    /// Nothing yet.
    Nothing,
    /// Nothing at all.
    GaveUp,
}

/// The rules of the menu.
pub(super) fn rules() -> Vec<Rule> {
    let rule = |specimen: Specimen| Rule {
        name: specimen.mutant.name(),
        bug: specimen.bug,
        precedent: specimen.precedent().map(|it| (it.system, it.account)),
    };
    let all = specimens().into_iter().map(rule);
    all.filter(|rule| !NOT_SHOWN.contains(&rule.name.as_str()))
        .collect()
}

impl Search {
    /// A search for a run in which the rule of this name is missed.
    fn begin(name: &str) -> Option<Self> {
        let mut all = specimens().into_iter();
        let specimen = all.find(|it| it.mutant.name() == name)?;
        Some(Self { specimen, seed: 0 })
    }

    /// Tries one more run. Not inlined, since `web/later.txt` names it.
    #[inline(never)]
    fn go_on(&mut self) -> Found {
        let Specimen {
            mutant,
            owner,
            scene,
            ..
        } = self.specimen;
        let seed = self.seed;
        self.seed += 1;
        if self.seed > MOST_RUNS {
            return Found::GaveUp;
        }
        let Ok(observed) = observe(&scene, seed, mutant, Some(owner)) else {
            return Found::GaveUp;
        };
        let Some(violation) = observed.violations.iter().find(|it| it.invariant == owner) else {
            return Found::Nothing;
        };
        let lab = Lab::with_mutant(scene.scenario(seed), None, COPIES, mutant);
        let Ok(mut lab) = lab else {
            return Found::GaveUp;
        };
        lab.advance(violation.at, u64::MAX);
        if lab.world().is_violated() {
            Found::Run(Box::new(lab))
        } else {
            Found::Nothing
        }
    }
}

impl Engine {
    /// Has the nodes of some run break a rule, and looks for one in which that shows. Without a name they keep all
    /// rules again.
    pub(super) fn break_rule(&mut self, name: &str) {
        self.search = Search::begin(name);
        self.searched = self.search.as_ref().map(|_| 0);
        if self.search.is_none() {
            self.mutant = Mutant::NONE;
            self.reopen(Scenario::clone);
        } else {
            Part::Extras.fetch();
        }
    }

    /// Tries one more run, and opens it if it is one to show.
    pub(super) fn go_on_searching(&mut self) {
        if Part::Extras.is_coming() {
            return self.notify(Notice::busy(LOOKING, "The search is being loaded."));
        }
        self.searched = None;
        let Some(mut search) = self.search.take() else {
            return;
        };
        if !Part::Extras.is_here() {
            return self.notify(Notice::error(MISSING, REMEDY));
        }
        match search.go_on() {
            Found::Nothing => {
                self.notify(Notice::busy(
                    LOOKING,
                    format!("Tried so far: {}.", search.seed),
                ));
                self.searched = u32::try_from(search.seed * 1_000 / MOST_RUNS).ok();
                self.search = Some(search);
            }
            Found::Run(lab) => {
                self.mutant = search.specimen.mutant;
                self.show(*lab);
                self.report(Some(Stop::Violated));
                self.news.tab = Some(Tab::Invariants);
            }
            Found::GaveUp => {
                let detail = "It does harm only now and then.";
                self.notify(Notice::info("No run was found in which it shows.", detail));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Focus, MarkKind};

    use super::*;
    use crate::story;

    #[test]
    fn every_rule_is_missed_in_some_run_whose_story_has_three_to_six_steps() {
        assert!(rules().len() > 30);
        for Rule { name, .. } in rules() {
            let mut search = Search::begin(&name).expect("it has this name");
            let lab = loop {
                match search.go_on() {
                    Found::Run(lab) => break lab,
                    Found::Nothing if search.seed < 60 => {}
                    Found::Nothing | Found::GaveUp => panic!("{name} is to be left out"),
                }
            };
            let mut marks = lab.history().marks().iter();
            let violation = marks.find(|mark| mark.kind == MarkKind::Violation).unwrap();
            let invariants = lab.snapshot(&Focus::default()).invariants;
            let steps = story::of(lab.history(), violation, &invariants);
            let told = format!("{steps:?}");
            match name.as_str() {
                "stamps_are_hybrid" => assert!(told.contains("n1: write the note"), "{told}"),
                "bounds_hold" => assert!(told.contains("3 → 2 nodes"), "{told}"),
                _ => {}
            }
            assert!((3..=6).contains(&steps.len()), "{name}: {told}");
            assert!(steps.is_sorted_by_key(|(at, _)| *at), "{name}: {told}");
        }
    }
}
