//! Items that a user inserts in a row stay together across reloads.

use quorate::crdt::sync::{Origin, StoreId, StoreLayout, SyncedDoc, records};

use super::messages::merge;
use super::peers::{Steps, at, shown, sync};
use super::{test, *};

/// Where a user keeps the document between sessions.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Medium {
    Image,
    Log,
    Records,
    CompactedRecords,
}

const MEDIA: [Medium; 4] = [
    Medium::Image,
    Medium::Log,
    Medium::Records,
    Medium::CompactedRecords,
];

struct Device {
    medium: Medium,
    doc: SyncedDoc,
    store: Option<StoreId>,
    stored: Vec<Vec<u8>>,
}

impl Device {
    fn new(medium: Medium, seed: u64) -> Self {
        let mut device = Self {
            medium,
            doc: SyncedDoc::new(seed),
            store: None,
            stored: Vec::new(),
        };
        device.reload(seed);
        device
    }

    fn save(&mut self) {
        if let Some(store) = self.store
            && let Some(write) = self.doc.next_write(store)
        {
            if write.replaces {
                self.stored.clear();
            }
            self.stored.push(write.bytes);
            self.doc.finish_write(store, true);
        }
    }

    fn reload(&mut self, seed: u64) {
        self.save();
        if self.medium == Medium::Image {
            self.doc = SyncedDoc::load(&self.doc.encode(), seed).unwrap();
            return;
        }
        if self.medium == Medium::CompactedRecords && !self.stored.is_empty() {
            self.stored = records::compact(&slices(&self.stored)).unwrap();
        }
        let mut doc = SyncedDoc::new(seed);
        self.store = Some(if self.medium == Medium::Log {
            let store = doc.attach_store(StoreLayout::Log);
            doc.load_closed_log(at(0), store, &self.stored.concat(), Origin::NONE)
                .unwrap();
            store
        } else {
            let store = doc.attach_store(StoreLayout::Records);
            doc.load_records(at(0), store, &slices(&self.stored), Origin::NONE)
                .unwrap();
            store
        });
        self.doc = doc;
    }
}

fn slices(records: &[Vec<u8>]) -> Vec<&[u8]> {
    records.iter().map(Vec::as_slice).collect()
}

fn node(doc: &SyncedDoc) -> NodeId {
    doc.doc().store().replica().node
}

#[test]
fn reloads_do_not_divide_the_items_of_a_user() {
    quorate_testing::sweep(800, |seed| {
        let mut random = Random::new(seed);
        let (list, mut start) = (
            place("list", Shape::List),
            SyncedDoc::new(random.next_u64()),
        );
        let len = random.index(3);
        (0..len).for_each(|_| start.push(0, "-1"));
        let first = random.index(len + 1);
        let count = [2, 4, 41][random.index(3)];
        let [mut one, mut other] = [1_000, 2_000].map(|user| {
            let mut device = Device::new(MEDIA[random.index(MEDIA.len())], random.next_u64());
            merge(&mut device.doc, &start.full_update());
            for index in 0..count {
                let value = (user + index).to_string();
                device.doc.step(1, |doc, now| {
                    doc.insert(now, &list, first + index, Held::Json(&value))
                });
                if random.chance(700) {
                    device.reload(random.next_u64());
                }
            }
            device.doc
        });
        sync(&mut one, &mut other);
        one.check_invariants();
        let items: Vec<i64> = serde_json::from_value(shown(&one)["list"].take()).unwrap();
        let runs = items[first..][..2 * count].chunk_by(|a, b| a + 1 == *b);
        assert_eq!(runs.count(), 2, "{items:?}");
    });
}

#[test]
fn copies_that_resume_one_bunch_keep_their_items_and_short_ids() {
    let (mut doc, lists) = (
        SyncedDoc::new(1),
        ["a", "b"].map(|name| place(name, Shape::List)),
    );
    let push = |doc: &mut SyncedDoc, list: &Place| {
        doc.step(1, |doc, now| {
            doc.insert(now, list, doc.length(list), Held::Json("1"))
        });
    };
    for list in &lists {
        push(&mut doc, list);
    }
    let [mut one, mut other] = [2, 3].map(|seed| SyncedDoc::load(&doc.encode(), seed).unwrap());
    for copy in [&mut doc, &mut one, &mut other] {
        lists
            .iter()
            .cycle()
            .take(20)
            .for_each(|list| push(copy, list));
    }
    sync(&mut doc, &mut one);
    sync(&mut doc, &mut other);
    for list in &lists {
        let ids: Vec<_> = (0..)
            .map_while(|index| doc.doc().item(list, index))
            .collect();
        // The last byte is the index in the bunch. Each session has one bunch, although it alternates between lists.
        let bunches = ids.chunk_by(|a, b| a[..a.len() - 1] == b[..b.len() - 1]);
        assert_eq!(bunches.map(<[_]>::len).collect::<Vec<_>>(), [11, 10, 10]);
        assert!(ids.iter().all(|id| id.len() <= 15));
    }
}

#[test]
fn a_store_keeps_the_node_of_an_id_that_was_taken_over() {
    for medium in MEDIA {
        let (mut lender, mut device) = (SyncedDoc::new(1), Device::new(medium, 2));
        lender.push(1, "1");
        merge(&mut device.doc, &lender.full_update());
        device.reload(3);
        assert_ne!(node(&device.doc), node(&lender), "{medium:?}");
        for time in 2..4 {
            lender.push(time, "2");
            merge(&mut device.doc, &lender.full_update());
            device.save();
        }
        assert!(device.doc.take_over(lender.hand_over().unwrap()));
        device.doc.push(5, "3");
        device.reload(4);
        assert_eq!(node(&device.doc), node(&lender), "{medium:?}");
    }
}

#[test]
fn a_session_that_has_written_or_has_chosen_its_node_keeps_its_id_when_it_loads_a_store() {
    let mut writer = SyncedDoc::new(2);
    writer.push(1, "1");
    for mut session in [writer, SyncedDoc::with_fresh_id(doc(7), 2)] {
        let replica = session.doc().store().replica();
        let (store, stored) = (
            session.attach_store(StoreLayout::Records),
            SyncedDoc::new(3).full_update(),
        );
        session
            .load_records(at(2), store, &[&stored], Origin::NONE)
            .unwrap();
        assert_eq!(session.doc().store().replica(), replica);
    }
}
