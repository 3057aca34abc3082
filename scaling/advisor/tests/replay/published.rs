//! Pinned scores of every strategy on the public traces, with prompt timing.
//!
//! A strategy or the model that drifts by one node in one minute of 88 days is seen here.

use std::path::Path;
use std::sync::LazyLock;

use quorate::Micros;
use quorate::autoscale::Strategy;
use quorate::autoscale::quorate::{Quorate, QuorateSettings, QuorateState};
use quorate_advisor::{Model, Scaler, Score, Tick, Timing, replay};
use quorate_testing::sampled;

use crate::contenders::{CONTENDERS, quorate, shipped};
use crate::model::prompt;
use crate::seasons::SEASONS;
use crate::traces::{self, Part, Series, WORLD_CUP_SPLIT};

static SERIES: LazyLock<Vec<Series>> = LazyLock::new(|| {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared/data/traces");
    traces::all(&directory).unwrap()
});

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
            "253/6714/212",
            "80/7022/250",
            "215/9516/71",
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
            "60/1920/76",
            "26/2004/90",
            "77/2358/47",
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
            "193/4793/136",
            "54/5018/159",
            "139/7154/24",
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
            "730/1590/213",
            "705/1594/223",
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
            "3050/5784/1762",
            "3045/5805/1773",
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
            "220/112895/26",
            "10/118467/32",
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
            "2205/3900/1266",
            "2205/3900/1267",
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
    // The last trace is the shortest.
    for (name, oracle, cells) in sampled(ROWS.into_iter().rev()) {
        let service = series(name).service();
        for (contender, expected) in CONTENDERS.iter().zip(cells) {
            let score = play(name, prompt(), &mut *(contender.fresh)(service));
            assert_eq!(axes(&score), expected, "{} on {name}", contender.name);
            assert_eq!(score.oracle_node_hours(), oracle, "the oracle on {name}");
        }
    }
}

#[test]
fn the_other_scores_are_as_published() {
    let whole_percent = |score: &Score| (score.regret() + 50) / 100;
    let mut threshold = contender("threshold", "WC-B");
    let score = play("WC-B", prompt(), &mut *threshold);
    assert_eq!((score.actions, whole_percent(&score)), (1_110, 62));
    let shares = score.elasticity;
    assert_eq!(shares.theta_under.to_string(), "0.04");
    assert_eq!(shares.theta_over.to_string(), "48.03");
    assert_eq!(shares.tau_under.to_string(), "0.22");
    assert_eq!(shares.tau_over.to_string(), "64.19");

    let score = default_on("elb");
    assert_eq!((score.actions, whole_percent(&score)), (2_543, 94));
    let score = default_on("WC-B");
    assert_eq!((score.actions, whole_percent(&score)), (1_677, 14));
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
    assert_eq!(others, [(246, 9_809), (639, 6_690), (385, 6_638)]);
    assert_eq!(axes(&mut quorate(looking_further)), (141, 7_030));
}

#[test]
fn start_up_times_matter_as_published() {
    let rows = [
        (30, [(183, 8_997), (207, 6_726), (77, 6_783), (44, 7_012)]),
        (
            300,
            [(316, 10_414), (1_052, 6_657), (800, 6_557), (277, 7_043)],
        ),
        (
            600,
            [(480, 11_517), (1_858, 6_595), (1_891, 6_431), (567, 7_076)],
        ),
    ];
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
        let found = scalers
            .into_iter()
            .chain([Box::new(quorate(settings)) as Box<dyn Scaler>]);
        let found = found.map(|mut scaler| {
            let score = play("WC whole", model, &mut *scaler);
            (score.minutes(), score.node_hours())
        });
        assert_eq!(found.collect::<Vec<_>>(), expected, "{seconds} s to start");
    }
}

fn axes_rounded_down(score: &Score) -> String {
    let hours = score.node_time / u128::from(Micros::from_secs(3_600).0);
    format!("{}/{hours}/{}", score.minutes(), score.flips)
}

/// What each part of the policy is worth: without it the numbers are those. Node-hours are rounded
/// down here.
#[test]
fn every_part_of_the_policy_is_worth_what_was_published() {
    let full = QuorateSettings::default();
    let without = [
        (
            "smoothing",
            "44/7079/971",
            QuorateSettings {
                level_time: Micros::ZERO,
                ..full
            },
        ),
        (
            "base headroom",
            "508/6605/230",
            QuorateSettings {
                base_headroom: 0,
                relative_headroom: 0,
                ..full
            },
        ),
        (
            "error headroom",
            "80/7020/250",
            QuorateSettings {
                error_headroom: 0,
                ..full
            },
        ),
        (
            "hysteresis",
            "90/6903/990",
            QuorateSettings {
                hysteresis: 0,
                ..full
            },
        ),
        (
            "hold",
            "93/7008/276",
            QuorateSettings {
                hold: Micros::ZERO,
                ..full
            },
        ),
        (
            "damping",
            "86/7014/262",
            QuorateSettings { damping: 0, ..full },
        ),
        (
            "panic",
            "99/7016/249",
            QuorateSettings {
                panic_headroom: 0,
                ..full
            },
        ),
        (
            "trend",
            "153/6982/171",
            QuorateSettings {
                trend_time: Micros::from_secs(366 * 86_400),
                ..full
            },
        ),
        (
            "drain",
            "81/7021/250",
            QuorateSettings {
                drain_time: Micros::from_secs(366 * 86_400),
                ..full
            },
        ),
    ];
    for (part, expected, settings) in sampled(without) {
        let score = play("WC whole", prompt(), &mut quorate(settings));
        assert_eq!(axes_rounded_down(&score), expected, "without {part}");
    }
}

