//! Implements the page's list of bugs. Each card of the list opens a run in which every node has an injected bug, and
//! plays it up to the harm: the first effect that a user would notice.
//!
//! - `cards`: each bug with its title, its run and the harm to expect. `scripts` has the runs written by hand.
//! - `harm`: finds the harm in the state of a run.
//! - `cause`: finds the step at which the broken rule acted. `explanations` has the text for each bug.
//! - `trial`: keeps the same run without the bug beside the visible one. `table` compares the two.

mod cards;
mod cause;
mod explanations;
mod harm;
mod scripts;
mod table;
mod trial;

use quorate_sim::{Mutant, Scenario};

use cards::Card;

pub(super) use cards::bugs;
pub(super) use trial::Trial;

/// The scenario and the bug of the card with this name.
pub(super) fn run_of(name: &str) -> Option<(Scenario, Mutant)> {
    let card = Card::of_bug(name)?;
    Some((card.scenario(card.seed()), card.mutant()))
}

#[cfg(test)]
mod tests {
    use quorate_base::{Micros, NodeId};
    use quorate_sim::Action;

    use crate::lab::Engine;
    use crate::lab::protocol::bugs::Comparison;
    use crate::lab::protocol::{Cadence, Link, Reply, Request, RunSource};
    use crate::shared::speed::Speed;

    const CASSANDRA: &str = "forgetting_raises_floor";

    /// Sends a request, and lets the run go on until it pauses.
    fn settle(engine: &mut Engine, request: Request) -> Comparison {
        let mut reply: Reply = engine.answer(request, &|| 0.0);
        let mut wall_ms = 0.0;
        while reply.running || reply.seeking.is_some() {
            wall_ms += 1_000.0;
            let cadence = Cadence::Background;
            reply = engine.answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
        }
        engine.picture().comparison.expect("the run of a card")
    }

    fn differences(comparison: &Comparison) -> Vec<[&str; 3]> {
        let rows = comparison.rows.iter().filter(|row| row.with != row.without);
        rows.map(|row| [&*row.label, &*row.with, &*row.without])
            .collect()
    }

    #[test]
    fn a_card_pauses_at_the_harm_also_after_a_rewind_and_from_a_link() {
        let mut engine = Engine::default();
        let first = settle(&mut engine, Request::Open(RunSource::Bug(CASSANDRA.into())));
        assert_eq!(first.harm_at, Some(engine.driver.lab().now()));
        assert_eq!(differences(&first), [["n3", "bread, milk", "bread"]]);

        let rewound = settle(&mut engine, Request::Seek(Micros::from_millis(1_900)));
        assert!(rewound.harm.is_none() && differences(&rewound).is_empty());
        assert_eq!(settle(&mut engine, Request::Continue), first);

        let link = Link {
            scenario: engine.run.address.clone(),
            speed: Some(Speed::REAL_TIME),
            bug: engine.run.broken.clone(),
            ..Link::default()
        };
        let request = Request::Open(RunSource::Link(link));
        assert_eq!(settle(&mut Engine::default(), request), first);

        assert_eq!(settle(&mut engine, Request::RemoveBug), first);
        assert!(!engine.driver.lab().world().is_violated());
    }

    #[test]
    fn at_the_cause_the_caption_names_it_and_the_harm_is_still_to_come() {
        let mut engine = Engine::default();
        let first = settle(&mut engine, Request::Open(RunSource::Bug(CASSANDRA.into())));
        let cause = first.cause.expect("the harm has a cause");
        assert_eq!(settle(&mut engine, Request::Visit(cause.at)).harm, None);
        assert_eq!(engine.picture().snapshot.status, cause.mistake);

        settle(&mut engine, Request::RemoveBug);
        settle(&mut engine, Request::Visit(cause.at));
        assert_ne!(engine.picture().snapshot.status, cause.mistake);
    }

    #[test]
    fn an_action_changes_both_runs_and_can_prevent_the_harm() {
        let mut engine = Engine::default();
        let first = settle(&mut engine, Request::Open(RunSource::Bug(CASSANDRA.into())));
        settle(&mut engine, Request::Seek(Micros::from_millis(2_500)));
        let restart = Action::Restart { node: NodeId(3) };
        let changed = settle(&mut engine, crate::lab::visits::act(restart));
        assert_eq!((changed.harm_at, changed.cause), (None, None));
        assert_eq!(settle(&mut engine, Request::Undo).harm_at, first.harm_at);
    }
}
