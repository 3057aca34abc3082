//! Records which operations of a node the simulation draws. Outside this crate's unit tests, it records nothing.

#[cfg(test)]
pub(super) use quorate_testing::{note, note_variant, op};

#[cfg(not(test))]
macro_rules! op {
    ($node:expr, $method:ident($($argument:expr),*)) => {
        $node.$method($($argument),*)
    };
}

#[cfg(not(test))]
pub(super) use op;

#[cfg(not(test))]
pub(super) fn note(_name: impl FnOnce() -> String) {}

#[cfg(not(test))]
pub(super) fn note_variant<T>(_value: &T) {}

#[cfg(test)]
mod tests {
    use quorate_testing::{assert_all_drawn, operations_of};

    use crate::{Setup, simulate};

    #[test]
    fn every_public_operation_is_drawn_and_every_long_action_is_interrupted() {
        let mut expected = operations_of(&[
            "quorate_host::Change",
            "quorate_host::Input",
            "quorate_host::Node",
            "quorate_host::Request",
        ]);
        let actions = [
            "Change",
            "Checkpoint",
            "Drain",
            "Lower",
            "Restore",
            "Snapshot",
            "Transfer",
        ];
        expected.extend(actions.map(|action| format!("Action::{action}")));
        expected.insert("a rollback after a lowering".into());
        assert_all_drawn(expected, 300, |seed| {
            drop(simulate(Setup::new(3), seed).unwrap());
        });
    }
}
