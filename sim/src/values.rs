//! The keys of the simulated service's replicated data, and the mutations that change them.

use quorate_base::Random;
use quorate_crdt::{Path, PathRef};
use quorate_replica::Mutation;
use quorate_replica::keyspace::{KeyKind, Operation, Registry, value_path};

/// The key of the shopping cart, a set.
const CART: &[u8] = b"cart";
/// The key of the number of orders, a counter.
pub(crate) const ORDERS: &[u8] = b"orders";
/// The key of the note on the cart, a last-writer-wins register.
const NOTE: &[u8] = b"note";

/// Returns the registry that assigns each key its CRDT type.
pub(crate) fn registry() -> Registry {
    Registry::new()
        .key(CART, KeyKind::Set)
        .and_then(|registry| registry.key(ORDERS, KeyKind::Counter))
        .and_then(|registry| registry.key(NOTE, KeyKind::Register))
        .expect("three keys, each named once")
}

/// Returns the path under which the cart's elements are stored.
pub(crate) fn set_path() -> Path {
    value_path(CART, KeyKind::Set)
}

/// Returns the path under which the order counter is stored.
pub(crate) fn counter_path() -> Path {
    value_path(ORDERS, KeyKind::Counter)
}

/// Returns the path of one element of the cart.
pub(crate) fn element_path(element: &str) -> Path {
    set_path().child(element.as_bytes())
}

/// Returns the name of the element that is stored at `path`.
pub(crate) fn element_of(path: PathRef<'_>) -> String {
    String::from_utf8_lossy(&path.last().unwrap_or_default()).into_owned()
}

/// Returns the element with this number and a length of `bytes`, or `None` if the workload sets no length.
///
/// It looks random, as a UUID does. Elements with a common prefix would be cheaper to store and to send than real ones.
pub(crate) fn sized_element(number: u64, bytes: u32) -> Option<String> {
    let rest = bytes.checked_sub(8)?;
    // An odd factor gives each of 2^32 consecutive numbers its own first eight digits.
    let mut element = format!("{:08x}", number.wrapping_mul(0x9e37_79b9) % (1 << 32));
    let mut random = Random::new(number);
    element.extend((0..rest).map(|_| char::from(b"0123456789abcdef"[random.index(16)])));
    Some(element)
}

/// Returns the mutation that adds an element to the cart.
pub(crate) fn add(element: &str) -> Mutation {
    let element = element.into();
    apply(CART, Operation::Add { element })
}

/// Returns the mutation that removes an element from the cart.
pub(crate) fn remove(element: &str) -> Mutation {
    let element = element.into();
    apply(CART, Operation::Remove { element })
}

/// Returns the mutation that increments the order counter.
pub(crate) fn order() -> Mutation {
    apply(ORDERS, Operation::Increment { by: 1 })
}

/// Returns the mutation that overwrites the note.
pub(crate) fn write(text: &str) -> Mutation {
    let value = text.into();
    apply(NOTE, Operation::Write { value })
}

/// Returns whether `path` is the path of the note.
pub(crate) fn is_register(path: &Path) -> bool {
    *path == value_path(NOTE, KeyKind::Register)
}

fn apply(key: &[u8], operation: Operation) -> Mutation {
    let key = key.to_vec();
    Mutation::Apply { key, operation }
}

/// Names for the first elements; further ones are numbered.
const ELEMENTS: [&str; 24] = [
    "milk", "bread", "eggs", "rice", "tea", "figs", "salt", "corn", "plums", "oats", "beans",
    "honey", "leeks", "dates", "flour", "basil", "pears", "thyme", "olives", "cocoa", "limes",
    "peas", "mint", "kale",
];

/// Returns the name of the cart element with this index.
pub(crate) fn element_name(index: usize) -> String {
    ELEMENTS
        .get(index)
        .map_or_else(|| format!("item {}", index + 1), ToString::to_string)
}
