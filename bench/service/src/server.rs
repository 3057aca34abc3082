//! A key-value server on `quorate-node` that answers the same gRPC requests as etcd.
//!
//! It reads the commands `checkpoint` and `add ID` from its standard input, answers each with a line, and exits when
//! the input ends.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use h2::RecvStream;
use h2::server::SendResponse;
use http::{HeaderMap, HeaderValue, Request, Response};
use quorate_node::{Config, Node, NodeId, StateMachine, StateStore};
use serde::{Deserialize, Serialize};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;

use crate::grpc::{self, Message};
use crate::{Result, database};

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Store {
    values: BTreeMap<Arc<str>, Arc<str>>,
    revision: u64,
}

impl StateMachine for Store {
    type Command = (Arc<str>, Arc<str>);
    type Reply = u64;

    fn apply(&mut self, (key, value): Self::Command) -> u64 {
        self.values.insert(key, value);
        self.revision += 1;
        self.revision
    }

    fn freeze(&self) -> Option<Self> {
        Some(self.clone())
    }
}

/// A state that the server can run on.
pub(crate) trait Service: StateStore<Command: Send, Reply = u64> + Send + 'static {
    fn prepare(directory: &str) -> Result<Self>;
    fn put(key: &str, value: &str) -> Self::Command;
    fn revision(&self) -> u64;
}

impl Service for Store {
    fn prepare(_: &str) -> Result<Self> {
        Ok(Self::default())
    }

    fn put(key: &str, value: &str) -> (Arc<str>, Arc<str>) {
        (key.into(), value.into())
    }

    fn revision(&self) -> u64 {
        self.revision
    }
}

impl Service for database::Store {
    fn prepare(directory: &str) -> Result<Self> {
        Ok(Self::open(&Path::new(directory).with_extension("redb"))?)
    }

    fn put(key: &str, value: &str) -> (String, String) {
        (key.into(), value.into())
    }

    fn revision(&self) -> u64 {
        self.revision
    }
}

pub(crate) async fn run<S: Service>(arguments: &[&str]) -> Result<()> {
    let &[mode, id, directory, clients, listen, ref peers @ ..] = arguments else {
        return Err("too few arguments".into());
    };
    let ids = || (1..).map(NodeId).take(peers.len());
    let config = Config::new(NodeId(id.parse()?), directory, "the benchmark's secret")
        .listen(listen)
        .peers(ids().zip(peers.iter().copied()))
        .request_timeout(Duration::from_secs(300));
    let store = S::prepare(directory)?;
    let node = match mode {
        "create" => Node::create_with(config, ids(), store).await?,
        "join" => Node::join_with(config, store).await?,
        _ => Node::open_with(config, store).await?,
    };
    let listener = TcpListener::bind(clients).await?;
    tokio::select! {
        result = accept(&node, listener) => result,
        result = obey(&node) => result,
        reason = node.closed() => Err(reason.into()),
    }
}

async fn obey(node: &Node<impl Service>) -> Result<()> {
    let (sender, mut lines) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        let mut lines = std::io::stdin().lines();
        let _ = lines.try_for_each(|line| sender.send(line));
    });
    while let Some(line) = lines.recv().await {
        match line?.strip_prefix("add ") {
            Some(id) => node.add_voter(NodeId(id.parse()?)).await?,
            None => node.checkpoint().await?,
        }
        println!("done");
    }
    Ok(())
}

async fn accept(node: &Node<impl Service>, listener: TcpListener) -> Result<()> {
    loop {
        tokio::spawn(serve(node.clone(), listener.accept().await?.0));
    }
}

async fn serve(node: Node<impl Service>, stream: TcpStream) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut connection = h2::server::Builder::new()
        .initial_connection_window_size(grpc::WINDOW_BYTES)
        .initial_window_size(grpc::WINDOW_BYTES)
        .handshake(stream)
        .await?;
    while let Some((request, respond)) = connection.accept().await.transpose()? {
        tokio::spawn(answer(node.clone(), request, respond));
    }
    Ok(())
}

async fn answer<S: Service>(
    node: Node<S>,
    mut request: Request<RecvStream>,
    mut respond: SendResponse<Bytes>,
) -> Result<()> {
    let message = Message::from_body(request.body_mut()).await?;
    let text = |field| str::from_utf8(message.bytes(field));
    let (header, mut response) = (Message::default(), Message::default());
    let header = match request.uri().path() {
        grpc::PUT => {
            let command = S::put(text(grpc::KEY)?, text(grpc::VALUE)?);
            header.with_number(grpc::REVISION, node.propose(command).await?)
        }
        grpc::RANGE => header.with_number(grpc::REVISION, node.read(S::revision).await?),
        grpc::STATUS => {
            let status = node.status();
            response = response.with_number(grpc::LEADER, status.leader.map_or(0, |it| it.0));
            header.with_number(grpc::MEMBER_ID, status.id.0)
        }
        _ => return Err("unknown method".into()),
    };
    let head = Response::builder().header("content-type", "application/grpc");
    let mut body = respond.send_response(head.body(())?, false)?;
    let response = response.with_bytes(grpc::HEADER, &header.0);
    body.send_data(response.to_body()?, false)?;
    let mut trailers = HeaderMap::new();
    trailers.insert("grpc-status", HeaderValue::from_static("0"));
    Ok(body.send_trailers(trailers)?)
}