/// A policy that sees the processors and not the queue.
struct WithoutQueue(Quorate, QuorateState);

impl Scaler for WithoutQueue {
    fn decide(&mut self, tick: &Tick) -> u32 {
        let seen = quorate::autoscale::quorate::Tick {
            served_milli: i64::try_from(tick.served_milli()).unwrap(),
            queue_milli: None,
            ready: tick.ready,
            current: tick.nodes,
            interval: tick.interval,
        };
        self.0.tick(&mut self.1, &seen, tick.at).nodes
    }
}

#[test]
fn without_a_queue_a_full_fleet_is_taken_for_half_as_much_again() {
    let mut blind = WithoutQueue(Quorate::default(), QuorateState::default());
    let score = play("WC whole", prompt(), &mut blind);
    assert_eq!(axes_rounded_down(&score), "85/7023/248");
}

#[test]
fn the_policy_decides_alike_behind_observations_and_guards() {
    for name in ["WC whole", "AAPL8", "elb"] {
        let strategy = Strategy::Quorate(Quorate::default());
        let mut behind = shipped(series(name).service(), strategy);
        assert_eq!(
            play(name, prompt(), &mut *behind),
            default_on(name),
            "{name}"
        );
    }
}

#[test]
fn no_row_is_for_training_and_for_the_test() {
    for (name, part) in [
        ("WC-A", Part::Training),
        ("WC-thin", Part::Training),
        ("AAPL", Part::Training),
        ("AAPL8", Part::Training),
        ("taxi", Part::Training),
        ("WC-B", Part::Test),
        ("elb", Part::Test),
        ("WC whole", Part::Whole),
    ] {
        assert_eq!(series(name).part, part, "{name}");
    }
    let rows = |name| series(name).counts.len();
    assert_eq!(rows("WC-A"), WORLD_CUP_SPLIT);
    assert_eq!(rows("WC-A") + rows("WC-B"), rows("WC whole"));
}

/// A slow start takes more cover. With a quarter more the policy beats the threshold rule on
/// minutes and node-hours where nodes take ten minutes to start; the default does not.
#[test]
fn ten_minutes_to_start_take_more_cover() {
    let start_up = Micros::from_secs(600);
    let model = Model {
        start_up,
        ..prompt()
    };
    let settings = QuorateSettings {
        start_up,
        cover: 1_250,
        ..QuorateSettings::default()
    };
    let score = play("WC whole", model, &mut quorate(settings));
    assert_eq!(axes(&score), "440/7262/511");
}

/// Three axes, never two alone.
#[test]
fn the_goals_are_reached() {
    let whole = default_on("WC whole");
    assert!(whole.minutes() <= 90, "{whole:?}");
    assert!(whole.node_hours() <= 7_100, "{whole:?}");
    assert!(whole.flips <= 260, "{whole:?}");
    for name in ["WC whole", "WC-B", "AAPL", "taxi"] {
        let own = default_on(name);
        let threshold = play(name, prompt(), &mut *contender("threshold", name));
        assert!(own.minutes() < threshold.minutes(), "minutes on {name}");
        assert!(own.node_time < threshold.node_time, "node-hours on {name}");
    }
    let own = default_on("elb");
    let threshold = play("elb", prompt(), &mut *contender("threshold", "elb"));
    assert!(own.minutes() < threshold.minutes());
    assert!(own.node_time * 100 <= threshold.node_time * 102);
}

/// With and without yesterday, as `minutes/node-hours/flips`.
#[test]
fn the_daily_season_gives_its_published_numbers() {
    let rows = [
        (
            "WC-A",
            ["60/1920/76", "39/1979/69", "26/2004/90", "24/2056/76"],
        ),
        (
            "WC-B",
            ["193/4793/136", "119/4926/118", "54/5018/159", "40/5166/113"],
        ),
        (
            "AAPL",
            [
                "730/1590/213",
                "730/1590/213",
                "705/1594/223",
                "705/1594/223",
            ],
        ),
        (
            "taxi",
            [
                "220/112895/26",
                "40/114407/17",
                "10/118467/32",
                "0/120101/18",
            ],
        ),
    ];
    for (name, cells) in sampled(rows) {
        for (contender, published) in SEASONS.iter().zip(cells) {
            let mut scaler = (contender.fresh)(series(name).service());
            let score = play(name, prompt(), &mut *scaler);
            assert_eq!(axes(&score), published, "{} on {name}", contender.name);
        }
    }
}
