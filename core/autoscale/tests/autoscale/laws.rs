//! The laws of the threshold rule, on random settings and fleets. Those of all strategies are in `every`.
use proptest::prelude::*;
use quorate_autoscale::threshold::{Reading, ThresholdRecord, ThresholdRule, Verdict};
use quorate_autoscale::{
    Action, BindingRule, Bounds, Change, Decision, Executed, Fleet, Guards, Level, Metric,
    NodeSample, NodeState, Observation, Policy, Resource, State, Strategy as Scaling,
    StrategyRecord, StrategyRule, Threshold, ThresholdSettings, decide,
};
use quorate_base::{Micros, NodeId};
use quorate_testing::scaled;

fn policy((settings, bounds): (ThresholdSettings, Bounds)) -> Policy {
    let strategy = Scaling::Threshold(Threshold::new(settings).unwrap());
    Policy::new(strategy, Guards::within(bounds)).unwrap()
}

fn decide_with(settings: (ThresholdSettings, Bounds), nodes: Vec<NodeSample>) -> Decision {
    decide(
        &policy(settings),
        &mut State::new(),
        &Observation::new(nodes).unwrap(),
        Micros::from_secs(500),
    )
}

/// The answer of the rule, within the bounds.
fn target((settings, bounds): (ThresholdSettings, Bounds), reading: &Reading) -> u32 {
    let record = Threshold::new(settings).unwrap().evaluate(reading);
    bounds.clamp(record.nodes)
}

/// The same for a fleet without a history, of which only the measured nodes count.
fn judged_target(
    (settings, bounds): (ThresholdSettings, Bounds),
    mut reading: Reading,
    observation: &Observation,
    change: Change,
) -> u32 {
    let ready = || (observation.nodes().iter()).filter(|it| it.state == NodeState::Ready);
    let count = |nodes: usize| u32::try_from(nodes).unwrap();
    let reporting = Resource::ALL.map(|resource| match change {
        Change::AllLow => count(ready().count()),
        _ => count(
            ready()
                .filter(|it| it.metric(resource).fresh() >= Some(0))
                .count(),
        ),
    });
    let fewest = reporting.into_iter().filter(|nodes| *nodes > 0).min();
    let current = reading.current;
    let is_lacking = 4 * (current - fewest.unwrap_or(count(ready().count()))) > current;
    for level in [
        &mut reading.cpu,
        &mut reading.memory,
        &mut reading.queue_total,
    ] {
        *level = level.value().map_or(Level::Unknown, Level::Complete);
    }
    let record = Threshold::new(settings).unwrap().evaluate(&reading);
    let high =
        (record.proposals.iter().zip(reporting)).filter(|(it, _)| it.verdict == Verdict::High);
    let measured = high.map(|(_, nodes)| nodes).max().unwrap_or(0);
    let most = current.max(measured + measured.div_ceil(2).max(1));
    bounds.clamp(
        record
            .nodes
            .clamp(if is_lacking { current } else { 0 }, most),
    )
}

fn record(decision: &Decision) -> ThresholdRecord {
    match &decision.chain.strategy {
        StrategyRecord::Threshold(record) => *record,
        other => panic!("another strategy decided: {other:?}"),
    }
}

/// Levels around the thresholds, and now and then anything.
fn amount(around: i64) -> impl Strategy<Value = i64> {
    prop_oneof![4 => 0..=around, 1 => any::<i64>()]
}

fn level(around: i64) -> impl Strategy<Value = Level> {
    prop_oneof![
        6 => amount(around).prop_map(Level::Complete),
        2 => amount(around).prop_map(Level::Partial),
        1 => Just(Level::Unknown),
    ]
}

fn size() -> impl Strategy<Value = u32> {
    prop_oneof![8 => 0..130u32, 1 => any::<u32>()]
}

prop_compose! {
    fn reading()(
        current in size(),
        cpu in level(1_100),
        memory in level(1_100),
        queue_total in level(10_000_000),
        queue_nodes in size(),
        since in proptest::option::of(0..100_000_000u64),
    ) -> Reading {
        let since_last_action = since.map(Micros);
        Reading { current, cpu, memory, queue_total, queue_nodes, since_last_action }
    }
}

