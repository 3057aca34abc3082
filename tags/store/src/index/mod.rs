//! Finding objects by their tags.
//!
//! - [`expression`]: what can be asked.
//! - [`scan`]: the answer by looking at every object: the meaning of a query.
//! - [`index`]: the same answer from sorted lists that follow the store.
//! - [`postings`], [`keys`] and [`names`]: those lists, stored in a [`byte_set`] of [`block`]s or a [`key_table`].
//! - [`search`] and [`facets`]: which [`interval`]s of them a query reads, within a limit on its [`steps`].

mod block;
mod byte_set;
mod expression;
mod facets;
mod index;
mod interval;
mod key_table;
mod keys;
mod names;
mod postings;
mod scan;
mod search;
mod steps;

pub use expression::{Query, ValueRange};
pub use index::TagIndex;

pub(crate) use scan::matches;
pub(crate) use search::Search;
pub(crate) use steps::Steps;
