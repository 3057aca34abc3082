//! Flow control: what a leader may send to each member, and what it must not leave unsent.

use quorate_base::NodeId;
use quorate_raft::{Body, Config, Progress, ProgressState, Raft, Role};

pub(super) fn check(old: &Raft, new: &Raft) {
    if new.role() != Role::Leader {
        return;
    }
    let (config, sent) = (new.config(), &new.effects().send);
    for message in sent {
        match &message.body {
            Body::Append {
                entries,
                commit_index,
                ..
            } => {
                assert!(entries.len() <= config.max_append_entries, "{message:?}");
                let fits = entries.len() <= 1 || entries.payload_bytes() <= config.max_append_bytes;
                assert!(fits && *commit_index >= old.commit_index(), "{message:?}");
            }
            Body::Snapshot { snapshot, .. } => assert_eq!(snapshot, new.snapshot()),
            _ => {}
        }
    }
    for id in new.counted_membership().members() {
        let progress = new.progress(id).unwrap();
        if id == new.id() {
            assert_eq!(progress.match_index, new.stable_index());
        } else {
            check_pipeline(new, id, progress);
        }
    }
}

fn check_pipeline(leader: &Raft, id: NodeId, progress: &Progress) {
    let config = leader.config();
    assert!(
        progress.inflight.appends() <= config.max_inflight_appends,
        "{id}: {progress:?}"
    );
    if progress.state != ProgressState::Replicate {
        return assert_eq!(progress.inflight.appends(), 0, "{id}: {progress:?}");
    }
    let committed = leader.commit_index().min(progress.match_index);
    assert!(
        progress.commit_sent >= committed,
        "{id} has not been told of a commit: {progress:?}"
    );
    // A witness also waits for disks.
    let groups = [leader.counted_membership(), leader.membership()];
    if has_room(progress, config) && !groups.iter().any(|it| it.witnesses().contains(&id)) {
        assert!(
            progress.next_index > leader.last_index(),
            "{id} was left out: {progress:?}"
        );
    }
}

fn has_room(progress: &Progress, config: &Config) -> bool {
    progress.inflight.appends() < config.max_inflight_appends
        && progress.inflight.bytes() < config.max_inflight_bytes
}
