//! Both sides of each time limit: it neither ends early nor late.
//!
//! These tests run on Tokio's paused clock, which jumps to the next timer whenever every task waits. So none of them
//! sleeps, and the measured times do not depend on the machine.

use std::convert::Infallible;
use std::future::pending;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::Request;
use axum::response::Response;
use axum::routing::get;
use futures_util::{StreamExt, stream};
use hyper::service::Service;
use hyper_util::server::graceful::GracefulShutdown;
use hyper_util::service::TowerToHyperService;
use quorate_node::NodeId;
use quorate_node::tags::{TagConfig, TagNode};
use quorate_replica::keyspace::{KeyKind, Registry};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::{self, Instant};

use super::connections::{converse, refuse};
use super::{Access, BATCH_IDS, Server, Shutdown, serve};
use tempfile::TempDir;

pub(super) async fn start_node() -> (TagNode, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let config = TagConfig::new("test", NodeId(1), folder.path(), "a secret for this test");
    let registry = Registry::new().key(BATCH_IDS, KeyKind::Set).unwrap();
    let config = config.store(|store| store.replica.registry = registry);
    (
        TagNode::start(config.block_runtime()).await.unwrap(),
        folder,
    )
}

pub(super) fn server(node: TagNode, shutdown: Shutdown) -> Server {
    Server::new(
        node,
        "test".into(),
        1,
        Access::new(&[], &[], false),
        shutdown,
    )
}

async fn call(routes: &Router, path: &str, body: Body) -> Response {
    let request = Request::post(path).body(body).unwrap();
    TowerToHyperService::new(routes.clone())
        .call(request)
        .await
        .unwrap()
}

/// Awaits a future on the paused clock, and fails unless it takes `seconds`.
async fn takes<T>(seconds: f64, future: impl Future<Output = T>) -> T {
    time::pause();
    let start = Instant::now();
    let result = future.await;
    let elapsed = start.elapsed().as_secs_f64();
    time::resume();
    // Tokio rounds each timer up to a millisecond.
    assert!(
        (seconds..seconds + 0.01).contains(&elapsed),
        "it took {elapsed} s instead of {seconds}"
    );
    result
}

/// Returns the client's end and the server's end of a connection.
async fn connection() -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let client = TcpStream::connect(listener.local_addr().unwrap())
        .await
        .unwrap();
    (client, listener.accept().await.unwrap().0)
}

#[tokio::test]
async fn a_request_waits_for_a_token_or_a_peer_until_its_timeout() {
    let ((node, _folder), (other, _other_folder)) = (start_node().await, start_node().await);
    let unknown = other.write(Vec::new()).await.unwrap().token;
    let mut members = node.members();
    members.insert(NodeId(2), other.members()[&NodeId(1)].clone());
    other.close().await;
    let routes = server(node.clone(), Shutdown::default()).routes();
    let query = |parameters: String| {
        let routes = routes.clone();
        async move {
            call(&routes, &format!("/query?{parameters}"), "{}".into())
                .await
                .status()
        }
    };

    assert_eq!(takes(5.0, query(format!("after={unknown}"))).await, 504);
    assert_eq!(
        takes(0.25, query(format!("after={unknown}&timeout=0.25"))).await,
        504
    );
    assert_eq!(query("timeout=300".into()).await, 200);
    assert_eq!(query("timeout=300.001".into()).await, 400);
    node.set_members(members).await.unwrap();
    assert_eq!(takes(2.0, query("contact=2&timeout=2".into())).await, 504);
}

#[tokio::test]
async fn a_client_has_thirty_seconds_for_its_body_and_may_idle_for_seventy_five() {
    let (node, _folder) = start_node().await;
    let routes = server(node, Shutdown::default()).routes();
    let body = Body::from_stream(stream::pending::<Result<Bytes, Infallible>>());
    assert_eq!(
        takes(30.0, call(&routes, "/batch", body)).await.status(),
        408
    );

    let ((_client, socket), shutdown) = (connection().await, GracefulShutdown::new());
    takes(
        75.0,
        converse(socket, None, routes, true, shutdown.watcher()),
    )
    .await;
}

#[tokio::test]
async fn a_client_may_stop_reading_for_thirty_seconds() {
    let endless = async || {
        let chunk = Ok::<_, Infallible>(Bytes::from(vec![0; 1 << 20]));
        Body::from_stream(stream::repeat(chunk))
    };
    let routes = Router::new().route("/", get(endless));
    let ((mut client, socket), shutdown) = (connection().await, GracefulShutdown::new());
    client.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
    socket.readable().await.unwrap();

    time::pause();
    let start = Instant::now();
    converse(socket, None, routes, true, shutdown.watcher()).await;
    // The kernel can enlarge the socket's buffer once, which counts as progress.
    assert!(
        [30, 60].contains(&start.elapsed().as_secs()),
        "{:?}",
        start.elapsed()
    );
}

#[tokio::test]
async fn an_idle_feed_gets_a_comment_every_five_seconds() {
    let (node, _folder) = start_node().await;
    let routes = TowerToHyperService::new(server(node, Shutdown::default()).routes());
    let request = Request::get("/changes").body(Body::empty()).unwrap();
    let mut events = routes
        .call(request)
        .await
        .unwrap()
        .into_body()
        .into_data_stream();
    assert!(
        events
            .next()
            .await
            .unwrap()
            .unwrap()
            .starts_with(b"event: reset")
    );
    for _ in 0..2 {
        assert!(
            takes(5.0, events.next())
                .await
                .unwrap()
                .unwrap()
                .starts_with(b":")
        );
    }
}

#[tokio::test]
async fn a_drain_lasts_as_long_as_it_was_set_unless_it_is_skipped() {
    let shutdown = || Shutdown {
        drain: Duration::from_secs(20),
        ..Shutdown::default()
    };
    let whole = shutdown();
    takes(20.0, async {
        tokio::join!(whole.stopping.cancelled(), whole.run(pending::<()>()))
    })
    .await;
    takes(
        3.0,
        shutdown().run(async { time::sleep(Duration::from_secs(3)).await }),
    )
    .await;
}

#[tokio::test]
async fn a_stopping_node_answers_for_a_second_and_then_waits_five_for_requests_in_flight() {
    for (drain, is_busy, seconds) in [(0, false, 1.0), (9, false, 1.0), (0, true, 6.0)] {
        let (node, _folder) = start_node().await;
        let shutdown = Shutdown {
            drain: Duration::from_secs(drain),
            ..Shutdown::default()
        };
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (_tls, no_tls) = watch::channel(None);
        let serving = tokio::spawn(serve(server(node, shutdown.clone()), listener, no_tls, 10));
        let mut client = None;
        if is_busy {
            let client = client.insert(TcpStream::connect(address).await.unwrap());
            let head = "POST /batch HTTP/1.1\r\nhost: localhost\r\ncontent-length: 9\r\nexpect: 100-continue\r\n\r\n";
            client.write_all(head.as_bytes()).await.unwrap();
            // The server answers when the handler waits for the body.
            client.read_u8().await.unwrap();
        }
        shutdown.stopping.cancel();
        takes(seconds, serving).await.unwrap();
    }
}

#[tokio::test]
async fn a_silent_connection_above_the_limit_is_closed_after_two_seconds() {
    let ((_client, socket), shutdown) = (connection().await, GracefulShutdown::new());
    takes(2.0, refuse(socket, None, Router::new(), shutdown.watcher())).await;
}
