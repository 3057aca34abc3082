//! A durable tag store on three processes. `docs/guides/tag-store.md` walks through it.
//!
//! ```text
//! tag_store DIRECTORY [PORT...]             starts all nodes and a console
//! tag_store --node DIRECTORY PORT PEER...   starts one node
//! ```
//!
//! The variable `TAG_CLUSTER` sets the name of the cluster.

mod commands;
mod node;

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::Duration;
use std::{env, fs, thread};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

const USAGE: &str =
    "usage: tag_store DIRECTORY [PORT...], or tag_store --node DIRECTORY PORT PEER...";

/// A node's process, which ends with the console. A node needs no clean shutdown.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let result = match &arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["--node", directory, ports @ ..] if !ports.is_empty() => start_node(directory, ports)
            .map_err(|error| {
                format!("the node on port {}, in {directory}: {error}", ports[0]).into()
            }),
        [flag, ..] if flag.starts_with('-') => Err(USAGE.into()),
        [directory] => console(directory, &["7001", "7002", "7003"]),
        [directory, ports @ ..] => console(directory, ports),
        [] => Err(USAGE.into()),
    };
    if let Err(error) = result {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn parse(ports: &[&str]) -> Result<Vec<u16>> {
    ports
        .iter()
        .map(|port| port.parse().map_err(|_| USAGE.into()))
        .collect()
}

fn start_node(directory: &str, ports: &[&str]) -> Result<()> {
    let ports = parse(ports)?;
    fs::create_dir_all(directory)?;
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, ports[0]))?;
    println!("listening on {}", listener.local_addr()?);
    node::run(Path::new(directory), listener, &ports)
}

fn console(directory: &str, arguments: &[&str]) -> Result<()> {
    let ports = parse(arguments)?;
    let mut processes = Vec::new();
    for (number, port) in (1..).zip(arguments) {
        let mut child = Command::new(env::current_exe()?)
            .args(["--node", directory, port])
            .args(arguments.iter().filter(|&peer| peer != port))
            .stdout(Stdio::piped())
            .spawn()?;
        let line = child
            .stdout
            .take()
            .and_then(|output| BufReader::new(output).lines().next());
        let line = line.ok_or("a node did not start; pass another directory or other ports")??;
        eprintln!("node {number} is process {}, {line}", child.id());
        processes.push(Process(child));
    }
    execute(&ports, "sync")?;
    eprintln!("Type a node's number and a command: {}", commands::HELP);
    eprintln!("`sync` waits until the nodes agree. Ctrl-D stops them.");
    let mut result = Ok(());
    for (number, line) in (1_u64..).zip(io::stdin().lock().split(b'\n')) {
        let line = String::from_utf8(line?).map_err(Into::into);
        match line.and_then(|line| execute(&ports, line.trim())) {
            Ok(reply) => writeln!(io::stdout(), "{reply}")?,
            Err(error) => {
                eprintln!("line {number}: {error}");
                result = Err("some commands failed".into());
            }
        }
    }
    result
}

/// Runs one line of the console.
fn execute(ports: &[u16], line: &str) -> Result<String> {
    if line == "sync" {
        for _ in 0..3_000 {
            let versions = ports
                .iter()
                .map(|&port| ask(port, "version"))
                .collect::<Result<Vec<_>>>()?;
            let is_ready =
                |&port: &u16| ask(port, "status").is_ok_and(|it| it.contains("is_ready: true"));
            if versions.iter().all(|version| *version == versions[0]) && ports.iter().all(is_ready)
            {
                return Ok("ok".into());
            }
            thread::sleep(Duration::from_millis(20));
        }
        return Err("the nodes still differ after a minute".into());
    }
    let (number, command) = line.split_once(' ').unwrap_or((line, ""));
    let node = (1..).zip(ports).find(|&(it, _)| number.parse() == Ok(it));
    let (_, &port): (u8, _) =
        node.ok_or_else(|| format!("start with a node from 1 to {}", ports.len()))?;
    let reply = ask(port, command)?;
    match reply.strip_prefix("error: ") {
        Some(error) => Err(error.into()),
        None => Ok(reply),
    }
}

fn ask(port: u16, command: &str) -> Result<String> {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))
        .map_err(|error| format!("the node on port {port} is down: {error}"))?;
    stream.write_all(format!("{command}\n").as_bytes())?;
    Ok(BufReader::new(stream)
        .lines()
        .next()
        .ok_or("the node has stopped")??)
}

#[test]
fn tags_reach_other_nodes_and_survive_in_a_copy_of_the_log() -> Result<()> {
    let directory = tempfile::tempdir()?;
    let bind = || TcpListener::bind((Ipv4Addr::LOCALHOST, 0));
    let [first, second, alone] = [bind()?, bind()?, bind()?];
    let ports = [
        first.local_addr()?,
        second.local_addr()?,
        alone.local_addr()?,
    ]
    .map(|it| it.port());
    let start = |listener, ports: &[u16]| {
        let (path, ports) = (directory.path().to_owned(), ports.to_vec());
        thread::spawn(move || node::run(&path, listener, &ports));
    };
    start(first, &ports[..2]);
    start(second, &ports[..2]);
    for line in [
        "sync",
        "1 tag a x:v 1.9",
        "1 tag a x:v 1.10",
        "1 tag b x:v 2 3",
        "1 tag c x:v 4",
        "sync",
        "2 untag c x:v",
    ] {
        assert_eq!(execute(&ports[..2], line)?, "ok");
    }
    let log = |port| directory.path().join(format!("{port}.log"));
    fs::copy(log(ports[1]), log(ports[2]))?;
    start(alone, &[]);
    assert_eq!(execute(&ports, "3 query x:v !x:v=3")?, "1 found: a");
    assert_eq!(
        execute(&ports, "3 show a")?,
        r#"1 found: x:v="1.10" (version 2)"#
    );
    assert!(
        execute(&ports, "3 tag a colour red")
            .is_err_and(|error| error.to_string().contains("namespace:name"))
    );
    Ok(())
}
