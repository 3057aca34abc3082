//! Three nodes agree on a list of words. One of them crashes, and comes back from its disk.
//!
//! [`Raft`] does no I/O. This example is a complete host: each node is a thread with a timer, a journal file and a
//! state machine. A real service would use sockets instead of channels.
//!
//! A node stops at the first storage error, and does not start without a readable journal. If it went on, it could
//! acknowledge entries that it has lost, or vote twice in one term.
//!
//! ```sh
//! cargo run -p quorate --example raft_group
//! ```

use std::error::Error;
use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::mem;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};
use std::{env, process, thread};

use quorate::raft::{
    Config, Effects, EntryKind, Input, Membership, Message, Raft, Record, Restored,
};
use quorate::{Micros, NodeId};

type Failure = Box<dyn Error + Send + Sync>;

/// What happens to a node from outside.
enum Event {
    /// Another node has sent a message.
    Message(Vec<u8>),
    /// A client wants a word in the list, and to see the list when it is there.
    Append(String, Sender<Vec<String>>),
    /// The process is killed.
    Crash,
}

struct Node {
    raft: Raft,
    started: Instant,
    journal: File,
    /// The way to each node.
    network: Vec<Sender<Event>>,
    /// The state machine: what the committed entries say, in their order.
    words: Vec<String>,
    /// Clients of this node that wait for their word.
    waiting: Vec<(String, Sender<Vec<String>>)>,
}

impl Node {
    /// Starts from a journal that [`create_journal`] made. A missing or unreadable one is an error, not a first start.
    fn open(id: u64, path: &Path, network: Vec<Sender<Event>>) -> Result<Self, Failure> {
        // A crash may have cut off the last write. Any other damage is an error, and the file stays as it is.
        let (restored, whole) = Restored::replay(&fs::read(path)?)?;
        if whole == 0 {
            return Err("the journal has no first record".into());
        }
        let journal = OpenOptions::new().append(true).open(path)?;
        journal.set_len(whole as u64)?;
        journal.sync_all()?;
        Ok(Self {
            raft: Raft::new(Config::new(NodeId(id)), restored, Micros::ZERO)?,
            started: Instant::now(),
            journal,
            network,
            words: Vec::new(),
            waiting: Vec::new(),
        })
    }

    /// Runs until it crashes or fails. What is still in its inbox then, the network delivers later.
    fn run(mut self, inbox: Receiver<Event>) -> Result<Receiver<Event>, Failure> {
        self.step(Input::Tick)?;
        loop {
            let deadline = self.raft.next_deadline().unwrap_or(Micros(u64::MAX));
            let wait = Duration::from_micros(deadline.0.saturating_sub(self.now().0));
            match inbox.recv_timeout(wait) {
                Ok(Event::Message(bytes)) => {
                    // A refused message has changed nothing. It is late, or its sender will say it again.
                    self.offer(Input::Receive(Message::decode(&bytes)?))?;
                }
                Ok(Event::Append(word, client)) => {
                    let payload = word.as_bytes().into();
                    self.waiting.push((word, client));
                    // Refused while no leader is known. The client does not hear of its word then, and asks again.
                    self.offer(Input::Propose { payload })?;
                }
                Err(RecvTimeoutError::Timeout) => self.step(Input::Tick)?,
                Ok(Event::Crash) | Err(RecvTimeoutError::Disconnected) => return Ok(inbox),
            }
        }
    }

    /// Handles an input from outside. Raft may refuse it, which is harmless. Any other error stops the node.
    fn offer(&mut self, input: Input) -> Result<(), Failure> {
        match self.raft.step(self.now(), input).map(mem::take) {
            Ok(effects) => self.perform(effects),
            Err(_refusal) => Ok(()),
        }
    }

    /// Handles an input from this host, which Raft must accept.
    fn step(&mut self, input: Input) -> Result<(), Failure> {
        let effects = mem::take(self.raft.step(self.now(), input)?);
        self.perform(effects)
    }

    /// Sends, writes and applies. Do not retry after an error: a failed sync may have dropped the data, and the next
    /// one would still succeed.
    fn perform(&mut self, effects: Effects) -> Result<(), Failure> {
        let (messages, write, committed) = (effects.send, effects.persist, effects.committed);
        for message in messages {
            let to = usize::try_from(message.to.0)? - 1;
            let _ = self.network[to].send(Event::Message(message.encode()));
        }
        // Write before the next step, which may ask for another write: they must stay in order.
        if let Some(write) = &write {
            for record in write.records() {
                self.journal.write_all(&record.encode())?;
            }
            self.journal.sync_data()?;
        }
        if !committed.is_empty() {
            let index = committed.end - 1;
            for (_, entry) in self.raft.log().range(committed) {
                if entry.kind() == EntryKind::Command {
                    apply(&mut self.words, entry.payload());
                }
            }
            let words = &self.words;
            self.waiting.retain(|(word, client)| {
                let is_there = words.contains(word);
                // The client may have given up.
                let _ = is_there.then(|| client.send(words.clone()));
                !is_there
            });
            self.step(Input::Applied { index })?;
        }
        if let Some(write) = write {
            self.step(Input::Persisted { io: write.io })?;
        }
        Ok(())
    }

    fn now(&self) -> Micros {
        Micros(u64::try_from(self.started.elapsed().as_micros()).unwrap_or(u64::MAX))
    }
}

