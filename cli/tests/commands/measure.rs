//! `quorate run --sweep`: rows, their exports, limits, and the commands that repeat the worst runs.

use std::fs;

use quorate::{Micros, Random};
use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Question, Saved, Setup, Source, Subject, run};

use crate::common::{file, json, quorate, refusal};

const SWEEP: &str = "run failover --seeds 10 --sweep /raft/election_timeout=400ms,3s";

fn words(line: &str) -> Vec<&str> {
    line.split(' ').collect()
}

#[test]
fn a_single_row_is_the_best_one() {
    let report = json(&words("run failover --seeds 2 --json"));
    assert_eq!(report["verdict"]["outcome"], "single");
    assert_eq!(report["best_row"], 0);
}

#[test]
fn json_and_csv_have_the_values_of_the_simulator_for_each_run() {
    let path = file("runs.csv", "");
    let report = json(&[&words(SWEEP)[..], &["--json", "--csv", &path]].concat());
    assert_eq!(report, json(&words(&format!("{SWEEP} --json --jobs 1"))));
    assert_eq!(
        (&report["finished"], &report["best_row"]),
        (&10.into(), &0.into())
    );
    assert!(report["time_without_leader"]["worst_s"].is_number());
    let row = &report["rows"][1];
    assert_eq!(row["settings"]["/raft/election_timeout"], "3s");
    assert_eq!(row["measures"]["failover_s"].get("p99"), None);

    let change = Change::new("/raft/election_timeout", "3s");
    let prepared = Question::built_in(Subject::Elections).prepare(&[change]);
    let scenario = prepared.unwrap().scenario;
    let expected = run(
        Subject::Elections,
        Scenario {
            seed: 4,
            ..scenario
        },
        None,
    )
    .unwrap();
    assert_eq!(row["runs"][3]["values"]["failover_s"], expected.value());
    let csv = fs::read_to_string(path).unwrap();
    let lines: Vec<&str> = csv.lines().collect();
    assert_eq!(lines.len(), 21);
    assert!(
        lines[14].starts_with(&format!("3s,4,{},", expected.value())),
        "{csv}"
    );
}

#[test]
fn the_command_of_a_row_repeats_its_worst_run_with_the_added_fault() {
    let path = file("my cluster.json", &Scenario::quiet("Mine", 3).to_json());
    let options = words("--seeds 3 --set /network/loss_permille=5% --sweep /voters=3..5/2 --json");
    let report = json(&[&["run", &path], &options[..]].concat());
    let row = &report["rows"][1];
    let command = shlex::split(row["command"].as_str().unwrap()).unwrap();
    let arguments: Vec<&str> = command.iter().skip(1).map(String::as_str).collect();
    let run = json(&[&arguments[..], &["--json"]].concat());
    assert_eq!(run["voters"], 5);
    assert_eq!(
        run["values"]["failover_s"],
        row["measures"]["failover_s"]["worst"]
    );
}

#[test]
fn a_limit_sets_the_exit_code() {
    let kept = quorate(&words(&format!("{SWEEP} --limit worst=14s")));
    assert_eq!(kept.code, Some(0), "{kept:?}");
    assert!(kept.stdout.ends_with("limits        kept\n"));
    let exceeded = quorate(&words(&format!("{SWEEP} --limit median=2900ms")));
    assert_eq!(exceeded.code, Some(1));
    assert_eq!(exceeded.stdout.matches("OVER LIMIT").count(), 1);
    assert!(
        exceeded.stdout.contains("median failover time with 3s: "),
        "{exceeded:?}"
    );
    let lost = "run failover --seeds 2 --set /network/loss_permille=100% --limit failover_s=1h";
    let never = quorate(&words(lost));
    assert_eq!(never.code, Some(1));
    assert!(
        never.stdout.contains("2 runs of 2 did not recover"),
        "{never:?}"
    );
}

#[test]
fn a_limit_fails_if_a_run_never_recovers_unless_its_statistic_allows_for_that() {
    // If n1 leads, as in a third of the runs, the other two voters cannot reach each other.
    let mut scenario = Scenario::quiet("Mine", 3);
    scenario.until = Micros::from_secs(3);
    let actions = serde_json::json!([
        { "at": 2_000_000, "do": "crash", "node": "leader" },
        { "at": 2_000_000, "do": "cut", "a": 2, "b": 3 },
    ]);
    scenario.actions = serde_json::from_value(actions).unwrap();
    let path = file("mine.json", &scenario.to_json());
    let limited = |limit| quorate(&["run", &path, "--seeds", "20", "--limit", limit]);
    assert_eq!(limited("failover_s.median=5s").code, Some(0));
    for limit in ["failover_s=5s", "commit_latency_s.p95=1s"] {
        let result = limited(limit);
        assert_eq!(result.code, Some(1), "{result:?}");
        assert!(
            result.stdout.ends_with("of 20 runs never recover\n"),
            "{result:?}"
        );
    }
}

