//! Message authentication with a shared secret.
//!
//! A frame's checksum detects accidental damage, but not forgery. A sealed message ends with an HMAC-SHA256 of all
//! preceding bytes, which is checked in constant time before anything is parsed. A seal does not prevent replay.
//! Replaying a CRDT update is harmless, because merging it again has no effect.

use alloc::vec::Vec;

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

/// The length in bytes of the authentication code that [`seal`] appends.
const MAC_BYTES: usize = 32;

/// An error from signing or verifying a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// The secret is empty.
    #[error("the secret is empty")]
    EmptySecret,
    /// The message is too short to hold an authentication code.
    #[error("a message of {bytes} bytes is too short to hold an authentication code")]
    Missing {
        /// The length of the message, in bytes.
        bytes: usize,
    },
    /// The authentication code does not match: the secrets differ, or the message was modified.
    #[error("the authentication code does not match; check that both sides use the same secret")]
    Wrong,
}

/// Appends an HMAC-SHA256 of `message`, keyed with `secret`.
///
/// # Errors
///
/// If `secret` is empty.
pub fn seal(secret: &[u8], mut message: Vec<u8>) -> Result<Vec<u8>, SealError> {
    let code = code(secret, &message)?.finalize().into_bytes();
    message.extend_from_slice(&code);
    Ok(message)
}

/// Verifies the HMAC-SHA256 at the end of `sealed`, and returns the message without it.
///
/// # Errors
///
/// If `secret` is empty, `sealed` is shorter than the code's 32 bytes, or the authentication code does not match.
pub fn open<'a>(secret: &[u8], sealed: &'a [u8]) -> Result<&'a [u8], SealError> {
    let bytes = sealed.len();
    let at = bytes
        .checked_sub(MAC_BYTES)
        .ok_or(SealError::Missing { bytes })?;
    let (message, mac) = sealed.split_at(at);
    let code = code(secret, message)?;
    code.verify_slice(mac).map_err(|_| SealError::Wrong)?;
    Ok(message)
}

fn code(secret: &[u8], message: &[u8]) -> Result<Hmac<Sha256>, SealError> {
    if secret.is_empty() {
        return Err(SealError::EmptySecret);
    }
    let mut code = Hmac::<Sha256>::new_from_slice(secret).expect("a key of HMAC has any length");
    code.update(message);
    Ok(code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_secret_opens_and_nothing_may_change() {
        let sealed = seal(b"secret", b"message".to_vec()).unwrap();
        assert_eq!(open(b"secret", &sealed), Ok(&b"message"[..]));
        assert_eq!(open(b"another", &sealed), Err(SealError::Wrong));
        assert_eq!(open(b"", &sealed), Err(SealError::EmptySecret));
        assert_eq!(
            open(b"secret", &sealed[..31]),
            Err(SealError::Missing { bytes: 31 })
        );
        for bit in 0..sealed.len() * 8 {
            let mut changed = sealed.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(
                open(b"secret", &changed),
                Err(SealError::Wrong),
                "bit {bit}"
            );
        }
    }

    /// RFC 4231, test case 2.
    #[test]
    fn the_code_is_that_of_the_standard() {
        let sealed = seal(b"Jefe", b"what do ya want for nothing?".to_vec()).unwrap();
        assert_eq!(sealed[28..32], [0x5b, 0xdc, 0xc1, 0x46]);
        assert_eq!(sealed[56..], [0x64, 0xec, 0x38, 0x43]);
    }
}
