//! The names of fields as JavaScript strings. Converting a name costs more than reading its field, so it is done once.

use std::cell::Cell;
use std::ptr;

use wasm_bindgen::JsValue;

thread_local! {
    /// It only grows, but the module has a limited number of constant names.
    static NAMES: Cell<Vec<(&'static str, JsValue)>> = const { Cell::new(Vec::new()) };
}

/// Calls `action` with the name as a JavaScript string.
pub(crate) fn with_name<T>(name: &'static str, action: impl FnOnce(&JsValue) -> T) -> T {
    // Taken instead of borrowed, because `action` can run a user's getter, which can call the module again.
    let mut names = NAMES.take();
    let index = index_of(&mut names, name);
    let result = action(&names[index].1);
    NAMES.set(names);
    result
}

fn index_of(names: &mut Vec<(&'static str, JsValue)>, name: &'static str) -> usize {
    // Two constants with the same text may get two entries, which does no harm.
    let found = names.iter().position(|&(known, _)| ptr::eq(known, name));
    found.unwrap_or_else(|| {
        names.push((name, name.into()));
        names.len() - 1
    })
}
