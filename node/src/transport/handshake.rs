//! Mutual authentication with a shared secret.
//!
//! Each side sends a *hello* with its identity and a random nonce. The secret and both hellos make one key for each
//! direction. The dialer proves that it has its key, and only then does the listener, so a stranger who connects learns
//! nothing that depends on the secret. All of these messages have a fixed size.
//!
//! | bytes of a hello | contents, big-endian |
//! |---|---|
//! | 8 | the protocol and its version |
//! | 8, 8 | the IDs of the node and its disk |
//! | 8, 8 | 1 and the ID of its group, or two zeros |
//! | 16 | the nonce |

use std::io;

use hmac::Mac;
use quorate_base::NodeId;
use quorate_host::Identity;
use quorate_raft::roster::DiskId;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

use super::Settings;
use super::wire::{Key, TAG_BYTES, invalid, keyed};
use crate::config::Secret;

type Hello = [[u8; 8]; 7];

#[derive(Clone, Copy, Debug)]
pub(crate) enum Side {
    Dialer,
    Listener,
}

#[derive(Debug)]
pub(crate) struct Keys {
    pub(crate) sending: Key,
    pub(crate) receiving: Key,
}

/// Returns the identity of a peer that knows the secret, and the keys of this connection.
///
/// A dialer uses the first secret. A listener accepts any, and answers with the same.
pub(crate) async fn handshake(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    side: Side,
    own: Identity,
    Settings {
        protocol, secrets, ..
    }: &Settings,
) -> io::Result<(Identity, Keys)> {
    let (ours, mut theirs) = (hello(*protocol, own)?, Hello::default());
    send(stream, ours.as_flattened()).await?;
    stream.read_exact(&mut theirs[0]).await?;
    if theirs[0] != *protocol {
        return Err(invalid(
            "the other side is not a node, or only one side uses TLS",
        ));
    }
    stream.read_exact(theirs[1..].as_flattened_mut()).await?;

    let (own_label, their_label) = match side {
        Side::Dialer => ("dialer", "listener"),
        Side::Listener => ("listener", "dialer"),
    };
    let keys_of = |secret| Keys {
        sending: derive(secret, own_label, &ours, &theirs),
        receiving: derive(secret, their_label, &theirs, &ours),
    };
    let (mut keys, mut their_proof) = (keys_of(&secrets[0]), [0; TAG_BYTES]);
    match side {
        Side::Dialer => {
            send(stream, &keys.sending.next().finish()).await?;
            let answer = stream.read_exact(&mut their_proof).await;
            answer.map_err(|_| invalid("it hung up; check that all nodes use the same secret"))?;
            keys.receiving.next().verify(&their_proof)?;
        }
        Side::Listener => {
            stream.read_exact(&mut their_proof).await?;
            let mut others = secrets[1..].iter();
            while let Err(error) = keys.receiving.next().verify(&their_proof) {
                keys = keys_of(others.next().ok_or(error)?);
            }
            send(stream, &keys.sending.next().finish()).await?;
        }
    }
    Ok((identity(theirs), keys))
}

async fn send(stream: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    stream.write_all(bytes).await?;
    stream.flush().await
}

fn hello(protocol: [u8; 8], own: Identity) -> io::Result<Hello> {
    let (has_group, group) = own.group.map_or((0, 0), |group| (1, group));
    let mut hello = [0, own.id.0, own.disk.0, has_group, group, 0, 0].map(u64::to_be_bytes);
    hello[0] = protocol;
    getrandom::fill(hello[5..].as_flattened_mut())?;
    Ok(hello)
}

fn identity(hello: Hello) -> Identity {
    let [_, id, disk, has_group, group, ..] = hello.map(u64::from_be_bytes);
    Identity {
        id: NodeId(id),
        disk: DiskId(disk),
        group: (has_group != 0).then_some(group),
    }
}

/// The label keeps an attacker from reflecting a node's own packets back to it.
fn derive(secret: &Secret, label: &str, sender: &Hello, receiver: &Hello) -> Key {
    let mac = keyed(&secret.0)
        .chain_update(sender.as_flattened())
        .chain_update(receiver.as_flattened())
        .chain_update(label);
    Key::new(&mac.finalize().into_bytes())
}

#[cfg(test)]
mod tests {
    use tokio::io::duplex;

    use super::*;

    const PROTOCOL: [u8; 8] = *b"protocol";

    fn node(id: u64, group: Option<u64>) -> Identity {
        Identity {
            id: NodeId(id),
            disk: DiskId(id + 10),
            group,
        }
    }

    /// Runs one side, and hangs up when it is done.
    async fn run(
        mut stream: impl AsyncRead + AsyncWrite + Unpin,
        side: Side,
        own: Identity,
        secret: &str,
    ) -> io::Result<Identity> {
        let settings = Settings {
            protocol: PROTOCOL,
            secrets: vec![Secret(secret.into())],
            #[cfg(feature = "tls")]
            tls: None,
            interval: std::time::Duration::ZERO,
        };
        let result = handshake(&mut stream, side, own, &settings).await;
        result.map(|(peer, _)| peer)
    }

    #[tokio::test]
    async fn only_equal_secrets_authenticate() {
        let (dialer, listener) = (node(1, None), node(2, Some(0)));
        for (secret, expected) in [("a", [Some(listener), Some(dialer)]), ("b", [None, None])] {
            let (near, far) = duplex(1024);
            let (first, second) = tokio::join!(
                run(near, Side::Dialer, dialer, "a"),
                run(far, Side::Listener, listener, secret)
            );
            assert_eq!([first.ok(), second.ok()], expected);
        }
    }

    #[tokio::test]
    async fn a_dialer_rejects_its_own_echo() {
        let (near, far) = duplex(1024);
        let (mut input, mut output) = tokio::io::split(far);
        let echo = tokio::io::copy(&mut input, &mut output);
        let (result, _) = tokio::join!(run(near, Side::Dialer, node(1, None), "a"), echo);
        assert_eq!(result.unwrap_err().kind(), io::ErrorKind::InvalidData);
    }

    #[tokio::test]
    async fn a_proof_is_valid_for_one_connection() {
        let (secret, ours) = (Secret("a".into()), hello(PROTOCOL, node(1, None)).unwrap());
        let mut recorded = None;
        for is_replay in [false, true] {
            let (mut near, far) = duplex(1024);
            let dial = async {
                let mut theirs = Hello::default();
                near.write_all(ours.as_flattened()).await.unwrap();
                near.read_exact(theirs.as_flattened_mut()).await.unwrap();
                let proof = derive(&secret, "dialer", &ours, &theirs).next().finish();
                near.write_all(recorded.get_or_insert(proof)).await.unwrap();
            };
            let (result, ()) = tokio::join!(run(far, Side::Listener, node(2, None), "a"), dial);
            assert_eq!(result.is_err(), is_replay);
        }
    }
}
