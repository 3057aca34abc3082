//! Advice does no harm, on seeded loads and manifests.

use quorate::{Micros, Random};
use quorate_advisor::comparison::Timeline;
use quorate_advisor::study::{Inputs, Tuning, WarningKind};
use quorate_manifests::edit::{self, Role};
use quorate_recordings::Choices;
use quorate_testing::scaled;

use crate::pods::{advise, declared, manifest, open, table};

/// The ready replicas in each 15 s of a load that has five-minute rows of millicores.
fn fleet(load: &[u64], manifest: &str) -> Vec<u64> {
    let rows = (0..load.len() * 20)
        .map(|tick| format!("{},{}", 1_740_960_000 + tick * 15, load[tick / 20]));
    let csv = format!("time,millicores\n{}", rows.collect::<Vec<_>>().join("\n"));
    let (trace, study) = open(&csv, &Choices::default(), manifest, &Inputs::default()).unwrap();
    let mut timeline = Timeline::of(
        &study.recording(&trace).unwrap(),
        study.model(),
        &study.contenders()[0],
    )
    .unwrap();
    while timeline.advance(&trace) {}
    timeline
        .supply()
        .iter()
        .map(|it| it.ready().into())
        .collect()
}

fn load(random: &mut Random) -> Vec<u64> {
    let base = [30, 600, 2_500][random.index(3)];
    let swing = random.below(8);
    let noise = 1 + random.below(30);
    let spike = [0, 0, 50, 200][random.index(4)];
    let percent = |row: u64| {
        100 + swing * (row % 36).abs_diff(18)
            + random.below(noise)
            + if row % 12 == 6 { spike } else { 0 }
    };
    (0..144)
        .map(percent)
        .map(|percent| base * percent / 100)
        .collect()
}

#[test]
fn proposals_can_scale_up_keep_their_budget_and_need_every_change() {
    let mut proposals = 0;
    for seed in 0..scaled(200_u64).max(8) {
        let mut random = Random::new(seed);
        let load = load(&mut random);
        let limit = [200, 200, 250, 800][random.index(4)];
        let percent = 20 + random.below(limit / 2 - 20);
        let is_value = random.chance(300);
        let target = if is_value {
            format!("{}m", percent * 2)
        } else {
            percent.to_string()
        };
        let tolerance = [10, 10, 30][random.index(3)];
        let today = manifest(
            &target,
            limit,
            [1 + random.below(10), 10 + random.below(90)],
        ) + &format!("  behavior: {{scaleUp: {{tolerance: 0.{tolerance}}}}}\n");
        let today = declared(&today, limit);
        let excess = |fleet: &[u64]| -> u64 {
            fleet
                .iter()
                .enumerate()
                .map(|(tick, ready)| load[tick / 20].saturating_sub(ready * limit))
                .sum()
        };
        let recorded = fleet(&load, &today);
        let csv = table("millicores,replicas", |row| {
            let row = usize::try_from(row).unwrap();
            format!("{},{}", load[row], recorded[row * 20 + row.min(1) * 10])
        });
        for (kind, proposal) in advise(&csv, &today).advice.unwrap().proposals() {
            proposals += 1;
            let context = format!("seed {seed}, {kind}: {}", proposal.summary);
            let changed = proposal.manifest.as_ref().unwrap();
            let replicas = fleet(&load, changed);
            // A saving may leave one minute's work a day unserved.
            let budget = u64::from(kind == "cheapest") * load.iter().sum::<u64>() * 20 / 1_440;
            assert!(excess(&replicas) <= excess(&recorded) + budget, "{context}");
            let [old, new] = [&today, changed].map(|text| edit::settings(text, None).unwrap());
            for (old, new) in old.into_iter().zip(new) {
                if new.role == Role::Target {
                    let millicores = if is_value {
                        new.value_milli
                    } else {
                        new.value_milli / 500
                    };
                    assert!(millicores * (100 + tolerance) < limit * 100, "{context}");
                    // Lowering a target that cannot be reached needs no other reason.
                    if percent * 2 * (100 + tolerance) >= limit * 100 {
                        continue;
                    }
                }
                if old.value_milli != new.value_milli {
                    let reverted = edit::apply(changed, None, &[(new, old.value_milli)]).unwrap();
                    assert!(fleet(&load, &reverted) != replicas, "{context}");
                }
            }
        }
    }
    assert!(proposals >= scaled(100).max(3), "{proposals}");
}

#[test]
fn the_headline_names_only_what_hurts() {
    for (cells, bounds, headline) in [
        ("0.03,6", [6, 60], "minimum of shop/web from 6 to 2 "),
        // The usage rises from 25% to 29%.
        ("1,20", [20, 60], "minimum of shop/web from 20 to 17 "),
        ("2,11", [2, 11], "maximum of shop/web from 11 to 20 "),
    ] {
        let csv = table("cores,replicas", |_| cells.into());
        let said = &advise(&csv, &manifest("50", 200, bounds)).headline[0];
        assert!(
            said.contains(headline) && !said.contains("target"),
            "{said}"
        );
    }
}

