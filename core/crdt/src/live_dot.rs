//! A live dot as a store shows it, without a copy of what is in it.

use super::{Dot, PathRef};
use crate::Micros;

/// A live dot, where it belongs, and what it carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Live<'a> {
    /// The event that made it.
    pub dot: Dot,
    /// When that was, at its replica.
    pub at: Micros,
    /// Where it belongs.
    pub path: PathRef<'a>,
    /// What it carries.
    pub payload: &'a [u8],
}
