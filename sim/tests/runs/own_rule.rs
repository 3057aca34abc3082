//! A user's scaling rule in a simulation: its recorded answers repeat the run, and no answer breaks an invariant.

use quorate_autoscale::{Executed, RuleInput};
use quorate_base::{Micros, NodeId, Random};
use quorate_sim::measure::{Change, Question, Subject, run, run_with};
use quorate_sim::{Action, Answers, Lab, Progress, Scenario, TimedAction, presets};

const END: Micros = Micros::from_secs(300);

fn spike() -> Scenario {
    presets::find("spike").unwrap().scenario
}

fn proportional(input: &RuleInput<'_>) -> Option<u32> {
    Some((input.fleet.ready * u32::try_from(input.cpu()?).ok()?).div_ceil(600))
}

fn answers(scenario: &Scenario) -> Vec<Option<u32>> {
    let nodes = |timed: &TimedAction| match timed.action {
        Action::Answer { nodes } => Some(nodes),
        _ => None,
    };
    scenario.actions.iter().filter_map(nodes).collect()
}

/// Opens the link of a run without its rule, and checks that it gives the same run.
fn assert_repeats(lab: &Lab) {
    let link = lab
        .scenario()
        .clone()
        .with_answers_ended(lab.now())
        .to_fragment();
    let scenario = Scenario::from_fragment(&link).unwrap();
    assert_eq!(scenario.answers(), Answers::Until(lab.now() + Micros(1)));
    let mut copy = Lab::new(scenario, None).unwrap();
    copy.advance(lab.now(), u64::MAX);
    assert_eq!((copy.events(), copy.digest()), (lab.events(), lab.digest()));
    assert_eq!(copy.world().totals(), lab.world().totals());
}

#[test]
fn only_changed_answers_are_recorded_and_they_repeat_the_run() {
    let mut lab = Lab::new(spike().for_rule(), None).unwrap();
    let mut given = Vec::new();
    lab.advance_with(
        END,
        u64::MAX,
        Some(&mut |input| *given.push_mut(proportional(input))),
    );
    let calls = given.len();
    given.dedup();
    assert!((3..calls).contains(&given.len()), "{given:?}");
    assert_eq!(answers(lab.scenario()), given);
    assert_eq!(&lab.world().edited_scenario(), lab.scenario());
    assert!(lab.world().running() > 3);
    assert_repeats(&lab);

    let (now, digest) = (lab.now(), lab.digest());
    lab.seek(Micros::from_secs(20));
    lab.continue_seek(u64::MAX);
    lab.advance_with(
        now,
        u64::MAX,
        Some(&mut |_| panic!("the rule was asked again")),
    );
    assert_eq!(lab.digest(), digest);
}

#[test]
fn an_action_in_the_past_replaces_the_later_answers() {
    let mut lab = Lab::new(spike().for_rule(), None).unwrap();
    lab.advance_with(END, u64::MAX, Some(&mut proportional));
    lab.seek(Micros::from_secs(20));
    lab.continue_seek(u64::MAX);
    lab.act(Action::Heal).unwrap();
    lab.advance_with(END, u64::MAX, Some(&mut |_| Some(5)));
    assert_eq!(answers(lab.scenario())[1..], [Some(5)]);
    assert_repeats(&lab);
}