/// The headline and the caveats, for a recording whose first `rows` differ from the rest.
fn said(columns: &str, rows: u64, [first, rest]: [&str; 2], manifest: &str) -> String {
    let csv = table(columns, |row| if row < rows { first } else { rest }.into());
    let findings = advise(&csv, manifest);
    findings.headline.concat() + &findings.advice.unwrap().caveats.concat()
}

#[test]
fn a_step_is_small_whatever_pods_have_sustained_and_names_its_risk() {
    let columns = "cores,replicas,ready,busiest_cores,throttled_percent";
    for (rows, cells, expected) in [
        (3, "2,33,14,0.143,0", "from 30% to 35%"),
        (3, "2,33,14,0.143,0", "cannot reach 39%"),
        (3, "2,33,14,0.143,0", "has shown 71%"),
        (2, "2,33,14,0.143,0", "first test a pod under load"),
        (2, "2,33,14,0.143,0", "only 30%"),
        (3, "2,33,14,0.143,40", "Keep"),
        // A job in one pod is neither evidence, nor a reason to pay for more pods.
        (8, "2,33,33,0.12,0", "only 30%"),
        (144, "2,33,33,0.18,0", "its busiest pod"),
    ] {
        let text = manifest("30", 200, [2, 33]);
        let said = said(columns, rows, [cells, "2,33,33,0.061,0"], &text);
        assert!(said.contains(expected), "{said}");
    }
}

#[test]
fn a_change_is_judged_by_the_time_before_it() {
    let columns = "cores,replicas,earlier_target,earlier_cores,earlier_replicas";
    for (cells, expected) in [
        (["2,20,45,1,11", "2,20,45,2.2,24"], "stopped scaling up"),
        (["1,10,45,1,11", "2,20,45,3,33"], "fallen by 33%"),
        (
            ["1,10,45,2,22", "2,20,45,2,23"],
            "average CPU usage has fallen by 25%",
        ),
        (["1,10,45,1,11", "2,12,45,2,22"], "from 0 to 720 min"),
        (["1,10,45,1,11", "2,12,45,2,22"], "from 50% to 45%"),
        (["2,20,45,2,22", "2.3,23,45,2.5,28"], "50% → 55%"),
        (["2,20,55,2,19", "2.3,23,55,2,19"], "change lowered"),
        (["2,20,0.45,2,22"; 2], "cannot be judged"),
        (["2,20,45,0,0"; 2], "cannot be judged"),
        (["2,20,0,0,0", "2,20,0,0,0"], "not scaled up from 20"),
    ] {
        let said = said(columns, 72, cells, &manifest("50", 200, [2, 60]));
        assert!(said.contains(expected), "{cells:?}: {said}");
    }
}

#[test]
fn a_fleet_that_gets_stuck_days_after_the_step_is_taken_back() {
    for is_stuck in [false, true] {
        let mut csv = "time,cores,replicas,earlier_target,earlier_cores\n".to_owned();
        for hour in 0..7 * 24 {
            let demand = if hour % 24 < 12 { 1 } else { 2 };
            let served = if is_stuck && hour >= 6 * 24 {
                1
            } else {
                demand
            };
            let time = 1_740_960_000 + hour * 3_600;
            csv.extend([format!("{time},{served},{served}0,45,{demand}\n")]);
        }
        let findings = advise(&csv, &manifest("50", 200, [2, 60]));
        let headline = findings.headline.concat();
        assert_eq!(headline.contains("stopped scaling"), is_stuck, "{headline}");
    }
}

#[test]
fn a_replay_that_cannot_scale_up_names_the_ceiling() {
    let text = manifest("50", 105, [2, 60]);
    let said = said("cores,replicas", 72, ["1,10", "4,40"], &text);
    assert!(said.contains("the replay differs"), "{said}");
    assert!(said.contains("so lower the target"), "{said}");
}

#[test]
fn a_step_that_overloads_only_the_busiest_pod_is_taken_back() {
    let columns = "cores,replicas,busiest_cores,\
        earlier_target,earlier_cores,earlier_replicas,earlier_busiest_cores";
    for (before, is_taken_back) in [("0.1", true), ("0.19", false), ("0", false)] {
        let night = format!("1,10,0.1,45,1,11,{before}");
        let day = format!("2,20,0.19,45,2,22,{before}");
        let said = said(columns, 72, [&night, &day], &manifest("50", 200, [2, 60]));
        let has_risen = said.contains("overload has risen");
        assert_eq!(has_risen, is_taken_back, "{before}: {said}");
    }
}

