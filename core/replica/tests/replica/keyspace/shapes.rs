//! Every small query and path: what each means, and that no two are taken for each other.

use std::collections::BTreeSet;

use quorate_crdt::{Kind, Layout, Path};
use quorate_replica::internal::keyspace::{name_at, object_at};
use quorate_replica::keyspace::{Keyspace, Query, TagValue};

use super::replica::name;

fn small_queries() -> Vec<Query> {
    let one = || TagValue::from(1);
    let leaves = [
        Query::exists(name("a:b")),
        Query::exists(name("a:c")),
        Query::equals(name("a:b"), 1),
        Query::equals(name("a:b"), 2),
        Query::equals(name("a:c"), 1),
        Query::range(name("a:b"), one()..),
        Query::range(name("a:b"), ..one()),
        Query::range(name("a:b"), ..=one()),
    ];
    let mut queries = vec![Query::All(Vec::new()), Query::Any(Vec::new())];
    for leaf in leaves {
        let parts = vec![leaf.clone()];
        queries.extend([
            !leaf.clone(),
            leaf,
            Query::All(parts.clone()),
            Query::Any(parts),
        ]);
    }
    queries
}

/// A feed tells its cursors from those of another filter by these bytes.
#[test]
fn different_queries_have_different_bytes() {
    let queries = small_queries();
    let bytes = queries.iter().map(|query| {
        let mut bytes = Vec::new();
        query.put(&mut bytes);
        bytes
    });
    assert_eq!(bytes.collect::<BTreeSet<_>>().len(), queries.len());
}

#[test]
fn combining_three_queries_keeps_all_of_them() {
    let [a, b, c] = ["a:a", "a:b", "a:c"].map(|it| Query::exists(name(it)));
    let parts = vec![a.clone(), b.clone(), c.clone()];
    let all = a.clone().and(b.clone()).and(c.clone());
    assert_eq!((!all.clone()).lookups(), 3);
    assert_eq!(
        [all, a.or(b).or(c)],
        [Query::All(parts.clone()), Query::Any(parts)]
    );
}

#[test]
fn only_the_path_of_a_tag_has_a_name() {
    for key in ["object", "\0reserved"] {
        for kind in ["T", "S", "TT"] {
            for rest in [&[][..], &["a:b"], &["plain"], &["a:b", "a:b"]] {
                let path = Path::of([key, kind].iter().chain(rest));
                let is_tag = (key, kind, rest) == ("object", "T", &["a:b"]);
                assert_eq!(name_at(path.as_ref()), is_tag.then(|| name("a:b")));
                assert_eq!(object_at(path.as_ref()).is_some(), key == "object");
            }
        }
    }
}

#[test]
fn a_peer_may_write_and_remove_down_to_the_depth_limit() {
    let mut map = Path::root();
    for depth in 1..=33 {
        let flag = Kind::Flag.field::<String>(&map, "key");
        assert_eq!(Keyspace::fits(flag.as_ref(), &[]), depth <= 32);
        assert_eq!(Keyspace::may_remove(flag.as_ref()), depth <= 32);
        map = Kind::Map.field::<String>(&map, "key");
    }
}
