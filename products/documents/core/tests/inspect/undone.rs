//! A container whose creation was undone shows again with another user's edit.

use quorate::Micros;
use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, Held, Key, Shape};
use quorate::crdt::inspect::{ConflictRule, Inspection, compare};

use crate::{ALL, copy, id, place};

#[test]
fn an_undone_container_is_inspected_as_it_shows() {
    for (shape, path) in [(Shape::Map, "/top/c"), (Shape::List, "/top/0")] {
        let (mut creator, top) = (Doc::new(id(1)), place("top", shape));
        let map = Held::Container(Shape::Map);
        let item;
        let key = if shape == Shape::Map {
            creator.watch(true);
            creator.put(Micros(2), &top, Key::Name("c"), map).unwrap();
            Key::Name("c")
        } else {
            creator.insert(Micros(1), &top, 0, Held::Json("0")).unwrap();
            creator.watch(true);
            item = creator.insert(Micros(2), &top, 0, map).unwrap();
            Key::Item(&item)
        };
        let (inner, undo) = (top.within(key, Shape::Map).unwrap(), creator.undone());
        let mut editor = copy(&creator, 2);
        editor
            .put(Micros(3), &inner, Key::Name("t"), Held::Json("1"))
            .unwrap();
        creator.undo(Micros(4), &undo).unwrap();

        let conflicts = compare(&creator, &editor, id(3), ALL).unwrap().conflicts;
        let rules: Vec<_> = conflicts.items.iter().map(|it| it.rule).collect();
        assert_eq!(rules, [ConflictRule::ContainerReturns]);

        creator.merge(&editor).unwrap();
        let inspection = Inspection::new(creator.clone(), None);
        assert!(inspection.hidden("", ALL).items.is_empty());
        assert_eq!(inspection.node(&format!("{path}/t")).unwrap().preview, "1");

        // The container stays when its user empties it. Only its markers are left then.
        creator.remove(Micros(5), &inner, Key::Name("t")).unwrap();
        assert!(creator.exists(&inner));
        assert_eq!(
            Inspection::new(creator, None).node(path).unwrap().children,
            0
        );
    }
}