prop_compose! {
    fn settings()(
        cpu in (0..900i64, 1..200i64),
        memory in (0..900i64, 1..200i64),
        queue in (0..90i64, 1..100i64),
        cooldown in 0..90_000_000u64,
        min_nodes in 1..120u32,
        more in 0..60u32,
    ) -> (ThresholdSettings, Bounds) {
        let settings = ThresholdSettings {
            cpu_up: cpu.0 + cpu.1,
            cpu_down: cpu.0,
            memory_up: memory.0 + memory.1,
            memory_down: memory.0,
            queue_up: queue.0 + queue.1,
            queue_down: queue.0,
            cooldown: Micros(cooldown),
        };
        (settings, Bounds::new(min_nodes, min_nodes + more).unwrap())
    }
}

fn metric(around: i64) -> impl Strategy<Value = Metric> {
    prop_oneof![
        6 => amount(around).prop_map(Metric::Fresh),
        1 => Just(Metric::Absent),
        1 => amount(around).prop_map(|value| Metric::Stale { value, age: Micros::from_secs(60) }),
    ]
}

fn samples() -> impl Strategy<Value = Vec<NodeSample>> {
    let state = prop_oneof![
        6 => Just(NodeState::Ready),
        1 => Just(NodeState::Starting),
        1 => Just(NodeState::Draining),
    ];
    let one = (state, metric(1_100), metric(1_100), metric(200_000));
    proptest::collection::vec(one, 0..12).prop_map(|nodes| {
        (1..)
            .zip(nodes)
            .map(|(id, (state, cpu, memory, queue))| NodeSample {
                cpu,
                memory,
                queue,
                ..NodeSample::unmeasured(NodeId(id), state)
            })
            .collect()
    })
}

/// The rule of the original, written down apart: cooldown, any high, all low, otherwise nothing. A
/// reading is `None` if some node does not have it.
pub(crate) fn original(
    (settings, bounds): (ThresholdSettings, Bounds),
    nodes: u32,
    readings: [Option<i64>; 3],
    is_cooling: bool,
) -> u32 {
    let bands = [
        (settings.cpu_up, settings.cpu_down),
        (settings.memory_up, settings.memory_down),
        (settings.queue_up, settings.queue_down),
    ];
    let mut each = readings.into_iter().zip(bands);
    let is_low = |(it, (_, down)): (Option<i64>, (i64, i64))| it.is_some_and(|it| it <= down);
    let all_low = each.clone().all(is_low);
    if is_cooling {
        nodes
    } else if each.any(|(it, (up, _))| it.is_some_and(|it| it >= up)) {
        bounds.clamp(nodes + nodes.div_ceil(2))
    } else if all_low {
        bounds.clamp(nodes - 1)
    } else {
        nodes
    }
}