/// Creates the journal of a node in a new group. It never replaces a file.
fn create_journal(path: &Path) -> Result<(), Failure> {
    // The first record says who the group is.
    let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
    let mut file = File::create_new(path)?;
    file.write_all(&Record::Snapshot(Restored::fresh(group).snapshot).encode())?;
    file.sync_all()?;
    // On Unix, a new file is durable only after its directory is synced.
    if let Some(directory) = path.parent().filter(|_| cfg!(unix)) {
        File::open(directory)?.sync_all()?;
    }
    Ok(())
}

/// Ends the program, as the process of a failed node would end.
fn stop(id: u64, journal: &Path, error: &Failure) -> ! {
    eprintln!(
        "Node {id} stopped: {error}. Check its journal, {}.",
        journal.display()
    );
    process::exit(1)
}

/// Adds a word once, however often its client has asked. `quorate::raft::sessions` does that for commands of any kind.
fn apply(words: &mut Vec<String>, payload: &[u8]) {
    let word = String::from_utf8_lossy(payload).into_owned();
    if !words.contains(&word) {
        words.push(word);
    }
}

/// Has a word appended by whichever node gets that done, and returns the list.
fn append(nodes: &[Sender<Event>], word: &str) -> Vec<String> {
    let mut nodes = nodes.iter().cycle();
    loop {
        let (reply, answer) = channel();
        let node = nodes.next().expect("there is a node");
        let _ = node.send(Event::Append(word.to_owned(), reply));
        if let Ok(words) = answer.recv_timeout(Duration::from_millis(500)) {
            return words;
        }
    }
}

fn main() -> Result<(), Failure> {
    let directory = env::temp_dir().join(format!("quorate-raft-group-{}", process::id()));
    fs::create_dir_all(&directory)?;
    let journal = |id: u64| -> PathBuf { directory.join(format!("{id}.journal")) };

    let (network, inboxes): (Vec<_>, Vec<_>) = [(); 3].map(|()| channel()).into_iter().unzip();
    let start = |id: u64, inbox| {
        let (path, network) = (journal(id), network.clone());
        thread::spawn(move || {
            let result = Node::open(id, &path, network).and_then(|node| node.run(inbox));
            result.unwrap_or_else(|error| stop(id, &path, &error))
        })
    };
    let mut nodes = Vec::new();
    for (id, inbox) in (1..).zip(inboxes) {
        create_journal(&journal(id)).unwrap_or_else(|error| stop(id, &journal(id), &error));
        nodes.push(start(id, inbox));
    }
    println!("{:?}", append(&network, "one"));

    // The first node crashes, leader or not; the other two are a majority and go on.
    network[0].send(Event::Crash)?;
    let inbox = nodes.remove(0).join().expect("the node does not panic");
    println!("{:?}", append(&network[1..], "two"));

    // It starts again with its journal, learns what it has missed, and takes a word itself.
    nodes.push(start(1, inbox));
    let words = append(&network[..1], "three");
    println!("{words:?}");
    assert_eq!(words, ["one", "two", "three"]);

    for node in &network {
        node.send(Event::Crash)?;
    }
    for node in nodes {
        node.join().expect("the node does not panic");
    }
    fs::remove_dir_all(&directory)?;
    Ok(())
}

#[test]
fn the_words_survive_a_crash() {
    main().unwrap();
}

#[test]
fn an_unreadable_journal_is_left_as_it_is() {
    let path = env::temp_dir().join(format!("quorate-unreadable-{}", process::id()));
    assert!(Node::open(1, &path, Vec::new()).is_err() && !path.exists());
    create_journal(&path).unwrap();
    let first_record = fs::read(&path).unwrap();
    for bytes in [
        &b"another file"[..],
        &first_record[..first_record.len() - 1],
        b"",
    ] {
        fs::write(&path, bytes).unwrap();
        assert!(Node::open(1, &path, Vec::new()).is_err());
        assert!(create_journal(&path).is_err());
        assert_eq!(fs::read(&path).unwrap(), bytes);
    }
    fs::remove_file(&path).unwrap();
}

#[test]
fn a_failed_write_stops_the_node() {
    let (network, mut inboxes): (Vec<_>, Vec<_>) = [(); 3].map(|()| channel()).into_iter().unzip();
    let path = |id: u64| env::temp_dir().join(format!("quorate-failing-{}-{id}", process::id()));
    let [mut candidate, mut voter] = [1, 2].map(|id| {
        create_journal(&path(id)).unwrap();
        Node::open(id, &path(id), network.clone()).unwrap()
    });
    // The voter cannot write its vote to a file that is open for reading.
    voter.journal = File::open(path(2)).unwrap();
    candidate.step(Input::Tick).unwrap();
    let timeout = candidate.raft.next_deadline().unwrap().0;
    for node in [&mut candidate, &mut voter] {
        node.started -= Duration::from_micros(10 * timeout);
    }
    candidate.step(Input::Tick).unwrap();
    // Pass on the pre-vote and its answer. The vote request is then in the voter's inbox.
    for (node, inbox) in [(&mut voter, &inboxes[1]), (&mut candidate, &inboxes[0])] {
        while let Ok(Event::Message(bytes)) = inbox.try_recv() {
            node.step(Input::Receive(Message::decode(&bytes).unwrap()))
                .unwrap();
        }
    }
    network[1].send(Event::Crash).unwrap();
    assert!(
        voter
            .run(inboxes.remove(1))
            .is_err_and(|error| error.is::<std::io::Error>())
    );
    for id in [1, 2] {
        fs::remove_file(path(id)).unwrap();
    }
}
