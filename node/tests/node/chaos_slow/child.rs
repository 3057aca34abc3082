//! The program of a child process: a node that answers lines of text.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io, process, thread};

use quorate_node::{Config, Error, Node, NodeId, StateMachine, Stop};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::support::{Command, ELECTION_TIMEOUT, SECRET, Store, put};

/// The variable that makes the test a child. Its lines are the mode, the ID, the directory, and `ID ADDRESS` for each
/// peer.
pub(super) const ARGUMENTS: &str = "QUORATE_CHAOS_CHILD";

/// The exit status of a child.
pub(super) enum Exit {
    Storage = 10,
    Excluded,
    Other,
}

/// The variable that selects the second version of the application.
pub(super) const UPGRADED: &str = "QUORATE_CHAOS_UPGRADED";

/// The second version of [`Store`], with a field that counts the writes to the key `counted`.
#[derive(Default, Serialize, Deserialize)]
struct Upgraded {
    #[serde(default)]
    count: u64,
    #[serde(flatten)]
    store: Store,
}

impl StateMachine for Upgraded {
    type Command = Command;
    type Reply = Option<String>;

    fn apply(&mut self, command: Command) -> Option<String> {
        if matches!(&command, Command::Put(key, _) if key == "counted") {
            self.count += 1;
            return Some(self.count.to_string());
        }
        self.store.apply(command)
    }
}

trait Service: StateMachine<Command = Command, Reply = Option<String>> + Send + 'static {
    fn store(&self) -> &Store;
}

impl Service for Store {
    fn store(&self) -> &Store {
        self
    }
}

impl Service for Upgraded {
    fn store(&self) -> &Store {
        &self.store
    }
}

pub(super) async fn run(arguments: &str) -> ! {
    match std::env::var_os(UPGRADED) {
        Some(_) => run_version::<Upgraded>(arguments, 2).await,
        None => run_version::<Store>(arguments, 1).await,
    }
}

async fn run_version<M: Service>(arguments: &str, version: u32) -> ! {
    // The child ends with its parent, which holds the other end of the standard input.
    thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        process::exit(Exit::Other as i32)
    });
    let [mode, id, directory, peers @ ..] = &arguments.lines().collect::<Vec<_>>()[..] else {
        panic!("too few arguments");
    };
    let peers = peers.iter().filter_map(|peer| peer.split_once(' '));
    let config = Config::new(node_id(id), directory, SECRET)
        .peers(peers.map(|(id, address)| (node_id(id), address)))
        .advertise("")
        .version(version)
        .election_timeout(ELECTION_TIMEOUT)
        .request_timeout(Duration::from_millis(300))
        .snapshot_bytes(8 << 10);
    let node = match *mode {
        "create" => Node::create(config, [1, 2, 3].map(NodeId)).await,
        "join" => Node::join(config).await,
        "open" => Node::open(config).await,
        source => Node::<M>::restore(config, source).await,
    };
    let (node, clients) = (node.unwrap(), TcpListener::bind("127.0.0.1:0").await);
    let clients = clients.unwrap();
    let address = clients.local_addr().unwrap();
    println!("\nlistening {} {address}", node.local_addr());
    let reason = loop {
        tokio::select! {
            client = clients.accept() => tokio::spawn(serve(node.clone(), directory.into(), client.unwrap().0)),
            reason = node.closed() => break reason,
        };
    };
    process::exit(match reason {
        Stop::Storage(_) => Exit::Storage,
        Stop::Excluded(_) => Exit::Excluded,
        _ => Exit::Other,
    } as i32)
}

async fn serve(
    node: Node<impl Service>,
    directory: PathBuf,
    mut client: TcpStream,
) -> io::Result<()> {
    let (input, mut output) = client.split();
    let mut lines = BufReader::new(input).lines();
    while let Some(line) = lines.next_line().await? {
        let response = match answer(&node, &directory, &line).await {
            Ok(text) => format!("ok {text}\n"),
            Err(error) if error.had_no_effect() => format!("fail {error}\n"),
            Err(error) => format!("info {error}\n"),
        };
        output.write_all(response.as_bytes()).await?;
    }
    Ok(())
}

async fn answer(node: &Node<impl Service>, directory: &Path, line: &str) -> Result<String, Error> {
    Ok(match line.split(' ').collect::<Vec<_>>()[..] {
        ["write", key, value] => node.propose(put(key, value)).await?.unwrap_or_default(),
        ["read", key] => {
            let key = key.to_owned();
            let value = node
                .read(move |it| it.store().values.get(&key).cloned())
                .await?;
            value.unwrap_or_else(|| "null".into())
        }
        ["written"] => node.read(|it| it.store().written.join(" ")).await?,
        ["leader"] => {
            node.read(|_| ()).await?;
            node.status().leader.map_or(0, |it| it.0).to_string()
        }
        ["replace", old, new] => {
            let patient = node.with_timeout(Duration::from_secs(5));
            patient.replace_member(node_id(old), node_id(new)).await?;
            String::new()
        }
        ["version"] => {
            node.read(|_| ()).await?;
            let status = node.status();
            status.group.map_or(0, |_| status.version).to_string()
        }
        ["checkpoint"] => node.checkpoint().await.map(|()| String::new())?,
        ["backup"] => node
            .backup(directory.with_file_name("backup"))
            .await
            .map(|()| String::new())?,
        ["local"] => node.read_local(|it| it.store().written.join(" ")).await?,
        ["fill"] => {
            tokio::spawn(fill_disk(node.clone(), directory.join("journal")));
            String::new()
        }
        _ => panic!("unknown request: {line}"),
    })
}

/// Lets the journal grow by only a few bytes, so that its next write is torn. A snapshot may shrink it first.
async fn fill_disk(node: Node<impl Service>, journal: PathBuf) {
    let mut status = node.watch();
    let mut limit = u64::MAX;
    while status.changed().await.is_ok() {
        limit = limit.min(fs::metadata(&journal).unwrap().len() + 9);
        let (current, maximum) = (Some(limit), getrlimit(Resource::Fsize).maximum);
        setrlimit(Resource::Fsize, Rlimit { current, maximum }).unwrap();
    }
}

fn node_id(text: &str) -> NodeId {
    NodeId(text.parse().unwrap())
}
