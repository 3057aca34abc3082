//! Accepting connections, with limits on their number and on slow clients.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::middleware::{Next, from_fn};
use futures_util::FutureExt;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::graceful::{GracefulShutdown, Watcher};
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_io_timeout::TimeoutWriter;
use tokio_rustls::TlsAcceptor;
use tokio_util::either::Either;

use super::{Error, Reply, Server};
use crate::limits::STALL;

/// The connections above the limit that are told so. Any further ones are closed.
const REFUSALS: usize = 128;
const REFUSAL_TIME: Duration = Duration::from_secs(2);
/// After a signal, new requests are refused for this long. Closing at once would leave their outcome unknown.
const NOTICE: Duration = Duration::from_secs(1);
/// How long the requests in flight may take after that.
const GRACE: Duration = Duration::from_secs(5);

/// Serves until the server is told to stop.
pub(crate) async fn serve(
    server: Server,
    listener: TcpListener,
    tls: Option<TlsAcceptor>,
    most: usize,
) {
    let stop = server.stop.clone();
    let mut leaving = pin!(stop.cancelled().then(|()| sleep(NOTICE)));
    let routes = server.routes();
    let busy = routes.clone().layer(from_fn(only_monitoring));
    let [places, refusals] = [most, REFUSALS].map(|count| Arc::new(Semaphore::new(count)));
    let shutdown = GracefulShutdown::new();
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            () = &mut leaving => break,
        };
        let Ok((socket, _)) =
            accepted.inspect_err(|error| tracing::warn!("cannot accept a client: {error}"))
        else {
            sleep(Duration::from_secs(1)).await;
            continue;
        };
        if let Ok(place) = Arc::clone(&places).try_acquire_owned() {
            let connection = converse(
                socket,
                tls.clone(),
                routes.clone(),
                true,
                shutdown.watcher(),
            );
            tokio::spawn(async move { (connection.await, place) });
        } else if let Ok(place) = Arc::clone(&refusals).try_acquire_owned() {
            let connection = converse(socket, tls.clone(), busy.clone(), false, shutdown.watcher());
            tokio::spawn(async move { (timeout(REFUSAL_TIME, connection).await, place) });
        }
    }
    drop(listener);
    if timeout(GRACE, shutdown.shutdown()).await.is_err() {
        tracing::warn!("closing the connections that are still in use");
    }
}

async fn only_monitoring(request: Request, next: Next) -> Reply {
    match request.uri().path() {
        "/status" | "/metrics" => Ok(next.run(request).await),
        _ => Err(Error::busy("connections")),
    }
}

/// Returns `None` if the connection has failed, which only its client needs to know.
async fn converse(
    socket: TcpStream,
    tls: Option<TlsAcceptor>,
    routes: Router,
    keeps_alive: bool,
    shutdown: Watcher,
) -> Option<()> {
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
        .header_read_timeout(STALL)
        .keep_alive(keeps_alive)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(routes));
    shutdown.watch(connection).await.ok()
}
