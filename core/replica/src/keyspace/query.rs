//! Query expressions over tags.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::{Bound, Not, RangeBounds};

use quorate_base::codec::{put_bytes, put_varint};

use super::tags::{TagName, TagValue};

/// A search condition that selects keys of a replicated key-value store by their tags, the named metadata values
/// attached to them.
///
/// A tag matches if its value matches or, for a list, if any item does. A tag with several concurrent values matches if
/// any of them does.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub mod crdt { pub use {quorate_crdt::*, quorate_replica::*}; } }
/// use quorate::crdt::keyspace::{Query, TagName, TagValue};
///
/// let name = |name| TagName::new(name);
/// let cheap = Query::range(name("shop:price")?, ..TagValue::from(10));
/// let red = Query::equals(name("shop:colour")?, "red");
/// let sold = Query::exists(name("shop:sold")?);
/// let query = cheap.and(red).and(!sold);
/// assert!(matches!(query, Query::All(parts) if parts.len() == 3));
/// # Ok::<(), quorate::crdt::keyspace::TagNameError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Query {
    /// Matches objects that have a tag of this name, with any value.
    Exists(TagName),
    /// Matches objects whose tag has a value or list item in the range.
    Within(TagName, ValueRange),
    /// Matches objects that satisfy all of the queries. An empty list matches every object.
    All(Vec<Query>),
    /// Matches objects that satisfy at least one of the queries. An empty list matches no object.
    Any(Vec<Query>),
    /// Matches objects that do not satisfy the query, including objects without tags.
    Not(Box<Query>),
}

/// A range of tag values, which contains only values of the same type as its bounds.
///
/// A query for prices above ten therefore matches no text. The range is empty if its bounds are reversed or have
/// different types. An unbounded range contains every value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueRange {
    low: Bound<TagValue>,
    high: Bound<TagValue>,
}

impl Query {
    /// Creates a query that selects the keys that have a metadata tag of this name.
    pub fn exists(name: TagName) -> Self {
        Self::Exists(name)
    }

    /// Creates a query that selects the keys whose metadata tag `name` equals `value`, or is a list that contains it.
    pub fn equals(name: TagName, value: impl Into<TagValue>) -> Self {
        let value = value.into();
        Self::range(name, value.clone()..=value)
    }

    /// Creates a query that selects the keys whose metadata tag `name` has a value or list item in `range`.
    pub fn range(name: TagName, range: impl RangeBounds<TagValue>) -> Self {
        Self::Within(name, ValueRange::new(range))
    }

    /// Matches objects that satisfy both queries.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        match self {
            Self::All(mut queries) => {
                queries.push(other);
                Self::All(queries)
            }
            _ => Self::All(vec![self, other]),
        }
    }

    /// Matches objects that satisfy at least one of the two queries.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        match self {
            Self::Any(mut queries) => {
                queries.push(other);
                Self::Any(queries)
            }
            _ => Self::Any(vec![self, other]),
        }
    }

    /// Returns the most tags that testing one object can look up.
    #[doc(hidden)]
    pub fn lookups(&self) -> usize {
        match self {
            Self::Exists(_) | Self::Within(..) => 1,
            Self::All(parts) | Self::Any(parts) => parts.iter().map(Self::lookups).sum(),
            Self::Not(part) => part.lookups(),
        }
    }

    /// Appends bytes that differ for any two different queries. Nothing decodes them.
    #[doc(hidden)]
    pub fn put(&self, out: &mut Vec<u8>) {
        match self {
            Self::Exists(name) => {
                out.push(0);
                put_bytes(out, name.as_str().as_bytes());
            }
            Self::Within(name, range) => {
                out.push(1);
                put_bytes(out, name.as_str().as_bytes());
                put_bound(out, &range.low);
                put_bound(out, &range.high);
            }
            Self::All(parts) | Self::Any(parts) => {
                out.push(if matches!(self, Self::All(_)) { 2 } else { 3 });
                put_varint(out, parts.len() as u64);
                for part in parts {
                    part.put(out);
                }
            }
            Self::Not(part) => {
                out.push(4);
                part.put(out);
            }
        }
    }
}

fn put_bound(out: &mut Vec<u8>, bound: &Bound<TagValue>) {
    let (kind, value) = match bound {
        Bound::Unbounded => (0, Vec::new()),
        Bound::Included(value) => (1, value.to_bytes()),
        Bound::Excluded(value) => (2, value.to_bytes()),
    };
    out.push(kind);
    put_bytes(out, &value);
}

impl Not for Query {
    type Output = Self;

    fn not(self) -> Self {
        Self::Not(Box::new(self))
    }
}

impl ValueRange {
    /// Creates a range of tag values from the given bounds.
    pub fn new(range: impl RangeBounds<TagValue>) -> Self {
        Self {
            low: range.start_bound().cloned(),
            high: range.end_bound().cloned(),
        }
    }

    /// Returns whether `value` is within the bounds and has the same type as they do.
    pub fn contains(&self, value: &TagValue) -> bool {
        self.is_of_its_type(value) && (self.low.as_ref(), self.high.as_ref()).contains(value)
    }

    /// Whether the value is of the type of the bounds there are.
    #[doc(hidden)]
    pub fn is_of_its_type(&self, value: &TagValue) -> bool {
        let fits = |bound: &Bound<TagValue>| match bound {
            Bound::Included(bound) | Bound::Excluded(bound) => bound.rank() == value.rank(),
            Bound::Unbounded => true,
        };
        fits(&self.low) && fits(&self.high)
    }

    /// The bounds in a form that a sorted map can be asked with; `None` if nothing lies between them.
    #[doc(hidden)]
    pub fn bounds(&self) -> Option<(Bound<&TagValue>, Bound<&TagValue>)> {
        let crossed = match (&self.low, &self.high) {
            (Bound::Unbounded, _) | (_, Bound::Unbounded) => false,
            (Bound::Included(low), Bound::Included(high)) => low > high,
            (
                Bound::Included(low) | Bound::Excluded(low),
                Bound::Included(high) | Bound::Excluded(high),
            ) => low >= high,
        };
        (!crossed).then_some((self.low.as_ref(), self.high.as_ref()))
    }
}
