//! Drives the worker as the page does, and checks what it says against what the devices hold.

mod claims;

use quorate_base::{Micros, Random};
use quorate_doc::doc::{Doc, Held, Key, Place, Shape};
use quorate_doc::sync::{Origin, SyncedDoc};

use super::{Environment, Worker, example};
use crate::protocol::{
    Action, Control, Device, Edit, Reply, Request, Screen, Step, View, decode, encode,
};
use crate::splice::Splice;

const PHONE: Device = 0;
const LAPTOP: Device = 1;
const TABLET: Device = 2;

struct Visit {
    worker: Worker,
    reply: Reply,
}

impl Visit {
    fn start(link: Option<&str>, plays: bool) -> Self {
        let (worker, reply) = (Worker::new(0), Reply::default());
        let mut visit = Self { worker, reply };
        let link = link.map(str::to_owned);
        visit.send(Request::Start { link, plays });
        visit
    }

    /// The example before the script's first step.
    fn untouched() -> Self {
        let mut visit = Self::start(None, true);
        visit.send(Request::StopScript);
        visit
    }

    fn send(&mut self, request: Request) {
        // Both messages must survive the way between the page and its worker.
        let copy: Request = decode(&encode(&request));
        assert_eq!(format!("{copy:?}"), format!("{request:?}"));
        let reply = self.worker.handle(request, &Environment::default());
        self.reply = decode(&encode(&reply));
    }

    fn act(&mut self, action: Action) {
        self.send(Request::Act(Step {
            after_ms: 100,
            action,
        }));
    }

    fn edit(&mut self, device: Device, edit: Edit) {
        self.act(Action::Edit(device, edit));
    }

    fn type_on(&mut self, device: Device, start: usize, deleted: usize, inserted: &str) {
        let inserted = inserted.to_owned();
        self.edit(
            device,
            Edit::Type(vec![Splice {
                start,
                deleted,
                inserted,
            }]),
        );
    }

    fn settle(&mut self) {
        for _ in 0..1_000 {
            if self.reply.wait_ms.is_none() {
                return;
            }
            self.send(Request::Advance);
        }
        panic!("the network never became quiet");
    }

    fn reconnect(&mut self, device: Device) {
        self.act(Action::Connect(device, true));
        self.settle();
    }

    fn open(&mut self, files: &[(&str, &[u8])], is_added: bool) {
        let environment = Environment {
            now_ms: example::START_MS,
            seed: 7,
            files: files.iter().map(|(_, bytes)| Ok(bytes.to_vec())).collect(),
        };
        let names = files.iter().map(|(name, _)| (*name).to_owned()).collect();
        self.reply = self.worker.handle(
            Request::Open {
                names,
                is_added,
                value: None,
            },
            &environment,
        );
    }

    /// What a reload shows: a new worker, at another time and with another seed, opens the same file.
    fn reloaded_with(&self, name: &str, bytes: &[u8]) -> Reply {
        let environment = Environment {
            now_ms: example::START_MS + 1_000_000,
            seed: 8,
            files: vec![Ok(bytes.to_vec())],
        };
        let request = Request::Open {
            names: vec![name.to_owned()],
            is_added: false,
            value: Some(self.reply.value.clone()),
        };
        Worker::new(0).handle(request, &environment)
    }

    fn save(&mut self) -> Doc {
        self.send(Request::Save);
        Doc::load_as_saved(&self.reply.download.as_ref().expect("a file").1).expect("a document")
    }

    fn screen(&self, device: Device) -> &Screen {
        &self.reply.view.screens[device]
    }

    fn text(&self, device: Device) -> String {
        self.screen(device)
            .text
            .iter()
            .flatten()
            .map(|run| run.text.as_str())
            .collect()
    }

    fn row(&self, label: &str) -> usize {
        self.screen(PHONE)
            .rows
            .iter()
            .find(|row| row.label == label)
            .expect(label)
            .id
    }

    fn tombstones(&self) -> Vec<&str> {
        let cells = self.reply.view.inside.cells.iter();
        cells
            .filter(|cell| cell.is_tombstone)
            .map(|cell| cell.text.as_str())
            .collect()
    }

    fn random_step(&mut self, random: &mut Random) {
        self.random_step_except(random, None);
    }

