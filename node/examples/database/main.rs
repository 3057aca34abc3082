//! A key-value service with its state in `redb`, and metrics for Prometheus. Start nodes 1, 2 and 3 with `create`, and
//! later with `open`:
//!
//! ```sh
//! cargo run --example database -- create 1
//! curl -X PUT 127.0.0.1:8201/keys/colour/blue
//! curl 127.0.0.1:8202/keys/colour
//! curl 127.0.0.1:8201/metrics
//! ```

mod metrics;
mod store;

use std::{env, error::Error, fs, io};

use quorate_node::{Config, Node, NodeId};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::metrics::Metrics;
use crate::store::{MAX_LOG_BYTES, Store};

const ROOT: &str = "database-data";

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let mode = env::args().nth(1).ok_or("pass `create` or `open`")?;
    let id = env::args().nth(2).ok_or("pass 1, 2 or 3")?.parse()?;
    let config = Config::new(NodeId(id), format!("{ROOT}/{id}"), "replace this secret")
        .listen(format!("127.0.0.1:720{id}"))
        .peers([1, 2, 3].map(|peer| (NodeId(peer), format!("127.0.0.1:720{peer}"))))
        .max_log_bytes(MAX_LOG_BYTES);
    fs::create_dir_all(ROOT)?;
    let store = Store::create(ROOT.as_ref())?;
    let node = match mode.as_str() {
        "create" => Node::create_with(config, [1, 2, 3].map(NodeId), store).await?,
        _ => Node::open_with(config, store).await?,
    };
    let clients = TcpListener::bind(format!("127.0.0.1:820{id}")).await?;
    println!("node {id} serves HTTP on port 820{id}");
    loop {
        let _ = tokio::select! {
            client = clients.accept() => client.map(|(it, _)| tokio::spawn(serve(node.clone(), it))),
            reason = node.closed() => return Err(reason.to_string().into()),
        };
    }
}

/// Answers one request without a body. A real service uses an HTTP library.
async fn serve(node: Node<Store>, mut client: TcpStream) -> io::Result<()> {
    let mut lines = BufReader::new((&mut client).take(64 << 10)).lines();
    let request = lines.next_line().await?.unwrap_or_default();
    while lines.next_line().await?.is_some_and(|it| !it.is_empty()) {}
    let (status, body) = match answer(&node, &request).await {
        Ok(Some(body)) => ("200 OK", body),
        Ok(None) => ("404 Not Found", String::new()),
        Err(error) => ("503 Service Unavailable", error.to_string()),
    };
    let response =
        format!("HTTP/1.0 {status}\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n{body}");
    client.write_all(response.as_bytes()).await
}

async fn answer(node: &Node<Store>, request: &str) -> Result<Option<String>, Box<dyn Error>> {
    let mut words = request.split(' ');
    let method = words.next().unwrap_or_default();
    let path: Vec<_> = words.next().unwrap_or_default().split('/').collect();
    Ok(match (method, &path[1..]) {
        ("GET", ["metrics"]) => Some(Metrics(node).to_string()),
        ("GET", &["keys", key]) => {
            let key = key.to_owned();
            node.read(move |store| store.get(&key)).await??
        }
        ("PUT", &["keys", key, value]) => {
            Some(node.propose((key.into(), value.into())).await?.to_string())
        }
        _ => None,
    })
}
