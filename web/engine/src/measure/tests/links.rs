//! The links of Measure: to a comparison, and to one of its runs in the laboratory.

use quorate_base::Micros;
use quorate_sim::measure::{Change, Question, Subject, run};
use quorate_sim::{Lab, MarkKind, Scenario};

use super::{Page, TWO_TIMEOUTS};
use crate::lab::protocol::Link;
use crate::measure::protocol::{Edit, Export, Job, MenuKind, Pick, Request};
use crate::measure::{link, runner};

/// The links have every parameter of release 0.8.0.
#[test]
fn stored_links_open_with_their_settings() {
    for link in [
        "elections&compare=/raft/election_timeout&values=270ms,400ms,1s&nodes=7&regions=1&loss=1&failure=kill\
         &runs=200&dot=2.102&view=table",
        "elections&compare=/actions/0/do&values=crash,kill&runs=100&view=chart",
        "merges&compare=/network/loss_permille&values=0%25,5%25,15%25&nodes=3&runs=500&view=chart",
        "tombstones&compare=/actions/1/at&values=20s,45s,90s&runs=20&view=chart",
        "scaling&compare=/autoscale/strategy&values=quorate,kpa,threshold&runs=1000&view=chart",
    ] {
        let view = Page::open(link).view;
        assert_eq!((view.link_problem, &*view.link), (None, link));
    }
}

#[test]
fn a_link_without_metrics_has_perfect_ones_and_a_new_comparison_has_real_ones() {
    let lags = |page: &Page| {
        let job = page.jobs.iter().flatten().next().unwrap();
        let service = Scenario::parse(&job.scenario).unwrap().service;
        let cpu = service.startup_cpu_permille;
        let times = [service.metrics_delay, service.metrics_window].map(Micros::as_secs);
        (times, cpu, service.load_noise_permille)
    };
    for stored in ["scaling&view=chart", "scaling&cluster=a:3&view=chart"] {
        assert_eq!(lags(&Page::open(stored)), ([0, 0], 0, 0), "{stored}");
    }
    let mut page = Page::open("scaling");
    assert_eq!(lags(&Page::open(&page.view.link)), ([15, 15], 300, 100));
    page.choose(MenuKind::Metrics, "Perfect metrics, smooth load");
    assert_eq!(lags(&Page::open(&page.view.link)), ([0, 0], 0, 0));
}

#[test]
fn every_option_has_a_link_that_restores_it() {
    for subject in Subject::ALL {
        for menu in Page::open(subject.name()).view.menus {
            let options = menu.options.iter().enumerate();
            for (option, label) in options.filter(|(_, label)| !label.starts_with("Your")) {
                let mut page = Page::open(subject.name());
                page.ask(Request::Edit(Edit::Choose {
                    menu: menu.kind,
                    option,
                }));
                assert_eq!(page.view.problem, None, "{subject:?}: {label}");
                let shown = page
                    .view
                    .menus
                    .iter()
                    .find(|shown| shown.kind == menu.kind)
                    .unwrap();
                assert_eq!(&shown.options[shown.chosen], label);
                assert_eq!(Page::open(&page.view.link).view, page.view);
            }
        }
    }
}

#[test]
fn a_link_keeps_your_cluster_and_the_dot_and_says_if_it_is_cut_short() {
    let mut page = Page::open(TWO_TIMEOUTS);
    let text = Scenario::quiet("Mine", 3).to_json();
    page.ask(Request::Edit(Edit::UseFile {
        name: "mine.json".into(),
        text: text.clone(),
    }));
    page.invent(|_, _| {});
    page.ask(Request::Select {
        row: 1,
        pick: Pick::Seed(77),
    });
    let link = page.view.link.clone();
    let mut other = Page::open(&link);
    assert_eq!(other.jobs[1].as_ref().unwrap().seeds[0], 77);
    other.invent(|_, _| {});
    assert_eq!(other.view, page.view);

    let reply = page.ask(Request::Export(Export::Cluster));
    assert!(
        reply
            .view
            .command
            .starts_with("quorate run cluster.json --measure elections --seeds 100 ")
    );
    assert_eq!(
        Scenario::parse(&reply.file.unwrap().text),
        Scenario::parse(&text)
    );

    for length in (1..link.len()).filter(|length| *length != "elections".len()) {
        assert!(link::read(&link[..length]).is_err(), "{}", &link[..length]);
    }
    for (good, bad) in [
        ("400ms", "soon"),
        ("runs=100", "runs=9999999"),
        ("dot=2", "dot=3"),
        ("v1.", "v1.A"),
    ] {
        let damaged = link.replace(good, bad);
        let view = Page::open(&damaged).view;
        assert!(view.link_problem.is_some() && view.link == damaged, "{bad}");
    }
}

#[test]
fn watch_opens_the_run_that_the_dot_measured() {
    for subject in Subject::ALL {
        let first = Page::open(subject.name()).view.link;
        let mut page = Page::open(&first.replace("runs=200", "runs=20&dot=2.13"));
        let job = page.jobs[1].take().unwrap();
        page.ask(runner::run(
            &Job {
                seeds: vec![13],
                ..job
            },
            &|| 0.0,
        ));
        let selected = page.view.selected.unwrap();
        let link = Link::parse(selected.watch.strip_prefix("lab.html#").unwrap());
        let scenario = Scenario::from_fragment(&link.scenario).unwrap();
        let at = link.bookmark.at.unwrap();

        let knob = subject.knobs()[0];
        let change = Change::new(knob.path, knob.values[1]);
        let prepared = Question::built_in(subject)
            .prepare(&[change])
            .unwrap()
            .scenario;
        let seeded = Scenario {
            seed: 13,
            ..prepared.clone()
        };
        let measured = run(subject, seeded, None).unwrap();
        assert_eq!(scenario, measured.scenario(&prepared));
        assert_eq!(at, measured.watch_from);
        assert_eq!(
            link.bookmark.view.measured_until,
            Some(measured.watch_until)
        );
        assert!(selected.watch.contains("&say=Seed%2013%20"));
        assert!(
            selected
                .text
                .contains(&subject.measures()[0].format(measured.value()))
        );

        if subject == Subject::Elections {
            // The laboratory's own history has the crash just after the link's time, and then the measured election.
            let mut lab = Lab::new(scenario, None).unwrap();
            lab.advance(measured.watch_until, u64::MAX);
            let marks = || lab.history().marks().iter().filter(|mark| mark.at > at);
            let crash = marks()
                .find(|mark| mark.kind == MarkKind::Action)
                .unwrap()
                .at;
            assert!(crash.since(at) < Micros::from_secs(1));
            assert!(marks().any(|mark| mark.kind == MarkKind::Election));
            let failover = std::time::Duration::from_micros(measured.watch_until.since(crash).0);
            assert!((failover.as_secs_f64() - measured.value()).abs() < 1e-6);
        }
    }
}