    /// Takes a random step, in which the `bystander` edits nothing.
    fn random_step_except(&mut self, random: &mut Random, bystander: Option<Device>) {
        let mut below = |bound: usize| usize::try_from(random.below(bound as u64)).expect("small");
        let device = below(3);
        let (text, rows) = (self.text(device), self.screen(device).rows.clone());
        let row = rows.get(below(rows.len() + 1)).map_or(0, |row| row.id);
        match below(16) {
            0..=8 | 13 if bystander == Some(device) => self.send(Request::Advance),
            0..4 => {
                let units: Vec<usize> = text.chars().map(char::len_utf16).collect();
                let start = below(units.len() + 1);
                let deleted = units[start..].iter().take(below(4)).sum();
                self.type_on(
                    device,
                    units[..start].iter().sum(),
                    deleted,
                    ["", "a", "😀", "\n", " "][below(5)],
                );
            }
            4 => self.edit(device, Edit::Check(row, below(2) == 0)),
            5 => self.edit(device, Edit::Add("\"Map\" \\ <b>".to_owned())),
            6 => self.edit(device, Edit::Remove(row)),
            7 => self.edit(device, Edit::Undo),
            8 => self.edit(device, Edit::Redo),
            9 | 10 => self.act(Action::Connect(device, !self.screen(device).is_online)),
            11 => self.act(Action::Prune(device)),
            12 => self.act(Action::Inspect(device)),
            13 if below(3) == 0 => self.type_on(device, 0, text.encode_utf16().count(), "New"),
            _ => self.send(Request::Advance),
        }
    }
}

fn saved(seed: u64, base: Option<&[u8]>, at: u64, fields: &[(&str, &str)]) -> Vec<u8> {
    let mut doc = base.map_or_else(
        || SyncedDoc::new(seed),
        |it| SyncedDoc::load(it, seed).expect("a document"),
    );
    let map = Place::new("settings", Shape::Map).expect("a name");
    for (key, value) in fields {
        let put = |doc: &mut Doc| doc.put(Micros(at), &map, Key::Name(key), Held::Json(value));
        doc.transact(Micros(at), Origin::NONE, put)
            .expect("valid JSON");
    }
    doc.encode()
}

#[test]
fn the_script_ends_in_agreement_and_names_the_rule() {
    let mut visit = Visit::start(None, true);
    visit.settle();
    let text = visit.text(PHONE);
    assert!(text.starts_with("Meet at the lake Sunday. "), "{text}");
    assert!(
        text.contains(" Bring a map.") && text.contains(" I drive."),
        "{text}"
    );
    assert_eq!(
        [visit.text(LAPTOP), visit.text(TABLET)],
        [text.clone(), text]
    );
    let notice = &visit.reply.view.notices[0];
    assert_eq!(
        notice.lead,
        "Tablet typed “Bring a map.” while Phone typed “I drive.”: both edits are kept."
    );
    assert!(notice.rest.starts_with("Concurrent insertions"));
    assert_eq!(visit.reply.value, "", "the visitor has done nothing");
}

#[test]
fn pruning_too_early_costs_a_full_state_and_loses_nothing() {
    let mut visit = Visit::start(None, false);
    assert_eq!(visit.tombstones(), ["Friday"]);
    assert_eq!(
        visit.reply.view.inside.pruning.lead,
        "Tablet holds back pruning."
    );
    visit.act(Action::Prune(PHONE));
    assert_eq!(
        visit.reply.view.inside.pruning.lead,
        "Tablet will need the full state."
    );
    visit.reconnect(TABLET);
    assert!(
        visit
            .reply
            .view
            .status
            .contains("Tablet needed the full state")
    );
    assert!(visit.text(PHONE).contains("Bring a map.") && !visit.text(TABLET).contains("Friday"));

    let mut patient = Visit::start(None, false);
    patient.reconnect(TABLET);
    assert!(!patient.reply.view.status.contains("full state"));
}

#[test]
fn every_conflict_is_explained_also_after_pruning() {
    let mut visit = Visit::untouched();
    visit.act(Action::Connect(TABLET, false));
    visit.type_on(PHONE, 12, 4, "river");
    visit.type_on(TABLET, 12, 4, "sea");
    visit.edit(TABLET, Edit::Check(visit.row("Tent"), true));
    visit.edit(PHONE, Edit::Remove(visit.row("Tent")));
    visit.settle();
    visit.act(Action::Prune(PHONE));
    visit.reconnect(TABLET);
    let leads: Vec<_> = visit.reply.view.notices.iter().map(|it| &it.lead).collect();
    assert_eq!(
        leads,
        [
            "Tablet ticked “Tent” while another device deleted “Tent”: the deletion wins.",
            "Tablet typed “sea” while Phone typed “river”: both edits are kept, and join as “seariver”."
        ]
    );
    assert_eq!(visit.text(TABLET), "Meet at the seariver Friday.");
    assert!(
        visit
            .screen(TABLET)
            .rows
            .iter()
            .all(|row| row.label != "Tent")
    );
}

