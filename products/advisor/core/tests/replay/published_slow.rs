//! Pinned scores of every strategy on the public traces, with prompt timing.
//!
//! A strategy or the model that drifts by one node in one minute of 88 days is seen here.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use quorate::Micros;
use quorate::autoscale::Strategy;
use quorate::autoscale::quorate::{Quorate, QuorateSettings};
use quorate_advisor::{Model, Scaler, Score, Timing, replay};
use quorate_testing::sampled;

use crate::contenders::{CONTENDERS, quorate, shipped};
use crate::model::prompt;
use crate::traces::{self, Series};

static SERIES: LazyLock<Vec<Series>> = LazyLock::new(|| traces::all(&directory()).unwrap());

fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../../shared/data/traces")
}

fn series(name: &str) -> &'static Series {
    SERIES.iter().find(|series| series.name == name).unwrap()
}

fn play(name: &str, model: Model, scaler: &mut dyn Scaler) -> Score {
    let series = series(name);
    let counts = series.counts.iter().copied();
    replay(model, series.peak_milli, series.interval, counts, scaler).unwrap()
}

/// A contender by its name, as it meets this series.
fn contender(contender: &str, name: &str) -> Box<dyn Scaler> {
    let found = CONTENDERS.iter().find(|found| found.name == contender);
    (found.unwrap().fresh)(series(name).service())
}

fn default_on(name: &str) -> Score {
    play(name, prompt(), &mut quorate(QuorateSettings::default()))
}

fn axes(score: &Score) -> String {
    format!("{}/{}/{}", score.minutes(), score.node_hours(), score.flips)
}

/// The oracle, then the contenders in their order, as `minutes/node-hours/flips`.
const ROWS: [(&str, u64, [&str; CONTENDERS.len()]); 7] = [
    (
        "WC whole",
        6_113,
        [
            "242/6750/210",
            "97/6916/246",
            "283/8981/58",
            "416/6707/197",
            "283/6767/188",
            "207/6697/7956",
            "698/6711/2856",
            "6434/6727/832",
            "503/8361/4123",
        ],
    ),
    (
        "WC-A",
        1_784,
        [
            "80/1926/89",
            "42/1961/115",
            "88/2297/44",
            "107/1911/88",
            "70/1924/81",
            "125/1907/2135",
            "302/1906/850",
            "1933/1892/491",
            "352/2223/2691",
        ],
    ),
    (
        "WC-B",
        4_329,
        [
            "155/4828/124",
            "54/4959/133",
            "196/6680/14",
            "309/4796/109",
            "213/4842/107",
            "82/4789/5821",
            "396/4804/2005",
            "4501/4834/341",
            "151/6138/1432",
        ],
    ),
    (
        "AAPL",
        1_458,
        [
            "710/1582/171",
            "705/1592/177",
            "870/2175/128",
            "1025/1480/178",
            "970/1464/196",
            "865/1520/230",
            "1100/1471/172",
            "1260/1517/166",
            "1005/1522/315",
        ],
    ),
    (
        "AAPL8",
        3_812,
        [
            "2025/6151/324",
            "1810/6359/328",
            "6075/9898/1120",
            "12435/4081/3459",
            "11635/3846/3523",
            "9765/4590/4734",
            "11975/4100/2788",
            "15000/4338/2514",
            "8460/4862/5180",
        ],
    ),
    (
        "taxi",
        102_203,
        [
            "80/110937/31",
            "25/114152/42",
            "3890/145425/0",
            "5390/113852/6",
            "3130/114836/16",
            "10/116438/559",
            "1120/115837/341",
            "93535/111008/0",
            "5/154323/4",
        ],
    ),
    (
        "elb",
        1_748,
        [
            "905/4566/106",
            "740/4797/100",
            "2290/3855/689",
            "7775/1964/1521",
            "9130/1602/2232",
            "6095/2532/2031",
            "7870/1858/906",
            "5135/2375/1114",
            "5210/2382/1461",
        ],
    ),
];

