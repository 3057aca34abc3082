//! Describes a cluster in the form, and follows it into the link, the file, the command and the laboratory.

use quorate_sim::Scenario;
use quorate_sim::measure::Field;

use super::Page;
use crate::lab::protocol::Link;
use crate::measure::protocol::form::{Describe, Form};
use crate::measure::protocol::{Edit, Export, MenuKind, Request};
use crate::shared::subject::Subject;

impl Page {
    pub(super) fn describe(&mut self, step: Describe) {
        self.ask(Request::Describe(step));
    }

    pub(super) fn set(&mut self, field: Field, text: &str) {
        let text = text.into();
        self.describe(Describe::Set { field, text });
    }

    fn form(&self) -> &Form {
        self.view.form.as_ref().expect("the form is open")
    }

    /// The value of the link's parameter `cluster`.
    fn cluster(&self) -> String {
        let mut parts = self.view.link.split('&');
        parts
            .find_map(|part| part.strip_prefix("cluster="))
            .unwrap()
            .into()
    }
}

/// Three voters in two regions, of which one goes silent.
fn described() -> Page {
    let mut page = Page::open("elections");
    page.describe(Describe::Open);
    page.describe(Describe::RemoveRegion(1));
    page.set(Field::Name(1), "dublin");
    page.set(Field::Ping(0, 1), "66");
    page.set(Field::Fault, "region");
    page.set(Field::FaultRegion, "dublin");
    page.describe(Describe::Submit);
    assert_eq!((&page.view.form, &page.view.problem), (&None, &None));
    page
}

#[test]
fn one_description_serves_all_questions_and_every_setting() {
    let mut page = described();
    let cluster = page.cluster();
    assert!(cluster.starts_with("east:2,dublin:1/ping:66"), "{cluster}");
    for subject in Subject::ALL {
        page.edit(Edit::Ask(subject));
        let menu = MenuKind::Setting;
        let settings = page.view.menus.iter().find(|it| it.kind == menu).unwrap();
        for label in settings.options.clone() {
            page.choose(menu, &label);
            assert_eq!(page.view.problem, None, "{subject:?}: {label}");
            assert_eq!(
                (page.view.subject, page.cluster()),
                (subject, cluster.clone())
            );
            assert_eq!(Page::open(&page.view.link).view, page.view);
            assert!(
                page.view
                    .command
                    .ends_with(&format!(" --cluster {cluster}"))
            );
        }
    }
}

#[test]
fn the_saved_file_and_the_laboratory_have_the_described_cluster() {
    let mut page = described();
    let file = page.ask(Request::Export(Export::Cluster)).file.unwrap();
    let mut other = Page::open("merges");
    other.edit(Edit::UseFile {
        name: file.name,
        text: file.text,
    });
    assert_eq!(other.cluster(), page.cluster());

    let address = page.view.laboratory.clone().unwrap();
    let link = Link::parse(address.strip_prefix("lab.html#").unwrap());
    let scenario = Scenario::from_fragment(&link.scenario).unwrap();
    let regions: Vec<&str> = scenario
        .regions
        .iter()
        .map(|region| &*region.name)
        .collect();
    assert_eq!((scenario.voters, &*regions), (3, &["east", "dublin"][..]));
}

#[test]
fn an_error_names_its_field_and_keeps_what_was_typed() {
    let mut page = Page::open("elections");
    let link = page.view.link.clone();
    page.describe(Describe::Open);
    page.set(Field::Ping(0, 1), "far");
    page.set(Field::Elements, "5,000");
    page.describe(Describe::Submit);
    page.describe(Describe::Close);
    page.describe(Describe::Open);
    let ping = page.form().input(Field::Ping(0, 1)).unwrap();
    assert!(ping.is_invalid && ping.text == "far");
    assert!(page.form().problems[0].starts_with("Ping time between east and west"));

    page.set(Field::Ping(0, 1), "70");
    page.set(Field::Voters(0), "9");
    assert_eq!(page.form().problems, [""; 0]);
    page.describe(Describe::Submit);
    assert!(page.form().problems[0].starts_with("Voters"));
    assert_eq!(page.view.link, link);

    page.set(Field::Voters(0), "2");
    page.describe(Describe::Submit);
    assert!(page.cluster().contains("elements:5000"));
}

#[test]
fn an_error_in_a_field_that_is_no_longer_shown_blocks_nothing() {
    let mut page = Page::open("elections");
    page.describe(Describe::Open);
    page.set(Field::Fault, "pause");
    page.set(Field::Pause, "soon");
    page.set(Field::Fault, "kill");
    page.describe(Describe::Submit);
    assert!(page.cluster().contains("fault:kill"));
}