#[test]
fn what_is_typed_after_a_long_text_is_shown() {
    let (mut visit, long) = (Visit::untouched(), "x".repeat(5_600));
    visit.type_on(PHONE, 0, 24, &long);
    visit.type_on(PHONE, 5_600, 0, "END");
    assert_eq!(visit.text(PHONE), format!("{long}END"));
    assert_eq!(visit.screen(PHONE).part, "");

    // Only the start of an opened text is shown, and the visitor types at the end of that.
    let bytes = SyncedDoc::with_doc(visit.save(), 1).encode();
    visit.open(&[("long", &bytes)], false);
    visit.act(Action::Enter(visit.row("note")));
    for key in ["a", "b"] {
        visit.type_on(PHONE, visit.text(PHONE).len(), 0, key);
    }
    assert_eq!(visit.text(PHONE), format!("{}ab", &long[..5_000]));
    assert_eq!(visit.screen(PHONE).part, "The start of 5,605 characters");
}

#[test]
fn backspaces_leave_one_tombstone_where_the_word_was() {
    let mut visit = Visit::untouched();
    for start in (12..16).rev() {
        visit.type_on(PHONE, start, 1, "");
    }
    assert_eq!(visit.tombstones(), ["lake"]);
    assert!(visit.reply.view.inside.cells[12].is_tombstone);
}

#[test]
fn random_visits_converge_tell_the_truth_and_replay_from_their_links() {
    for seed in 0..25 {
        let (mut visit, mut random) = (Visit::untouched(), Random::new(seed));
        for _ in 0..60 {
            let (before, count) = (
                [0, 1, 2].map(|device| visit.text(device)),
                visit.worker.steps.len(),
            );
            visit.random_step(&mut random);
            visit.check();
            for (device, before) in before.iter().enumerate() {
                let mut field: Vec<u16> = before.encode_utf16().collect();
                if let Some(Action::Edit(typist, Edit::Type(splices))) =
                    visit.worker.steps.get(count).map(|it| &it.action)
                    && *typist == device
                {
                    for splice in splices {
                        splice.apply(&mut field);
                    }
                }
                visit.reply.incoming[device]
                    .iter()
                    .for_each(|splice| splice.apply(&mut field));
                assert_eq!(
                    String::from_utf16_lossy(&field),
                    visit.text(device),
                    "seed {seed}"
                );
            }
        }
        let replay = Visit::start(Some(&visit.reply.value), true);
        assert_eq!(replay.reply.view, visit.reply.view, "seed {seed}");
        for device in 0..3 {
            visit.act(Action::Connect(device, true));
        }
        visit.settle();
        assert!(
            visit.reply.view.status.contains("All devices agree"),
            "seed {seed}"
        );
        visit.check();
    }
}

#[test]
fn a_stored_link_still_opens_and_a_damaged_one_says_so() {
    let link = "d1.DWQCAQBkAQEAAQAEBFN3aW1kAQACBFJvcGVkAQABAwFkAQADAGQBAARkAQAF9AMAZABkAGQAZABkAwA";
    let mut visit = Visit::untouched();
    visit.act(Action::Connect(LAPTOP, false));
    visit.type_on(LAPTOP, 0, 4, "Swim");
    visit.edit(PHONE, Edit::Add("Rope".to_owned()));
    visit.edit(PHONE, Edit::Check(3, true));
    visit.edit(PHONE, Edit::Remove(0));
    visit.edit(PHONE, Edit::Undo);
    visit.edit(PHONE, Edit::Redo);
    visit.settle();
    visit.act(Action::Prune(PHONE));
    assert_eq!(visit.reply.value, link);
    assert_eq!(
        Visit::start(Some(link), true).text(LAPTOP),
        "Swim at the lake Friday."
    );
    for end in 3..link.len() {
        let damaged = Visit::start(Some(&link[..end]), true);
        assert!(
            damaged.reply.view.notices[0]
                .lead
                .contains("link is incomplete"),
            "{end}"
        );
    }
}

