//! Three slots, each with a child process.

use std::fmt::Write as _;
use std::io::{self, BufRead};
use std::net::SocketAddr;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::spawn_blocking;

use super::{TEST, child};
use crate::support::{Switch, eventually};

pub(super) struct Cluster {
    pub(super) switch: Switch,
    /// What the next child runs.
    pub(super) program: PathBuf,
    pub(super) is_upgraded: bool,
    slots: [Slot; 3],
    root: TempDir,
}

struct Slot {
    id: u64,
    process: Option<Process>,
    /// The address for clients, while the process runs.
    address: watch::Sender<Option<SocketAddr>>,
}

struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

impl Cluster {
    pub(super) async fn found(program: PathBuf) -> Self {
        let slots = [1, 2, 3].map(|id| Slot {
            id,
            process: None,
            address: watch::Sender::default(),
        });
        let mut cluster = Self {
            switch: Switch::default(),
            slots,
            program,
            is_upgraded: false,
            root: tempfile::tempdir().unwrap(),
        };
        for slot in 0..3 {
            cluster.start(slot, "create").await;
        }
        cluster
    }

    pub(super) fn id(&self, slot: usize) -> u64 {
        self.slots[slot].id
    }

    pub(super) fn directory(&self, slot: usize) -> PathBuf {
        self.root.path().join(self.id(slot).to_string())
    }

    pub(super) fn address(&self, slot: usize) -> watch::Receiver<Option<SocketAddr>> {
        self.slots[slot].address.subscribe()
    }

    pub(super) async fn start(&mut self, slot: usize, mode: &str) {
        let id = self.id(slot);
        let mut arguments = format!("{mode}\n{id}\n{}", self.directory(slot).display());
        for peer in self.slots.iter().map(|it| it.id).filter(|it| *it != id) {
            write!(arguments, "\n{peer} {}", self.switch.route(id, peer)).unwrap();
        }
        // With `SIGXFSZ` ignored, a write beyond the size limit fails as it does on a full disk. If this process dies,
        // a paused child in a group of its own gets `SIGHUP`.
        let mut child = Command::new("sh")
            .args(["-c", r#"trap "" XFSZ; exec "$@""#, "sh"])
            .arg(&self.program)
            .args([TEST, "--nocapture"])
            .env(child::ARGUMENTS, arguments)
            .envs(self.is_upgraded.then_some((child::UPGRADED, "yes")))
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .map(Process)
            .unwrap();
        let stdout = child.0.stdout.take().unwrap();
        self.slots[slot].process = Some(child);
        let addresses = eventually(spawn_blocking(|| read_addresses(stdout))).await;
        let (stdout, [peers, clients]) = addresses.unwrap();
        self.process(slot).stdout = Some(stdout);
        self.switch.plug(id, Some(peers));
        self.slots[slot].address.send_replace(Some(clients));
    }

    pub(super) fn kill(&mut self, slot: usize) {
        self.switch.plug(self.id(slot), None);
        self.slots[slot].address.send_replace(None);
        self.slots[slot].process = None;
    }

    pub(super) fn signal(&mut self, slot: usize, signal: Signal) {
        kill_process(Pid::from_child(self.process(slot)), signal).unwrap();
    }

    pub(super) async fn wait_for_exit(&mut self, slot: usize) -> i32 {
        // Nothing dials the ports of a process that is about to release them.
        self.switch.plug(self.id(slot), None);
        self.slots[slot].address.send_replace(None);
        let mut stdout = self.process(slot).stdout.take().unwrap();
        let ended = spawn_blocking(move || io::copy(&mut stdout, &mut io::sink()));
        eventually(ended).await.unwrap().unwrap();
        self.process(slot).wait().unwrap().code().unwrap()
    }

    /// Gives a slot an unused ID, and returns the old and the new one.
    pub(super) fn renumber(&mut self, slot: usize) -> (u64, u64) {
        let new = self.slots.iter().map(|it| it.id).max().unwrap() + 1;
        (std::mem::replace(&mut self.slots[slot].id, new), new)
    }

    /// Puts a node with a new ID in place of a stopped one.
    pub(super) async fn replace(&mut self, slot: usize) {
        let (old, new) = self.renumber(slot);
        self.start(slot, "join").await;
        let request = format!("replace {old} {new}");
        eventually(async {
            for slot in (0..3).cycle() {
                if self.ask(slot, &request).await.is_some() {
                    break;
                }
            }
        })
        .await;
    }

    /// Waits until every node answers reads, and returns the slot of a recent leader.
    pub(super) async fn leader(&self) -> usize {
        let mut leader = String::new();
        for slot in 0..3 {
            leader = self.insist(slot, "leader").await;
        }
        let slot = (0..3).find(|slot| self.id(*slot).to_string() == leader);
        slot.unwrap_or_default()
    }

    /// Repeats a request until it succeeds.
    pub(super) async fn insist(&self, slot: usize, request: &str) -> String {
        eventually(async {
            loop {
                if let Some(answer) = self.ask(slot, request).await {
                    return answer;
                }
            }
        })
        .await
    }

    pub(super) async fn ask(&self, slot: usize, request: &str) -> Option<String> {
        let address = (*self.slots[slot].address.borrow())?;
        let stream = TcpStream::connect(address).await;
        let mut stream = BufReader::new(stream.expect("the node has stopped unexpectedly"));
        let (kind, text) = exchange(&mut stream, request).await?;
        (kind == "ok").then_some(text)
    }

    fn process(&mut self, slot: usize) -> &mut Child {
        &mut self.slots[slot].process.as_mut().unwrap().0
    }
}

/// Sends a line, and returns the first word and the rest of the answer.
pub(super) async fn exchange(
    stream: &mut BufReader<TcpStream>,
    request: &str,
) -> Option<(String, String)> {
    let (request, mut line) = (format!("{request}\n"), String::new());
    stream.write_all(request.as_bytes()).await.ok()?;
    stream.read_line(&mut line).await.ok()?;
    let (kind, text) = line.strip_suffix('\n')?.split_once(' ')?;
    Some((kind.into(), text.into()))
}

fn read_addresses(mut stdout: ChildStdout) -> (ChildStdout, [SocketAddr; 2]) {
    let mut lines = io::BufReader::new(&mut stdout).lines().map(Result::unwrap);
    let addresses = lines.find_map(|line| {
        let (peers, clients) = line.strip_prefix("listening ")?.split_once(' ')?;
        Some([peers, clients].map(|it| it.parse().unwrap()))
    });
    (stdout, addresses.expect("the child did not start"))
}
