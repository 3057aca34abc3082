//! `check_upgrade` finds the changes of a type that would stop a node of the earlier version.

use std::collections::BTreeSet;
use std::ffi::CString;
use std::time::Duration;

use quorate_simtest::{Group, StateMachine};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

/// Defines a machine that stores its last command, which has the given fields.
macro_rules! release {
    ($(#[$attribute:meta])? { $($fields:tt)* }) => {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        $(#[$attribute])?
        enum Command { Set { $($fields)* } }

        #[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
        struct Last(Option<Command>);

        impl StateMachine for Last {
            type Command = Command;
            type Reply = ();

            fn apply(&mut self, command: Command) {
                self.0 = Some(command);
            }
        }
    };
}

/// Records a value of the field `a`, and expects a text in the result for each later release.
macro_rules! upgrades {
    (
        $(#[$old:meta])? { $($field:tt)* } = $value:expr;
        $($(#[$new:meta])? { $($fields:tt)* } => $expected:literal,)*
    ) => {{
        release!($(#[$old])? { $($field)* });
        let recorded = Group::<Last>::new(3, |_| Command::Set { a: $value }).record().unwrap();
        $({
            release!($(#[$new])? { $($fields)* });
            let result = Group::<Last>::new(3, |_| unreachable!()).check_upgrade(&recorded);
            let text = result.map_or_else(|failure| failure.to_string(), |()| "allowed".into());
            assert!(text.contains($expected), "{}: {text}", $expected);
        })*
    }};
}

#[test]
fn changed_types() {
    upgrades! { { a: u32 } = 7;
        { a: i64 } => "allowed",
        { a: f64 } => "at command/Set/a: 7 is now written as 7.0",
        { a: Option<u32> } => "0 is now written as Some(0)",
    }
    upgrades! { { a: f32 } = 0.5;
        { a: f32 } => "allowed",
        { a: f64 } => "more precision",
    }
    upgrades! { { a: Vec<u8> } = vec![1, 1];
        { a: CString } => "as 2 bytes",
        { a: BTreeSet<u8> } => "as a list of 1",
    }
}

#[test]
fn added_and_removed_fields() {
    upgrades! { { a: u32 } = 7;
        { b: Option<u8>, a: u32 } => "allowed",
        { a: u32, #[serde(default)] b: Duration } => "the added field \"b\"",
        { #[serde(alias = "a")] b: u32 } => "no longer written",
        { #[serde(default, skip_serializing)] a: IgnoredAny } => "no longer written",
    }
    upgrades! { { #[serde(default)] a: u32 } = 7;
        { #[serde(default, skip_serializing)] a: IgnoredAny } => "allowed",
    }
    upgrades! { #[serde(tag = "kind", deny_unknown_fields)] { a: u32 } = 7;
        #[serde(tag = "kind")] { a: u32, b: Option<u8> } => "written as None",
    }
}
