//! Starts the servers, and reads their CPU time and memory from Linux's `/proc`.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use crate::Result;

/// The addresses of one server.
#[derive(Clone, Debug)]
pub(crate) struct Addresses {
    pub(crate) clients: String,
    peers: String,
}

impl Addresses {
    /// Finds free ports on the loopback interface.
    pub(crate) fn free(count: usize) -> Result<Vec<Self>> {
        let mut reserved = Vec::new();
        let mut reserve = || {
            let listener = TcpListener::bind("127.0.0.1:0")?;
            let address = listener.local_addr()?.to_string();
            reserved.push(listener);
            Result::Ok(address)
        };
        let pair = |_| {
            let (clients, peers) = (reserve()?, reserve()?);
            Ok(Self { clients, peers })
        };
        (0..count).map(pair).collect()
    }
}

/// A server process. Dropping it kills it.
#[derive(Debug)]
pub(crate) struct Server(Child);

impl Server {
    /// Starts the node at index `at`. The first `founders` addresses are those of the initial voters.
    pub(crate) fn quorate(
        state: &str,
        mode: &str,
        at: usize,
        all: &[Addresses],
        founders: usize,
        root: &Path,
    ) -> Result<Self> {
        let child = Command::new(std::env::current_exe()?)
            .args(["serve", state, mode, &(at + 1).to_string()])
            .arg(root.join(format!("quorate-{at}")))
            .args([&all[at].clients, &all[at].peers])
            .args(all[..founders].iter().map(|it| &it.peers))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        Ok(Self(child))
    }

    pub(crate) fn etcd(at: usize, all: &[Addresses], root: &Path, flags: &[&str]) -> Result<Self> {
        let member = |at: usize| format!("node{at}=http://{}", all[at].peers);
        let members: Vec<_> = (0..all.len()).map(member).collect();
        let Addresses { clients, peers } = &all[at];
        let child = Command::new("etcd")
            .arg("--data-dir")
            .arg(root.join(format!("etcd-{at}")))
            .args([
                format!("--name=node{at}"),
                format!("--listen-client-urls=http://{clients}"),
                format!("--advertise-client-urls=http://{clients}"),
                format!("--listen-peer-urls=http://{peers}"),
                format!("--initial-advertise-peer-urls=http://{peers}"),
                format!("--initial-cluster={}", members.join(",")),
                "--logger=zap".into(),
                "--log-level=error".into(),
            ])
            .args(flags)
            .spawn();
        let child = child.map_err(|error| format!("cannot start `etcd` ({error}): add it to PATH"));
        Ok(Self(child?))
    }

    /// Sends `SIGKILL`, without waiting for the process to end.
    pub(crate) fn kill(&mut self) -> Result<()> {
        Ok(self.0.kill()?)
    }

    pub(crate) fn wait(&mut self) -> Result<()> {
        Ok(self.0.wait().map(drop)?)
    }

    /// Gives a Quorate server a command, and waits until it is done.
    pub(crate) async fn command(&mut self, line: &str) -> Result<()> {
        writeln!(self.0.stdin.as_ref().ok_or("no input")?, "{line}")?;
        let mut output = self.0.stdout.take().ok_or("no output")?;
        let read = move || (BufReader::new(&mut output).lines().next(), output);
        let (answer, output) = tokio::task::spawn_blocking(read).await?;
        self.0.stdout = Some(output);
        answer.ok_or("the server has stopped")??;
        Ok(())
    }

    /// Returns the user and system time of all threads.
    pub(crate) fn cpu_time(&self) -> Result<Duration> {
        let stat = fs::read_to_string(format!("/proc/{}/stat", self.0.id()))?;
        let fields = stat.rsplit(") ").next().unwrap_or_default().split(' ');
        let ticks = fields.skip(11).take(2).map(str::parse::<u32>);
        Ok(Duration::from_millis(10) * ticks.sum::<std::result::Result<u32, _>>()?)
    }

    /// Returns the peak resident size in megabytes since the last call.
    pub(crate) fn take_peak_megabytes(&self) -> Result<u64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.0.id()))?;
        fs::write(format!("/proc/{}/clear_refs", self.0.id()), "5")?;
        let mut words = status.split_whitespace().skip_while(|it| *it != "VmHWM:");
        Ok(words.nth(1).ok_or("no VmHWM")?.parse::<u64>()? * 1024 / 1_000_000)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}