#[test]
fn without_pre_vote_a_lost_majority_is_an_outage_and_no_violation() {
    let line =
        "run failover --cluster a:2,b:1/ping:20/fault:region --set /raft/pre_vote=false --seeds 2";
    let result = quorate(&line.split(' ').collect::<Vec<_>>());
    assert_eq!(result.code, Some(0), "{result:?}");
    assert!(result.stdout.contains("never recovers"), "{result:?}");
}

/// Draws a comparison on a described cluster or on a scenario, with two values and a few other settings.
fn generated(random: &mut Random) -> (Source, Setup) {
    let name = ["São Paulo", "Côte d'Ivoire", "1e3", "a..b $HOME", "東京"][random.index(5)];
    let fault = ["leader", "node", "kill", "pause"][random.index(4)];
    let (ping, bytes) = (random.below(80), 8 + random.below(50));
    let text =
        format!("{name}:2,b:1/ping:{ping}.5/elements:20/bytes:{bytes}/fault:{fault}/absence:5s");
    let source = if random.chance(750) {
        Source::Cluster(text.parse().unwrap())
    } else {
        let room = Change::new("/autoscale/guards/bounds/max_nodes", "6");
        room.apply(&Scenario::quiet("Mine", 3)).unwrap().into()
    };
    let subject = Subject::ALL[random.index(4)];
    let question = Question { subject, source };
    let mut knobs = question.knobs();
    let mut draw = || {
        let knob = knobs.swap_remove(random.index(knobs.len()));
        let values = question.first_values(&knob);
        [0, 1].map(|index| Change::new(knob.path, &values[index]))
    };
    let (compared, fixed) = (draw().into(), vec![draw()[1].clone(), draw()[1].clone()]);
    (
        question.source,
        Setup {
            subject,
            fixed,
            compared,
            seeds: 2,
        },
    )
}

#[test]
fn a_saved_file_and_a_copied_command_give_the_figures_of_the_simulator() {
    for seed in 0..quorate_testing::scaled(100) {
        let (source, setup) = generated(&mut Random::new(seed));
        let path = file("generated.json", &Saved::to_json(&source, &setup).unwrap());
        let Setup {
            subject,
            fixed,
            compared,
            seeds,
        } = setup;
        let question = Question { subject, source };
        let command = question.command(Some(&path), &fixed, &compared, seeds) + " --json";
        let arguments = shlex::split(&command).unwrap();
        let copied = json(
            &arguments[1..]
                .iter()
                .map(String::as_str)
                .collect::<Vec<_>>(),
        );
        let saved = json(&["run", &path, "--json"]);
        assert_eq!(saved["verdict"], copied["verdict"], "{command}");
        for (row, change) in compared.into_iter().enumerate() {
            let runs = &saved["rows"][row]["runs"];
            assert_eq!(*runs, copied["rows"][row]["runs"], "{command}");
            let prepared = question.prepare(&[&fixed[..], &[change]].concat()).unwrap();
            let expected = run(
                subject,
                Scenario {
                    seed: 2,
                    ..prepared.scenario
                },
                None,
            )
            .unwrap();
            let value = &runs[1]["values"][subject.measures()[0].name()];
            assert_eq!(*value, serde_json::json!(expected.value()), "{command}");
        }
    }
}

#[test]
fn options_override_a_saved_comparison_and_the_output_names_the_rest() {
    let change = |text: &str| text.parse::<Change>().unwrap();
    let setup = Setup {
        subject: Subject::Elections,
        fixed: vec![change("/network/loss_permille=5%")],
        compared: vec![
            change("/raft/election_timeout=1s"),
            change("/raft/election_timeout=2s"),
        ],
        seeds: 2,
    };
    let path = file(
        "overridden.json",
        &Saved::to_json(&Source::Cluster("a:3".parse().unwrap()), &setup).unwrap(),
    );
    let printed = quorate(&["run", &path]).stdout;
    assert!(
        printed.contains("from the file --set /network/loss_permille=5%\n"),
        "{printed}"
    );
    let own = words("--set /raft/election_timeout=3s --json");
    let overridden = json(&[&["run", &path], &own[..]].concat());
    let explicit = words("run failover --cluster a:3 --seeds 2 --set /network/loss_permille=5%");
    assert_eq!(
        overridden["rows"][0]["runs"],
        json(&[explicit, own].concat())["rows"][0]["runs"]
    );

    let row = &json(&["run", &path, "--json"])["rows"][1];
    let command = shlex::split(&format!("{} --json", row["command"].as_str().unwrap())).unwrap();
    let worst = json(&command[1..].iter().map(String::as_str).collect::<Vec<_>>());
    assert_eq!(
        worst["values"]["failover_s"],
        row["measures"]["failover_s"]["worst"]
    );
}

