//! A replicated key-value service. Start its three processes with the argument `create`, and later with `open`.

use std::collections::BTreeMap;
use std::{env, error::Error, process::Command};

use quorate_node::{Config, Node, NodeId, StateMachine};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

#[derive(Default, serde::Serialize, serde::Deserialize)]
struct Store(BTreeMap<String, String>);

impl StateMachine for Store {
    type Command = (String, String);
    type Reply = Option<String>;

    fn apply(&mut self, (key, value): Self::Command) -> Self::Reply {
        self.0.insert(key, value)
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let mode = env::args().nth(1).ok_or("pass `create` or `open`")?;
    let id = env::args().nth(2).map_or(Ok(1), |id| id.parse())?;
    if env::args().len() == 2 {
        let program = env::current_exe()?;
        Command::new(&program).args([&mode, "2"]).spawn()?;
        Command::new(&program).args([&mode, "3"]).spawn()?;
    }
    let config = Config::new(NodeId(id), format!("kv-data/{id}"), "replace this secret")
        .listen(format!("127.0.0.1:710{id}"))
        .peers([1, 2, 3].map(|peer| (NodeId(peer), format!("127.0.0.1:710{peer}"))));
    let node = match mode.as_str() {
        "create" => Node::create(config, [1, 2, 3].map(NodeId)).await?,
        _ => Node::open(config).await?,
    };
    let clients = TcpListener::bind(format!("127.0.0.1:810{id}")).await?;
    println!("node {id} serves clients on port 810{id}");
    loop {
        tokio::select! {
            client = clients.accept() => tokio::spawn(serve(node.clone(), client?.0)),
            reason = node.closed() => return Err(reason.to_string().into()),
        };
    }
}

/// Answers one line: `KEY=VALUE` writes and returns the old value, and `KEY` reads.
async fn serve(node: Node<Store>, mut client: TcpStream) -> std::io::Result<()> {
    let line = BufReader::new(&mut client).lines().next_line().await?;
    let line = line.unwrap_or_default();
    let result = match line.split_once('=') {
        Some((key, value)) => node.propose((key.into(), value.into())).await,
        None => node.read(move |store| store.0.get(&line).cloned()).await,
    };
    let text = result.map_or_else(|error| format!("{error}\n"), |value| format!("{value:?}\n"));
    client.write_all(text.as_bytes()).await
}
