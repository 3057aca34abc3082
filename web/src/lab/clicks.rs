//! Guards the buttons whose meaning changes with a click.

use web_sys::MouseEvent;

/// Wraps a click handler so that a double click counts once. Its second click would press what the button has become.
pub fn single(handle: impl Fn()) -> impl Fn(MouseEvent) {
    move |event| {
        if event.detail() <= 1 {
            handle();
        }
    }
}
