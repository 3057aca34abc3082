//! Benchmarks of `quorate-node` in real processes. `docs/benchmarks/raft.md` has the method and the results.

mod client;
#[path = "../../../node/examples/database/store.rs"]
#[expect(dead_code, reason = "the benchmark reads no values")]
mod database;
mod failover;
mod grpc;
mod process;
mod server;
mod snapshot;
mod writes;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let arguments: Vec<_> = std::env::args().skip(1).collect();
    match &arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["writes"] => writes::run().await,
        ["failover"] => failover::run().await,
        ["snapshot"] => snapshot::run("memory").await,
        ["database"] => snapshot::run("database").await,
        ["serve", "memory", arguments @ ..] => server::run::<server::Store>(arguments).await,
        ["serve", "database", arguments @ ..] => server::run::<database::Store>(arguments).await,
        _ => Err("pass `writes`, `failover`, `snapshot` or `database`".into()),
    }
}
