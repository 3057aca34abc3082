//! Accepts connections and dials peers, and passes the authenticated connections to the driver.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_base::NodeId;
use quorate_host::Identity;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream, lookup_host};
use tokio::sync::oneshot;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{self, Instant};

use super::handshake::{Keys, Side, handshake};
use super::{Context, SILENT_TIMEOUTS, spawn};
use crate::driver::Event;

/// The most connections that wait for authentication. The oldest makes room, so that idle ones cannot block a peer.
const MAX_HANDSHAKES: usize = 64;

/// A socket, with or without TLS.
pub(super) trait Stream: AsyncRead + AsyncWrite + Debug + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Debug + Send + Unpin> Stream for T {}

/// A connection to a peer that knows the secret.
#[derive(Debug)]
pub(crate) struct Connection {
    pub(super) peer: Identity,
    pub(crate) local_ip: IpAddr,
    pub(super) stream: Box<dyn Stream>,
    pub(super) keys: Keys,
    /// Dropping it tells the dialer that the connection has ended.
    pub(super) dialer: Option<oneshot::Sender<()>>,
}

pub(super) async fn accept(listener: TcpListener, context: Arc<Context>) {
    let (mut tasks, mut handshakes) = (JoinSet::new(), VecDeque::<AbortHandle>::new());
    loop {
        let (stream, address) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::warn!("cannot accept a connection: {error}");
                time::sleep(context.election_timeout).await;
                continue;
            }
        };
        handshakes.retain(|handshake| !handshake.is_finished());
        if handshakes.len() == MAX_HANDSHAKES
            && let Some(oldest) = handshakes.pop_front()
        {
            oldest.abort();
        }
        let context = Arc::clone(&context);
        handshakes.push_back(spawn(&mut tasks, async move {
            match authenticate(stream, None, &context).await {
                Ok(connection) => context.events.send(Event::Authenticated(connection)).await,
                Err(error) if error.kind() == io::ErrorKind::InvalidData => {
                    tracing::warn!("refused a connection from {address}: {error}");
                }
                // Health checks connect and leave.
                Err(error) => tracing::debug!("lost a connection from {address}: {error}"),
            }
        }));
    }
}

/// Dials a peer whenever the node has no link to it. The pause doubles until a connection lasts.
pub(super) async fn dial(peer: NodeId, address: String, context: Arc<Context>) {
    let (shortest, longest) = (context.election_timeout / 10, context.election_timeout * 4);
    let (mut pause, mut last_failure) = (shortest, None);
    let mut connected = context.connected.subscribe();
    loop {
        let _ = connected.wait_for(|peers| !peers.contains(&peer)).await;
        match dial_once(peer, &address, &context).await {
            Ok(mut connection) => {
                let (start, (sender, ended)) = (Instant::now(), oneshot::channel());
                connection.dialer = Some(sender);
                context.events.send(Event::Authenticated(connection)).await;
                let _ = ended.await;
                last_failure = None;
                if start.elapsed() > pause {
                    pause = shortest;
                }
            }
            Err(error) => {
                if last_failure.replace(error.kind()) != Some(error.kind()) {
                    tracing::warn!("cannot reach node {} at {address}: {error}", peer.0);
                }
            }
        }
        time::sleep(pause).await;
        pause = longest.min(pause * 2);
    }
}

async fn dial_once(peer: NodeId, address: &str, context: &Context) -> io::Result<Box<Connection>> {
    let connection = authenticate(open(address, context).await?, Some(address), context).await?;
    match connection.peer.id {
        found if found == peer => Ok(connection),
        NodeId(found) => Err(io::Error::other(format!(
            "the address belongs to node {found}; check the list of peers"
        ))),
    }
}

/// Tries each address of a name with its own timeout, so that a silent one does not hide the others.
async fn open(address: &str, context: &Context) -> io::Result<TcpStream> {
    let mut failure = io::Error::other("the name has no address");
    for address in lookup_host(address).await? {
        match time::timeout(
            context.election_timeout * SILENT_TIMEOUTS,
            TcpStream::connect(address),
        )
        .await
        {
            Ok(Ok(stream)) => return Ok(stream),
            Ok(Err(error)) => failure = error,
            Err(elapsed) => failure = elapsed.into(),
        }
    }
    Err(failure)
}

/// `dialed` is the address of the peer, if this node has opened the connection.
async fn authenticate(
    socket: TcpStream,
    dialed: Option<&str>,
    context: &Context,
) -> io::Result<Box<Connection>> {
    let attempt = async {
        socket.set_nodelay(true)?;
        let local_ip = socket.local_addr()?.ip().to_canonical();
        #[cfg(feature = "tls")]
        let mut stream: Box<dyn Stream> = match &context.tls {
            Some(tls) => Box::new(tls.wrap(socket, dialed).await?),
            None => Box::new(socket),
        };
        #[cfg(not(feature = "tls"))]
        let mut stream = Box::new(socket);
        let own = *context.identity.borrow();
        let side = dialed.map_or(Side::Listener, |_| Side::Dialer);
        let (peer, keys) = handshake(&mut stream, side, own, &context.secrets).await?;
        Ok(Box::new(Connection {
            peer,
            local_ip,
            stream,
            keys,
            dialer: None,
        }))
    };
    time::timeout(context.election_timeout * SILENT_TIMEOUTS, attempt).await?
}
