//! Shows the commands of a Raft log entry as JSON, without knowing their types.

use std::fmt::{self, Write};

use quorate_host::Framing;
use quorate_host::machine::decode;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

/// `RaftNode` writes a JSON array. `quorate-node` writes CBOR, or in version 0.2.0 bytes that only their type explains.
pub(super) fn to_json(list: &[u8]) -> Vec<Value> {
    serde_json::from_slice(list).unwrap_or_else(|_| {
        let commands = Framing::split_binary(list).unwrap_or_else(|_| vec![list]);
        commands
            .into_iter()
            .map(|bytes| decode(bytes).map_or_else(|_| hex(bytes), |Any(value)| value))
            .collect()
    })
}

fn hex(bytes: &[u8]) -> Value {
    let mut text = String::from("0x");
    for byte in bytes {
        // Writing to a string cannot fail.
        let _ = write!(text, "{byte:02x}");
    }
    text.into()
}

/// Unlike [`Value`], this accepts bytes, 128-bit integers and keys of any type.
struct Any(Value);

impl<'de> Deserialize<'de> for Any {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        input.deserialize_any(AnyVisitor).map(Self)
    }
}

struct AnyVisitor;

macro_rules! scalars {
    ($($method:ident($type:ty) => $convert:expr;)*) => {$(
        fn $method<E>(self, value: $type) -> Result<Value, E> {
            Ok($convert(value))
        }
    )*};
}

impl<'de> Visitor<'de> for AnyVisitor {
    type Value = Value;

    scalars! {
        visit_bool(bool) => Value::from;
        visit_i64(i64) => Value::from;
        visit_u64(u64) => Value::from;
        visit_f64(f64) => Value::from;
        visit_str(&str) => Value::from;
        visit_bytes(&[u8]) => hex;
        visit_i128(i128) => |it| format!("{it}").into();
        visit_u128(u128) => |it| format!("{it}").into();
    }

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, input: D) -> Result<Value, D::Error> {
        Ok(match input.deserialize_any(self)? {
            Value::Null => serde_json::json!({ "Some": null }),
            value => value,
        })
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut values = Vec::new();
        while let Some(Any(value)) = items.next_element()? {
            values.push(value);
        }
        Ok(values.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut object = Map::new();
        while let Some((Any(key), Any(value))) = entries.next_entry()? {
            object.insert(
                key.as_str().map_or_else(|| key.to_string(), Into::into),
                value,
            );
        }
        Ok(object.into())
    }
}
