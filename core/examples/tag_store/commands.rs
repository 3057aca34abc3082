//! The commands of a node. Each is one line, and so is its reply.

use quorate::Micros;
use quorate::crdt::keyspace::{Number, Operation, Query, Scalar, TagValue};
use quorate::crdt::{Mutation, TagStore};

use crate::Result;

pub(crate) const HELP: &str = "tag KEY NAME VALUE... | untag KEY NAME | show KEY | query [!]NAME[=VALUE]... | tombstones | version | sent";

pub(crate) fn run(
    store: &mut TagStore,
    now: Micros,
    bytes_sent: usize,
    line: &str,
) -> Result<String> {
    let mut write = |key: &str, operation| {
        store.write(
            now,
            Mutation::Apply {
                key: key.into(),
                operation,
            },
        )?;
        Ok("ok".into())
    };
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["tag", key, name, ref values @ ..] if !values.is_empty() => {
            let value = match values {
                [one] => scalar(one).into(),
                _ => TagValue::list(values.iter().map(|item| scalar(item))),
            };
            write(
                key,
                Operation::Tag {
                    name: name.parse()?,
                    value,
                    source: "console".into(),
                },
            )
        }
        ["untag", key, name] => write(
            key,
            Operation::Untag {
                name: name.parse()?,
            },
        ),
        ["show", key] => {
            let tags = store.keyspace().tags(key);
            Ok(list(tags.map(|(name, tag)| {
                format!("{name}={} (version {})", tag.values[0], tag.version)
            })))
        }
        ["query", ref words @ ..] => {
            let conditions = words.iter().map(|word| condition(word));
            let keys = store.find(&Query::All(conditions.collect::<Result<_>>()?));
            Ok(list(
                keys.iter().map(|key| String::from_utf8_lossy(key).into()),
            ))
        }
        ["tombstones"] => Ok(list(
            store
                .replica()
                .store()
                .journal()
                .map(|it| it.path.to_string()),
        )),
        ["version"] => Ok(store.replica().store().context().to_string()),
        ["sent"] => Ok(format!("{bytes_sent} bytes")),
        _ => Err(format!("expected {HELP}").into()),
    }
}

fn condition(word: &str) -> Result<Query> {
    let positive = word.strip_prefix('!').unwrap_or(word);
    let query = match positive.split_once('=') {
        Some((name, value)) => Query::equals(name.parse()?, scalar(value)),
        None => Query::exists(positive.parse()?),
    };
    Ok(if positive == word { query } else { !query })
}

/// A number, unless that would change its spelling: the version `1.10` is not `1.1`.
fn scalar(word: &str) -> Scalar {
    let number = word
        .parse::<Number>()
        .ok()
        .filter(|number| number.to_string() == word);
    number.map_or_else(|| word.into(), Scalar::from)
}

fn list(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.collect();
    match items.len() {
        0 => "0 found".into(),
        count => format!("{count} found: {}", items.join(", ")),
    }
}