#[test]
fn a_higher_maximum_says_when_the_overload_was_and_doubts_the_request() {
    let text = manifest("50", 200, [2, 11]).replace(", limits: {cpu: 200m}", "");
    let said = said("cores,replicas", 24, ["3,11", "1.1,11"], &text);
    for expected in [
        "once, for 2 h from 2025-03-03T00:00",
        "request is too small",
    ] {
        assert!(said.contains(expected), "{said}");
    }
}

#[test]
fn an_earlier_average_value_must_be_in_cores() {
    let columns = "cores,replicas,earlier_target,earlier_cores,earlier_replicas";
    for (cells, expected) in [
        (["1,10,0.09,1,11", "2,20,0.09,3,33"], "fallen by 33%"),
        (["1,10,90,1,11", "2,20,90,3,33"], "cannot be judged"),
    ] {
        let said = said(columns, 72, cells, &manifest("100m", 200, [2, 60]));
        assert!(said.contains(expected), "{cells:?}: {said}");
    }
}

#[test]
fn a_target_is_raised_only_to_a_usage_that_was_recorded_or_declared() {
    // A target of 50% scales up at 56%. The pods reach 45% in all other rows.
    let undeclared = manifest("45", 4_000, [2, 20]);
    for (text, peak, test) in [
        (&undeclared, "1.78,20,20,0.089", Some(56)),
        (&undeclared, "1.78,20,17,0.105", Some(56)),
        (&undeclared, "1.78,20,15,0.119", None),
        (&declared(&undeclared, 200), "1.78,20,20,0.089", None),
    ] {
        let cells = |row| if row < 3 { peak } else { "1.78,20,20,0.089" }.into();
        let findings = advise(&table("cores,replicas,ready,busiest_cores", cells), text);
        let (headline, advice) = (&findings.headline[0], findings.advice.unwrap());
        assert_eq!(advice.load_test_percent, test, "{peak}: {headline}");
        assert_eq!(advice.proposals().count(), usize::from(test.is_none()));
        let says = test.map_or("from 45% to 50%", |_| "could save 10%, but first test");
        assert!(headline.contains(says), "{headline}");
    }
}

#[test]
fn the_load_test_covers_the_busiest_pod() {
    // That pod has sustained 45%, above the 39% at which a target of 35% scales up. The step would take it to 59%.
    let csv = table("cores,replicas,busiest_cores", |_| "1.2,20,0.09".into());
    let advice = advise(&csv, &manifest("30", 400, [2, 20])).advice.unwrap();
    assert_eq!(advice.load_test_percent, Some(59));
    assert!(advice.caveats.concat().contains("has shown only 45%"));
}

#[test]
fn the_budget_decides_how_far_a_burst_holds_the_target_down() {
    let csv = table("cores", |row| if row == 135 { "3.4" } else { "2" }.into());
    let text = manifest("25", 400, [2, 90]);
    for (seconds, target, budget) in [(60, "→ 45%", "add 1 min"), (600, "→ 70%", "add 10 min")]
    {
        let mut inputs = Inputs::default();
        inputs.overload_budget = Some(Micros::from_secs(seconds));
        let (trace, study) = open(&csv, &Choices::default(), &text, &inputs).unwrap();
        let tuning = Tuning::new(&study, &trace, Some("web")).unwrap();
        let advice = tuning.advice_only().finish().advice.unwrap();
        let said = advice.method() + &advice.possibility.unwrap().summary;
        assert!(said.contains(target) && said.contains(budget), "{said}");
    }
}

#[test]
fn what_no_affordable_change_can_fix_gets_a_reason() {
    let text = manifest("50", 200, [2, 200]);
    let owner = "shop, ownerReferences: [{kind: ScaledObject, name: web, controller: true}]";
    let inactive = "status: {conditions: [{type: ScalingActive, status: 'False'}]}";
    for (text, burst, reason) in [
        (manifest("70", 4_000, [2, 200]), "9", "unchecked"),
        (text.replace("shop", owner), "1", "ScaledObject web owns it"),
        (text + inactive, "1", "ScalingActive=False"),
    ] {
        let csv = table("cores", |row| {
            if row % 24 == 9 { burst } else { "1" }.into()
        });
        let said = &advise(&csv, &text).headline[0];
        assert!(
            said.starts_with("No advice") && said.contains(reason),
            "{said}"
        );
    }
}

#[test]
fn values_that_rest_on_an_assumption_stay() {
    let text = manifest("100m", 200, [30, 60]);
    let findings = advise(
        &table("rps", |_| "100".into()),
        text.split_once("---").unwrap().1,
    );
    assert_eq!(findings.advice.unwrap().proposals().count(), 0);
    for kind in [WarningKind::FixedTarget, WarningKind::FixedBounds] {
        assert!(findings.warnings.iter().any(|it| it.kind == kind));
    }
}
