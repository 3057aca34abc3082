//! Operates the page at random, and checks that its link and its saved file restore the same comparison.
//!
//! The tests of the command line check that the file and the command give the same figures.

use std::collections::BTreeSet;

use quorate_base::Random;
use quorate_sim::Scenario;
use quorate_sim::measure::Field;

use super::Page;
use crate::measure::protocol::form::Describe;
use crate::measure::protocol::{Download, Edit, Export, MenuKind, Request};
use crate::shared::subject::Subject;

const NAMES: [&str; 6] = [
    "São Paulo",
    "東京",
    "R&D = 100%25",
    "St. John's #2",
    "1e3",
    "a+b",
];

impl Page {
    /// What the figures follow from: the scenario of each row, and the subject and the seeds among the command's words.
    fn measured(&self) -> (Vec<&Scenario>, BTreeSet<&str>) {
        let rows = self.session.plan.rows.iter();
        let words = self.view.command.split(' ').collect();
        (rows.map(|row| &row.scenario).collect(), words)
    }

    fn load(&mut self, Download { name, text }: Download) {
        self.edit(Edit::UseFile { name, text });
    }

    fn describe_at_random(&mut self, random: &mut Random) {
        self.describe(Describe::Open);
        self.set(
            Field::Name(random.index(3)),
            NAMES[random.index(NAMES.len())],
        );
        self.set(Field::Ping(0, 1), &format!("{},5", random.below(200)));
        self.set(Field::ElementBytes, &(8 + random.below(100)).to_string());
        self.set(
            Field::Fault,
            ["node", "region", "kill", "pause"][random.index(4)],
        );
        self.describe(Describe::Submit);
    }

    fn edit_at_random(&mut self, random: &mut Random) {
        let menu = self.view.menus[random.index(self.view.menus.len())].clone();
        match random.index(8) {
            0 => self.edit(Edit::Ask(Subject::ALL[random.index(4)])),
            1 => self.edit(Edit::RemoveValue(0)),
            2 => self.type_value(0, ["1,5 s", "7", "2,5%"][random.index(3)]),
            3 => self.edit(Edit::SetHeld {
                index: 0,
                text: ["2 s", "4", "20%"][random.index(3)].into(),
            }),
            // Only the visitor's own cluster can be saved.
            _ if menu.kind == MenuKind::Cluster => {}
            _ => self.edit(Edit::Choose {
                menu: menu.kind,
                option: random.index(menu.options.len()),
            }),
        }
    }
}

#[test]
fn a_link_and_a_saved_file_restore_every_setting() {
    for seed in 0..quorate_testing::scaled(400) {
        let random = &mut Random::new(seed);
        let mut page = Page::open(
            Subject::ALL[random.index(4)]
                .title()
                .to_lowercase()
                .as_str(),
        );
        if random.chance(700) {
            page.describe_at_random(random);
        } else {
            let (name, text) = ("own.json".into(), Scenario::quiet("Own", 3).to_json());
            page.load(Download { name, text });
        }
        for _ in 0..12 {
            page.edit_at_random(random);
        }
        let link = page.view.link.clone();
        // A browser would encode any other character in the address.
        assert!(
            link.bytes()
                .all(|byte| byte.is_ascii_graphic() && !b"\"<>`#".contains(&byte)),
            "{link}"
        );
        assert_eq!(Page::open(&link).measured(), page.measured(), "{link}");

        let mut other = Page::open("merges&loss=30&view=chart");
        other.load(page.ask(Request::Export(Export::Cluster)).file.unwrap());
        assert_eq!(other.view.problem, None, "{link}");
        assert_eq!(other.measured(), page.measured(), "{link}");
    }
}

#[test]
fn a_file_with_a_setting_that_the_page_lacks_is_refused_whole() {
    let own = Scenario::quiet("Own", 3).to_fragment();
    let mut page = Page::open(&format!("elections&loss=5&scenario={own}&view=chart"));
    let link = page.view.link.clone();
    let mut file = page.ask(Request::Export(Export::Cluster)).file.unwrap();
    file.text = file.text.replace("=5%", "=7%");
    page.load(file);
    assert!(
        page.view
            .problem
            .unwrap()
            .contains("cannot show one of its settings")
    );
    assert_eq!(page.view.link, link);
}
