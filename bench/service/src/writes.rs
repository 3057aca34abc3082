//! Durable writes on three processes, beside etcd.

use std::time::{Duration, Instant};

use tokio::task::JoinSet;

use crate::Result;
use crate::client::Client;
use crate::process::{Addresses, Server};

const NODES: usize = 3;
const KEYS: usize = 1000;
const VALUE: [u8; 256] = [b'x'; 256];
const WARM_UP: Duration = Duration::from_secs(5);
const ROUND: Duration = Duration::from_secs(3);
const ROUNDS: usize = 5;

/// The label, the number of clients, and the node of the first one. The leader is node 0.
const LOADS: [(&str, usize, usize); 4] = [
    ("1, at the leader", 1, 0),
    ("1, at a follower", 1, 1),
    ("16", 16, 0),
    ("256", 256, 0),
];

pub(crate) async fn run() -> Result<()> {
    // The temporary directory of the system may be in memory.
    let root = tempfile::tempdir_in(".")?;
    let addresses = Addresses::free(2 * NODES)?;
    let (ours, theirs) = addresses.split_at(NODES);
    let quorate = |at| Server::quorate("memory", "create", at, ours, NODES, root.path());
    let mut clusters = [
        Cluster::start(ours, quorate).await?,
        Cluster::start(theirs, |at| Server::etcd(at, theirs, root.path(), &[])).await?,
    ];
    for cluster in &mut clusters {
        cluster.round(16, 0, WARM_UP).await?;
    }
    println!("| clients | system | writes/s | range | p50 ms | p99 ms | server CPU µs/write |");
    println!("|---|---|---:|---:|---:|---:|---:|");
    for (label, clients, first) in LOADS {
        let mut samples = [Vec::new(), Vec::new()];
        for round in 0..ROUNDS {
            for system in [round % 2, 1 - round % 2] {
                samples[system].push(clusters[system].round(clients, first, ROUND).await?);
            }
        }
        for (name, samples) in ["Quorate", "etcd"].into_iter().zip(samples) {
            println!("| {label} | {name} | {} |", summarize(&samples));
        }
    }
    Ok(())
}

struct Cluster {
    servers: Vec<Server>,
    clients: Vec<Client>,
}

struct Sample {
    writes_per_second: f64,
    median: Duration,
    p99: Duration,
    cpu_per_write: Duration,
}

impl Cluster {
    async fn start(
        addresses: &[Addresses],
        start: impl Fn(usize) -> Result<Server>,
    ) -> Result<Self> {
        let servers = (0..NODES).map(start).collect::<Result<_>>()?;
        let mut clients = Vec::new();
        for address in addresses {
            clients.push(Client::connect(&address.clients).await?);
        }
        Ok(Self { servers, clients })
    }

    async fn round(&mut self, clients: usize, first: usize, length: Duration) -> Result<Sample> {
        let revision = self.clients[0].revision().await?;
        self.put_leader_first().await?;
        let (cpu, start) = (self.cpu_time()?, Instant::now());
        let start_client = |number: usize| {
            let client = self.clients[(first + number) % NODES].clone();
            write_until(client, number, start + length)
        };
        let mut latencies = Vec::new();
        for result in (0..clients)
            .map(start_client)
            .collect::<JoinSet<_>>()
            .join_all()
            .await
        {
            latencies.extend(result?);
        }
        let (elapsed, cpu) = (start.elapsed(), self.cpu_time()?.saturating_sub(cpu));
        let writes = u32::try_from(latencies.len())?;
        for client in &self.clients {
            if client.revision().await? != revision + u64::from(writes) {
                return Err("the revision has not grown by the number of writes".into());
            }
        }
        latencies.sort_unstable();
        Ok(Sample {
            writes_per_second: f64::from(writes) / elapsed.as_secs_f64(),
            median: latencies[latencies.len() / 2],
            p99: latencies[latencies.len() * 99 / 100],
            cpu_per_write: cpu / writes,
        })
    }

    async fn put_leader_first(&mut self) -> Result<()> {
        for at in 0..NODES {
            if self.clients[at].is_leader().await? {
                self.clients.swap(0, at);
                return Ok(());
            }
        }
        Err("the cluster has no leader".into())
    }

    fn cpu_time(&self) -> Result<Duration> {
        self.servers.iter().map(Server::cpu_time).sum()
    }
}

async fn write_until(client: Client, number: usize, end: Instant) -> Result<Vec<Duration>> {
    let (mut latencies, mut start) = (Vec::new(), Instant::now());
    while start < end {
        let key = (31 * number + latencies.len()) % KEYS;
        client.put(key, &VALUE).await?;
        let now = Instant::now();
        latencies.push(now - std::mem::replace(&mut start, now));
    }
    Ok(latencies)
}

fn summarize(samples: &[Sample]) -> String {
    let sorted = |column: fn(&Sample) -> f64| {
        let mut values: Vec<_> = samples.iter().map(column).collect();
        values.sort_by(f64::total_cmp);
        values
    };
    let (rates, middle) = (sorted(|it| it.writes_per_second), ROUNDS / 2);
    format!(
        "{:.0} | {:.0}–{:.0} | {:.2} | {:.2} | {:.0}",
        rates[middle],
        rates[0],
        rates[ROUNDS - 1],
        sorted(|it| it.median.as_secs_f64())[middle] * 1e3,
        sorted(|it| it.p99.as_secs_f64())[middle] * 1e3,
        sorted(|it| it.cpu_per_write.as_secs_f64())[middle] * 1e6,
    )
}
