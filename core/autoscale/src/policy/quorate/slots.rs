//! The compact storage of a profile.
//!
//! The two profiles have 960 slots, and are saved with every state. So a slot holds its demand in 16 bits: a number of
//! milli-nodes in the lower 11, and a left shift in the upper 5. That is exact up to two nodes, and within 0.05% above.
//! In JSON, the slots are one string with four hexadecimal digits for each.

use alloc::vec::Vec;

use crate::fixed::{MICRO_PER_MILLI, micro};

const MANTISSA_BITS: u32 = 11;
/// The code of a slot that was never measured.
const UNKNOWN: u16 = u16::MAX;
/// The largest demand that has a code, in milli-nodes.
const MAX_MILLI: i64 = 1 << 40;

/// A demand for each slot of a period. Slots beyond the end are unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Slots(Vec<u16>);

impl Slots {
    /// Returns the demand at `position` in micro-nodes, if it is known.
    pub(super) fn get(&self, position: usize) -> Option<i64> {
        let code = *self.0.get(position).filter(|code| **code != UNKNOWN)?;
        let mantissa = i64::from(code % (1 << MANTISSA_BITS));
        Some(micro(mantissa << (code >> MANTISSA_BITS)))
    }

    pub(super) fn set(&mut self, position: usize, demand: i64) {
        let milli = (demand / MICRO_PER_MILLI).clamp(0, MAX_MILLI);
        let shift = milli
            .cast_unsigned()
            .bit_width()
            .saturating_sub(MANTISSA_BITS);
        let rounded = (milli + (1 << shift) / 2) >> shift;
        let code = i64::from(shift) << MANTISSA_BITS | rounded.min((1 << MANTISSA_BITS) - 1);
        if self.0.len() <= position {
            self.0.resize(position + 1, UNKNOWN);
        }
        self.0[position] = u16::try_from(code).unwrap_or(UNKNOWN);
    }
}

#[cfg(feature = "serde")]
impl core::fmt::Display for Slots {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        self.0.iter().try_for_each(|code| write!(f, "{code:04x}"))
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for Slots {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Slots {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = alloc::string::String::deserialize(deserializer)?;
        let code = |start| u16::from_str_radix(text.get(start..start + 4)?, 16).ok();
        let codes: Option<_> = (0..text.len()).step_by(4).map(code).collect();
        let message = "expected four hexadecimal digits for each slot";
        codes
            .map(Self)
            .ok_or_else(|| serde::de::Error::custom(message))
    }
}

#[cfg(test)]
mod tests {
    use super::Slots;

    #[test]
    fn a_slot_keeps_its_demand_within_a_twentieth_of_a_percent() {
        let mut slots = Slots::default();
        for milli in (0..5_000).chain((12..40).flat_map(|bits| [(1 << bits) - 1, 1 << bits])) {
            slots.set(3, milli * 1_000);
            let kept = slots.get(3).unwrap() / 1_000;
            assert!((kept - milli).abs() * 2_000 <= milli, "{milli}: {kept}");
        }
        assert_eq!([slots.get(2), slots.get(4)], [None, None]);
    }
}
