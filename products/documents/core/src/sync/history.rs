//! Undo histories: stacks of the steps that this replica made.

use alloc::vec::Vec;

use quorate_base::Micros;

use super::{Event, HistoryId, Origin, SyncedDoc};
use crate::doc::{DocError, Place, Undo};

/// The options of an undo history: which steps (transactions) it records, and how it groups them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct HistoryOptions {
    /// The interval within which consecutive steps are grouped and undone together. Zero by default.
    pub group_within: Micros,
    /// The maximum number of undo levels. 200 by default.
    pub depth: usize,
    /// The containers whose edits are recorded. The default, `None`, records all.
    pub scope: Option<Vec<Place>>,
    /// The origins whose steps are recorded. The default, `None`, records all.
    pub origins: Option<Vec<Origin>>,
    /// The origins whose steps are never recorded.
    pub ignored_origins: Vec<Origin>,
}

impl Default for HistoryOptions {
    fn default() -> Self {
        Self {
            group_within: Micros::ZERO,
            depth: 200,
            scope: None,
            origins: None,
            ignored_origins: Vec::new(),
        }
    }
}

#[derive(Debug)]
pub(super) struct History {
    id: HistoryId,
    options: HistoryOptions,
    /// Groups of steps to undo, and to redo.
    stacks: [Vec<Vec<Undo>>; 2],
    /// When the last step was made, while its group is open.
    last_step: Option<Micros>,
}

const UNDO: usize = 0;
const REDO: usize = 1;

impl SyncedDoc {
    /// Creates an undo history that records local edits from now on, and returns its ID.
    pub fn keep_history(&mut self, options: HistoryOptions) -> HistoryId {
        let id = HistoryId(self.next_id());
        self.histories.push(History {
            id,
            options,
            stacks: Default::default(),
            last_step: None,
        });
        self.watch();
        id
    }

    /// Removes an undo history and frees its recorded steps.
    pub fn drop_history(&mut self, id: HistoryId) {
        self.histories.retain(|history| history.id != id);
        self.watch();
    }

    /// Undoes the last group of edits in a history, and returns whether there was one.
    ///
    /// The undo is a step with the given origin. See [`Doc::undo`](crate::doc::Doc::undo) for what happens to other
    /// replicas' edits.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn undo(&mut self, now: Micros, id: HistoryId, origin: Origin) -> Result<bool, DocError> {
        self.revert(now, id, origin, UNDO)
    }

    /// Reverts the last undo. Returns whether there was one.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`undo`](Self::undo).
    pub fn redo(&mut self, now: Micros, id: HistoryId, origin: Origin) -> Result<bool, DocError> {
        self.revert(now, id, origin, REDO)
    }

    /// Returns whether a history has edits to [`undo`](Self::undo).
    pub fn can_undo(&self, id: HistoryId) -> bool {
        let mut histories = self.histories.iter();
        histories.any(|history| history.id == id && history.can()[UNDO])
    }

    /// Returns whether a history has edits to [`redo`](Self::redo).
    pub fn can_redo(&self, id: HistoryId) -> bool {
        let mut histories = self.histories.iter();
        histories.any(|history| history.id == id && history.can()[REDO])
    }

    /// Empties the undo and redo stacks of a history.
    pub fn clear_history(&mut self, id: HistoryId) {
        self.change_history(id, &mut |history| history.stacks = Default::default());
    }

    /// Ends the current undo group, so that the next edit is undone separately.
    pub fn end_group(&mut self, id: HistoryId) {
        self.change_history(id, &mut |history| history.last_step = None);
    }

    /// Adds a step to the histories that want it.
    pub(super) fn remember(&mut self, now: Micros, origin: Origin, undo: &Undo) {
        for index in 0..self.histories.len() {
            let id = self.histories[index].id;
            self.change_history(id, &mut |history| history.record(now, origin, undo));
        }
    }

    fn revert(
        &mut self,
        now: Micros,
        id: HistoryId,
        origin: Origin,
        from: usize,
    ) -> Result<bool, DocError> {
        let Some(index) = self.histories.iter().position(|history| history.id == id) else {
            return Ok(false);
        };
        let Some(group) = self.histories[index].stacks[from].last() else {
            return Ok(false);
        };
        let mut back = Undo::default();
        let result = self.doc.revert(now, group, &mut back);
        self.end_step(now, origin.into());
        result?;
        self.change_history(id, &mut |history| {
            history.stacks[from].pop();
            history.last_step = None;
            if !back.is_empty() {
                history.stacks[1 - from].push(Vec::from([core::mem::take(&mut back)]));
            }
        });
        Ok(true)
    }

    fn change_history(&mut self, id: HistoryId, change: &mut dyn FnMut(&mut History)) {
        if let Some(history) = self.histories.iter_mut().find(|history| history.id == id) {
            let could = history.can();
            change(history);
            if history.can() != could {
                self.events.push_back(Event::History(id));
            }
        }
    }
}

impl History {
    fn can(&self) -> [bool; 2] {
        [UNDO, REDO].map(|stack| !self.stacks[stack].is_empty())
    }

    fn record(&mut self, now: Micros, origin: Origin, undo: &Undo) {
        let options = &self.options;
        let is_wanted = options
            .origins
            .as_ref()
            .is_none_or(|origins| origins.contains(&origin));
        if !is_wanted || options.ignored_origins.contains(&origin) {
            return;
        }
        let undo = options
            .scope
            .as_ref()
            .map_or_else(|| undo.clone(), |scope| undo.within(scope));
        let [done, undone] = &mut self.stacks;
        if undo.changes_nothing() {
            // It replaced the events that earlier steps added, so it has to be undone before them.
            if let Some(group) = done.last_mut().filter(|_| !undo.is_empty()) {
                group.push(undo);
            }
            return;
        }
        undone.clear();
        let last_step = self.last_step.replace(now);
        let is_soon =
            last_step.is_some_and(|last| last <= now && now.since(last) < options.group_within);
        match done.last_mut().filter(|_| is_soon) {
            Some(group) => group.push(undo),
            None => done.push(Vec::from([undo])),
        }
        if done.len() > options.depth {
            done.remove(0);
        }
    }
}
