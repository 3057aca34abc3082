//! The private items that `quorate-tag-store` uses. Any release may change them.
//!
//! It also uses the methods that are marked `#[doc(hidden)]`. Most of those are in `replica/hosting.rs`.

pub mod change_log {
    pub use crate::replica::change_log::{
        checksum, damaged_record, ends_with_record, put_change, read_change, read_record,
        read_records, record,
    };
}

pub mod keyspace {
    pub use crate::keyspace::layout::is_stamped;
    pub use crate::keyspace::objects::tag_of;
    pub use crate::keyspace::paths::{after_key, is_reserved, mode_path, tag_path};
    pub use crate::keyspace::place::{name_at, object_at, removal_path, tag_at};
    pub use crate::keyspace::scan::matches;
    pub use crate::keyspace::tags::{LIST, put_integer, split_integer, version_and_value};
}

pub mod replica {
    pub use crate::replica::budget::makes_room;
    pub use crate::replica::hosting::Outcome;
    pub use crate::replica::monitor::{Measurements, Monitor};
    pub use crate::replica::pending::Pending;
    pub use crate::replica::sync::check_maker;
}
