//! The server, the period and the queries that the user chose.

use std::path::PathBuf;

use clap::Args;

use super::queries;
use crate::input::Span;

/// The options of `quorate advise --prometheus`.
#[derive(Debug, Args)]
#[command(next_help_heading = "Prometheus")]
pub(crate) struct PrometheusArguments {
    /// Advise on every HPA in standard input or in --policy, with recordings from this server.
    #[arg(long, value_name = "URL", conflicts_with_all = [
        "html", "write_cheapest", "write_safest", "write_trade_off", "unit", "capacity", "peak_nodes", "LoadArguments",
    ])]
    pub(crate) prometheus: Option<String>,
    /// Send this HTTP header, or those in the lines of @FILE. Can be repeated.
    #[arg(long, value_name = "NAME: VALUE")]
    pub(crate) header: Vec<String>,
    /// The number of days to fetch.
    #[arg(long, value_name = "N", default_value_t = 14, value_parser = clap::value_parser!(u16).range(1..=366))]
    pub(crate) days: u16,
    /// The end of those days, such as 2026-03-01T00:00:00Z [default: now]
    #[arg(long, value_name = "TIME", value_parser = timestamp)]
    pub(crate) end: Option<i64>,
    /// The namespace of objects that name none.
    #[arg(long, value_name = "NAME", default_value = "default")]
    pub(crate) namespace: String,
    /// The time limit of each request.
    #[arg(long, value_name = "TIME", default_value = "60s")]
    pub(crate) timeout: Span,
    /// Add these label matchers to every query, such as cluster=production. Can be repeated.
    #[arg(long, value_name = "MATCHERS", value_parser = queries::selector)]
    pub(crate) selector: Vec<String>,
    /// The query for the cores that all pods of a workload use.
    #[arg(long, value_name = "PROMQL")]
    pub(crate) cpu_query: Option<String>,
    /// The query for the number of replicas.
    #[arg(long, value_name = "PROMQL", default_value = queries::REPLICAS, hide_default_value = true)]
    pub(crate) replicas_query: String,
    /// Print the query templates, and each query that is sent, to standard error.
    #[arg(long)]
    pub(crate) show_queries: bool,
    /// Save each HPA's recording, manifest and patched manifests in this directory.
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) save: Option<PathBuf>,
}

fn timestamp(text: &str) -> Result<i64, &'static str> {
    let time = text
        .parse()
        .map_or_else(|_| text.parse(), jiff::Timestamp::from_second);
    time.map(jiff::Timestamp::as_second)
        .map_err(|_| "expected a time such as 2026-03-01T00:00:00Z, or Unix seconds")
}