#[test]
fn regions_can_swap_their_names() {
    let mut page = Page::open("elections");
    page.describe(Describe::Open);
    page.set(Field::Name(0), "europe");
    page.describe(Describe::Submit);
    assert!(page.form().problems[0].contains("region 1 is also called “europe”"));
    page.set(Field::Name(2), "east");
    assert_eq!(page.form().problems, [""; 0]);
    page.describe(Describe::Submit);
    assert!(page.cluster().starts_with("europe:2,west:2,east:1/"));
}

#[test]
fn removing_a_region_keeps_the_entries_of_the_others_and_says_what_has_moved() {
    let mut page = Page::open("elections");
    page.describe(Describe::Open);
    page.set(Field::Name(2), "a/b");
    page.set(Field::Ping(0, 2), "far");
    page.set(Field::Ping(0, 1), "near");
    page.set(Field::Leader, "west");
    page.describe(Describe::RemoveRegion(1));
    let text = |field| &*page.form().input(field).unwrap().text;
    assert_eq!(
        [Field::Name(1), Field::Ping(0, 1)].map(text),
        ["a/b", "far"]
    );
    let [name, ping, leader] = &page.form().problems[..] else {
        panic!("{:?}", page.form().problems);
    };
    assert!(
        name.starts_with("Name of region 2: ")
            && ping.starts_with("Ping time between east and europe: ")
    );
    assert_eq!(
        leader,
        "Leader’s region: west was removed, so it is now “any”."
    );
    page.describe(Describe::Submit);
    assert!(page.view.form.is_some());
}

#[test]
fn a_setting_that_another_cluster_loses_is_named() {
    let mut page = described();
    page.choose(MenuKind::Hold, "Pre-vote");
    page.choose(MenuKind::Cluster, "3 nodes in one region");
    assert!(
        page.view
            .problem
            .unwrap()
            .ends_with("this cluster: Pre-vote.")
    );
}

#[test]
fn the_compared_regions_follow_the_description() {
    let mut page = described();
    page.choose(MenuKind::Setting, "Leader’s region");
    page.describe(Describe::Open);
    page.set(Field::Name(0), "virginia");
    page.describe(Describe::Submit);
    let labels: Vec<&str> = page.view.rows.iter().map(|row| &*row.label).collect();
    assert_eq!(labels, ["virginia", "dublin"]);
}

#[test]
fn a_damaged_description_in_a_link_is_refused() {
    let link = described().view.link;
    for (good, bad) in [
        ("ping:66", "ping:66,70"),
        ("east:2", "east:20"),
        ("&cluster=", "&nodes=3&cluster="),
    ] {
        let view = Page::open(&link.replace(good, bad)).view;
        assert!(view.link_problem.is_some(), "{bad}");
    }
}

#[test]
fn another_setting_can_have_one_value_for_all_rows() {
    let mut page = described();
    page.choose(MenuKind::Setting, "Fault");
    page.choose(MenuKind::Hold, "Election timeout");
    let set = |text: &str| Edit::SetHeld {
        index: 0,
        text: text.into(),
    };
    page.edit(set("2 s"));
    let job = page.jobs[0].as_ref().unwrap();
    let raft = Scenario::parse(&job.scenario).unwrap().raft;
    assert_eq!(raft.election_timeout.as_millis(), 2_000);
    assert!(
        page.view
            .command
            .contains("--set /raft/election_timeout=2s")
    );
    assert_eq!(Page::open(&page.view.link).view, page.view);

    page.edit(set("0 ms"));
    assert!(
        page.view
            .problem
            .as_ref()
            .unwrap()
            .starts_with("Election timeout")
    );
    assert_eq!(page.view.held, [("Election timeout".into(), "2 s".into())]);

    page.choose(MenuKind::Setting, "Election timeout");
    assert!(page.view.held.is_empty() && !page.view.link.contains("&set="));
}

#[test]
fn a_comparison_of_faults_shows_the_settings_that_its_rows_use() {
    let mut page = described();
    page.choose(MenuKind::Setting, "Fault");
    let summary = page.view.summary.clone().unwrap();
    assert!(
        summary
            .iter()
            .any(|(label, _)| label == "Length of the pause")
    );
    page.describe(Describe::Open);
    assert!(page.form().input(Field::Pause).is_some());
}

#[test]
fn a_description_keeps_the_chosen_loss() {
    let mut page = Page::open("elections");
    page.choose(MenuKind::Loss, "5% of messages lost");
    page.describe(Describe::Open);
    page.describe(Describe::Submit);
    assert!(page.view.link.contains("&loss=5&"), "{}", page.view.link);
    assert_eq!(Page::open(&page.view.link).view, page.view);
}

#[test]
fn the_form_remembers_the_cluster_of_a_link_after_a_built_in_one() {
    let link = described().view.link;
    let mut page = Page::open(&link);
    let cluster = page.cluster();
    page.choose(MenuKind::Cluster, "3 nodes in one region");
    page.describe(Describe::Open);
    page.describe(Describe::Submit);
    assert_eq!(page.cluster(), cluster);
}
