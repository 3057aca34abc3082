//! Reports whether the visitor prefers reduced motion.

use leptos::prelude::*;
use web_sys::MediaQueryList;

/// The media query for reduced motion. It is created once, because drawings check it on every frame.
#[derive(Clone, Copy, Debug)]
pub struct ReducedMotion(StoredValue<Option<MediaQueryList>, LocalStorage>);

impl ReducedMotion {
    /// Creates the media query.
    pub fn query() -> Self {
        let query = window().match_media("(prefers-reduced-motion: reduce)");
        Self(StoredValue::new_local(query.ok().flatten()))
    }

    /// Whether the visitor currently prefers reduced motion.
    pub fn is_wanted(&self) -> bool {
        self.0
            .with_value(|query| query.as_ref().is_some_and(MediaQueryList::matches))
    }
}
