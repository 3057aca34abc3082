//! One node: moves bytes between a `TagStore`, its log file and TCP connections.
//!
//! A node's port is also its ID and the name of its log, so no two processes can open one log. It listens on loopback
//! and trusts every connection. Add authentication before you use another address.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, ErrorKind, Read, Seek, SeekFrom, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};
use std::time::{Duration, Instant, SystemTime};
use std::{env, thread};

use quorate::crdt::{ClusterConfig, LogFiles, TagStore};
use quorate::{Micros, NodeId};

use crate::Result;
use crate::commands::{self, Reply};

/// The length of each queue.
const QUEUE: usize = 1_024;
/// The inputs that are handled within this time share one sync of the log.
const BATCH: Duration = Duration::from_millis(10);

struct Files {
    log: PathBuf,
    draft: PathBuf,
}

enum Input {
    Command(String, Sender<String>),
    Message(NodeId, Vec<u8>),
}

/// Serves until the process ends. `ports` lists all nodes.
pub(crate) fn run(directory: &Path, listener: TcpListener, ports: &[u16]) -> Result<()> {
    let port = listener.local_addr()?.port();
    let log = directory.join(format!("{port}.log"));
    let mut files = Files {
        draft: log.with_extension("new"),
        log,
    };
    let mut store = open(&files.log, port, ports)?;
    let peers: BTreeMap<_, _> = ports.iter().map(|&to| (id(to), dial(port, to))).collect();
    let inputs = listen(listener);
    let mut bytes_sent = 0;
    // A full disk or a wrong peer fails many times a second.
    let mut reported = BTreeMap::new();
    let mut report = |problem: String| {
        reported.retain(|_, at: &mut Instant| at.elapsed().as_secs() < 60);
        reported.entry(problem).or_insert_with_key(|problem| {
            eprintln!("{port}: {problem}");
            Instant::now()
        });
    };
    loop {
        let wait = store.replica().next_deadline().since(now()?);
        // The clock may have been set back since the deadline was chosen.
        let first = inputs.recv_timeout(Duration::from_micros(wait.0.min(1_000_000)));
        let (now, start) = (now()?, Instant::now());
        let more =
            std::iter::from_fn(|| (start.elapsed() < BATCH).then(|| inputs.try_recv().ok())?);
        let mut replies = Vec::new();
        for input in first.into_iter().chain(more) {
            match input {
                Input::Command(line, client) => {
                    replies.push((client, commands::run(&mut store, now, bytes_sent, &line)));
                }
                Input::Message(from, bytes) => {
                    if let Err(error) = store.receive(now, from, &bytes) {
                        report(format!("a message from {from}: {error}"));
                    }
                }
            }
        }
        let (committed, messages) = store.commit_to(now, &mut files);
        // Reply only now that the writes are durable. The client may have left.
        for (client, reply) in replies {
            let _ = client.send(match (reply, &committed) {
                (Ok(Reply::Write(_)), Err(error)) => {
                    format!("error: {error}")
                }
                (Ok(Reply::Write(text) | Reply::Read(text)), _) => text,
                (Err(error), _) => format!("error: {error}"),
            });
        }
        if let Err(error) = committed {
            report(error.to_string());
        }
        for (to, bytes) in messages {
            bytes_sent += bytes.len();
            // A slow peer must not hold up this node. The store resends what is dropped.
            let _ = peers.get(&to).map(|peer| peer.try_send(bytes));
        }
        while let Some(alarm) = store.take_alarm() {
            report(alarm.to_string());
        }
    }
}

fn open(path: &Path, port: u16, ports: &[u16]) -> Result<TagStore> {
    let log = match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        result => result?,
    };
    let name = env::var("TAG_CLUSTER").ok();
    let members = ports.iter().copied().chain([port]).map(id);
    let mut config = ClusterConfig::new(name.as_deref().unwrap_or("example"), members);
    // Version 0.4.0 of this example had no name. Leave this out in a new program.
    config.adopts_unnamed = name.is_none();
    let random = getrandom::u64()?.to_le_bytes();
    Ok(TagStore::open_named(
        config,
        id(port),
        &log,
        now()?,
        random,
    )?)
}

fn id(port: u16) -> NodeId {
    NodeId(port.into())
}

fn now() -> Result<Micros> {
    Ok(Micros(
        SystemTime::UNIX_EPOCH.elapsed()?.as_micros().try_into()?,
    ))
}

impl LogFiles for Files {
    type Error = io::Error;

    fn write_log(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        write_at(&self.log, offset, bytes)
    }

    fn write_draft(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        write_at(&self.draft, offset, bytes)
    }

    fn install_draft(&mut self) -> io::Result<()> {
        fs::rename(&self.draft, &self.log)?;
        #[cfg(unix)]
        File::open(self.log.with_file_name("."))?.sync_all()?;
        Ok(())
    }
}

fn write_at(path: &Path, offset: u64, bytes: &[u8]) -> io::Result<()> {
    let mut file = File::options().write(true).create(offset == 0).open(path)?;
    if file.metadata()?.len() > offset {
        file.set_len(offset)?;
    }
    if file.seek(SeekFrom::End(0))? < offset {
        return Err(io::Error::other("another program has replaced the file"));
    }
    file.write_all(bytes)?;
    file.sync_data()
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
