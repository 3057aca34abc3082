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

fn replace_last(todos: &mut Todos) {
    todos.all.pop();
    todos.all.push(todo("eggs"));
}

#[test]
fn a_new_item_in_the_place_of_a_removed_one_survives_its_concurrent_removal() {
    let changes = [replace_last, |it: &mut Todos| _ = it.all.pop()];
    assert_merges(&todos(&["milk", "tea"]), changes, &todos(&["milk", "eggs"]));
    // No other item has `done: false` here.
    assert_merges(&todos(&["tea"]), changes, &todos(&["eggs"]));
}

#[test]
fn the_next_occurrence_of_a_ticked_item_is_a_new_item() {
    fn repeat_first(todos: &mut Todos) {
        todos.all[0].done = true;
        todos.all.push(todo("milk"));
    }
    let start = todos(&["milk", "tea", "rice"]);
    let expected = todos(&["tea", "rice", "milk"]);
    assert_merges(&start, [repeat_first, |it| _ = it.all.remove(0)], &expected);
}

#[test]
fn items_that_differ_only_in_a_tick_can_change_places() {
    let start = todos(&["milk", "tea", "rice", "milk!"]);
    assert_merges(
        &start,
        [|it| it.all.swap(0, 3), |it| _ = it.all.remove(0)],
        &todos(&["milk!", "tea", "rice"]),
    );
}

#[test]
fn a_tick_loses_to_a_removal() {
    assert_merges(
        &todos(&["milk", "tea"]),
        [|it| it.all[1].done = true, |it| _ = it.all.pop()],
        &todos(&["milk"]),
    );
}

#[test]
fn a_rename_and_a_tick_give_one_item() {
    assert_merges(
        &todos(&["milk", "tea"]),
        [
            |it| it.all[1].done = true,
            |it| it.all[1].title = "green tea".into(),
        ],
        &todos(&["milk", "green tea"]),
    );
}

/// Stores items, and checks the merge of two changes of them.
fn assert_items(start: Value, changes: [fn(&mut Items); 2], expected: Value) {
    let [start, expected] = [start, expected].map(|all| Items {
        all: serde_json::from_value(all).unwrap(),
    });
    assert_merges(&start, changes, &expected);
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Items {
    all: Vec<Value>,
}

#[test]
fn empty_values_and_those_of_other_items_identify_no_item() {
    fn item(title: &str) -> Value {
        json!({"title": title, "owner": "ada", "note": "", "count": 0, "tags": [], "flags": {"red": title != "milk"}})
    }
    assert_items(
        json!([item("milk"), item("tea")]),
        [|it| it.all[1] = item("eggs"), |it| _ = it.all.pop()],
        json!([item("milk"), item("eggs")]),
    );
    // No other item has the empty values here.
    assert_items(
        json!([{"title": "tea", "note": "", "tags": [], "extra": {}}]),
        [
            |it| it.all[0] = json!({"title": "eggs", "note": "", "tags": [], "extra": {}}),
            |it| _ = it.all.pop(),
        ],
        json!([{"title": "eggs", "note": "", "tags": [], "extra": {}}]),
    );
}

#[test]
fn a_new_item_with_one_field_survives_too() {
    assert_items(
        json!([{"title": "tea"}]),
        [
            |it| it.all[0] = json!({"title": "eggs"}),
            |it| _ = it.all.pop(),
        ],
        json!([{"title": "eggs"}]),
    );
}

#[test]
fn edits_of_different_fields_give_one_item_with_both() {
    let changes: [fn(&mut Items); 2] = [
        |it| it.all[0]["item"]["title"] = "green tea".into(),
        |it| it.all[0]["item"]["shop"] = "market".into(),
    ];
    assert_items(
        json!([{"item": {"title": "tea", "shop": "kiosk"}}]),
        changes,
        json!([{"item": {"title": "green tea", "shop": "market"}}]),
    );
}

#[test]
fn a_new_item_does_not_take_the_place_of_its_edited_neighbour() {
    assert_items(
        json!([{"title": "milk", "done": false, "note": ""}]),
        [
            |it| {
                it.all[0]["done"] = true.into();
                it.all
                    .insert(0, json!({"title": "eggs", "done": false, "note": ""}));
            },
            |it| it.all[0]["note"] = "oat".into(),
        ],
        json!([{"title": "eggs", "done": false, "note": ""}, {"title": "milk", "done": true, "note": "oat"}]),
    );
}

#[test]
fn an_item_that_is_edited_and_moved_keeps_concurrent_edits() {
    assert_items(
        json!([{"title": "milk", "done": false}, {"title": "tea"}, {"title": "rice"}]),
        [
            |it| {
                it.all[0]["done"] = true.into();
                it.all.rotate_left(1);
            },
            |it| it.all[0]["note"] = "oat".into(),
        ],
        json!([{"title": "tea"}, {"title": "rice"}, {"title": "milk", "done": true, "note": "oat"}]),
    );
}

#[test]
fn a_renamed_item_with_an_id_keeps_a_concurrent_tick() {
    assert_items(
        json!([{"id": 0, "title": "tea", "done": false}]),
        [
            |it| it.all[0]["title"] = "green tea".into(),
            |it| it.all[0]["done"] = true.into(),
        ],
        json!([{"id": 0, "title": "green tea", "done": true}]),
    );
}

#[test]
fn an_item_is_recognized_by_a_text_that_it_mostly_keeps() {
    for (title, expected) in [("green tea, loose", "green tea, loose!"), ("eggs", "eggs")] {
        let [mut one, mut other] = [1, 2].map(doc);
        one.edit(Micros(1))
            .map("board")
            .store(&todos(&[""]))
            .unwrap();
        let list = within(&place("board", Shape::Map), "all", Shape::List);
        let item = list
            .within(Key::Item(one.item(&list, 0).unwrap()), Shape::Map)
            .unwrap();
        one.put(
            Micros(1),
            &item,
            Key::Name("title"),
            Held::Container(Shape::Text),
        )
        .unwrap();
        one.insert_text_utf16(
            Micros(1),
            &within(&item, "title", Shape::Text),
            0,
            "green tea",
        )
        .unwrap();
        exchange(&mut one, &mut other);
        let [mut typed, mut ticked] = [&one, &other].map(draft::<Todos>);
        typed.all[0].title = title.into();
        ticked.all[0].done = true;
        one.edit(Micros(2)).update(typed).unwrap();
        other.edit(Micros(2)).update(ticked).unwrap();
        exchange(&mut one, &mut other);
        assert_eq!(*draft::<Todos>(&one), todos(&[expected]));
    }
}
