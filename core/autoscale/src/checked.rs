//! Conversions between plain settings and the validated types that wrap them.
//!
//! Settings hold the raw values from a configuration file. The `new` function of a strategy or guard validates them.
//! Serde needs this validation as a `TryFrom` implementation, and the conversion back to plain settings as `From`.

/// Implements `TryFrom` and `From` between plain data and its validated type.
///
/// * `checked!(KpaSettings => Kpa, KpaError)` is for a type with a `settings` field. It also adds a `settings` getter.
/// * `checked!(String => MetricName.0, MetricNameError)` is for a type that stores its data in another field.
macro_rules! checked {
    ($settings:ty => $checked:ident, $error:ty) => {
        impl $checked {
            /// Returns the validated settings.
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