#[test]
fn a_rule_that_imitates_threshold_gives_its_measurements() {
    let mut rule = |input: &RuleInput<'_>| {
        let (cpu, memory, queue) = (input.cpu()?, input.memory()?, input.queue()? / 1_000);
        let is_recent = |change: Executed| input.now.since(change.at) < Micros::from_secs(60);
        Some(if input.last_change.is_some_and(is_recent) {
            input.current
        } else if cpu >= 800 || memory >= 850 || queue >= 100 {
            input.current + input.current.div_ceil(2)
        } else {
            input.current - u32::from(cpu <= 300 && memory <= 400 && queue <= 10)
        })
    };
    let subject = Subject::Scaling;
    let question = Question::built_in(subject);
    let threshold = [Change::new("/autoscale/strategy", "threshold")];
    let built_in = question.prepare(&threshold).unwrap().scenario;
    let own = question.prepare_for_rule(&[]).unwrap().scenario;
    for seed in 1..=3 {
        let seeded = |scenario: &Scenario| Scenario {
            seed,
            ..scenario.clone()
        };
        let expected = run(subject, seeded(&built_in), None).unwrap();
        let measured = run_with(subject, seeded(&own), None, Some(&mut rule)).unwrap();
        assert_eq!(measured.values, expected.values, "seed {seed}");
    }
    assert!(question.prepare_for_rule(&threshold).is_err());
    let source = own.into();
    let error = Question { subject, source }.prepare(&[]).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("recorded answers fit only one run"),
        "{error}"
    );
}

#[test]
fn random_answers_under_faults_break_no_invariant_and_repeat() {
    for seed in 0..quorate_testing::scaled(200) {
        let mut scenario = Scenario { seed, ..spike() }.for_rule();
        scenario.until = Micros::from_secs(400);
        scenario.faults.crash_interval = Micros::from_secs(60);
        scenario.faults.pause_interval = Micros::from_secs(60);
        scenario.faults.partition_interval = Micros::from_secs(60);
        let mut lab = Lab::new(scenario, None).unwrap();
        let (mut random, mut last) = (Random::new(seed), Micros::ZERO);
        let mut rule = |input: &RuleInput<'_>| {
            assert!(
                std::mem::replace(&mut last, input.now) < input.now,
                "one call at a time"
            );
            match random.next_u64() % 16 {
                15 => None,
                14 => Some(u32::MAX),
                nodes => nodes.try_into().ok(),
            }
        };
        while lab.advance_with(lab.end(), 997, Some(&mut rule)) == Progress::Paused {}
        assert!(
            !lab.world().is_violated(),
            "seed {seed}: {:?}",
            lab.world().verdict()
        );
        let mut targets = lab
            .world()
            .orders()
            .decisions()
            .map(|it| it.view.decision.target);
        assert!(
            targets.all(|target| (3..=12).contains(&target)),
            "seed {seed}"
        );
        assert_repeats(&lab);
    }
}

#[test]
fn a_change_of_the_run_outdates_the_answers() {
    let mut lab = Lab::new(spike().for_rule(), None).unwrap();
    assert_eq!(lab.scenario().answers(), Answers::Missing);
    lab.advance_with(Micros::from_secs(60), u64::MAX, Some(&mut proportional));
    assert!(lab.act(Action::Answer { nodes: Some(9) }).is_err());
    let recorded = lab.scenario().clone().with_answers_ended(lab.now());
    let changed = |change: fn(&mut Scenario)| {
        let mut scenario = recorded.clone();
        change(&mut scenario);
        scenario.answers()
    };
    assert_eq!(changed(|it| it.name = "Mine".into()), recorded.answers());
    assert_eq!(
        changed(|it| it.until = Micros::from_secs(900)),
        recorded.answers()
    );
    assert_eq!(changed(|it| it.seed += 1), Answers::Outdated);
    assert_eq!(
        changed(|it| it.service.startup = Micros(1)),
        Answers::Outdated
    );
    let crash = |it: &mut Scenario| {
        let crash = Action::Crash { node: NodeId(1) };
        it.actions.insert(0, TimedAction::new(Micros(1), crash));
    };
    assert_eq!(changed(crash), Answers::Outdated);

    // After the end of the recording, the last answer does not linger.
    let mut longer = Lab::new(recorded, None).unwrap();
    longer.advance(END, u64::MAX);
    let decisions = longer
        .snapshot(&quorate_sim::Focus::default())
        .scaling
        .decisions;
    assert_eq!(decisions.last().unwrap().at, Micros::from_secs(60));
}
