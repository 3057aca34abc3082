//! The HTTP API of one node. `openapi.json` describes it.

mod access;
mod admin;
mod batch_ids;
mod connections;
mod error;
mod feed;
pub(crate) mod headers;
mod objects;
mod occurrences;
mod queries;
mod request;
mod search;
mod streams;
#[cfg(test)]
#[cfg(unix)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use quorate_node::tags::TagNode;
use tokio::sync::Semaphore;

pub(crate) use access::{Access, UNNAMED, is_loopback};
pub(crate) use batch_ids::{BATCH_IDS, expire_batch_ids};
use connections::Connections;
pub(crate) use connections::{Shutdown, serve};
use error::Error;
use occurrences::Occurrences;

use crate::limits;

type State = axum::extract::State<Arc<Server>>;
type Reply = Result<Response, Error>;

pub(crate) struct Server {
    node: TagNode,
    cluster: String,
    id: u64,
    access: Access,
    /// One permit for each large query that may run. Without a limit, queries would take the processor from writes.
    queries: Arc<Semaphore>,
    /// The same for exports, each of which keeps a snapshot in memory.
    exports: Arc<Semaphore>,
    /// The number of responses, by the first digit of their status.
    responses: [AtomicU64; 6],
    /// The readers of `POST /changes` that had to start again because of pruning.
    pruned_readers: Occurrences,
    /// Each open request for a page holds a reference, so the number of references counts the readers.
    feed_readers: Arc<()>,
    connections: Arc<Connections>,
    shutdown: Shutdown,
}

impl Server {
    pub(crate) fn new(
        node: TagNode,
        cluster: String,
        id: u64,
        access: Access,
        shutdown: Shutdown,
    ) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            node,
            cluster,
            id,
            access,
            queries: Arc::new(Semaphore::new(cores.max(2))),
            exports: Arc::new(Semaphore::new(limits::EXPORTS)),
            responses: Default::default(),
            pruned_readers: Occurrences::default(),
            feed_readers: Arc::default(),
            connections: Arc::default(),
            shutdown,
        }
    }

    fn has_contact(&self, members: usize) -> bool {
        if members == 0 {
            return true;
        }
        let health = self.node.health();
        health.is_caught_up && health.contact >= members
    }

    /// Call it after a read, so that it covers what the read has shown.
    fn read_token(&self) -> String {
        let tokens: Vec<_> = self
            .node
            .read_tokens()
            .iter()
            .map(ToString::to_string)
            .collect();
        tokens.join(",")
    }

    fn routes(self) -> Router {
        let server = Arc::new(self);
        Router::new()
            .route(
                "/objects/{*key}",
                get(objects::get)
                    .patch(objects::patch)
                    .delete(objects::delete),
            )
            .route("/read", post(objects::read))
            .route("/batch", post(objects::batch))
            .route("/query", post(queries::query))
            .route("/facets", post(queries::facets))
            .route("/names", post(queries::names))
            .route("/changes", get(streams::changes).post(feed::changes))
            .route("/export", get(streams::export))
            .route("/backup", get(streams::backup))
            .route("/ready", get(admin::ready))
            .route("/status", get(admin::status))
            .route("/metrics", get(admin::metrics))
            .route("/members", get(admin::members).put(admin::set_members))
            .route("/erase", post(admin::erase))
            .route(
                "/openapi.json",
                get(async || typed("application/json", include_str!("../../openapi.json"))),
            )
            .fallback(async || {
                Error::new(
                    StatusCode::NOT_FOUND,
                    "no_route",
                    "there is no such path; see /openapi.json",
                )
            })
            .method_not_allowed_fallback(async || {
                Error::new(
                    StatusCode::METHOD_NOT_ALLOWED,
                    "no_route",
                    "this path has no such method; the header Allow lists those it has",
                )
            })
            .layer(axum::middleware::from_fn_with_state(
                Arc::clone(&server),
                access::guard,
            ))
            .with_state(server)
    }
}

fn typed(content_type: &'static str, body: impl IntoResponse) -> Response {
    ([(header::CONTENT_TYPE, content_type)], body).into_response()
}

fn respond(body: &impl serde::Serialize) -> Response {
    typed("application/json", crate::json::write(body) + "\n")
}
