//! A key-value store of CRDTs, with tags and queries. All objects share one event store.
//!
//! Users see this module as `quorate::crdt::keyspace`, where `quorate-tag-store` adds the index and the overview.

mod apply;
mod encoding;
mod error;
mod kind;
pub(crate) mod layout;
pub(crate) mod objects;
mod operation;
pub(crate) mod paths;
pub(crate) mod place;
mod query;
mod read;
mod registry;
pub(crate) mod scan;
pub(crate) mod tags;
mod value;

pub use apply::apply;
pub use error::KeyspaceError;
pub use kind::KeyKind;
pub use layout::{clock_of, observe};
pub use operation::{Operation, OperationName};
pub use paths::value_path;
pub use query::{Query, ValueRange};
pub use read::Keyspace;
pub use registry::{Registry, RegistryError};
pub use tags::{
    Fact, MergeMode, Number, NumberError, Scalar, Schema, Tag, TagName, TagNameError, TagScope,
    TagValue, clear_merge_mode, set_merge_mode,
};
pub use value::Value;

pub(crate) use place::removal_path;
