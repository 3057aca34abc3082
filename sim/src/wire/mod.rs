//! The binary encoding of the messages between every page and its worker.
//!
//! It does not use serde and postcard. With their derived code, the dashboard's crates take 9% longer to compile.
//!
//! Both threads run the same build, so any release may change the encoding. Never store it: store a
//! [`Scenario`](crate::Scenario) instead.
//!
//! ```
//! use quorate_sim::{Focus, Lab, Snapshot, presets, wire};
//!
//! let scenario = presets::find("five-nodes").expect("a preset of this name").scenario;
//! let snapshot = Lab::new(scenario, None)?.snapshot(&Focus::default());
//! let bytes = wire::to_bytes(&snapshot);
//! assert_eq!(wire::from_bytes::<Snapshot>(&bytes)?, snapshot);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod actions;
mod plain;
mod views;

#[doc(no_inline)]
pub use quorate_base::codec::{DecodeError, Reader};

/// Binary serialization for passing simulator values to another thread that runs the same build.
///
/// [`wire_struct`](crate::wire_struct) and [`wire_enum`](crate::wire_enum) implement it for types made of such
/// values.
pub trait Wire: Sized {
    /// Writes the value.
    fn write(&self, bytes: &mut Vec<u8>);

    /// Reads a value.
    ///
    /// # Errors
    ///
    /// Fails if the bytes do not encode such a value, for example because another build wrote them.
    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError>;
}

/// Serializes a simulator value as bytes, for passing it to another thread that runs the same build.
pub fn to_bytes(value: &impl Wire) -> Vec<u8> {
    let mut bytes = Vec::new();
    value.write(&mut bytes);
    bytes
}

/// Deserializes a simulator value from the bytes that `to_bytes` produced in the same build.
///
/// # Errors
///
/// Fails if the bytes do not encode such a value, or if bytes are left over.
pub fn from_bytes<T: Wire>(bytes: &[u8]) -> Result<T, DecodeError> {
    let mut reader = Reader::new(bytes);
    let value = T::read(&mut reader)?;
    reader.finish()?;
    Ok(value)
}

/// Implements [`Wire`](crate::wire::Wire) for a struct, field by field. Fields after a semicolon are not encoded, and
/// are decoded as their defaults. `field via codec` encodes a field with the module `codec`, which has the two
/// functions of `Wire`.
#[macro_export]
macro_rules! wire_struct {
    ($type:ty { $($field:ident $(via $codec:ident)?),+ $(,)? $(; $($skipped:ident),+)? }) => {
        impl $crate::wire::Wire for $type {
            fn write(&self, bytes: &mut Vec<u8>) {
                let Self { $($field,)+ $($($skipped: _,)+)? } = self;
                $($crate::wire_function!(write $($codec)?)($field, bytes);)+
            }

            fn read(
                reader: &mut $crate::wire::Reader<'_>,
            ) -> Result<Self, $crate::wire::DecodeError> {
                Ok(Self {
                    $($field: $crate::wire_function!(read $($codec)?)(reader)?,)+
                    $($($skipped: Default::default(),)+)?
                })
            }
        }
    };
}

/// The function that writes or reads one field of [`wire_struct`](crate::wire_struct).
#[doc(hidden)]
#[macro_export]
macro_rules! wire_function {
    ($function:ident) => {
        $crate::wire::Wire::$function
    };
    ($function:ident $codec:ident) => {
        $codec::$function
    };
}

/// Implements [`Wire`](crate::wire::Wire) for an enum. Each variant is listed with its one-byte tag.
#[macro_export]
macro_rules! wire_enum {
    ($type:ty {
        $($number:literal $variant:ident $({ $($field:ident),+ })? $(( $($value:ident),+ ))?),+ $(,)?
    }) => {
        impl $crate::wire::Wire for $type {
            fn write(&self, bytes: &mut Vec<u8>) {
                match self {
                    $(Self::$variant $({ $($field),+ })? $(($($value),+))? => {
                        bytes.push($number);
                        $($($crate::wire::Wire::write($field, bytes);)+)?
                        $($($crate::wire::Wire::write($value, bytes);)+)?
                    })+
                }
            }

            fn read(
                reader: &mut $crate::wire::Reader<'_>,
            ) -> Result<Self, $crate::wire::DecodeError> {
                let offset = reader.offset();
                Ok(match reader.byte()? {
                    $($number => {
                        $($(let $field = $crate::wire::Wire::read(reader)?;)+)?
                        $($(let $value = $crate::wire::Wire::read(reader)?;)+)?
                        Self::$variant $({ $($field),+ })? $(($($value),+))?
                    })+
                    _ => return Err($crate::wire::Reader::bad_value(offset, stringify!($type))),
                })
            }
        }
    };
}
