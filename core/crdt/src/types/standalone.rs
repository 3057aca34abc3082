//! The methods that all standalone CRDTs share.
//!
//! The macros expect a field `store`. `impl_standalone!` also expects a function `from_store`, which wraps a store
//! whose events are all valid for the type.

/// Implements `load`, `set_auto_prune` and equality for a standalone CRDT. `$rule` is its default variant of
/// `AutoPrune`. Equality compares only the replicated state, and ignores other fields such as a clock.
macro_rules! impl_standalone {
    ($type:ident $(<$element:ident>)?, $rule:ident) => {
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
                $crate::types::layout::load::<Self>(bytes, replica).map(Self::with_default_limit)
            }

            /// Loads a state under its saved replica ID, for bindings that choose the new ID from the state, and for
            /// tests. Writing under that ID loses edits if another copy of the state has written too.
            #[doc(hidden)]
            pub fn load_as_saved(bytes: &[u8]) -> Result<Self, $crate::LoadError> {
                $crate::types::layout::read::<Self>(bytes).map(Self::with_default_limit)
            }

            /// Replaces the [default limit](crate::Replicated#pruning) on tombstones. `None` turns automatic pruning
            /// off, and makes a set or a map save and send the names of what was removed. The setting is not saved.
            ///
            /// An edit or a merge that leaves more than `max_tombstones` prunes the oldest, until seven eighths of that
            /// number remain. Unlike the default, this limit also applies to replica IDs that you chose yourself.
            pub fn set_auto_prune(&mut self, max_tombstones: Option<usize>) {
                use $crate::store::AutoPrune;
                let rule = max_tombstones.map_or(AutoPrune::Off, AutoPrune::Limit);
                self.store.set_auto_prune(rule);
                Self::conceal_removals(&mut self.store, max_tombstones.is_some());
            }

            fn with_default_limit(mut store: $crate::Store) -> Self {
                store.set_auto_prune($crate::store::AutoPrune::$rule);
                Self::conceal_removals(&mut store, true);
                Self::from_store(store)
            }

            fn conceal_removals(store: &mut $crate::Store, is_wanted: bool) {
                // A counter's tombstone needs its path, by which a receiver checks that the author owns the row.
                if $crate::store::AutoPrune::$rule.has_names() {
                    store.conceal_removals(is_wanted.then_some($crate::store::to_root));
                }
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
#[doc(hidden)]
#[macro_export]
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

/// Implements `answer` and `answer_bytes` of [`Replicated`](crate::Replicated), which send the smaller of the delta and
/// the state.
macro_rules! smaller_answers {
    () => {
        fn answer(&mut self, greeting: &$crate::Greeting) -> Option<$crate::Answer> {
            if self.store.has_same_state(greeting) {
                self.confirmed();
            }
            self.store.smaller_answer(greeting)
        }

        fn answer_bytes(&mut self, greeting: &$crate::Greeting) -> Option<$crate::UpdateBytes> {
            if self.store.has_same_state(greeting) {
                self.confirmed();
            }
            self.store.smaller_answer_bytes(greeting)
        }
    };
}

pub(crate) use {impl_standalone, smaller_answers};