#[test]
fn every_cell_of_the_table_is_as_published() {
    let mut differences = Vec::new();
    // The last trace is the shortest.
    for (name, oracle, cells) in sampled(ROWS.into_iter().rev()) {
        let service = series(name).service();
        for (contender, expected) in CONTENDERS.iter().zip(cells) {
            let score = play(name, prompt(), &mut *(contender.fresh)(service));
            let (found, contender) = (axes(&score), contender.name);
            if found != expected {
                differences.push(format!("{contender} on {name}: {found}, not {expected}"));
            }
            assert_eq!(score.oracle_node_hours(), oracle, "the oracle on {name}");
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

#[test]
fn the_other_scores_are_as_published() {
    let whole_percent = |score: &Score| (score.regret() + 50) / 100;
    let mut threshold = contender("threshold", "WC-B");
    let score = play("WC-B", prompt(), &mut *threshold);
    assert_eq!((score.actions, whole_percent(&score)), (823, 51));
    let shares = score.elasticity;
    let four = [
        shares.theta_under,
        shares.theta_over,
        shares.tau_under,
        shares.tau_over,
    ];
    assert_eq!(
        four.map(|it| it.to_string()),
        ["0.05", "43.48", "0.31", "62.23"]
    );

    let score = default_on("elb");
    let on_elb = (score.actions, whole_percent(&score));
    let score = default_on("WC-B");
    let found = [on_elb, (score.actions, whole_percent(&score))];
    assert_eq!(found, [(671, 138), (1_318, 12)]);
    // The elastic speed-up, a geometric mean of four ratios, is above one.
    let [own, other] = [score.elasticity, shares].map(|it| {
        let four = [it.theta_under, it.theta_over, it.tau_under, it.tau_over];
        four.map(|share| u128::from(share.0))
            .iter()
            .product::<u128>()
    });
    assert!(0 < own && own < other);
}

#[test]
fn decisions_at_the_end_of_a_tick_are_dearer_for_everyone() {
    let strict = Model {
        timing: Timing::Strict,
        ..prompt()
    };
    let looking_further = QuorateSettings {
        start_up: Micros::from_secs(180),
        ..QuorateSettings::default()
    };
    let axes = |scaler: &mut dyn Scaler| {
        let score = play("WC whole", strict, scaler);
        (score.minutes(), score.node_hours())
    };
    let others = ["threshold", "hpa, CPU 70", "kpa"];
    let others = others.map(|name| axes(&mut *contender(name, "WC whole")));
    assert_eq!(others, [(374, 8_967), (639, 6_690), (385, 6_638)]);
    assert_eq!(axes(&mut quorate(looking_further)), (136, 6_997));
}

#[test]
fn start_up_times_matter_as_published() {
    let rows = [
        (30, [(183, 8_997), (207, 6_726), (77, 6_783), (52, 6_851)]),
        (
            300,
            [(538, 8_951), (1_052, 6_657), (800, 6_557), (181, 7_140)],
        ),
        (
            600,
            [(936, 8_917), (1_858, 6_595), (1_891, 6_431), (262, 7_285)],
        ),
    ];
    let (mut found, mut published) = (Vec::new(), Vec::new());
    for (seconds, expected) in sampled(rows) {
        let start_up = Micros::from_secs(seconds);
        let model = Model {
            start_up,
            ..prompt()
        };
        let settings = QuorateSettings {
            start_up,
            ..QuorateSettings::default()
        };
        let scalers = ["threshold", "hpa, CPU 70", "kpa"].map(|name| contender(name, "WC whole"));
        let scalers = scalers
            .into_iter()
            .chain([Box::new(quorate(settings)) as Box<dyn Scaler>]);
        let scores = scalers.map(|mut scaler| {
            let score = play("WC whole", model, &mut *scaler);
            (score.minutes(), score.node_hours())
        });
        found.push((seconds, scores.collect::<Vec<_>>()));
        published.push((seconds, expected.to_vec()));
    }
    assert_eq!(found, published);
}

#[test]
fn the_policy_decides_alike_behind_observations_and_guards() {
    for name in ["WC whole", "AAPL", "elb"] {
        let strategy = Strategy::Quorate(Quorate::default());
        let mut behind = shipped(series(name).service(), strategy);
        assert_eq!(
            play(name, prompt(), &mut *behind),
            default_on(name),
            "{name}"
        );
    }
}

/// The scores of version 0.8.0 with the default model: the minutes of overload, the node-hours above the oracle's, and
/// the flips.
const BEFORE: [(&str, [f64; 3]); 5] = [
    ("nab_elb_request_count_8c0756", [596.0, 2_192.0, 170.0]),
    ("nab_grok_asg_anomaly", [112.0, 1_767.0, 40.0]),
    ("worldcup98_requests_per_minute", [139.0, 626.0, 213.0]),
    ("nab_Twitter_volume_AAPL", [383.0, 64.0, 206.0]),
    ("nab_nyc_taxi", [1_442.0, 9_805.0, 37.0]),
];

#[test]
fn no_score_of_the_default_strategy_is_a_tenth_worse_on_average() {
    let interval = Micros::from_secs(15);
    let mut means = [1.0; 3];
    for (name, before) in BEFORE {
        let trace = traces::read(&directory(), &format!("{name}.csv"))
            .unwrap()
            .unwrap();
        let parts = trace.step().0 / interval.0;
        let spread = |count: u64| {
            (0..parts).map(move |part| count * (part + 1) / parts - count * part / parts)
        };
        let counts = trace.rows().iter().flat_map(|row| spread(row.count_milli));
        let peak = trace.peak_milli().div_ceil(parts);
        let mut scaler = quorate(QuorateSettings::default());
        let score = replay(Model::default(), peak, interval, counts, &mut scaler).unwrap();
        let waste = (score.billed_time - score.oracle_billed_time) / 3_600_000_000;
        let found = [score.minutes().into(), waste, score.flips.into()];
        for ((mean, found), before) in means.iter_mut().zip(found).zip(before) {
            let ratio = f64::from(u32::try_from(found).unwrap()) / before;
            // One trace must not pay for the others.
            assert!(ratio <= 1.25, "{name}: {found} against {before}");
            *mean *= ratio.powf(0.2);
        }
    }
    assert!(means.iter().all(|mean| *mean <= 1.1), "{means:?}");
}