/// The reading or the settings after a change, made here a second time.
fn changed(change: Change, decision: &Decision, bounds: &mut Bounds, reading: &mut Reading) {
    let proposals = record(decision).proposals;
    let mut set = |resource, level: Level| match resource {
        Resource::Cpu => reading.cpu = level,
        Resource::Memory => reading.memory = level,
        _ => {
            reading.queue_total = level.map(|requests| requests.saturating_mul(1_000));
            reading.queue_nodes = 1;
        }
    };
    match change {
        Change::CooldownOver { remaining } => {
            reading.since_last_action = reading.since_last_action.map(|since| since + remaining);
        }
        Change::HighOnesFall => {
            for each in &proposals {
                if each.level.value().is_some_and(|value| value >= each.up) {
                    set(each.resource, each.level.map(|_| each.up - 1));
                }
            }
        }
        Change::Rises { resource, level } => {
            let of_all = proposals
                .iter()
                .any(|each| each.resource == resource && matches!(each.level, Level::Complete(_)));
            set(
                resource,
                if of_all {
                    Level::Complete(level)
                } else {
                    Level::Partial(level)
                },
            );
        }
        Change::AllLow => {
            for each in &proposals {
                set(each.resource, Level::Complete(each.down));
            }
        }
        Change::MaxNodes(nodes) => {
            *bounds = Bounds::new(bounds.min_nodes(), nodes).unwrap();
        }
        Change::MinNodes(nodes) => {
            *bounds = Bounds::new(nodes, bounds.max_nodes()).unwrap();
        }
        other => panic!("a change that no rule here offers: {other:?}"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: scaled(2_000), ..ProptestConfig::default() })]

    #[test]
    fn within_bounds_and_with_all_data_it_is_the_original(
        settings in settings(),
        reading in reading(),
        cpu in amount(1_100),
        memory in amount(1_100),
        queue in amount(10_000_000),
    ) {
        let current = settings.1.clamp(reading.current);
        let reading = Reading {
            current,
            cpu: Level::Complete(cpu),
            memory: Level::Complete(memory),
            queue_total: Level::Complete(queue),
            queue_nodes: current,
            ..reading
        };
        let queue = queue.div_euclid(1_000).div_euclid(i64::from(current));
        let readings = [cpu, memory, queue].map(Some);
        let since = reading.since_last_action;
        let is_cooling = since.is_some_and(|since| since < settings.0.cooldown);
        let expected = original(settings, current, readings, is_cooling);
        prop_assert_eq!(target(settings, &reading), expected);
    }

    #[test]
    fn more_load_never_means_fewer_nodes(
        settings in settings(),
        reading in reading(),
        more in amount(500),
        resource in proptest::sample::select(Resource::ALL.to_vec()),
    ) {
        let mut busier = reading;
        let busy = |level: Level| level.map(|value| value.saturating_add(more.saturating_abs()));
        match resource {
            Resource::Cpu => busier.cpu = busy(reading.cpu),
            Resource::Memory => busier.memory = busy(reading.memory),
            _ => busier.queue_total = busy(reading.queue_total),
        }
        prop_assert!(target(settings, &busier) >= target(settings, &reading));
    }

    #[test]
    fn during_the_cooldown_nothing_happens(settings in settings(), reading in reading()) {
        if reading.since_last_action.is_some_and(|since| since < settings.0.cooldown) {
            prop_assert_eq!(target(settings, &reading), settings.1.clamp(reading.current));
        }
    }

    #[test]
    fn a_node_goes_only_on_the_word_of_every_ready_node(
        settings in settings(),
        nodes in samples(),
    ) {
        let decision = decide_with(settings, nodes.clone());
        let low = BindingRule::Strategy(StrategyRule::Threshold(ThresholdRule::DownThresholds));
        if decision.action == Action::In && decision.binding == low {
            prop_assert!(nodes.iter().filter(|sample| sample.state == NodeState::Ready).all(
                |sample| Resource::ALL.iter().all(|&each| sample.metric(each).fresh().is_some())
            ));
        }
    }

    #[test]
    fn the_average_lies_between_the_extremes(nodes in samples()) {
        let seen: Vec<i64> = nodes
            .iter()
            .filter(|sample| sample.state == NodeState::Ready)
            .filter_map(|sample| sample.cpu.fresh())
            .collect();
        let level = Fleet::of(&Observation::new(nodes).unwrap()).cpu.value();
        prop_assert_eq!(level.is_some(), !seen.is_empty());
        if let Some(level) = level {
            prop_assert!(seen.iter().min().unwrap() <= &level);
            prop_assert!(seen.iter().max().unwrap() >= &level);
        }
    }

    #[test]
    fn the_counterfactual_is_true(
        settings in settings(),
        nodes in samples(),
        since in proptest::option::of(0..100u64),
    ) {
        let policy = policy(settings);
        let mut state = State::new();
        let now = Micros::from_secs(200);
        let observation = Observation::new(nodes).unwrap();
        if let Some(since) = since {
            let at = now - Micros::from_secs(since);
            let to = Fleet::of(&observation).size();
            state.executed(&policy, Executed { from: 1, to, at });
        }
        let decision = decide(&policy, &mut state, &observation, now);
        // A proposal that the evidence has changed gets the counterfactuals of any other strategy.
        let is_own = matches!(decision.chain.strategy, StrategyRecord::Threshold(_));
        if let Some(offered) = decision.counterfactual.filter(|_| is_own) {
            let (rule, mut bounds) = settings;
            let since = record(&decision).cooldown.since_last_action;
            let mut reading = Reading::of(&decision.chain.fleet, since);
            changed(offered.change, &decision, &mut bounds, &mut reading);
            let target = judged_target((rule, bounds), reading, &observation, offered.change);
            prop_assert_eq!(offered.target, target, "{:?}", decision);
            let waits = matches!(offered.change, Change::CooldownOver { .. });
            prop_assert!(waits || target != decision.target);
        }
    }
}
