//! A described cluster in a form, in a link, in a file and in a command.

use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Cluster, Field, Measure, Question, Saved, Setup, Subject};
use quorate_sim::wire::{from_bytes, to_bytes};

use crate::generated::Generated;
use crate::{about, changes, measured, prepared};

const FULL: &str = "a:2,b:2,c:1/ping:66,90.5,144/elements:5000/bytes:36/edits:0.5\
    /fault:region/in:b/leader:c/pause:600ms/absence:10min";

#[test]
fn stored_descriptions_keep_their_meaning() {
    let cluster: Cluster = FULL.parse().unwrap();
    assert_eq!(cluster.to_string(), FULL);
    assert_eq!(cluster.text(Field::Ping(2, 0)), "90.5 ms");
    let explicit =
        "a:3/elements:200/bytes:10/edits:1/fault:leader/in:a/leader:any/pause:1s/absence:40s";
    assert_eq!(explicit.parse::<Cluster>(), "a:3".parse());
}

#[test]
fn every_description_serves_every_question_and_every_setting() {
    for seed in 0..quorate_testing::scaled(100) {
        let text = Generated::new(seed).description();
        let cluster: Cluster = text.parse().unwrap();
        assert_eq!(cluster.to_string().parse(), Ok(cluster));
        for subject in Subject::ALL {
            let question = about(subject, &text);
            for knob in question.knobs() {
                for value in question.first_values(&knob) {
                    assert_eq!(knob.read(&knob.label(&value)), Ok(value.clone()));
                    // Three voters leave a fourth region empty.
                    if let Err(error) = question.prepare(&[Change::new(knob.path, &value)]) {
                        assert!(
                            error.to_string().contains("has no voter"),
                            "{text}: {error}"
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn a_saved_file_has_the_description_until_it_is_edited() {
    let question = about(Subject::Tombstones, FULL);
    let setup = Setup {
        subject: question.subject,
        fixed: changes("/network/loss_permille=5%"),
        compared: changes("/voters=3 /voters=5"),
        seeds: 20,
    };
    let json = Saved::to_json(&question.source, &setup).unwrap();
    let first_row = prepared(&question, "/network/loss_permille=5% /voters=3");
    assert_eq!(Scenario::parse(&json), Ok(first_row));
    let (source, setup) = (question.source.clone(), Some(setup));
    assert_eq!(Saved::parse(&json), Ok(Saved { source, setup }));
    for (good, bad) in [
        ("/voters=5", "/seed=5"),
        ("\"seeds\":20", "\"seeds\":0"),
        ("\"tombstones\"", "\"x\""),
    ] {
        let error = Saved::parse(&json.replace(good, bad)).unwrap_err();
        assert!(error.to_string().starts_with("measure: `s"), "{error}");
    }
    let edited = json.replace("\"elements\": 5000", "\"elements\": 7");
    let (source, setup) = (Scenario::parse(&edited).unwrap().into(), None);
    assert_eq!(Saved::parse(&edited), Ok(Saved { source, setup }));
    assert_eq!(
        question.command(None, &[], &changes("/voters=3 /voters=5"), 20),
        format!("quorate run absent-node --seeds 20 --sweep /voters=3,5 --cluster {FULL}")
    );
}

#[test]
fn an_error_names_its_field_and_changes_nothing() {
    let cases = [
        (Field::Name(0), " ", "Name of region 1: type a name"),
        (Field::Name(0), "Any", "Name of region 1: “any” stands for"),
        (
            Field::Name(0),
            "the-name-of-a-distant-region",
            "Name of region 1: use at most 24",
        ),
        (Field::Name(0), "a/b", "Name of region 1: use no comma"),
        (Field::Voters(2), "0", "Voters in europe: "),
        (Field::Ping(1, 0), "-3", "Ping time between east and west: "),
        (Field::Elements, "1e3", "Elements in the set: "),
        (Field::Elements, "5.0", "Elements in the set: "),
        (
            Field::Edits,
            "5.000",
            "Edits per second: does “5.000” mean 5 or 5000?",
        ),
        (
            Field::Edits,
            "1,250",
            "Edits per second: does “1,250” mean 1250 or 1.25?",
        ),
        (
            Field::Pause,
            "1.500 ms",
            "Length of the pause: does “1.500 ms” mean 1.5 ms or 1500 ms?",
        ),
        (Field::Pause, "1 5 s", "Length of the pause: use a time"),
        (
            Field::Leader,
            "mars",
            "Leader’s region: use one of any, east, ",
        ),
        (Field::Pause, "600", "Length of the pause: "),
    ];
    for (field, text, start) in cases {
        let mut cluster = Cluster::default();
        let error = cluster.set(field, text).unwrap_err();
        assert!(error.message.starts_with(start), "{error}");
        assert_eq!((error.field, cluster), (Some(field), Cluster::default()));
        assert_eq!(from_bytes(&to_bytes(&field)), Ok(field));
    }
    let texts = [
        ("", "Regions: "),
        ("a:1,b:1/ping:5", "Voters: the regions have 2 in all"),
        ("a:2,b:1", "Ping times: "),
        (
            "São Paulo:2,são-paulo:1/ping:5",
            "Name of region 2: region 1 is also called “São Paulo”",
        ),
        (
            "a:3/elements:1000000/bytes:1000",
            "Bytes in an element: the set and",
        ),
        ("a:3/edits:1/edits:2", "Cluster: “edits” is repeated"),
        (
            "a:3/edits:100/absence:6h",
            "Length of the absence: the absent node would miss 2,160,000",
        ),
    ];
    for (text, start) in texts {
        let error = text.parse::<Cluster>().unwrap_err();
        assert!(error.message.starts_with(start), "{error}");
    }
}

#[test]
fn each_field_takes_its_limits_and_nothing_beyond_them() {
    let limits = [
        (Field::Voters(0), ["1", "9"], ["0", "10"]),
        (Field::Ping(0, 1), ["1", "1000"], ["-1", "1001"]),
        (Field::Elements, ["1", "1,000,000"], ["1,00", "1000001"]),
        (Field::ElementBytes, ["8", "1,000 bytes"], ["7", "1001"]),
        (Field::Edits, ["0.01", "10000"], ["0.009", "10001"]),
        (Field::Pause, ["1ms", "60s"], ["0s", "61s"]),
        (Field::Absence, ["1s", "24h"], ["999ms", "25h"]),
    ];
    for (field, within, beyond) in limits {
        let is_taken = |text| Cluster::default().set(field, text).is_ok();
        assert_eq!(within.map(is_taken), [true; 2], "{field:?}");
        assert_eq!(beyond.map(is_taken), [false; 2], "{field:?}");
    }
    for missing in [Field::Name(3), Field::Ping(1, 1), Field::Ping(0, 3)] {
        assert!(Cluster::default().set(missing, "5").is_err(), "{missing:?}");
    }
    assert!("a:3/voters:5".parse::<Cluster>().is_err());
}

#[test]
fn a_number_may_have_a_decimal_comma_and_separators_of_thousands() {
    let cases = [
        (
            Field::Elements,
            &["5000", "5.000", "5,000", "5 000", "5\u{202f}000", "5'000"][..],
            "5000",
        ),
        (Field::Elements, &["1.000.000", "1,000,000"], "1000000"),
        (
            Field::Ping(0, 1),
            &["90,5", "90.5", "90,500 ms", "90.500", "0,0905 s"],
            "90.5 ms",
        ),
        (Field::Edits, &["0,5", "0,500", "0.5/s"], "0.5"),
        (Field::Edits, &["1.234,5", "1,234.5"], "1234.5"),
        (Field::Edits, &["1.125"], "1.125"),
        (Field::Edits, &["10,000"], "10000"),
        (Field::Absence, &["1,5 min", "1m30s"], "90 s"),
    ];
    for (field, spellings, expected) in cases {
        for typed in spellings {
            let mut cluster = Cluster::default();
            assert_eq!(cluster.set(field, typed), Ok(()));
            assert_eq!(cluster.text(field), expected, "{typed}");
        }
    }
    let timeout = Subject::Elections.knobs()[0];
    assert_eq!(timeout.read("0,5 s"), Ok("0.5s".into()));
    let limit = Subject::Tombstones.knobs()[1];
    assert_eq!(limit.read("5.000"), Ok("5000".into()));
}

#[test]
fn a_file_without_a_comparison_or_a_length_of_elements_keeps_its_description() {
    let text = "a:3/elements:50";
    let question = about(Subject::Tombstones, text);
    let mut file = serde_json::to_value(prepared(&question, "")).unwrap();
    file["workload"]
        .as_object_mut()
        .unwrap()
        .remove("element_bytes");
    file["cluster"] = text.into();
    let (source, setup) = (question.source, None);
    assert_eq!(Saved::parse(&file.to_string()), Ok(Saved { source, setup }));
}

#[test]
fn a_returning_node_receives_every_byte_of_the_elements_that_it_missed() {
    let received = |bytes: u32| {
        let question = about(
            Subject::Tombstones,
            &format!("a:3/elements:2000/bytes:{bytes}/edits:5/absence:20s"),
        );
        let prepared = question.prepare(&[]).unwrap();
        assert!(
            prepared
                .assumptions
                .contains(&format!("An element has {bytes} bytes."))
        );
        let row = measured(question.subject, &prepared.scenario, "", 1..2);
        row.median(Measure::ReturnBytes).unwrap()
    };
    // It misses about 100 new elements, and each of its two peers may send them.
    let for_each_byte = (received(500) - received(100)) / 400.0;
    assert!((80.0..=240.0).contains(&for_each_byte), "{for_each_byte}");
}

#[test]
fn a_ping_time_that_is_too_short_to_simulate_is_named() {
    for (ping, is_named) in [("0.3", true), ("1", false)] {
        let question = about(Subject::Elections, &format!("a:2,b:1/ping:{ping}"));
        let assumptions = question.prepare(&[]).unwrap().assumptions.concat();
        assert_eq!(assumptions.contains("below 1 ms counts as 1 ms"), is_named);
    }
}

#[test]
fn regions_come_and_go_with_their_ping_times() {
    let mut cluster: Cluster = FULL.parse().unwrap();
    cluster.add_region().unwrap();
    cluster.set(Field::Name(3), "US East").unwrap();
    cluster.set(Field::Elements, "200,000").unwrap();
    cluster.remove_region(1);
    let text = cluster.to_string();
    assert!(
        text.starts_with("a:2,c:1,US East:1/ping:90.5,50,50/elements:200000/"),
        "{text}"
    );
    assert!(text.contains("/fault:region/leader:c/"), "{text}");
}

#[test]
fn a_refused_value_is_explained_without_the_terms_of_a_file() {
    for subject in Subject::ALL {
        let question = Question::built_in(subject);
        for knob in question.knobs() {
            for typed in [
                "1e3",
                "soon",
                "0",
                "0s",
                "-1",
                "900%",
                "99999999999",
                "999h",
                "never",
            ] {
                let refusal = knob.read(typed).and_then(|value| {
                    let result = question.prepare(&[Change::new(knob.path, &value)]);
                    result.map_err(|error| knob.refusal(&value, &error))
                });
                let Err(text) = refusal else { continue };
                let is_plain = !["_", "`", "u32", "u64", "["]
                    .iter()
                    .any(|it| text.contains(it));
                assert!(text.starts_with(knob.title) && is_plain, "{text}");
            }
        }
    }
    let strategy = Subject::Scaling.knobs()[0];
    assert_eq!(strategy.read("knative"), Ok("kpa".into()));
}
