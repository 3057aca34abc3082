//! Leases with fencing tokens. `cargo run --example leases` shows one expire, and `cargo test --example leases` runs
//! the state machine in the simulator.
//!
//! A holder can pause until its lease has expired, and then act as if it still had it. So it sends its token with every
//! write to the protected resource, which rejects any token below the highest that it has seen.

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Duration;

use quorate_node::{Config, Context, Node, NodeId, StateMachine};
use serde::{Deserialize, Serialize};

/// The time, log index and position of the command that granted a lease.
///
/// The index and the position alone would do, until a restore from a backup repeats indexes.
type Token = (u64, u64, u64);

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
struct Leases {
    held: BTreeMap<String, Lease>,
    /// The time of the current command, in microseconds, and the token that it would grant.
    now: u64,
    token: Token,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Lease {
    token: Token,
    expires: u64,
}

#[derive(Debug, Serialize, Deserialize)]
enum Command {
    Acquire {
        name: String,
        seconds: u32,
    },
    Renew {
        name: String,
        token: Token,
        seconds: u32,
    },
    Release {
        name: String,
        token: Token,
    },
    /// Lets leases expire in an idle group. Time passes only with commands.
    Tick,
}

impl StateMachine for Leases {
    type Command = Command;
    /// The token of the lease, if the command succeeded.
    type Reply = Option<Token>;

    fn before_apply(&mut self, context: Context) {
        let token = (context.time.0, context.index, context.position);
        debug_assert!(token > self.token, "tokens only grow");
        (self.now, self.token) = (context.time.0, token);
        self.held.retain(|_, lease| lease.expires > self.now);
    }

    fn apply(&mut self, command: Command) -> Option<Token> {
        let after = |seconds| self.now + u64::from(seconds) * 1_000_000;
        match command {
            Command::Acquire { name, seconds } if !self.held.contains_key(&name) => {
                let lease = Lease {
                    token: self.token,
                    expires: after(seconds),
                };
                self.held.insert(name, lease);
                Some(self.token)
            }
            Command::Renew {
                name,
                token,
                seconds,
            } => {
                let lease = self.held.get_mut(&name).filter(|it| it.token == token)?;
                lease.expires = after(seconds);
                Some(token)
            }
            Command::Release { name, token } if self.held.get(&name)?.token == token => {
                self.held.remove(&name);
                Some(token)
            }
            _ => None,
        }
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let directory = tempfile::tempdir()?;
    let config = Config::new(NodeId(1), directory.path(), "replace this secret");
    let node = Node::<Leases>::create(config, [NodeId(1)]).await?;
    let ticker = node.clone();
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(Duration::from_millis(200)).await;
            let _ = ticker.propose(Command::Tick).await;
        }
    });

    let acquire = || {
        node.propose(Command::Acquire {
            name: "printer".into(),
            seconds: 1,
        })
    };
    println!("first holder:   {:?}", acquire().await?);
    println!("while it holds: {:?}", acquire().await?);
    node.wait_for(|leases| !leases.held.contains_key("printer"))
        .await?;
    println!("after expiry:   {:?}", acquire().await?);
    Ok(node.close().await?)
}

#[test]
fn a_name_only_passes_to_a_greater_token_on_every_replica() {
    let (mut highest, mut grants) = (BTreeMap::new(), 0);
    let group = quorate_simtest::Group::with_state(3, |random, leases: &Leases| {
        if *leases == Leases::default() {
            highest.clear();
        }
        for (name, lease) in &leases.held {
            let previous = highest.insert(name.clone(), lease.token);
            assert!(previous <= Some(lease.token) && lease.expires > leases.now);
            grants += usize::from(previous != Some(lease.token));
        }
        let (name, seconds) = (format!("lock {}", random.below(3)), 3);
        // The token is that of the holder, or of one whose lease has ended.
        let token = highest.get(&name).copied().unwrap_or_default();
        match random.below(4) {
            0 => Command::Acquire { name, seconds },
            1 => Command::Renew {
                name,
                token,
                seconds,
            },
            2 => Command::Release { name, token },
            _ => Command::Tick,
        }
    });
    group.check(0..5);
    assert!(grants > 100);
}
