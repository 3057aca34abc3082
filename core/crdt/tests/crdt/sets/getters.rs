//! What every getter of a store must return, computed from the store's full state. The ledger checks that state.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use quorate_crdt::{
    Dot, Explanation, FullState, Live, Path, Removal, SizeReport, Store, VersionVector,
};

/// Checks the getters for the whole store, for each of its dots, for `path`, and for the events after `since`.
pub(super) fn check(store: &Store, path: &Path, since: &VersionVector) {
    let state = store.full_state();
    assert_eq!(store.size(), size_of(&state));
    check_dots(store, &state);
    check_path(store, &state, path);
    check_changes(store, &state, since);
    let authors: BTreeSet<_> = state.live.iter().map(|it| it.dot.replica).collect();
    assert!(store.live_replicas().eq(authors));
    let firsts = state
        .tombstones
        .chunk_by(|a, b| a.dot.replica == b.dot.replica);
    assert!(store.first_tombstones().eq(firsts.map(|row| &row[0])));
    let sessions = state.context.iter().filter(|(id, _)| id.is_session());
    assert_eq!(store.session_count(), sessions.count() as u64);
}

fn size_of(state: &FullState) -> SizeReport {
    let content = state.live.iter();
    let tombstones = state.tombstones.iter().map(|tombstone| {
        let dots = Some(tombstone.removes.len()).filter(|&count| count > 1);
        80 + tombstone.path.as_bytes().len() + 24 * dots.unwrap_or(0)
    });
    SizeReport {
        content: content
            .map(|it| it.path.as_bytes().len() + it.payload.len())
            .sum(),
        dots: 32 * state.live.len(),
        context: 24 * (state.context.len() + state.horizon.len()),
        tombstones: tombstones.sum(),
    }
}

fn check_dots(store: &Store, state: &FullState) {
    for (replica, last) in state.context.iter() {
        for dot in (last.saturating_sub(8)..=last + 1).map(|it| Dot::new(replica, it)) {
            let live = state.live.iter().find(|it| it.dot == dot).map(Live::from);
            let tombstone = state.tombstones.iter().find(|it| it.dot == dot);
            let is_shared = |live: &Live<'_>| {
                let mut others = state.live.iter().filter(|it| it.dot != dot);
                others.any(|it| it.path.as_ref() == live.path)
            };
            assert_eq!((store.get(dot), store.tombstone(dot)), (live, tombstone));
            assert_eq!(store.locate(dot), live.map(|it| (it.path, is_shared(&it))));
            assert_eq!(store.get_if_alone(dot), live.filter(|it| !is_shared(it)));
            let at = live.map(|it| it.at).or(tombstone.map(|it| it.at));
            assert_eq!(store.made_at(dot), at);
        }
    }
}

fn check_path(store: &Store, state: &FullState, path: &Path) {
    let mut live: Vec<Live<'_>> = state.live.iter().map(Live::from).collect();
    live.sort_by_key(|it| (it.path, it.dot));
    live.retain(|it| it.path >= path.as_ref());
    assert!(store.live_from(path).eq(live.iter().copied()));
    let paths: BTreeSet<_> = live.iter().map(|it| it.path).collect();
    assert!(store.paths_from(path).eq(paths));

    live.retain(|it| it.path.is_under(path.as_ref()));
    assert!(store.live_under(path).eq(live.iter().copied()));
    assert!(store.live_in(path.as_ref()).eq(live.iter().copied()));
    assert_eq!(store.is_live_under(path), !live.is_empty());
    let exact = live.iter().filter(|it| it.path == path.as_ref());
    assert!(store.live_at(path).eq(exact.copied()));

    let related = state.tombstones.iter();
    let related = related.filter(|it| it.path.is_under(path) || path.is_under(&it.path));
    let mut by: Vec<Removal> = related
        .map(|it| Removal {
            dot: it.dot,
            at: it.at,
            path: it.path.clone(),
            removed: it.removes.to_vec(),
        })
        .collect();
    by.sort_by_key(|it| Reverse((it.at, it.dot)));
    let expected = if !live.is_empty() {
        Explanation::Present { dots: live }
    } else if !by.is_empty() {
        Explanation::Removed { by }
    } else if state.horizon.is_empty() && store.table().closed().count() == 0 {
        Explanation::NeverSeen
    } else {
        Explanation::Forgotten
    };
    assert_eq!(store.explain(path), expected);
}

fn check_changes(store: &Store, state: &FullState, since: &VersionVector) {
    let is_new = |dot| state.context.contains(dot) && !since.contains(dot);
    let live = || state.live.iter().filter(|it| is_new(it.dot));
    let tombstones = || state.tombstones.iter().filter(|it| is_new(it.dot));
    assert!(store.live_beyond(since).eq(live().map(Live::from)));
    assert!(store.tombstones_beyond(since).eq(tombstones()));
    assert!(store.tombstones_since(since).eq(tombstones()));
    let paths: BTreeMap<_, _> = live()
        .map(|it| (it.dot, it.path.as_ref()))
        .chain(tombstones().map(|it| (it.dot, it.path.as_ref())))
        .collect();
    let found = store.paths_since(since).map(|it| it.flatten().collect());
    let expected = since.covers(&state.horizon).then(|| Vec::from_iter(paths));
    assert_eq!(found, expected);
}