#[test]
fn a_percentile_of_too_few_failovers_is_not_shown_and_keeps_no_limit() {
    // The crashed node leads in only some of the runs.
    let mut scenario = Scenario::quiet("Mine", 5);
    scenario.until = Micros::from_secs(4);
    let crash = serde_json::json!([{ "at": 2_000_000, "do": "crash", "node": 2 }]);
    scenario.actions = serde_json::from_value(crash).unwrap();
    let path = file("one-node.json", &scenario.to_json());
    let ran = quorate(&[
        "run",
        &path,
        "--seeds",
        "20",
        "--limit",
        "failover_s.p95=1h",
    ]);
    assert_eq!(ran.code, Some(1), "{ran:?}");
    assert_eq!(ran.stdout.matches("p95").count(), 1, "{ran:?}");
    assert!(
        ran.stdout
            .contains("this percentile needs 20; raise --seeds"),
        "{ran:?}"
    );
}

#[test]
fn a_description_gives_the_same_rows_from_the_option_and_from_a_saved_file() {
    let text = "paris:2,oslo:1/ping:30/fault:kill";
    let setup = Setup {
        subject: Subject::Merges,
        fixed: Vec::new(),
        compared: Change::sweep("/sets/fanout=1,2").unwrap(),
        seeds: 200,
    };
    let saved = Saved::to_json(&Source::Cluster(text.parse().unwrap()), &setup);
    let path = file("saved.json", &saved.unwrap());
    let options = words("--seeds 2 --sweep /cluster/leader=paris,oslo --json");
    let described = json(&[&["run", "failover", "--cluster", text], &options[..]].concat());
    let from_file = json(&[&["run", &path], &options[..]].concat());
    assert_eq!(described["rows"][1]["runs"], from_file["rows"][1]["runs"]);
    assert_eq!(described["verdict"]["outcome"], "cannot_tell");
    assert_eq!(described["verdict"]["more_seeds"], 20);
    assert!(
        described["assumptions"]
            .to_string()
            .contains("No message is lost.")
    );
}

#[test]
fn a_comparison_on_recorded_load_refers_to_a_command_that_plays_all_of_it() {
    let trace = "time,count\n2025-01-15T00:00:00Z,6000\n2025-01-15T00:01:00Z,9000\n2025-01-15T00:02:00Z,6000\n";
    let path = file("day.csv", trace);
    let message = refusal(&[
        "run",
        "spike",
        "--load",
        &path,
        "--sweep",
        "/autoscale/strategy=threshold,hpa",
    ]);
    let command = shlex::split(message.split_once("run: ").unwrap().1).unwrap();
    let arguments: Vec<&str> = command.iter().skip(1).map(String::as_str).collect();
    assert_eq!(arguments[..4], ["scale", &path, "--policy", "threshold"]);
    assert_eq!(quorate(&arguments).code, Some(0));
}

#[test]
fn a_question_that_cannot_be_answered_is_refused() {
    let cases = [
        ("failover --seeds 99 --limit p99=2s", "at least 100 seeds"),
        ("failover --limit p99=500", "add a unit to `500`"),
        ("failover --limit mean=2s", "expected median, worst"),
        ("failover --limit p99=2MB", "`2MB` is not a value"),
        (
            "failover --sweep /raft/election_timeout=1s,soon",
            "`soon` is not a duration",
        ),
        (
            "failover --sweep /voters=3 --sweep /voters=5",
            "swept twice",
        ),
        (
            "failover --sweep /sets/fanout=1..11 --sweep /workload/keys=1..10",
            "at most 100",
        ),
        (
            "failover --seeds 2 --until 5s",
            "needs a fault of the leader",
        ),
        ("failover --sweep /seed=7,8", "choose them with --seed"),
        (
            "absent-node --sweep /actions/1/at=1m,never",
            "so that the run ends",
        ),
        (
            "failover --seeds 2 --cluster a:2,b:1",
            "Ping times: give one",
        ),
        ("five-nodes --seeds 2 --cluster a:3", "name a question"),
        ("failover --sweep /cluster/fault=kill", "add --cluster"),
        ("five-nodes --limit p99=2s", "add --measure"),
    ];
    for (options, expected) in cases {
        let message = refusal(&words(&format!("run {options}")));
        assert!(message.contains(expected), "{options}: {message}");
    }
}

#[test]
fn a_row_without_a_failover_shows_no_time() {
    let cluster = "a:2,b:2,c:1/ping:90,144,66/fault:node/in:c/leader:a";
    let ran = quorate(&["run", "failover", "--cluster", cluster, "--seeds", "10"]);
    let row = ran.stdout.lines().find(|line| line.contains("0 an hour"));
    let row = row.unwrap_or_else(|| panic!("{ran:?}"));
    assert!(row.contains("no failover") && !row.contains("0 s"), "{row}");
}
