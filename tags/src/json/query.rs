//! The conditions of a query.

use std::mem::discriminant;
use std::ops::Bound;

use quorate_replica::keyspace::{Query, TagValue};
use serde::{Deserialize, Deserializer};

use super::{Label, Name, Value};
use crate::limits::{QUERY_CONDITIONS, QUERY_DEPTH};

/// A query within the limits. The default matches every object.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Fields")]
pub(crate) struct Condition {
    pub(crate) query: Query,
    depth: usize,
    size: usize,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Fields {
    tag: Option<Name>,
    label: Option<Label>,
    all: Option<Vec<Condition>>,
    any: Option<Vec<Condition>>,
    not: Option<Condition>,
    eq: Operand,
    gt: Operand,
    gte: Operand,
    lt: Operand,
    lte: Operand,
}

/// Unlike an `Option`, it refuses `null`, which would turn a comparison into a test for existence.
#[derive(Default)]
struct Operand(Option<TagValue>);

impl Condition {
    fn combine(parts: Vec<Self>, make: impl FnOnce(Vec<Query>) -> Query) -> Self {
        Self {
            depth: 1 + parts.iter().map(|part| part.depth).max().unwrap_or(0),
            size: parts.iter().map(|part| part.size).sum::<usize>().max(1),
            query: make(parts.into_iter().map(|part| part.query).collect()),
        }
    }
}

impl Default for Condition {
    fn default() -> Self {
        Self::combine(Vec::new(), Query::All)
    }
}

impl TryFrom<Fields> for Condition {
    type Error = String;

    fn try_from(fields: Fields) -> Result<Self, String> {
        let range = (
            bound(&fields.eq, fields.gte, fields.gt)?,
            bound(&fields.eq, fields.lte, fields.lt)?,
        );
        if let (
            Bound::Included(low) | Bound::Excluded(low),
            Bound::Included(high) | Bound::Excluded(high),
        ) = &range
            && matches!((low, high), (TagValue::One(a), TagValue::One(b)) if discriminant(a) != discriminant(b))
        {
            return Err("both bounds must have the same type".into());
        }
        let compares = range != (Bound::Unbounded, Bound::Unbounded);
        let leaf = |query| Self {
            query,
            depth: 1,
            size: 1,
        };
        let condition = match (fields.tag, fields.label, fields.all, fields.any, fields.not) {
            (Some(Name(name)), None, None, None, None) if compares => {
                leaf(Query::range(name, range))
            }
            (None, ..) if compares => return Err("a comparison needs a `tag`".into()),
            (Some(Name(name)), None, None, None, None) => leaf(Query::exists(name)),
            // One value is faster to search than all values of a name.
            (None, Some(Label(name)), None, None, None) => leaf(Query::equals(name, true)),
            (None, None, Some(parts), None, None) => Self::combine(parts, Query::All),
            (None, None, None, Some(parts), None) => Self::combine(parts, Query::Any),
            (None, None, None, None, Some(part)) => {
                Self::combine(vec![part], |mut parts| !parts.remove(0))
            }
            _ => {
                return Err(
                    "a condition needs exactly one of `tag`, `label`, `all`, `any` and `not`"
                        .into(),
                );
            }
        };
        if condition.depth > QUERY_DEPTH || condition.size > QUERY_CONDITIONS {
            return Err(format!(
                "a query may have {QUERY_CONDITIONS} conditions, nested {QUERY_DEPTH} deep"
            ));
        }
        Ok(condition)
    }
}

fn bound(
    equal: &Operand,
    included: Operand,
    excluded: Operand,
) -> Result<Bound<TagValue>, &'static str> {
    match (equal.0.clone(), included.0, excluded.0) {
        (None, None, None) => Ok(Bound::Unbounded),
        (Some(value), None, None) | (None, Some(value @ TagValue::One(_)), None) => {
            Ok(Bound::Included(value))
        }
        (None, None, Some(value @ TagValue::One(_))) => Ok(Bound::Excluded(value)),
        _ => Err("use `eq` alone, or one lower and one upper bound that are not lists"),
    }
}

impl<'de> Deserialize<'de> for Operand {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Value::deserialize(deserializer).map(|value| Self(Some(value.0)))
    }
}
