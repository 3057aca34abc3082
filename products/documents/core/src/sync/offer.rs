//! The *offer*, which precedes each version on a link and says whether its sender accepts the [stream](super::stream).
//!
//! An offer is an empty presence list, followed by a space if the sender accepts the stream, or by a tab. Further
//! characters are ignored: version 0.8.0 sends three.

const WITH_STREAM: &[u8] = b"[] ";
const WITHOUT_STREAM: &[u8] = b"[]\t";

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
            ("[] ", Some(true)),
            ("[]\t", Some(false)),
            ("[]  \n ", Some(true)),
            ("[]\t \n ", Some(false)),
            ("[]  \n\t  ", Some(true)),
        ] {
            assert_eq!(decode(offer.as_bytes()), accepts_stream, "{offer:?}");
        }
    }
}
