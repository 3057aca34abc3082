//! Tables of what other systems do, as JSON: one object per row.

use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde_json::Value;

/// A row of a table: what goes in, and what is stated to come out.
pub(crate) struct Row(Value);

/// The rows of `table` in the file `vectors`.
pub(crate) fn rows(vectors: &str, table: &str) -> impl Iterator<Item = Row> {
    let mut vectors: Value = serde_json::from_str(vectors).unwrap();
    let Value::Array(rows) = vectors[table].take() else {
        panic!("{table} is no table");
    };
    assert!(!rows.is_empty(), "{table}");
    rows.into_iter().map(Row)
}

impl Row {
    /// What the row has under `key`; nothing is `None`.
    pub(crate) fn read<T: DeserializeOwned>(&self, key: &str) -> T {
        serde_json::from_value(self.0[key].clone()).unwrap()
    }

    /// Fails unless the row has `found` under `key`.
    #[track_caller]
    pub(crate) fn states<T: DeserializeOwned + PartialEq + Debug>(&self, key: &str, found: &T) {
        assert_eq!(*found, self.read::<T>(key), "{key} of {}", self.0);
    }
}
