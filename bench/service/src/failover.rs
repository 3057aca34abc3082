//! The time from `kill -9` of the leader until a write on a follower returns, beside etcd.

use std::path::Path;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, sleep};

use crate::Result;
use crate::client::Client;
use crate::process::{Addresses, Server};

const KILLS: usize = 40;
/// The default timeout and heartbeat interval of `quorate-node`. Pre-vote is off by default in etcd 3.4.
const ETCD_TIMING: [&str; 3] = [
    "--election-timeout=500",
    "--heartbeat-interval=100",
    "--pre-vote",
];
/// etcd loses a write that it has forwarded to the dead leader, so its client must repeat it. Quorate's node does that.
const ETCD_REPEAT: Duration = Duration::from_millis(10);
const GIVE_UP: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum System {
    Quorate,
    Etcd,
}

pub(crate) async fn run() -> Result<()> {
    println!("| nodes | system | median ms | second slowest | slowest |\n|---|---|---:|---:|---:|");
    for nodes in [3, 5] {
        // The temporary directory of the system may be in memory.
        let root = tempfile::tempdir_in(".")?;
        let addresses = Addresses::free(2 * nodes)?;
        let (ours, theirs) = addresses.split_at(nodes);
        let mut clusters = [
            Cluster::start(System::Quorate, ours, root.path())?,
            Cluster::start(System::Etcd, theirs, root.path())?,
        ];
        // The systems take turns, so that other work on the machine disturbs both alike.
        for kill in 0..KILLS {
            for cluster in &mut clusters {
                cluster.fail_over(kill).await?;
            }
        }
        let revision = clusters[0].connect().await?[0].revision().await?;
        if revision != KILLS as u64 {
            return Err(format!("Quorate applied {revision} of {KILLS} writes").into());
        }
        for cluster in &mut clusters {
            cluster.times.sort();
            let ms = |at: usize| cluster.times[at].as_secs_f64() * 1e3;
            let median = f64::midpoint(ms(KILLS / 2 - 1), ms(KILLS / 2));
            let (system, second, slowest) = (cluster.system, ms(KILLS - 2), ms(KILLS - 1));
            println!("| {nodes} | {system:?} | {median:.1} | {second:.1} | {slowest:.1} |");
        }
    }
    Ok(())
}

struct Cluster<'a> {
    system: System,
    addresses: &'a [Addresses],
    root: &'a Path,
    servers: Vec<Server>,
    times: Vec<Duration>,
}

impl<'a> Cluster<'a> {
    fn start(system: System, addresses: &'a [Addresses], root: &'a Path) -> Result<Self> {
        let mut cluster = Self {
            system,
            addresses,
            root,
            servers: Vec::new(),
            times: Vec::new(),
        };
        for at in 0..addresses.len() {
            cluster.servers.push(cluster.launch(at, "create")?);
        }
        Ok(cluster)
    }

    fn launch(&self, at: usize, mode: &str) -> Result<Server> {
        let (all, root) = (self.addresses, self.root);
        match self.system {
            System::Quorate => Server::quorate("memory", mode, at, all, all.len(), root),
            System::Etcd => Server::etcd(at, all, root, &ETCD_TIMING),
        }
    }

    /// Connects to every server, and waits until each answers a linearizable read.
    async fn connect(&self) -> Result<Vec<Client>> {
        let (mut clients, deadline) = (Vec::new(), Instant::now() + GIVE_UP);
        for address in self.addresses {
            let client = Client::connect(&address.clients).await?;
            while let Err(error) = client.revision().await {
                if Instant::now() > deadline {
                    return Err(error);
                }
                sleep(Duration::from_millis(50)).await;
            }
            clients.push(client);
        }
        Ok(clients)
    }

    /// Kills the leader, times one write, and restarts the killed server.
    async fn fail_over(&mut self, kill: usize) -> Result<()> {
        let clients = self.connect().await?;
        // The varying wait spreads the kills over a heartbeat interval.
        sleep(Duration::from_millis(500 + 37 * kill as u64 % 100)).await;
        let leader = leader_of(&clients).await?;
        let follower = &clients[(leader + 1 + kill % (clients.len() - 1)) % clients.len()];
        let started = Instant::now();
        self.servers[leader].kill()?;
        match self.system {
            System::Quorate => follower.put(kill, b"value").await?,
            System::Etcd => tokio::time::timeout(GIVE_UP, put_repeatedly(follower, kill)).await?,
        }
        self.times.push(started.elapsed());
        self.servers[leader].wait()?;
        self.servers[leader] = self.launch(leader, "open")?;
        self.connect().await.map(drop)
    }
}

async fn leader_of(clients: &[Client]) -> Result<usize> {
    let deadline = Instant::now() + GIVE_UP;
    while Instant::now() < deadline {
        for (at, client) in clients.iter().enumerate() {
            if client.is_leader().await? {
                return Ok(at);
            }
        }
        sleep(Duration::from_millis(50)).await;
    }
    Err("the group has no leader".into())
}

/// Starts the same write again and again, until one of them succeeds.
async fn put_repeatedly(client: &Client, key: usize) {
    let (mut writes, mut repeats) = (JoinSet::new(), interval(ETCD_REPEAT));
    repeats.set_missed_tick_behavior(MissedTickBehavior::Skip);
    loop {
        tokio::select! {
            _ = repeats.tick() => {
                let client = client.clone();
                writes.spawn(async move { client.put(key, b"value").await });
            }
            Some(result) = writes.join_next() => if let Ok(Ok(())) = result {
                return;
            },
        }
    }
}
