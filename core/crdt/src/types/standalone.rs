//! The methods that all standalone CRDTs share.
//!
//! The macros expect a field `store`. `impl_standalone!` also expects a function `from_store`, which wraps a store
//! whose events are all valid for the type.

/// Implements `load` and equality for a standalone CRDT. Equality compares only the replicated state, and
/// ignores other fields such as a clock.
macro_rules! impl_standalone {
    ($type:ident $(<$element:ident>)?) => {
        impl $(<$element: $crate::Element>)? $type $(<$element>)? {
            /// Loads a state that [`encode`](crate::Replicated::encode) saved, and continues under a new replica ID.
            ///
            /// Get the new ID from [`ReplicaId::fresh`](crate::ReplicaId::fresh).
            ///
            /// # Errors
            ///
            /// Fails if the bytes are damaged, in a newer format or of another type. Also fails if the ID `replica`
            /// already occurs in the saved state.
            pub fn load(
                bytes: &[u8],
                replica: $crate::ReplicaId,
            ) -> Result<Self, $crate::LoadError> {
                $crate::types::layout::load::<Self>(bytes, replica).map(Self::from_store)
            }

            /// Loads a state under its saved replica ID, for bindings that choose the new ID from the state, and for
            /// tests. Writing under that ID loses edits if another copy of the state has written too.
            #[doc(hidden)]
            pub fn load_as_saved(bytes: &[u8]) -> Result<Self, $crate::LoadError> {
                $crate::types::layout::read::<Self>(bytes).map(Self::from_store)
            }
        }

        impl $(<$element>)? PartialEq for $type $(<$element>)? {
            fn eq(&self, other: &Self) -> bool {
                self.store == other.store
            }
        }

        impl $(<$element>)? Eq for $type $(<$element>)? {}
    };
}

/// Implements `store` and `store_mut` of [`Replicated`](crate::Replicated).
macro_rules! store_accessors {
    () => {
        fn store(&self) -> &$crate::Store {
            &self.store
        }

        fn store_mut(&mut self) -> &mut $crate::Store {
            &mut self.store
        }
    };
}

pub(crate) use {impl_standalone, store_accessors};
