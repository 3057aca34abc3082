//! Where a search runs: on the store if it is small, and otherwise on a snapshot in another thread.
//!
//! A snapshot takes time in proportion to the store, and every write outdates it.

use std::sync::Arc;

use quorate_node::tags::{TagSearch, TagStore};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};

use super::request::Wait;
use super::{Error, Server};
use crate::limits::SEARCH_STEPS;

/// Reading this many bytes and writing them as JSON counts as one step.
pub(super) const BYTES_PER_STEP: usize = 4;

impl Server {
    /// `work` returns `None` if it runs out of steps. It is then called again without a limit.
    pub(super) async fn search<T: Send + 'static>(
        &self,
        wait: &Wait,
        work: impl Fn(&TagSearch<'_>) -> Option<T> + Send + 'static,
    ) -> Result<T, Error> {
        wait.before_read(self).await?;
        self.search_now(wait.deadline, work).await
    }

    /// Searches without waiting for tokens or peers. `deadline` limits the wait for a turn among the large queries.
    pub(super) async fn search_now<T: Send + 'static>(
        &self,
        deadline: Instant,
        work: impl Fn(&TagSearch<'_>) -> Option<T> + Send + 'static,
    ) -> Result<T, Error> {
        let attempt = |store: &TagStore| work(&store.search(SEARCH_STEPS)).ok_or(work);
        let work = match self.node.read(attempt).await? {
            Ok(result) => return Ok(result),
            Err(work) => work,
        };
        let turn = timeout_at(deadline, Arc::clone(&self.queries).acquire_owned())
            .await
            .map_err(|_| Error::busy("queries"))?;
        let snapshot = self.node.snapshot().await?;
        // The turn lasts as long as the work, even if the client leaves.
        let (result, _) = spawn_blocking(move || (work(&snapshot.search(u64::MAX)), turn))
            .await
            .expect("a query does not panic");
        Ok(result.expect("no search takes that many steps"))
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use axum::Router;
    use axum::body::Body;
    use axum::http::Request;
    use hyper::service::Service;
    use hyper_util::service::TowerToHyperService;
    use serde_json::{Value, json};

    use super::*;
    use crate::http::Shutdown;
    use crate::http::tests::{server, start_node};

    async fn post(routes: &Router, path: &str, body: &Value) -> u16 {
        let request = Request::post(format!("{path}?timeout=0")).body(Body::from(body.to_string()));
        let response = TowerToHyperService::new(routes.clone()).call(request.unwrap());
        response.await.unwrap().status().as_u16()
    }

    #[tokio::test]
    async fn between_writes_only_a_large_search_needs_a_snapshot() {
        let (node, _folder) = start_node().await;
        let server = server(node, Shutdown::default());
        // Without a turn, a request for a snapshot is refused.
        let turns = Arc::clone(&server.queries);
        turns.forget_permits(usize::MAX);
        let routes = server.routes();

        let few = json!({ "all": [{ "label": "common" }, { "tag": "t:number", "lt": 12 }] });
        let small = [
            (
                "/query",
                json!({ "where": few, "count": true, "objects": true }),
            ),
            ("/query", json!({ "prefix": "77", "count": true })),
            ("/facets", json!({ "where": few, "tag": "t:number" })),
            ("/facets", json!({ "where": few })),
            ("/read", json!({ "keys": ["1", "2", "3"] })),
            ("/names", json!({})),
            ("/changes", json!({})),
            ("/changes", json!({ "where": few })),
        ];
        for first in (0..10_000).step_by(2_000) {
            let change = |it: u32| json!({ "key": it.to_string(), "tags": { "t:number": it }, "addLabels": ["common"] });
            let changes: Vec<_> = (first..first + 2_000).map(change).collect();
            assert_eq!(
                post(&routes, "/batch", &json!({ "changes": changes })).await,
                200
            );
            for (path, body) in &small {
                assert_eq!(post(&routes, path, body).await, 200, "{body}");
            }
        }
        let large = json!({ "limit": 10_000 });
        assert_eq!(post(&routes, "/query", &large).await, 503);
        turns.add_permits(1);
        assert_eq!(post(&routes, "/query", &large).await, 200);
    }
}
