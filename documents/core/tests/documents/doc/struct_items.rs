//! Which stored item a changed item continues, if the items have no ID.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::struct_merges::{assert_merges, draft};
use super::{test, *};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Todo {
    title: String,
    done: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Todos {
    all: Vec<Todo>,
}

/// A title that ends with `!` is done.
fn todo(title: &str) -> Todo {
    Todo {
        title: title.trim_end_matches('!').into(),
        done: title.ends_with('!'),
    }
}

fn todos(titles: &[&str]) -> Todos {
    Todos {
        all: titles.iter().copied().map(todo).collect(),
    }
}

fn replace_first(todos: &mut Todos) {
    todos.all.remove(0);
    todos.all.push(todo("eggs"));
}

#[test]
fn a_new_item_gets_neither_the_edits_nor_the_removal_of_a_removed_one() {
    let (start, expected) = (todos(&["milk", "tea!"]), todos(&["tea!", "eggs"]));
    assert_merges(
        &start,
        [replace_first, |it| _ = it.all.remove(0)],
        &expected,
    );
    assert_merges(
        &start,
        [replace_first, |it| it.all[0].done = true],
        &expected,
    );
}

#[test]
fn a_new_item_of_a_plain_array_does_not_get_the_unknown_keys_of_a_removed_one() {
    let mut doc = doc(1);
    let [milk, tea, eggs] = [
        json!({"title": "milk", "done": false, "owner": "ada"}),
        json!({"title": "tea", "done": false, "owner": "bob"}),
        json!({"title": "eggs", "done": false}),
    ];
    doc.edit(Micros(1))
        .map("board")
        .set("all", &json!([milk, tea]))
        .unwrap();
    let mut changed = draft::<Todos>(&doc);
    replace_first(&mut changed);
    doc.edit(Micros(2)).update(changed).unwrap();
    assert_eq!(json(&doc)["board"]["all"], json!([tea, eggs]));
}

#[test]
fn a_new_item_does_not_take_the_place_of_its_edited_neighbour() {
    assert_merges(
        &todos(&["milk"]),
        [
            |it| *it = todos(&["eggs", "milk!"]),
            |it| it.all[0].title = "oat milk".into(),
        ],
        &todos(&["eggs", "oat milk!"]),
    );
}

#[test]
fn an_item_that_is_edited_and_moved_keeps_concurrent_edits() {
    assert_merges(
        &todos(&["milk", "tea", "rice"]),
        [
            |it| *it = todos(&["tea", "rice", "milk!"]),
            |it| it.all[0].title = "oat milk".into(),
        ],
        &todos(&["tea", "rice", "oat milk!"]),
    );
}

#[test]
fn equal_items_that_are_edited_in_place_stay_in_place() {
    assert_merges(
        &todos(&["", "", ""]),
        [
            |it| *it = todos(&["milk", "", "rice"]),
            |it| it.all[1].title = "tea".into(),
        ],
        &todos(&["milk", "tea", "rice"]),
    );
}
