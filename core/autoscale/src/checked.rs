//! The way into a type that is made of plain data after a check, and the way back.
//!
//! Settings are numbers as a file has them; a strategy or a guard is made of them by its `new`, which
//! refuses what makes no sense. Serde asks for both ways as `TryFrom` and `From`.

/// `checked!(KpaSettings => Kpa, KpaError)` for a type with the field `settings`, which gets a function of that name;
/// `checked!(String => MetricName.0, MetricNameError)` for one that keeps its data in another field.
macro_rules! checked {
    ($settings:ty => $checked:ident, $error:ty) => {
        impl $checked {
            /// Returns the validated settings from which this scaling strategy or guard was created.
            pub const fn settings(&self) -> &$settings {
                &self.settings
            }
        }

        checked!($settings => $checked.settings, $error);
    };
    ($data:ty => $checked:ident.$field:tt, $error:ty) => {
        impl TryFrom<$data> for $checked {
            type Error = $error;
            fn try_from(data: $data) -> Result<Self, $error> {
                Self::new(data)
            }
        }

        impl From<$checked> for $data {
            fn from(checked: $checked) -> Self {
                checked.$field
            }
        }
    };
}

pub(crate) use checked;
