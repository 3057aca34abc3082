//! Accepts connections and dials peers, and passes the authenticated connections to their node.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use quorate_base::NodeId;
use quorate_host::Identity;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream, lookup_host};
use tokio::sync::oneshot;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{self, Instant};

use super::handshake::{Keys, Side, handshake};
use super::{Endpoint, SILENT_INTERVALS, spawn};

/// The most connections that wait for authentication. The oldest makes room, so that idle ones cannot block a peer.
const MAX_HANDSHAKES: usize = 64;
/// After an outage, a group that has lost its majority stands still until the next attempt to connect.
const LONGEST_PAUSE: Duration = Duration::from_secs(1);

/// A socket, with or without TLS.
pub(crate) trait Stream: AsyncRead + AsyncWrite + Debug + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Debug + Send + Unpin> Stream for T {}

/// A connection to a peer that knows the secret.
#[derive(Debug)]
pub(crate) struct Connection {
    pub(crate) peer: Identity,
    pub(crate) local_ip: IpAddr,
    pub(crate) stream: Box<dyn Stream>,
    pub(crate) keys: Keys,
    /// Dropping it tells the dialer that the connection has ended.
    pub(crate) dialer: Option<oneshot::Sender<()>>,
}

pub(crate) async fn accept(listener: TcpListener, endpoint: Arc<impl Endpoint>) {
    let (mut tasks, mut handshakes) = (JoinSet::new(), VecDeque::<AbortHandle>::new());
    loop {
        let (stream, address) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::warn!("cannot accept a connection: {error}");
                time::sleep(endpoint.settings().interval).await;
                continue;
            }
        };
        handshakes.retain(|handshake| !handshake.is_finished());
        if handshakes.len() == MAX_HANDSHAKES
            && let Some(oldest) = handshakes.pop_front()
        {
            oldest.abort();
        }
        let endpoint = Arc::clone(&endpoint);
        handshakes.push_back(spawn(&mut tasks, async move {
            match authenticate(stream, None, &*endpoint).await {
                Ok(connection) => endpoint.adopt(connection).await,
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
pub(crate) async fn dial(peer: NodeId, address: String, endpoint: Arc<impl Endpoint>) {
    let (shortest, longest) = (
        endpoint.settings().interval / 10,
        (endpoint.settings().interval * 4).min(LONGEST_PAUSE),
    );
    let (mut pause, mut last_failure) = (shortest, None);
    loop {
        endpoint.needs(peer).await;
        match dial_once(peer, &address, &*endpoint).await {
            Ok(mut connection) => {
                let (start, (sender, ended)) = (Instant::now(), oneshot::channel());
                connection.dialer = Some(sender);
                endpoint.adopt(connection).await;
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

async fn dial_once(
    peer: NodeId,
    address: &str,
    endpoint: &impl Endpoint,
) -> io::Result<Box<Connection>> {
    let connection = authenticate(open(address, endpoint).await?, Some(address), endpoint).await?;
    match connection.peer.id {
        found if found == peer => Ok(connection),
        NodeId(found) => Err(io::Error::other(format!(
            "the address belongs to node {found}; check the list of peers"
        ))),
    }
}

/// Tries each address of a name with its own timeout, so that a silent one does not hide the others.
async fn open(address: &str, endpoint: &impl Endpoint) -> io::Result<TcpStream> {
    let mut failure = io::Error::other("the name has no address");
    for address in lookup_host(address).await? {
        match time::timeout(
            endpoint.settings().interval * SILENT_INTERVALS,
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
    endpoint: &impl Endpoint,
) -> io::Result<Box<Connection>> {
    let attempt = async {
        socket.set_nodelay(true)?;
        let local_ip = socket.local_addr()?.ip().to_canonical();
        #[cfg(feature = "tls")]
        let mut stream: Box<dyn Stream> = match &endpoint.settings().tls {
            Some(tls) => Box::new(tls.wrap(socket, dialed).await?),
            None => Box::new(socket),
        };
        #[cfg(not(feature = "tls"))]
        let mut stream = Box::new(socket);
        let own = endpoint.identity();
        let side = dialed.map_or(Side::Listener, |_| Side::Dialer);
        let (peer, keys) = handshake(&mut stream, side, own, endpoint.settings()).await?;
        Ok(Box::new(Connection {
            peer,
            local_ip,
            stream,
            keys,
            dialer: None,
        }))
    };
    time::timeout(endpoint.settings().interval * SILENT_INTERVALS, attempt).await?
}
