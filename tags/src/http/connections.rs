//! Accepting connections, with limits on their number and on slow clients.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::time::{sleep, timeout};
use tokio_io_timeout::TimeoutWriter;
use tokio_rustls::TlsAcceptor;
use tokio_util::either::Either;
use tokio_util::sync::CancellationToken;

use super::occurrences::Occurrences;
use super::{Error, Reply, Server};
use crate::limits::{IDLE, STALL};

/// The connections above the limit that are told so. Any further ones are closed.
const REFUSALS: usize = 128;
const REFUSAL_TIME: Duration = Duration::from_secs(2);
/// A stopping node still answers for this long. Closing at once would leave the outcome of a request unknown.
const NOTICE: Duration = Duration::from_secs(1);
/// How long the requests in flight may take after that.
const GRACE: Duration = Duration::from_secs(5);

/// The metrics of clients' connections.
#[derive(Default)]
pub(super) struct Connections {
    /// The open connections within the limit.
    pub(super) open: AtomicU64,
    /// The requests and connections that were refused because of the limit.
    pub(super) refused: Occurrences,
}

impl Connections {
    fn note_refusal(&self) {
        if self.refused.add() {
            tracing::warn!(
                "refusing clients, because all connections are in use; raise --max-connections"
            );
        }
    }
}

/// The two stages of stopping.
#[derive(Clone, Default)]
pub(crate) struct Shutdown {
    /// From now on, `/ready` fails.
    pub(crate) draining: CancellationToken,
    /// From now on, the node takes no new work.
    pub(crate) stopping: CancellationToken,
    /// The time between the two.
    pub(crate) drain: Duration,
}

impl Shutdown {
    /// Goes through both stages. If `skip` ends first, it cuts the drain short.
    #[cfg_attr(not(unix), expect(dead_code, reason = "only signals stop a node"))]
    pub(crate) async fn run(&self, skip: impl Future) {
        self.draining.cancel();
        if !self.drain.is_zero() {
            tracing::info!("draining for {:?}; Ctrl-C skips this", self.drain);
            let _ = timeout(self.drain, skip).await;
        }
        tracing::info!("stopping");
        self.stopping.cancel();
    }

    /// After a drain, the node closes its port instead. A proxy without health checks passes a refusal on to its
    /// client, but tries another node if it cannot connect.
    pub(super) fn refuses_requests(&self) -> bool {
        self.drain.is_zero() && self.stopping.is_cancelled()
    }
}

/// Serves until the server is told to stop. Each connection uses the certificate that is current when it opens.
pub(crate) async fn serve(
    server: Server,
    listener: TcpListener,
    tls: watch::Receiver<Option<TlsAcceptor>>,
    most: usize,
) {
    let stages = server.shutdown.clone();
    let mut closing = pin!(async {
        stages.stopping.cancelled().await;
        if stages.refuses_requests() {
            sleep(NOTICE).await;
        }
    });
    let connections = Arc::clone(&server.connections);
    let routes = server.routes();
    let busy = routes.clone().layer(from_fn_with_state(
        Arc::clone(&connections),
        only_monitoring,
    ));
    let [places, refusals] = [most, REFUSALS].map(|count| Arc::new(Semaphore::new(count)));
    let shutdown = GracefulShutdown::new();
    let admit = |socket| {
        let tls = tls.borrow().clone();
        if let Ok(place) = Arc::clone(&places).try_acquire_owned() {
            let connection = converse(socket, tls, routes.clone(), true, shutdown.watcher());
            let connections = Arc::clone(&connections);
            tokio::spawn(async move {
                connections.open.fetch_add(1, Ordering::Relaxed);
                connection.await;
                connections.open.fetch_sub(1, Ordering::Relaxed);
                drop(place);
            });
        } else if let Ok(place) = Arc::clone(&refusals).try_acquire_owned() {
            let connection = refuse(socket, tls, busy.clone(), shutdown.watcher());
            tokio::spawn(async move { (connection.await, place) });
        } else {
            connections.note_refusal();
        }
    };
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            () = &mut closing => break,
        };
        match accepted {
            Ok((socket, _)) => admit(socket),
            Err(error) => {
                tracing::warn!("cannot accept a client: {error}");
                sleep(Duration::from_secs(1)).await;
            }
        }
    }
    close(listener, most).into_iter().for_each(admit);
    if !stages.refuses_requests() {
        sleep(NOTICE).await;
    }
    if timeout(GRACE, shutdown.shutdown()).await.is_err() {
        tracing::warn!("closing the connections that are still in use");
    }
}

/// Closes the port, and returns the connections that were waiting there, which closing would reset.
fn close(listener: TcpListener, most: usize) -> Vec<TcpStream> {
    let Ok(listener) = listener.into_std() else {
        return Vec::new();
    };
    let adopt = |socket: std::net::TcpStream| {
        socket.set_nonblocking(true).ok()?;
        TcpStream::from_std(socket).ok()
    };
    listener
        .incoming()
        .take(most)
        .map_while(Result::ok)
        .filter_map(adopt)
        .collect()
}

async fn only_monitoring(
    connections: State<Arc<Connections>>,
    request: Request,
    next: Next,
) -> Reply {
    match request.uri().path() {
        "/status" | "/metrics" => Ok(next.run(request).await),
        _ => {
            connections.note_refusal();
            Err(Error::busy("connections"))
        }
    }
}

/// Answers one request on a connection above the limit, if it comes soon.
pub(super) async fn refuse(
    socket: TcpStream,
    tls: Option<TlsAcceptor>,
    routes: Router,
    shutdown: Watcher,
) {
    let _ = timeout(REFUSAL_TIME, converse(socket, tls, routes, false, shutdown)).await;
}

/// Returns `None` if the connection has failed, which only its client needs to know.
pub(super) async fn converse(
    socket: TcpStream,
    tls: Option<TlsAcceptor>,
    routes: Router,
    keeps_alive: bool,
    shutdown: Watcher,
) -> Option<()> {
    // A client can connect, send a write and give up, all during one sync. That write must be dropped, but the runtime
    // learns that the socket is closed only when it next polls.
    tokio::task::yield_now().await;
    socket.set_nodelay(true).ok()?;
    let mut socket = TimeoutWriter::new(socket);
    socket.set_timeout(Some(STALL));
    let socket = Box::pin(socket);
    let stream = match tls {
        Some(tls) => Either::Left(timeout(STALL, tls.accept(socket)).await.ok()?.ok()?),
        None => Either::Right(socket),
    };
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(IDLE)
        .keep_alive(keeps_alive)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(routes));
    shutdown.watch(connection).await.ok()
}
