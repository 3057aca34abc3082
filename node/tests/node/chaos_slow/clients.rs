//! Clients that read and write registers on all nodes, and record what they see.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::net::SocketAddr;

use quorate_base::Random;
use tokio::io::BufReader;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::cluster::{Cluster, exchange};
use crate::support::eventually;

const CLIENTS: usize = 9;
const KEYS: u64 = 4;
const WRITES_PER_STEP: usize = 40;

pub(super) struct Clients {
    record: watch::Sender<Record>,
    tasks: JoinSet<()>,
}

#[derive(Default)]
pub(super) struct Record {
    /// The events in the JSON Lines format of `quorate lincheck`.
    pub(super) history: String,
    pub(super) acknowledged: BTreeSet<u64>,
    pub(super) refused: BTreeSet<u64>,
    /// The number of an operation is also its client in the history, and the value that it writes.
    operations: u64,
}

impl Clients {
    pub(super) fn start(cluster: &Cluster) -> Self {
        let record = watch::Sender::default();
        let client = |number| run(number, cluster.address(number % 3), record.clone());
        let tasks = (0..CLIENTS).map(client).collect();
        Self { record, tasks }
    }

    pub(super) async fn wait_for_writes(&self) {
        let mut record = self.record.subscribe();
        let target = record.borrow().acknowledged.len() + WRITES_PER_STEP;
        let reached = record.wait_for(|it| it.acknowledged.len() >= target);
        eventually(reached).await.unwrap();
    }

    /// Operations in flight keep an unknown outcome.
    pub(super) async fn stop(mut self) -> Record {
        self.tasks.shutdown().await;
        self.record.send_replace(Record::default())
    }
}

async fn run(
    number: usize,
    mut address: watch::Receiver<Option<SocketAddr>>,
    record: watch::Sender<Record>,
) {
    let mut random = Random::new(number as u64);
    loop {
        let current = *address.borrow_and_update();
        if let Some(current) = current
            && let Ok(stream) = TcpStream::connect(current).await
        {
            let mut stream = BufReader::new(stream);
            // The clients of one node that only read would notice if it served stale values while it is cut off.
            let writes = if number < 3 { 0 } else { 700 };
            while operate(
                &mut stream,
                random.below(KEYS),
                random.chance(writes),
                &record,
            )
            .await
            {}
        }
        let _ = address.changed().await;
    }
}

/// Performs one operation, and returns whether the connection is still open.
async fn operate(
    stream: &mut BufReader<TcpStream>,
    key: u64,
    is_write: bool,
    record: &watch::Sender<Record>,
) -> bool {
    let id = record.borrow().operations;
    let (request, call) = if is_write {
        (
            format!("write {key} {id}"),
            format!(r#""write","value":{id}"#),
        )
    } else {
        (format!("read {key}"), r#""read""#.into())
    };
    record.send_modify(|record| {
        record.operations += 1;
        record.log(id, &format!(r#""invoke","key":"{key}","op":{call}"#));
    });
    let answer = exchange(stream, &request).await;
    let (kind, value) = answer.as_ref().map_or(("info", ""), |it| (&*it.0, &*it.1));
    record.send_modify(|record| {
        match (kind, is_write) {
            ("ok", false) => return record.log(id, &format!(r#""ok","value":{value}"#)),
            ("ok", true) => record.acknowledged.extend([id]),
            ("fail", true) => record.refused.extend([id]),
            _ => {}
        }
        record.log(id, &format!(r#""{kind}""#));
    });
    answer.is_some()
}

impl Record {
    fn log(&mut self, client: u64, rest: &str) {
        writeln!(self.history, r#"{{"client":{client},"type":{rest}}}"#).unwrap();
    }
}
