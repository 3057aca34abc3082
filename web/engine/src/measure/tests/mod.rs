//! Drives a session as the page and its runners do.

mod description;
mod links;
mod saved;

use quorate_base::Micros;
use quorate_sim::Scenario;
use quorate_sim::measure::{Run, Subject, run};
use quorate_sim::seeds::Finding;
use quorate_sim::wire::{from_bytes, to_bytes};

use super::protocol::{Batch, Download, Edit, Export, Job, MenuKind, Reply, Request, View};
use super::{Session, runner};
use crate::shared::subject::Subject as PageSubject;

const TWO_TIMEOUTS: &str =
    "elections&compare=/raft/election_timeout&values=270ms,400ms&runs=100&view=chart";

/// A page with two runners.
struct Page {
    session: Session,
    jobs: [Option<Job>; 2],
    view: View,
    /// The latest download.
    file: Option<Download>,
}

impl Page {
    fn open(link: &str) -> Self {
        let mut page = Self {
            session: Session::default(),
            jobs: [None, None],
            view: View::default(),
            file: None,
        };
        page.ask(Request::Open {
            link: link.into(),
            runners: 2,
            last_run: None,
        });
        page
    }

    fn ask(&mut self, request: Request) -> Reply {
        assert_eq!(from_bytes(&to_bytes(&request)).as_ref(), Ok(&request));
        let reply = self.session.answer(request);
        assert_eq!(from_bytes(&to_bytes(&reply)).as_ref(), Ok(&reply));
        for assignment in &reply.assignments {
            self.jobs[assignment.runner].clone_from(&assignment.job);
        }
        self.view = reply.view.clone();
        self.file = reply.file.clone().or(self.file.take());
        reply
    }

    fn type_value(&mut self, row: usize, text: &str) {
        self.ask(Request::Edit(Edit::SetValue {
            row,
            text: text.into(),
        }));
    }

    fn edit(&mut self, edit: Edit) {
        self.ask(Request::Edit(edit));
    }

    /// Chooses the option of a menu that has this label.
    fn choose(&mut self, menu: MenuKind, label: &str) {
        let shown = self
            .view
            .menus
            .iter()
            .find(|shown| shown.kind == menu)
            .unwrap();
        let option = shown
            .options
            .iter()
            .position(|option| option == label)
            .unwrap();
        self.edit(Edit::Choose { menu, option });
    }

    /// Answers jobs until none is left, and returns their number.
    fn finish(&mut self, answer: impl Fn(&Job) -> Request) -> usize {
        let mut count = 0;
        while let Some(job) = self.jobs.iter_mut().find_map(Option::take) {
            assert!(
                self.view.details.is_empty(),
                "the answer waits for all runs"
            );
            self.ask(answer(&job));
            count += 1;
        }
        count
    }

    /// Finishes with invented runs. `edit` gets a run of one second without a price, and the row's timeout in ms.
    fn invent(&mut self, edit: impl Fn(&mut Run, u64)) -> usize {
        let template = run(Subject::Elections, Subject::Elections.scenario(), None).unwrap();
        self.finish(|job| {
            let timeout = Scenario::parse(&job.scenario)
                .unwrap()
                .raft
                .election_timeout;
            let invent = |seed: &u64| {
                let mut run = template.clone();
                (run.overview.seed, run.values) = (*seed, vec![0.0; template.values.len()]);
                run.values[0] = 1.0;
                edit(&mut run, timeout.as_millis());
                run
            };
            let runs = job.seeds.iter().map(invent).collect();
            Request::Finished(Batch {
                number: job.number,
                runs,
                error: None,
            })
        })
    }
}

#[test]
fn a_clear_lead_is_named_beside_the_price_of_another_row() {
    let mut page = Page::open(TWO_TIMEOUTS);
    page.invent(|run, timeout| match (timeout, run.seed()) {
        (270, _) => run.values[..2].copy_from_slice(&[3.5, 45.0]),
        (_, 7) => run.values[0] = 1.1,
        _ => {}
    });
    let View {
        headline,
        details,
        rows,
        selected,
        ..
    } = page.view;
    assert!(
        headline.contains("is lowest with a timeout of 400 ms: 1.00 s"),
        "{headline}"
    );
    assert!(
        details.iter().any(|text| text.contains("3.50 s")),
        "{details:?}"
    );
    assert!(
        details.iter().any(|text| text.contains("45 an hour")),
        "{details:?}"
    );
    assert_eq!(page.view.more_runs, None);
    assert!(rows[0].is_costly && !rows[0].is_best && rows[1].is_best && !rows[1].is_costly);
    let selected = selected.unwrap();
    assert_eq!((selected.row, selected.seed), (1, 7));
    assert!(
        selected
            .text
            .starts_with("was the slowest at 400 ms: 1.10 s")
    );
}

