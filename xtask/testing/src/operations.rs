//! Checks that a random history draws every public operation.
//!
//! The operations come from the API listings in `xtask/api/`, so a new one fails the test until a history has it.

use std::any::type_name;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::{self, Debug, Write};
use std::fs;

thread_local! {
    /// Only a test of the coverage records anything.
    static DRAWN: RefCell<Option<BTreeSet<String>>> = const { RefCell::new(None) };
}

/// Calls a method, and records it as `Type::method`: `op!(doc, tick())`.
#[macro_export]
macro_rules! op {
    ($receiver:expr, $method:ident($($argument:expr),* $(,)?)) => {{
        use $crate::Receiver as _;
        $receiver.note_call(stringify!($method)).$method($($argument),*)
    }};
}

/// Lets [`op!`] find the type of its receiver.
#[doc(hidden)]
pub trait Receiver: Sized {
    fn note_call(&mut self, method: &str) -> &mut Self {
        note(|| format!("{}::{method}", last_name(type_name::<Self>())));
        self
    }
}

impl<T> Receiver for T {}

/// Records that something was drawn.
pub fn note(name: impl FnOnce() -> String) {
    DRAWN.with_borrow_mut(|drawn| drawn.as_mut().map(|drawn| drawn.insert(name())));
}

/// Records a value of an enum as `Type::Variant`.
pub fn note_variant<T: Debug>(value: &T) {
    note(|| {
        let mut variant = FirstWord(String::new());
        let _ = write!(variant, "{value:?}");
        format!("{}::{}", last_name(type_name::<T>()), variant.0)
    });
}

/// Returns the variants of public enums, and the methods that take `&mut self` of other public types.
pub fn operations_of(types: &[&str]) -> BTreeSet<String> {
    let mut operations = BTreeSet::new();
    for path in types {
        let package = path.split("::").next().unwrap_or_default();
        let file = format!("{}/../api/{package}.txt", env!("CARGO_MANIFEST_DIR"));
        let listing = fs::read_to_string(file).expect("the crate has a listing");
        let lines = listing.lines().skip_while(|line| line != path).skip(1);
        let items = lines.map_while(|line| line.strip_prefix("    "));
        let names = items.filter_map(|item| match item.split_once("fn ") {
            Some((_, function)) => function.contains("(&mut self").then_some(function),
            None => item.starts_with(char::is_uppercase).then_some(item),
        });
        let before = operations.len();
        operations.extend(names.map(|name| format!("{}::{}", last_name(path), first_word(name))));
        assert!(operations.len() > before, "{path} has no operation");
    }
    operations
}

/// Runs seeds until all `expected` names were recorded. Fails if `seeds` are not enough.
pub fn assert_all_drawn(mut expected: BTreeSet<String>, seeds: u64, mut run: impl FnMut(u64)) {
    for seed in 0..seeds {
        DRAWN.set(Some(BTreeSet::new()));
        run(seed);
        expected = &expected - &DRAWN.take().unwrap_or_default();
        if expected.is_empty() {
            return;
        }
    }
    panic!("{seeds} seeds never draw {expected:#?}");
}

fn first_word(text: &str) -> &str {
    let mut words = text.split(|it: char| !it.is_alphanumeric() && it != '_');
    words.next().unwrap_or_default()
}

fn last_name(path: &str) -> &str {
    let path = path.split('<').next().unwrap_or_default();
    path.rsplit("::").next().unwrap_or_default()
}

/// Stops the formatting after the name of a variant, whose fields can be large.
struct FirstWord(String);

impl Write for FirstWord {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0 = first_word(text).into();
        Err(fmt::Error)
    }
}

#[cfg(test)]
mod tests {
    use super::{assert_all_drawn, note_variant, operations_of};

    #[test]
    fn a_listing_gives_variants_and_mutating_methods() {
        let operations = operations_of(&["quorate_host::Change", "quorate_host::Node"]);
        assert!(operations.contains("Change::Learner") && operations.contains("Node::drain"));
        assert!(!operations.contains("Node::status"));
    }

    #[test]
    #[should_panic(expected = "never draw {\n    \"Vec::pop\",\n}")]
    fn an_operation_that_is_never_drawn_is_named() {
        let expected = ["Option::Some", "Vec::pop", "Vec::push"].map(String::from);
        assert_all_drawn(expected.into(), 3, |seed| {
            note_variant(&Some(seed));
            op!(vec![seed], push(0));
        });
    }
}
