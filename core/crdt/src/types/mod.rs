//! The standalone CRDTs: a set, counters, registers, a flag and a map.
//!
//! Each type's semantics are implemented once, as functions that read and write events under a [`Path`](super::Path) in
//! a [`Store`](super::Store). A standalone value uses the root path of its own store, and a value inside a map uses a
//! nested path in the map's store. A map and all its values therefore share one merge algorithm and one version vector.
//! Separate implementations would need two correct merges, and would have to keep two version vectors consistent.
//!
//! An event is *live* until another event removes or supersedes it. A *row* is one replica's running total in a
//! counter.
//!
//! | Type | Effect of a write | Value |
//! |---|---|---|
//! | [`OrSet`] | An add supersedes the observed adds of its element | The elements that have a live add |
//! | [`GCounter`], [`PnCounter`] | Supersedes the author's row | The sum of all rows |
//! | A map's counter | Adds an amount and supersedes nothing | The sum of the live amounts |
//! | [`LwwRegister`] | Supersedes the observed writes | The live write with the latest timestamp |
//! | [`MvRegister`] | Supersedes the observed writes | All live writes |
//! | [`EwFlag`] | Supersedes the observed enable events | Whether an enable event is live |
//! | [`OrMap`] | Depends on the field's type | The keys that have a live event under them |
//!
//! [`layout`] checks that an event is valid for a type.

pub mod counter;
pub mod ew_flag;
pub(super) mod g_counter;
pub(super) mod hybrid_clock;
pub mod lww_register;
pub mod mv_register;
pub(super) mod or_map;
pub(super) mod or_set;
pub mod pn_counter;
pub(super) mod standalone;

mod baseline;
mod element;
pub(super) mod layout;
pub(crate) mod row;

pub use element::{AsElement, Element};
pub use ew_flag::EwFlag;
pub use g_counter::{CounterError, GCounter};
pub use hybrid_clock::{ClockExhausted, HybridClock, Stamp};
pub use layout::{Layout, LoadError};
pub use lww_register::{LwwRegister, Winner, WriteError, newest_stamp};
pub use mv_register::{MvRegister, Sibling};
pub use or_map::{Kind, MapMut, MapRef, OrMap};
pub use or_set::{OrSet, SetMut, SetRef};
pub use pn_counter::PnCounter;
