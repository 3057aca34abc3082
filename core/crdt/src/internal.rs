//! The private items that `quorate-replica` and `quorate-doc` use. Any release may change them.
//!
//! They also use `collections`, `text`, and the methods and fields that are marked `#[doc(hidden)]`.

pub mod encoding {
    pub use crate::encoding::{
        count_named_replicas, decode_state, put_replica, put_vector, read_hash, read_replica,
        read_vector,
    };
}

pub mod event {
    pub use crate::event::live_list::{BufferedEvent, LiveBuffer, LiveList};
}

pub mod path {
    pub use crate::path::map::ByPath;
    pub use crate::path::order::{common_prefix, compare, order_of};
    pub use crate::path::{END, check_segments, push_segment};
}

pub mod store {
    pub use crate::store::{CounterRules, Cutter, Merger, Piece, Repacker};
}

pub mod torn {
    pub use crate::encoding::torn::{SECTOR, Unreadable};
}

pub mod types {
    pub use crate::types::layout::{OWN_EVENT, load};
    pub use crate::types::row::row_path;
    pub use crate::types::{counter, ew_flag, lww_register, mv_register, pn_counter};
}

pub mod version_vector {
    pub use crate::version_vector::position;
}
