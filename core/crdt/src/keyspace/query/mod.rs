//! Finding objects by their tags.
//!
//! - [`expression`]: what can be asked.
//! - [`scan`]: the answer by looking at every object: the meaning of a query.
//! - [`index`]: the same answer from sorted lists that follow the store.
//! - [`postings`] and [`byte_set`]: how the index stores those lists.
//! - [`search`]: which of them a query reads.

mod byte_set;
mod expression;
mod index;
mod postings;
mod scan;
mod search;

pub use expression::{Query, ValueRange};
pub use index::TagIndex;

pub(super) use scan::matches;
