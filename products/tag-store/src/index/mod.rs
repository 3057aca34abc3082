//! Finding objects by their tags, without looking at every object as `Keyspace::find` does.
//!
//! - [`tag_index`]: sorted lists that follow the store.
//! - [`postings`], [`keys`] and [`names`]: those lists, stored in a [`byte_set`] of [`block`]s or a [`key_table`].
//! - [`search`] and [`facets`]: which [`interval`]s of them a query reads, within a limit on its [`steps`].

mod block;
mod byte_set;
mod facets;
mod interval;
mod key_table;
mod keys;
mod names;
mod postings;
mod search;
mod steps;
mod tag_index;

pub use tag_index::TagIndex;

pub(crate) use search::Search;
pub(crate) use steps::Steps;
