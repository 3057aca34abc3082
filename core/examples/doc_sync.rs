//! A server that keeps a to-do list in a log file and syncs it with JavaScript clients over TCP.
//!
//! ```sh
//! cargo run -p quorate --features serde --example doc_sync -- todos.log 7070
//! ```
//!
//! Each line that you type becomes an item, and Ctrl-D stops the server. The client is in `npm/examples/rust-peer`.
//! On the wire, each message follows its length in four big-endian bytes. Clients are not authenticated.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::{self, Path};
use std::sync::mpsc::{self, SyncSender};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use std::{env, thread};

use quorate::Micros;
use quorate::crdt::doc::Doc;
use quorate::crdt::sync::{
    Event, LinkId, LinkOptions, Origin, Role, StoreId, StoreLayout, StoreWrite, SyncedDoc, TICK,
};

#[derive(serde::Serialize, serde::Deserialize)]
struct Todo {
    title: String,
    author: String,
}

/// What other threads pass to the thread that owns the document.
enum Input {
    Typed(String),
    Connected(TcpStream),
    Message(LinkId, Vec<u8>),
    Closed(LinkId),
    Quit,
}

fn main() -> Result<(), Box<dyn Error>> {
    let path = path::absolute(env::args().nth(1).unwrap_or("todos.log".into()))?;
    let port: u16 = env::args().nth(2).map_or(Ok(7070), |port| port.parse())?;

    // The seed must differ in every run, because the replica ID is derived from it.
    let mut doc = SyncedDoc::new(RandomState::new().hash_one(now().0));
    doc.subscribe(false, true);
    let store = load(&mut doc, &path)?;

    let listener = TcpListener::bind(("127.0.0.1", port))?;
    println!("Listening on {}", listener.local_addr()?);
    let (sender, inputs) = mpsc::sync_channel(64);
    let (accepted, typed) = (sender.clone(), sender.clone());
    thread::spawn(move || {
        listener
            .incoming()
            .flatten()
            .try_for_each(|socket| accepted.send(Input::Connected(socket)))
    });
    thread::spawn(move || {
        let lines = io::stdin().lines().map_while(Result::ok).map(Input::Typed);
        lines
            .chain([Input::Quit])
            .try_for_each(|input| typed.send(input))
    });

    let (mut sockets, mut last_tick) = (BTreeMap::new(), Instant::now());
    let tick = Duration::from_micros(TICK.0);
    loop {
        while let Some(event) = doc.next_event() {
            if let Event::Changes { .. } = event {
                print_todos(doc.doc());
            }
        }
        while let Some(write) = doc.next_write(store) {
            save(&path, &write)?;
            doc.finish_write(store, true);
        }
        for (&link, socket) in &mut sockets {
            if send(&mut doc, link, socket).is_err() {
                // This ends the thread that reads the socket, which then reports `Closed`.
                let _ = socket.shutdown(Shutdown::Both);
            }
        }

        match inputs.recv_timeout(tick.saturating_sub(last_tick.elapsed())) {
            Ok(Input::Typed(title)) => {
                let todo = Todo {
                    title,
                    author: "Rust".into(),
                };
                doc.transact(now(), Origin::NONE, |doc| {
                    doc.edit(now()).list("todos").push(&todo)
                })?;
            }
            Ok(Input::Connected(socket)) => {
                // A server link sends an edit only after it is in the log.
                let link = doc.connect(LinkOptions::new(Role::Server));
                let (reader, sender) = (socket.try_clone()?, sender.clone());
                thread::spawn(move || {
                    let _ = read_messages(reader, link, &sender);
                    sender.send(Input::Closed(link))
                });
                socket.set_write_timeout(Some(tick))?;
                sockets.insert(link, socket);
            }
            Ok(Input::Message(link, message)) => {
                if let Err(error) = doc.receive(now(), link, &message) {
                    eprintln!("Closing a connection: {error}");
                    doc.disconnect(link);
                    sockets
                        .remove(&link)
                        .map(|socket| socket.shutdown(Shutdown::Both));
                }
            }
            Ok(Input::Closed(link)) => {
                doc.disconnect(link);
                sockets.remove(&link);
            }
            Ok(Input::Quit) => return Ok(()),
            Err(_) => {}
        }
        if last_tick.elapsed() >= tick {
            doc.tick();
            last_tick = Instant::now();
        }
    }
}

fn print_todos(doc: &Doc) {
    // A client can store any JSON. Skip items of another type.
    let list = doc.list("todos");
    let todos = list.iter().filter_map(|(_, item)| item.to::<Todo>().ok());
    let todos: Vec<_> = todos
        .map(|todo| format!("{} ({})", todo.title, todo.author))
        .collect();
    println!("To do: {}", todos.join(", "));
}

fn now() -> Micros {
    let time = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    Micros(u64::try_from(time.as_micros()).unwrap_or(u64::MAX))
}

/// Merges the log into the document, and creates the file if there is none.
fn load(doc: &mut SyncedDoc, path: &Path) -> Result<StoreId, Box<dyn Error>> {
    let store = doc.attach_store(StoreLayout::Log);
    let file = File::options()
        .create(true)
        .truncate(false)
        .write(true)
        .open(path)?;
    let intact = doc.load_log(now(), store, &fs::read(path)?, Origin::NONE)?;
    // Cut off what a crash left of the last write.
    file.set_len(intact as u64)?;
    file.sync_all()?;
    Ok(store)
}

/// Appends to the log, or replaces it atomically.
fn save(path: &Path, write: &StoreWrite) -> io::Result<()> {
    if !write.replaces {
        let mut file = File::options().append(true).open(path)?;
        return file.write_all(&write.bytes).and_then(|()| file.sync_data());
    }
    let temporary = path.with_extension("new");
    let mut file = File::create(&temporary)?;
    file.write_all(&write.bytes)?;
    file.sync_all()?;
    fs::rename(&temporary, path)?;
    // On Unix, a rename is durable only after its directory is synced.
    let directory = path.parent().filter(|_| cfg!(unix));
    directory.map_or(Ok(()), |directory| File::open(directory)?.sync_all())
}

fn send(doc: &mut SyncedDoc, link: LinkId, socket: &mut TcpStream) -> io::Result<()> {
    while let Some(message) = doc.next_message(link) {
        let length = u32::try_from(message.len()).map_err(io::Error::other)?;
        socket.write_all(&[&length.to_be_bytes(), &message[..]].concat())?;
    }
    Ok(())
}

/// Passes messages on until the connection ends or a message exceeds 16 MiB.
fn read_messages(
    mut socket: TcpStream,
    link: LinkId,
    sender: &SyncSender<Input>,
) -> Result<(), Box<dyn Error>> {
    loop {
        let mut length = [0; 4];
        socket.read_exact(&mut length)?;
        let length = u32::from_be_bytes(length) as usize;
        if length > 16 << 20 {
            return Err("the message is too long".into());
        }
        let mut message = vec![0; length];
        socket.read_exact(&mut message)?;
        sender.send(Input::Message(link, message))?;
    }
}
