//! Requests to a running node.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::Value;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use ureq::http::{Request, Response};
use ureq::tls::{Certificate, RootCerts, TlsConfig};
use ureq::{Agent, Body};

use super::{Result, cryptography, read};

const PATIENCE: Duration = Duration::from_secs(30);

#[derive(Args)]
pub(super) struct Target {
    /// The address of a node's HTTP API
    #[arg(
        long,
        env = "QUORATE_TAGS_URL",
        default_value = "http://127.0.0.1:7400"
    )]
    url: String,
    /// The access token
    #[arg(long, env = "QUORATE_TAGS_TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// The authorities to trust, as PEM [default: the system's]
    #[arg(long, env = "QUORATE_TAGS_TLS_CA")]
    tls_ca: Option<PathBuf>,
}

pub(super) struct Remote<'a> {
    target: &'a Target,
    agent: Agent,
}

impl Target {
    pub(super) fn connect(&self) -> Result<Remote<'_>> {
        let roots = match (&self.tls_ca, self.url.split_once("://")) {
            (_, Some(("http", _))) => Vec::new(),
            (Some(path), Some(("https", _))) => CertificateDer::pem_slice_iter(&read(path)?)
                .flatten()
                .collect(),
            (None, Some(("https", _))) => rustls_native_certs::load_native_certs().certs,
            _ => return Err("--url must start with http:// or https://".into()),
        };
        let roots: Vec<_> = roots
            .iter()
            .map(|root| Certificate::from_der(root).to_owned())
            .collect();
        let tls = TlsConfig::builder()
            .unversioned_rustls_crypto_provider(cryptography())
            .root_certs(RootCerts::new_with_certs(&roots));
        let config = Agent::config_builder()
            // Neither may carry the token to another address.
            .max_redirects(0)
            .proxy(None)
            .timeout_connect(Some(PATIENCE))
            .http_status_as_error(false)
            .tls_config(tls.build());
        Ok(Remote {
            target: self,
            agent: config.build().new_agent(),
        })
    }
}

impl Remote<'_> {
    /// Posts a body, or gets the path if that is empty.
    pub(super) fn json(&self, path: &str, body: &str) -> Result<Value> {
        let text = self
            .send(path, body, Some(PATIENCE))?
            .into_body()
            .read_to_vec()?;
        Ok(serde_json::from_slice(&text)
            .map_err(|_| format!("{} is not a tag server; check --url", self.target.url))?)
    }

    pub(super) fn download(&self, path: &str) -> Result<Response<Body>> {
        // A download has no time limit, so first check that the node answers.
        self.json("/status", "")?;
        self.send(path, "", None)
    }

    fn send(&self, path: &str, body: &str, limit: Option<Duration>) -> Result<Response<Body>> {
        let url = self.target.url.trim_end_matches('/');
        let mut request = Request::builder()
            .method(if body.is_empty() { "GET" } else { "POST" })
            .uri(format!("{url}{path}"));
        if let Some(token) = &self.target.token {
            request = request.header("authorization", format!("Bearer {token}"));
        }
        let request = self
            .agent
            .configure_request(request.body(body)?)
            .timeout_global(limit)
            .build();
        let response = self.agent.run(request).map_err(|error| {
            format!("no answer from {url} ({error}); check the node, --url and --tls-ca")
        })?;
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        let error: Value =
            serde_json::from_slice(&response.into_body().read_to_vec()?).unwrap_or_default();
        let message = if status == 401 {
            Some("pass its access token in QUORATE_TAGS_TOKEN, or with --token")
        } else {
            error["message"].as_str()
        };
        Err(format!(
            "{url} answered {status}: {}",
            message.unwrap_or("check --url")
        )
        .into())
    }
}
