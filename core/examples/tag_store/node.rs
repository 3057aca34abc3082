//! One node: moves bytes between a `TagStore`, its log file and TCP connections.
//!
//! A node's port is also its ID and the name of its log, so no two processes can open one log. It listens on loopback
//! and trusts every connection. Add authentication before you use another address.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::thread;
use std::time::{Duration, SystemTime};

use quorate::crdt::{LogWrite, ReplicaConfig, ReplicaId, TagStore};
use quorate::{Micros, NodeId};

use crate::{Result, commands};

/// The length of each queue, and the most inputs that share one sync of the log.
const QUEUE: usize = 1_024;

enum Input {
    Command(String, Sender<String>),
    Message(NodeId, Vec<u8>),
}

/// Serves until the log cannot be written. `ports` lists all nodes.
pub(crate) fn run(directory: &Path, listener: TcpListener, ports: &[u16]) -> Result<()> {
    let port = listener.local_addr()?.port();
    let id = |port: u16| NodeId(port.into());
    let path = directory.join(format!("{port}.log"));
    let log = match fs::read(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        result => result?,
    };
    let config = ReplicaConfig {
        contacts: ports.iter().map(|&it| ReplicaId::first(id(it))).collect(),
        ..ReplicaConfig::default()
    };
    let random = getrandom::u64()?.to_le_bytes();
    let mut store = TagStore::open(config, id(port), &log, now()?, random)?;
    drop(log);

    let peers: BTreeMap<_, _> = ports.iter().map(|&to| (id(to), dial(port, to))).collect();
    let inputs = listen(listener);
    let mut bytes_sent = 0;
    loop {
        let wait = store.replica().next_deadline().since(now()?);
        // The clock may have been set back since the deadline was chosen.
        let first = inputs.recv_timeout(Duration::from_micros(wait.0.min(1_000_000)));
        let now = now()?;
        let mut replies = Vec::new();
        for input in first.into_iter().chain(inputs.try_iter().take(QUEUE)) {
            match input {
                Input::Command(line, client) => {
                    let reply = commands::run(&mut store, now, bytes_sent, &line);
                    replies.push((
                        client,
                        reply.unwrap_or_else(|error| format!("error: {error}")),
                    ));
                }
                Input::Message(from, bytes) => {
                    if let Err(error) = store.receive(now, from, &bytes) {
                        eprintln!("{port}: a message from {from}: {error}");
                    }
                }
            }
        }
        for (to, bytes) in store.commit(now, |write| write_log(&path, write))? {
            bytes_sent += bytes.len();
            // A slow peer must not hold up this node. The store resends what is dropped.
            let _ = peers.get(&to).map(|peer| peer.try_send(bytes));
        }
        // Reply only now that the writes are durable. The client may have left.
        for (client, reply) in replies {
            let _ = client.send(reply);
        }
        if let Some(alarm) = store.take_alarm() {
            eprintln!("{port}: {alarm}");
        }
    }
}

fn now() -> Result<Micros> {
    Ok(Micros(
        SystemTime::UNIX_EPOCH.elapsed()?.as_micros().try_into()?,
    ))
}

fn write_log(path: &Path, write: LogWrite<'_>) -> io::Result<()> {
    if !write.replaces {
        let mut file = File::options().append(true).open(path)?;
        file.write_all(write.bytes)?;
        return file.sync_data();
    }
    let temporary = path.with_extension("new");
    let mut file = File::create(&temporary)?;
    file.write_all(write.bytes)?;
    file.sync_all()?;
    fs::rename(temporary, path)?;
    #[cfg(unix)]
    File::open(path.with_file_name("."))?.sync_all()?;
    Ok(())
}

/// Returns a queue of messages to a peer. It connects when needed, and drops a message that it cannot send.
fn dial(from: u16, to: u16) -> SyncSender<Vec<u8>> {
    let (queue, messages) = mpsc::sync_channel::<Vec<u8>>(QUEUE);
    thread::spawn(move || {
        for first in &messages {
            let _ = TcpStream::connect((Ipv4Addr::LOCALHOST, to)).and_then(|mut stream| {
                stream.set_nodelay(true)?;
                [first].into_iter().chain(&messages).try_for_each(|bytes| {
                    let header = format!("\0{from} {}\n", bytes.len());
                    stream.write_all(&[header.as_bytes(), &bytes].concat())
                })
            });
        }
    });
    queue
}

fn listen(listener: TcpListener) -> Receiver<Input> {
    let (queue, inputs) = mpsc::sync_channel(QUEUE);
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let queue = queue.clone();
            thread::spawn(move || serve(stream, &queue));
        }
    });
    inputs
}

/// Reads a client's commands or a peer's messages, until the connection ends.
///
/// A message follows a line with a zero byte, its sender and its length.
fn serve(stream: TcpStream, queue: &SyncSender<Input>) -> Result<()> {
    stream.set_nodelay(true)?;
    let (client, replies) = mpsc::channel();
    let mut writer = BufWriter::new(stream.try_clone()?);
    thread::spawn(move || {
        replies.iter().try_for_each(|first| {
            for reply in [first].into_iter().chain(replies.try_iter()) {
                writeln!(writer, "{reply}")?;
            }
            writer.flush()
        })
    });
    let mut reader = BufReader::new(stream);
    loop {
        let mut line = String::new();
        reader.read_line(&mut line)?;
        // A line without its end may be a command that was cut off.
        line.pop().filter(|&end| end == '\n').ok_or("closed")?;
        if let Some((from, length)) = line.strip_prefix('\0').and_then(|it| it.split_once(' ')) {
            let mut bytes = Vec::new();
            (&mut reader)
                .take(length.parse()?)
                .read_to_end(&mut bytes)?;
            queue.send(Input::Message(NodeId(from.parse()?), bytes))?;
        } else {
            queue.send(Input::Command(line, client.clone()))?;
        }
    }
}