#[test]
fn close_rows_offer_more_seeds_and_keep_the_finished_ones() {
    let mut page = Page::open(TWO_TIMEOUTS);
    let spread = |run: &mut Run, timeout: u64| {
        let step = u32::try_from((run.seed() + timeout) % 50).unwrap();
        run.values[0] += f64::from(step) / 100.0;
    };
    page.invent(spread);
    assert!(
        page.view.headline.contains("cannot tell"),
        "{}",
        page.view.headline
    );
    for row in &page.view.rows {
        let band = row.band.unwrap();
        assert!(band.low < band.median && band.median < band.high && !row.is_best);
        assert!(row.interval.contains(" to ") && row.cells.contains(&row.interval));
    }
    for runs in [200, 1_000] {
        assert_eq!(page.view.more_runs, Some(runs));
        let finished = page.view.rows[0].dots.len();
        page.edit(Edit::SetRuns(runs));
        assert_eq!(page.view.rows[0].dots.len(), finished);
        page.invent(spread);
    }
    assert_eq!(page.view.more_runs, Some(5_000));
}

#[test]
fn the_percentile_is_one_that_the_runs_with_a_failover_support() {
    let mut page = Page::open(TWO_TIMEOUTS);
    page.invent(|run, _| run.values[0] = f64::from(run.seed() <= 20));
    assert_eq!(
        (&*page.view.titles.tail, &*page.view.rows[0].tail),
        ("p95", "1.00 s")
    );
}

#[test]
fn equal_rows_have_no_winner_and_need_no_more_seeds() {
    let mut page = Page::open(TWO_TIMEOUTS);
    page.invent(|_, _| {});
    assert!(
        page.view.headline.contains("no effect"),
        "{}",
        page.view.headline
    );
    assert!(page.view.more_runs.is_none() && page.view.rows.iter().all(|row| !row.is_best));
}

#[test]
fn the_csv_file_waits_for_all_runs_or_says_that_it_lacks_some() {
    let mut page = Page::open(TWO_TIMEOUTS);
    assert_eq!(page.ask(Request::Export(Export::Csv)).file, None);
    assert!(page.view.csv_note.is_some());
    page.invent(|_, _| {});
    let file = page.file.take().unwrap();
    assert_eq!(
        (&*file.name, file.text.lines().count()),
        ("failover.csv", 201)
    );

    page.type_value(0, "500 ms");
    page.ask(Request::Export(Export::Csv));
    page.ask(Request::ToggleStopped);
    // A runner may still answer after Stop.
    page.ask(Request::Finished(Batch {
        number: 0,
        runs: Vec::new(),
        error: None,
    }));
    assert_eq!(page.file.unwrap().name, "failover-incomplete.csv");
    assert!(page.view.csv_note.unwrap().contains("only the 100 runs"));
}

#[test]
fn a_question_keeps_its_settings_while_another_is_shown() {
    let mut page = Page::open(TWO_TIMEOUTS);
    page.choose(MenuKind::Cluster, "7 nodes in three regions");
    let link = page.view.link.clone();
    page.edit(Edit::Ask(PageSubject::Scaling));
    let first = Page::open("scaling").view.link;
    assert_eq!(page.view.link, first.replace("runs=200", "runs=100"));
    page.edit(Edit::Ask(PageSubject::Elections));
    assert_eq!(page.view.link, link);
}

#[test]
fn outliers_and_violations_gather_at_the_edge() {
    let mut page = Page::open(TWO_TIMEOUTS);
    // A run that is stopped by an invariant supplies the finding.
    let finding = violation();
    page.invent(|run, timeout| match (timeout, run.seed()) {
        (270, 3) => run.values[0] = 60.0,
        (400, 5) => {
            (run.values, run.overview.finding) =
                (vec![f64::INFINITY; run.values.len()], Some(finding.clone()));
        }
        _ => {}
    });
    let View {
        rows,
        note,
        selected,
        ..
    } = page.view;
    assert_eq!([&*rows[0].beyond, &rows[1].beyond], ["1 beyond", "1 never"]);
    let last = rows[1].dots[99];
    assert!(last.seed == 5 && last.is_violation && last.at.is_none());
    assert!(
        note.ends_with("1 of 200 runs violated an invariant."),
        "{note}"
    );
    assert!(selected.unwrap().text.starts_with("at 400 ms violated"));
}

