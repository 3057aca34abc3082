//! The commands of a node. Each is one line, and so is its reply.

use quorate::Micros;
use quorate::crdt::keyspace::{Number, Operation, Query, Scalar, TagValue};
use quorate::crdt::{Mutation, TagStore};

use crate::Result;

pub(crate) const HELP: &str = "tag KEY NAME VALUE... | untag KEY NAME | show KEY | \
    query [!]NAME[=VALUE]... | count [!]NAME[=VALUE]... | \
    values NAME | erase | status | tombstones | version | sent";

pub(crate) enum Reply {
    /// It holds only if the next commit succeeds.
    Write(String),
    Read(String),
}

pub(crate) fn run(
    store: &mut TagStore,
    now: Micros,
    bytes_sent: usize,
    line: &str,
) -> Result<Reply> {
    let words: Vec<_> = line.split_whitespace().collect();
    let (key, operation) = match words[..] {
        ["tag", key, name, ref values @ ..] if !values.is_empty() => {
            let value = match values {
                [one] => scalar(one).into(),
                _ => TagValue::list(values.iter().map(|item| scalar(item))),
            };
            (
                key,
                Operation::Tag {
                    name: name.parse()?,
                    value,
                    source: "console".into(),
                },
            )
        }
        ["untag", key, name] => (
            key,
            Operation::Untag {
                name: name.parse()?,
            },
        ),
        ["erase"] => {
            store.erase();
            return Ok(Reply::Read(
                "started; `status` shows when it is done".into(),
            ));
        }
        _ => return read(store, bytes_sent, &words).map(Reply::Read),
    };
    let receipt = store.apply(
        now,
        &[Mutation::Apply {
            key: key.into(),
            operation,
        }],
    )?;
    let has_missed = words[0] == "untag" && receipt.changed == 0;
    Ok(Reply::Write(
        if has_missed {
            "ok, but this node had no such tag"
        } else {
            "ok"
        }
        .into(),
    ))
}

fn read(store: &TagStore, bytes_sent: usize, words: &[&str]) -> Result<String> {
    let all = |words: &[&str]| {
        words
            .iter()
            .map(|word| condition(word))
            .collect::<Result<_>>()
            .map(Query::All)
    };
    match *words {
        ["show", key] => {
            let tags = store.keyspace().tags(key);
            Ok(list(tags.map(|(name, tag)| {
                format!("{name}={} (version {})", tag.values[0], tag.version)
            })))
        }
        ["query", ref words @ ..] => {
            let keys = store.find(&all(words)?);
            Ok(list(
                keys.iter().map(|key| String::from_utf8_lossy(key).into()),
            ))
        }
        ["count", ref words @ ..] => Ok(format!("{} found", store.count(&all(words)?))),
        ["values", name] => {
            let values = store.values(&name.parse()?, &all(&[])?, None, usize::MAX);
            Ok(list(
                values
                    .iter()
                    .map(|(value, count)| format!("{value} ({count})")),
            ))
        }
        ["status"] => Ok(format!("{:?}", store.status())),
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
