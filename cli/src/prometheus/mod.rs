//! Range queries against the HTTP API of Prometheus.

pub(crate) mod queries;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};

use serde::Deserialize;
use ureq::Agent;
use ureq::http::{HeaderName, HeaderValue, StatusCode, Uri};
use ureq::tls::{Certificate, RootCerts, TlsConfig};

/// The points in one request. Prometheus refuses more than 11,000.
const MAX_POINTS: i64 = 10_080;

/// Values by their Unix time in seconds.
pub(crate) type Series = BTreeMap<i64, f64>;

/// A client for one server. Its errors are sentences without credentials.
pub(crate) struct Client {
    agent: Agent,
    endpoint: String,
    /// The address without a user or a password.
    shown: String,
    headers: Vec<(HeaderName, HeaderValue)>,
    has_credentials: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Reply {
    status: String,
    #[serde(default)]
    error: String,
    #[serde(default)]
    warnings: Vec<String>,
    /// `VictoriaMetrics` sets this instead of a warning.
    #[serde(default)]
    is_partial: bool,
    data: Option<Matrix>,
}

#[derive(Deserialize)]
struct Matrix {
    result: Vec<Samples>,
}

#[derive(Deserialize)]
struct Samples {
    values: Vec<(f64, String)>,
}

impl Client {
    /// Each of `headers` is `NAME: VALUE`, or `@FILE` for a file of such lines.
    pub(crate) fn new(url: &str, headers: &[String], timeout: Duration) -> Result<Self, String> {
        let uri = url.parse::<Uri>().ok().filter(|uri| uri.query().is_none());
        let parts = uri
            .as_ref()
            .and_then(|uri| uri.scheme_str().zip(uri.authority()));
        let Some((scheme @ ("http" | "https"), authority)) = parts else {
            return Err("--prometheus takes an address such as http://localhost:9090".to_owned());
        };
        let host = authority.as_str().rsplit('@').next().unwrap_or_default();
        let found = rustls_native_certs::load_native_certs();
        // A mistyped SSL_CERT_FILE would otherwise look like a fault of the server.
        if scheme == "https" && found.certs.is_empty() {
            let reason = found.errors.first().map(|error| format!(" ({error})"));
            return Err(format!(
                "found no trusted certificates{}; set SSL_CERT_FILE to a PEM file with the certificate of the server's CA",
                reason.unwrap_or_default()
            ));
        }
        let roots: Vec<_> = found
            .certs
            .iter()
            .map(|it| Certificate::from_der(it).to_owned())
            .collect();
        #[allow(
            deprecated,
            reason = "the post-quantum provider is a large C library to compile"
        )]
        let tls = TlsConfig::builder()
            .unversioned_rustls_crypto_provider(Arc::new(rustls::crypto::ring::default_provider()))
            .root_certs(RootCerts::new_with_certs(&roots));
        let config = Agent::config_builder()
            // A proxy or a redirect would carry the queries and the headers to another address.
            .proxy(None)
            .max_redirects(0)
            .http_status_as_error(false)
            .timeout_global(Some(timeout))
            .tls_config(tls.build());
        Ok(Self {
            agent: config.build().new_agent(),
            endpoint: format!("{}/api/v1/query_range", url.trim_end_matches('/')),
            shown: format!("{scheme}://{host}"),
            headers: parse_headers(headers)?,
            has_credentials: authority.as_str().contains('@'),
        })
    }

    /// Evaluates a query that returns at most one series, every `step` seconds. Times without a value are left out.
    pub(crate) fn range(
        &self,
        query: &str,
        times: &RangeInclusive<i64>,
        step: i64,
    ) -> Result<Series, String> {
        let mut series = Series::new();
        let mut start = *times.start();
        while start <= *times.end() {
            let end = (start + (MAX_POINTS - 1) * step).min(*times.end());
            let result = self.request(query, start, end, step)?;
            if result.len() > 1 {
                return Err(format!(
                    "a query returned {} series; combine them with sum() or max()",
                    result.len()
                ));
            }
            for (time, value) in result.iter().flat_map(|it| &it.values) {
                if let Ok(value @ 0.0..f64::INFINITY) = value.parse() {
                    #[expect(
                        clippy::cast_possible_truncation,
                        reason = "the steps are whole seconds"
                    )]
                    series.insert(*time as i64, value);
                }
            }
            start = end + step;
        }
        Ok(series)
    }

    fn request(
        &self,
        query: &str,
        start: i64,
        end: i64,
        step: i64,
    ) -> Result<Vec<Samples>, String> {
        let address = &self.shown;
        let mut request = self.agent.get(&self.endpoint).query("query", query);
        for (name, value) in [("start", start), ("end", end), ("step", step)] {
            request = request.query(name, value.to_string());
        }
        for (name, value) in &self.headers {
            request = request.header(name, value);
        }
        let failed = |error| match error {
            ureq::Error::Timeout(_) => {
                format!("{address} did not answer in time; raise --timeout, or lower --days")
            }
            ureq::Error::Io(error) if is_untrusted(&error) => format!(
                "the certificate of {address} is not from a trusted authority; set SSL_CERT_FILE to a PEM file with \
                 the certificate of its CA"
            ),
            error => format!(
                "cannot query {address}: {}",
                self.redacted(&error.to_string())
            ),
        };
        let mut response = request.call().map_err(failed)?;
        let status = response.status();
        if status.is_redirection() {
            return Err(format!(
                "{address} answered {status}. Redirects are not followed; give the final address"
            ));
        }
        if matches!(status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
            return Err(format!(
                "{address} answered {status}; pass valid credentials with --header"
            ));
        }
        let body = response.body_mut().read_to_vec().map_err(failed)?;
        let Ok(reply) = serde_json::from_slice::<Reply>(&body) else {
            return Err(format!(
                "{address} answered {status}, but not as the Prometheus API does; check the address"
            ));
        };
        if reply.status != "success" {
            return Err(format!(
                "Prometheus refused a query: {}",
                self.redacted(&reply.error)
            ));
        }
        // A sum that lacks some pods looks like a lower load. Remarks on the query's style are harmless.
        let warning = reply
            .warnings
            .iter()
            .find(|it| !it.starts_with("PromQL info"));
        if warning.is_some() || reply.is_partial {
            let reason = warning.map_or("some storage did not answer", String::as_str);
            return Err(format!(
                "the reply may be partial ({}); try again",
                self.redacted(reason)
            ));
        }
        Ok(reply.data.map(|data| data.result).unwrap_or_default())
    }

    /// A server may quote the request in its messages.
    fn redacted(&self, message: &str) -> String {
        let mut text = message.replace(char::is_control, " ");
        for (_, value) in &self.headers {
            for word in String::from_utf8_lossy(value.as_bytes()).split_whitespace() {
                text = text.replace(word, "…");
            }
        }
        if self.has_credentials && (text.contains('@') || text.contains("Basic")) {
            return "the message is withheld, because it may contain the password".to_owned();
        }
        text
    }
}

fn is_untrusted(error: &io::Error) -> bool {
    matches!(
        error.get_ref().and_then(|it| it.downcast_ref()),
        Some(rustls::Error::InvalidCertificate(
            rustls::CertificateError::UnknownIssuer
        ))
    )
}

fn parse_headers(arguments: &[String]) -> Result<Vec<(HeaderName, HeaderValue)>, String> {
    let mut headers = Vec::new();
    for argument in arguments {
        let text = match argument.strip_prefix('@') {
            Some(path) => fs::read_to_string(path).map_err(|error| format!("{path}: {error}"))?,
            None => argument.clone(),
        };
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let header = line.split_once(':').and_then(|(name, value)| {
                Some((name.trim().parse().ok()?, value.trim().parse().ok()?))
            });
            headers.push(header.ok_or(
                "--header takes 'NAME: VALUE', or @FILE with one such header on each line",
            )?);
        }
    }
    Ok(headers)
}
