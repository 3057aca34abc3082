//! The methods that all standalone CRDTs share.
//!
//! Such a type has a field `store`, and a function `of` that makes it of a store whose events are all its own.

/// Reading a type from bytes, and comparing two values: equal states are equal, whatever is kept beside them.
macro_rules! stands_alone {
    ($type:ident $(<$element:ident>)?) => {
        impl $(<$element: $crate::Element>)? $type $(<$element>)? {
            /// Loads a state that [`encode`](crate::Replicated::encode) saved, and continues under a new replica ID.
            ///
            /// Get the ID from [`ReplicaId::fresh`](crate::ReplicaId::fresh).
            ///
            /// # Errors
            ///
            /// Fails if the bytes are damaged, in a newer format or of another type, or if the state already knows the
            /// ID `replica`.
            pub fn load(
                bytes: &[u8],
                replica: $crate::ReplicaId,
            ) -> Result<Self, $crate::LoadError> {
                $crate::types::layout::load::<Self>(bytes, replica).map(Self::of)
            }

            /// Loads a state that [`encode`](crate::Replicated::encode) saved, with the replica ID stored in it.
            ///
            /// **Deprecated for a state that may be opened twice:** use [`load`](Self::load) instead.
            /// [`Replicated`](crate::Replicated) explains when it is safe to keep the ID.
            ///
            /// # Errors
            ///
            /// Fails if the bytes are damaged, in a newer format or of another type.
            pub fn decode(bytes: &[u8]) -> Result<Self, $crate::LoadError> {
                $crate::types::layout::read::<Self>(bytes).map(Self::of)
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

/// The store of a [`Replicated`](crate::Replicated) type.
macro_rules! own_store {
    () => {
        fn store(&self) -> &$crate::Store {
            &self.store
        }

        fn store_mut(&mut self) -> &mut $crate::Store {
            &mut self.store
        }
    };
}

pub(crate) use {own_store, stands_alone};