#[test]
fn a_file_is_edited_and_saved_with_offline_edits_and_never_enters_the_link() {
    let mut visit = Visit::untouched();
    visit.type_on(PHONE, 0, 0, "Hi");
    assert_ne!(visit.reply.value, "");
    visit.open(
        &[(
            "a",
            &saved(1, None, 10, &[("volume", "7"), ("secret", "1")]),
        )],
        false,
    );
    assert_eq!(visit.screen(TABLET).rows[1].control, Control::Json);
    visit.act(Action::Connect(TABLET, false));
    visit.edit(TABLET, Edit::Set(visit.row("volume"), "8".to_owned()));
    visit.edit(PHONE, Edit::Set(visit.row("secret"), "not JSON".to_owned()));
    assert!(visit.reply.view.notices[0].lead.contains("Enter JSON"));
    visit.edit(PHONE, Edit::Remove(visit.row("secret")));
    assert!(visit.reply.value.starts_with("f1."));
    assert_eq!(visit.save().to_json().text, r#"{"settings":{"volume":8}}"#);

    visit.open(&[("notes.txt", b"hello")], false);
    assert!(
        visit
            .reply
            .problem
            .as_ref()
            .expect("a problem")
            .starts_with("Cannot open notes.txt: ")
    );
    assert_eq!(visit.save().to_json().text, r#"{"settings":{"volume":8}}"#);
}

#[test]
fn a_reload_restores_random_edits_to_a_file() {
    let file = Visit::untouched()
        .worker
        .session
        .save(1)
        .expect("the copies merge");
    for seed in 0..10 {
        let (mut visit, mut random) = (Visit::untouched(), Random::new(seed));
        visit.open(&[("trip", &file)], false);
        for _ in 0..40 {
            let rows = &visit.screen(PHONE).rows;
            match (
                random.below(6),
                rows.iter().rfind(|row| row.control == Control::Container),
            ) {
                (0, Some(row)) => visit.act(Action::Enter(row.id)),
                (1, _) if visit.screen(PHONE).can_leave => visit.act(Action::Leave),
                _ => visit.random_step(&mut random),
            }
        }
        let reloaded = visit.reloaded_with("trip", &file).view;
        // The epoch only counts the texts that this worker has shown.
        let epoch = visit.reply.view.epoch;
        assert_eq!(View { epoch, ..reloaded }, visit.reply.view, "seed {seed}");
    }
}

#[test]
fn the_top_level_of_a_file_shows_the_events_of_its_containers() {
    let mut visit = Visit::untouched();
    let bytes = SyncedDoc::with_doc(visit.save(), 1).encode();
    visit.open(&[("trip", &bytes)], false);
    let cells = &visit.reply.view.inside.cells;
    for text in ["checklist/2", "Meet at the lake Friday."] {
        assert!(cells.iter().any(|it| it.text == text), "{cells:?}");
    }
}

#[test]
fn two_copies_are_merged_with_the_rule_of_each_conflict() {
    let base = saved(1, None, 10, &[("volume", "7")]);
    let first = saved(2, Some(&base), 30, &[("volume", "8")]);
    let second = saved(
        3,
        Some(&base),
        20,
        &[("volume", "9"), ("theme", "\"dark\"")],
    );
    let mut visit = Visit::untouched();
    visit.open(&[("a", &first)], false);
    visit.open(&[("b", &second)], true);
    let report = visit.reply.report.take().expect("a report");
    assert!(report.headline.lead.ends_with(": 1 conflict."));
    assert_eq!(
        report.tables[0].rows[1][3],
        "a wins. Of two concurrent writes, the later one wins."
    );
    assert_eq!(report.tables[1].title, "What a lacks");
    assert!(
        report.tables[1]
            .rows
            .iter()
            .any(|row| row[0] == "/settings/theme")
    );
    assert!(
        report.tables[2]
            .rows
            .iter()
            .all(|row| row[0] != "/settings/theme")
    );
    assert_eq!(
        visit.save().to_json().text,
        r#"{"settings":{"theme":"dark","volume":8}}"#
    );
}

#[test]
fn the_tree_grows_by_pages_and_collapses() {
    let keys: Vec<String> = (0..120).map(|key| format!("{key:03}")).collect();
    let fields: Vec<(&str, &str)> = keys.iter().map(|key| (key.as_str(), "1")).collect();
    let mut visit = Visit::untouched();
    visit.open(&[("a", &saved(1, None, 10, &fields))], false);
    let mut labels = |toggled: Option<usize>| {
        if let Some(index) = toggled {
            let tree = &visit.reply.report.as_ref().expect("a report").tree;
            visit.send(Request::Toggle(tree[index].id));
        }
        let tree = &visit.reply.report.as_ref().expect("a report").tree;
        (tree.len(), tree.last().expect("a row").label.clone())
    };
    assert_eq!(labels(None), (52, "70 more".to_owned()));
    assert_eq!(labels(Some(51)), (102, "20 more".to_owned()));
    assert_eq!(labels(Some(101)), (121, "119".to_owned()));
    assert_eq!(labels(Some(0)), (1, "settings".to_owned()));
}

#[test]
fn the_code_on_the_page_is_the_code_that_the_manual_runs() {
    let page = include_str!("../../documents.html");
    let (_, sample) = page
        .rsplit_once("<pre tabindex=\"0\"><code>")
        .expect("a sample");
    let (code, rest) = sample.split_once("</code></pre>").expect("its end");
    let (_, rest) = rest.split_once("<samp>").expect("an output");
    let (output, _) = rest.split_once("</samp>").expect("its output");
    let code = code
        .split(['<', '>'])
        .step_by(2)
        .collect::<String>()
        .replace("&gt;", ">");
    let block = format!("```js\n{code}\n```\n\n```text output\n{output}\n```");
    assert!(include_str!("../../../../../docs/tutorials/three-devices.md").contains(&block));
}
