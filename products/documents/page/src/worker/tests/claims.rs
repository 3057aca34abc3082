//! Checks each sentence that the page shows against the documents and the network.

use quorate_base::Random;
use quorate_crdt::Replicated;
use quorate_testing::scaled;

use super::{LAPTOP, PHONE, TABLET, Visit};
use crate::protocol::{Action, DEVICES, Device, Edit};
use crate::worker::example;

impl Visit {
    pub(super) fn check(&self) {
        self.check_status();
        self.check_inside();
        self.check_pruning();
        for notice in &self.reply.view.notices {
            check_conflict(&notice.lead);
        }
    }

    fn check_status(&self) {
        let (view, session) = (&self.reply.view, &self.worker.session);
        let is_equal = |device| session.doc(device).to_json() == session.doc(0).to_json();
        let are_equal = (1..3).all(is_equal);
        if view.status.contains("All devices agree") {
            assert!(are_equal);
        }
        if view.status == "Syncing…" {
            assert!(self.reply.wait_ms.is_some(), "no message is in flight");
        }
        for screen in &view.screens {
            assert!(screen.is_waiting || screen.is_online || are_equal);
            assert!(!(screen.is_waiting && screen.is_online));
        }
    }

    fn check_inside(&self) {
        let (inside, session) = (&self.reply.view.inside, &self.worker.session);
        let (synced, doc) = (
            &session.replicas[inside.device].synced,
            session.doc(inside.device),
        );
        let bytes = synced.encode().len();
        let tombstones = doc.store().tombstones().count();
        let size = format!("{bytes} bytes when saved {tombstones} tombstone");
        assert!(inside.size.replace(',', "").starts_with(&size));
        assert_eq!(self.tombstones().len(), tombstones);
        let live = inside.cells.iter().filter(|cell| !cell.is_tombstone);
        let live: String = live.map(|cell| cell.text.replace('↵', "\n")).collect();
        assert_eq!(live, doc.read_text(&example::note()));
    }

    fn check_pruning(&self) {
        let (inside, session) = (&self.reply.view.inside, &self.worker.session);
        let store = session.doc(inside.device).store();
        let lacks_kept = |device| {
            let mut dots = store.tombstones().map(|record| record.dot);
            dots.any(|dot| !session.version(device).contains(dot))
        };
        let lacks_pruned = |device| !session.version(device).covers(store.horizon());
        let is_behind = [0, 1, 2].map(|device| lacks_kept(device) || lacks_pruned(device));
        assert_eq!(inside.is_behind, is_behind);
        let are_online =
            |device| self.screen(device).is_online && self.screen(inside.device).is_online;
        let lead = inside.pruning.lead.as_str();
        let is_true = match subject_of(lead) {
            Some((device, " holds back pruning.")) => lacks_kept(device),
            Some((device, " will need the full state.")) => {
                lacks_pruned(device) && !are_online(device)
            }
            Some((device, " is catching up.")) => {
                lacks_pruned(device) && self.reply.wait_ms.is_some()
            }
            _ => {
                let claimed = match store.tombstones().count() {
                    0 => "No tombstones.".to_owned(),
                    1 => "1 tombstone can be pruned.".to_owned(),
                    many => format!("{many} tombstones can be pruned."),
                };
                lead == claimed && !inside.is_behind.contains(&true)
            }
        };
        assert!(is_true, "{lead}");
    }
}

/// The device with whose name a sentence starts, and the rest of the sentence.
fn subject_of(sentence: &str) -> Option<(Device, &str)> {
    (0..3).find_map(|device| Some((device, sentence.strip_prefix(DEVICES[device])?)))
}

/// A conflict names two devices and what each did, or leaves the writer of a deletion open. A winner is one of them.
fn check_conflict(lead: &str) {
    let Some((first, rest)) = lead.split_once(" while ") else {
        return;
    };
    let devices = [first, rest].map(|part| {
        let device = subject_of(part).map(|(device, _)| device);
        assert!(
            device.is_some() || part[1..].starts_with("nother device deleted"),
            "{lead}"
        );
        device
    });
    assert_ne!(devices[0], devices[1], "{lead}");
    assert!(
        !lead.contains(" 0 characters") && !lead.contains("“”"),
        "{lead}"
    );
    let (_, outcome) = rest.rsplit_once(": ").expect(lead);
    match subject_of(outcome) {
        Some((winner, _)) => assert!(devices.contains(&Some(winner)), "{lead}"),
        None if outcome == "the deletion wins." => assert!(devices.contains(&None), "{lead}"),
        None => assert!(outcome.starts_with("both edits are kept"), "{lead}"),
    }
}

#[test]
fn every_claim_holds_under_random_actions() {
    for seed in 0..scaled(2_000) {
        println!("seed {seed}");
        let (mut visit, mut random) = (Visit::untouched(), Random::new(seed));
        for _ in 0..60 {
            visit.random_step(&mut random);
            visit.check();
        }
    }
}

#[test]
fn a_device_that_only_passes_edits_on_is_never_named_as_their_writer() {
    for seed in 0..scaled(2_000) {
        let (mut visit, mut random) = (Visit::untouched(), Random::new(seed));
        let bystander = random.index(3);
        for _ in 0..60 {
            visit.random_step_except(&mut random, Some(bystander));
            for lead in visit.reply.view.notices.iter().map(|it| &it.lead) {
                let is_merge = lead.contains("merged its copy");
                assert!(
                    is_merge || !lead.contains(DEVICES[bystander]),
                    "seed {seed}: {lead}"
                );
            }
        }
    }
}

#[test]
fn a_pruned_deletion_names_no_device() {
    let mut visit = Visit::untouched();
    let tent = visit.row("Tent");
    visit.act(Action::Connect(TABLET, false));
    visit.edit(TABLET, Edit::Check(tent, true));
    visit.edit(LAPTOP, Edit::Remove(tent));
    visit.settle();
    visit.act(Action::Prune(PHONE));
    visit.reconnect(TABLET);
    let lead = &visit.reply.view.notices[0].lead;
    assert!(
        lead.contains("nother device deleted “Tent”") && lead.contains("Tablet ticked"),
        "{lead}"
    );
}

#[test]
fn a_pruned_deletion_has_no_count_and_is_still_unseen() {
    let mut visit = Visit::untouched();
    visit.act(Action::Connect(TABLET, false));
    visit.type_on(TABLET, 4, 0, " me");
    visit.type_on(PHONE, 0, 24, "New");
    visit.settle();
    visit.act(Action::Prune(PHONE));
    assert_eq!(visit.reply.view.inside.is_behind, [false, false, true]);
    visit.reconnect(TABLET);
    let mut leads = visit.reply.view.notices.iter().map(|it| &it.lead);
    assert!(leads.any(|lead| lead.contains("nother device deleted text")));
}
