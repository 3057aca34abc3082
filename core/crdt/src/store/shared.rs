//! Copy-on-write for the pages of a store, which makes a snapshot cheap.
//!
//! With a plain `Arc`, every write to every store would need an atomic operation. [`Shared`] therefore owns its value
//! directly, and moves it into an `Arc` only when a snapshot *freezes* it.
//!
//! WebAssembly has no other thread to give a snapshot to. To save code there, freezing does nothing, and a snapshot is
//! a full copy.

use core::ops::{Deref, DerefMut};

#[derive(Debug)]
pub(super) enum Shared<T> {
    Owned(T),
    #[cfg(not(target_family = "wasm"))]
    Frozen(alloc::sync::Arc<T>),
}

impl<T: Clone + Default> Shared<T> {
    /// Moves the value into an `Arc`, so that clones share the value until one of them changes it.
    pub(super) fn freeze(&mut self) {
        match self {
            #[cfg(not(target_family = "wasm"))]
            Self::Owned(value) => *self = Self::Frozen(core::mem::take(value).into()),
            #[cfg(not(target_family = "wasm"))]
            Self::Frozen(_) => {}
            #[cfg(target_family = "wasm")]
            Self::Owned(_) => {}
        }
    }

    /// Makes the value owned again, and returns it. Copies the value if a clone still shares it.
    #[cfg(not(target_family = "wasm"))]
    #[cold]
    #[inline(never)]
    fn thaw(&mut self) -> &mut T {
        if let Self::Frozen(value) = self {
            *self = Self::Owned(core::mem::take(alloc::sync::Arc::make_mut(value)));
        }
        self
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        match self {
            Self::Owned(value) => value,
            #[cfg(not(target_family = "wasm"))]
            Self::Frozen(value) => value,
        }
    }
}

impl<T: Clone + Default> DerefMut for Shared<T> {
    #[inline]
    fn deref_mut(&mut self) -> &mut T {
        match self {
            Self::Owned(value) => value,
            #[cfg(not(target_family = "wasm"))]
            Self::Frozen(_) => self.thaw(),
        }
    }
}

impl<T: Clone + Default> Clone for Shared<T> {
    fn clone(&self) -> Self {
        match self {
            Self::Owned(value) => Self::Owned(value.clone()),
            #[cfg(not(target_family = "wasm"))]
            Self::Frozen(value) => Self::Frozen(alloc::sync::Arc::clone(value)),
        }
    }

    /// Reuses the existing allocation, unless `other` is frozen.
    fn clone_from(&mut self, other: &Self) {
        match other {
            Self::Owned(value) => (**self).clone_from(value),
            #[cfg(not(target_family = "wasm"))]
            Self::Frozen(_) => *self = other.clone(),
        }
    }
}

impl<T: Default> Default for Shared<T> {
    fn default() -> Self {
        Self::Owned(T::default())
    }
}

impl<T> From<T> for Shared<T> {
    fn from(value: T) -> Self {
        Self::Owned(value)
    }
}
