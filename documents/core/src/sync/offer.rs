//! The *offer*, which precedes each version on a link and says whether its sender accepts the [stream](super::stream).
//!
//! An offer is an empty presence list, followed by four characters of white space. Only the first has a meaning here.
//! Version 0.7.0 needs the other three: without them, it sends older forms of the stream, which this release cannot
//! read.

const WITH_STREAM: &[u8] = b"[]  \n ";
const WITHOUT_STREAM: &[u8] = b"[]\t \n ";

/// Returns the content of the presence message that makes an offer.
pub(super) fn encode(accepts_stream: bool) -> &'static [u8] {
    if accepts_stream {
        WITH_STREAM
    } else {
        WITHOUT_STREAM
    }
}

/// Returns whether the sender of a presence message accepts the stream, or `None` if the message is not an offer.
pub(super) fn decode(content: &[u8]) -> Option<bool> {
    match content {
        [b'[', b']', b' ', ..] => Some(true),
        [b'[', b']', b'\t', ..] => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_flag_of_an_offer_counts() {
        for (offer, accepts_stream) in [
            ("[]", None),
            ("[]  \n ", Some(true)),
            ("[]\t \n ", Some(false)),
            ("[]  \n\t  ", Some(true)),
        ] {
            assert_eq!(decode(offer.as_bytes()), accepts_stream, "{offer:?}");
        }
    }
}
