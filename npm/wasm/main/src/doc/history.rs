//! Undo histories.

use js_sys::Array;
use quorate_base::Micros;
use quorate_doc::sync::{HistoryId, HistoryOptions, Origin};
use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::prelude::wasm_bindgen;

use super::DocState;
use super::address::read_place;

#[wasm_bindgen]
impl DocState {
    /// Starts a history, and returns its ID. `scope` has the addresses of containers.
    #[wasm_bindgen(js_name = keepHistory)]
    pub fn keep_history(
        &mut self,
        group_within_ms: u32,
        depth: usize,
        scope: Option<Array>,
        origins: Option<Vec<u32>>,
        ignored_origins: Vec<u32>,
    ) -> Result<u32, QuorateError> {
        let tags = |tags: Vec<u32>| tags.into_iter().map(Origin).collect();
        let mut options = HistoryOptions::default();
        options.group_within = Micros::from_millis(group_within_ms.into());
        options.depth = depth;
        options.origins = origins.map(tags);
        options.ignored_origins = tags(ignored_origins);
        if let Some(addresses) = scope {
            let scope = options.scope.insert(Vec::new());
            for address in addresses {
                scope.push(read_place(&argument::bytes(&address, "options.scope")?)?);
            }
        }
        Ok(self.synced.keep_history(options).0)
    }

    /// Undoes or redoes one group of steps. Returns whether there was one.
    pub fn revert(
        &mut self,
        history: u32,
        is_redo: bool,
        origin: u32,
    ) -> Result<bool, QuorateError> {
        let (now, history, origin) = (self.now(), HistoryId(history), Origin(origin));
        Ok(if is_redo {
            self.synced.redo(now, history, origin)?
        } else {
            self.synced.undo(now, history, origin)?
        })
    }

    /// Whether there is something to undo, or to redo.
    #[wasm_bindgen(js_name = canRevert)]
    pub fn can_revert(&self, history: u32, is_redo: bool) -> bool {
        if is_redo {
            self.synced.can_redo(HistoryId(history))
        } else {
            self.synced.can_undo(HistoryId(history))
        }
    }

    /// Forgets all steps.
    #[wasm_bindgen(js_name = clearHistory)]
    pub fn clear_history(&mut self, history: u32) {
        self.synced.clear_history(HistoryId(history));
    }

    /// Makes the next step start a new group.
    #[wasm_bindgen(js_name = endGroup)]
    pub fn end_group(&mut self, history: u32) {
        self.synced.end_group(HistoryId(history));
    }

    /// Stops recording.
    #[wasm_bindgen(js_name = dropHistory)]
    pub fn drop_history(&mut self, history: u32) {
        self.synced.drop_history(HistoryId(history));
    }
}