/// `Finding` cannot be built outside the simulator, so this decodes one.
fn violation() -> Finding {
    let fields = (
        ("election_safety", String::new()),
        (None::<String>, Micros::ZERO),
    );
    from_bytes(&to_bytes(&fields)).unwrap()
}

#[test]
fn a_changed_value_runs_only_its_row_and_stop_withdraws_all_jobs() {
    let mut page = Page::open(TWO_TIMEOUTS);
    assert_eq!(page.invent(|_, _| {}), 20);
    page.type_value(0, "500 ms");
    let stale = page.jobs[0].clone().unwrap();
    page.ask(Request::ToggleStopped);
    assert_eq!(page.jobs, [None, None]);
    page.ask(runner::run(
        &Job {
            seeds: vec![1],
            ..stale
        },
        &|| 0.0,
    ));
    assert_eq!(page.view.progress.as_deref(), Some("100 of 200 runs"));
    page.ask(Request::ToggleStopped);
    assert_eq!(page.invent(|_, timeout| assert_eq!(timeout, 500)), 10);
}

#[test]
fn a_refused_edit_says_why_and_changes_nothing() {
    let mut page = Page::open(TWO_TIMEOUTS);
    for (text, message) in [
        (
            "500",
            "Election timeout: add a unit to 500, as in “400 ms”.",
        ),
        (
            "0.4 s",
            "Election timeout: 0.4 s is in the comparison already.",
        ),
        (
            "0,4 s",
            "Election timeout: 0.4 s is in the comparison already.",
        ),
        ("1s,2s", "Election timeout: type one value"),
        ("1s&runs=20", "Election timeout: type one value"),
        ("0 ms", "Election timeout: “0 ms” does not work"),
    ] {
        page.type_value(2, text);
        assert!(
            page.view.problem.as_ref().unwrap().starts_with(message),
            "{:?}",
            page.view.problem
        );
    }
    page.ask(Request::Edit(Edit::UseFile {
        name: "a.json".into(),
        text: "{".into(),
    }));
    assert!(
        page.view
            .problem
            .as_ref()
            .unwrap()
            .starts_with("a.json was not loaded")
    );
    let clusters = page
        .view
        .menus
        .iter()
        .find(|menu| menu.kind == MenuKind::Cluster)
        .unwrap();
    let option = clusters.options.len() - 2;
    page.ask(Request::Edit(Edit::Choose {
        menu: MenuKind::Cluster,
        option,
    }));
    assert!(
        page.view
            .problem
            .as_ref()
            .unwrap()
            .starts_with("This tab has no run")
    );
    assert_eq!(page.view.link, TWO_TIMEOUTS);

    let mut page = Page::open("tombstones");
    page.type_value(1, "After 20 s");
    assert_eq!(page.view.rows[1].label, "After 20 s");
}

#[test]
fn the_leader_can_be_killed_in_the_built_in_cluster_and_in_your_own() {
    let mut own = Scenario::quiet("Own", 3);
    let heal = quorate_sim::TimedAction::new(Micros::from_secs(1), quorate_sim::Action::Heal);
    own.actions.push(heal);
    let own = format!("elections&scenario={}&view=chart", own.to_fragment());
    for (link, index) in [(TWO_TIMEOUTS, 0), (&own, 1)] {
        let mut page = Page::open(link);
        let menu = MenuKind::Failure;
        page.ask(Request::Edit(Edit::Choose { menu, option: 1 }));
        let page = Page::open(&page.view.link);
        let job = page.jobs[0].as_ref().unwrap();
        let actions = Scenario::parse(&job.scenario).unwrap().actions;
        assert_eq!(actions[index].action.to_string(), "the leader is killed");
        let change = format!("--set /actions/{index}/do=kill");
        assert!(page.view.command.contains(&change), "{}", page.view.command);
    }
    let menus = Page::open("merges").view.menus;
    assert!(menus.iter().all(|menu| menu.kind != MenuKind::Failure));
}

#[test]
fn only_a_cluster_from_the_builder_gets_the_shipped_fanout() {
    for (name, reaches_all) in [("Your cluster", true), ("From a file", false)] {
        let mut page = Page::open("merges");
        page.ask(Request::Open {
            link: "merges".into(),
            runners: 2,
            last_run: Some(Scenario::quiet(name, 5).to_fragment()),
        });
        page.choose(MenuKind::Cluster, "Your cluster, from the laboratory");
        let job = page.jobs[0].as_ref().unwrap();
        let fanout = Scenario::parse(&job.scenario).unwrap().sets.fanout;
        assert_eq!(fanout >= 4, reaches_all, "{name}");
    }
}
