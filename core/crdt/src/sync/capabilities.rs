//! A peer's capabilities, and the two places where it announces them.
//!
//! On a link, a peer sends an *offer*: an empty presence list, followed by one character of white space for each
//! flag. Version 0.1.0 accepts that as JSON, and later versions ignore the flags that they do not know. A version that
//! the application carries itself has the flags as a number.

use alloc::vec::Vec;

use crate::{EncodingError, Greeting};

/// A set of optional encodings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Capabilities(u8);

/// The flags of an offer in their order, each with the character that sets it. Add new flags at the end, with a space.
const OFFERED: [(Capabilities, u8); 4] = [
    (Capabilities::STREAM, b' '),
    (Capabilities::EXTENDED, b' '),
    (Capabilities::PARTIAL, b'\n'),
    (Capabilities::ANCHORS, b' '),
];
const UNSET: u8 = b'\t';

impl Capabilities {
    pub(super) const NONE: Self = Self(0);
    /// [Partial states](super::partial), from version 0.3.0.
    pub(super) const PARTIAL: Self = Self(1);
    /// The [stream encoding](super::stream), from version 0.1.1.
    pub(super) const STREAM: Self = Self(2);
    /// Packed updates and the extended stream, from version 0.2.0.
    pub(super) const EXTENDED: Self = Self(4);
    /// The anchored stream.
    pub(super) const ANCHORS: Self = Self(8);
    pub(super) const ALL: Self = Self(15);

    pub(super) fn has(self, other: Self) -> bool {
        self.common(other) == other
    }

    pub(super) fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    pub(super) fn common(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Parses the content of a presence message. Returns `None` if it is not an offer.
    pub(super) fn from_offer(content: &[u8]) -> Option<Self> {
        let [b'[', b']', b' ' | UNSET, ..] = content else {
            return None;
        };
        let mut offered = Self::NONE;
        for (index, &(flag, set)) in OFFERED.iter().enumerate() {
            if content.get(2 + index) == Some(&set) {
                offered = offered.with(flag);
            }
        }
        Some(offered)
    }

    pub(super) fn to_offer(self) -> Vec<u8> {
        let mut offer = b"[]".to_vec();
        for &(flag, set) in &OFFERED {
            offer.push(if self.has(flag) { set } else { UNSET });
        }
        offer
    }

    /// Decodes a version, and the capabilities of its sender.
    pub(super) fn from_version(version: &[u8]) -> Result<(Greeting, Self), EncodingError> {
        let (version, flags) = Greeting::decode_with_features(version)?;
        Ok((version, Self(flags.to_le_bytes()[0])))
    }

    pub(super) fn to_version(self, version: Greeting) -> Vec<u8> {
        version.encode_with_features(self.0.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_offers_of_earlier_and_later_releases_are_understood() {
        for (offer, flags) in [
            ("[]", None),
            ("[]\t", Some(0)),
            ("[] ", Some(2)),
            ("[]  ", Some(6)),
            ("[]\t \n", Some(5)),
            ("[]  \n ", Some(15)),
            ("[]  \n\t  ", Some(7)),
        ] {
            assert_eq!(
                Capabilities::from_offer(offer.as_bytes()),
                flags.map(Capabilities),
                "{offer:?}"
            );
        }
        for offered in (0..16).map(Capabilities) {
            assert_eq!(Capabilities::from_offer(&offered.to_offer()), Some(offered));
        }
    }
}
