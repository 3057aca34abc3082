//! Range queries against the HTTP API of Prometheus.

mod cluster;
pub(crate) mod options;
mod pods;
pub(crate) mod queries;
pub(crate) mod recorder;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};
use std::{fs, io, thread};

use serde::Deserialize;
use ureq::http::{HeaderName, HeaderValue, Response, StatusCode, Uri};
use ureq::tls::{Certificate, RootCerts, TlsConfig};
use ureq::{Agent, Body};

/// The points in one request. Prometheus visits every series at every point, so pod churn makes long ranges slow.
const MAX_POINTS: i64 = 2_880;
/// A range that the server cannot evaluate is halved down to this size.
const MIN_POINTS: i64 = 45;
/// The seconds to wait before each retry, unless the server names a time.
const PAUSES: [u64; 4] = [1, 2, 4, 8];

/// Values by their Unix time in seconds.
type Series = BTreeMap<i64, f64>;
type Labels = BTreeMap<String, String>;
type Matrix = BTreeMap<Labels, Series>;

/// A missing label is the same as an empty one.
fn label<'a>(labels: &'a Labels, name: &str) -> &'a str {
    labels.get(name).map_or("", String::as_str)
}

/// A client for one server. Its errors are sentences without credentials.
pub(crate) struct Client {
    agent: Agent,
    endpoint: String,
    /// The address without a user or a password.
    shown: String,
    headers: Vec<(HeaderName, HeaderValue)>,
    has_credentials: bool,
    timeout: Duration,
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
    data: Option<Data>,
}

#[derive(Deserialize)]
struct Data {
    result: Vec<Samples>,
}

#[derive(Deserialize)]
struct Samples {
    #[serde(default)]
    metric: Labels,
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
            timeout,
        })
    }

    /// Evaluates a query every `step` seconds, ending at the end of `times`. Times without a value are left out.
    pub(crate) fn range(
        &self,
        query: &str,
        times: &RangeInclusive<i64>,
        step: i64,
    ) -> Result<Matrix, String> {
        let mut matrix = Matrix::new();
        let mut start = times.start() + (times.end() - times.start()) % step;
        let mut points = MAX_POINTS;
        while start <= *times.end() {
            let end = (start + (points - 1) * step).min(*times.end());
            let (status, reply) = self.request(query, [start, end, step])?;
            // A query that loads too many samples gets this status.
            if status == StatusCode::UNPROCESSABLE_ENTITY && (end - start) / step >= MIN_POINTS {
                points = (end - start) / step / 2 + 1;
                continue;
            }
            if reply.status != "success" {
                return Err(format!(
                    "Prometheus refused a query: {}",
                    self.redacted(&reply.error)
                ));
            }
            for samples in reply.data.into_iter().flat_map(|data| data.result) {
                #[expect(
                    clippy::cast_possible_truncation,
                    reason = "the steps are whole seconds"
                )]
                let values =
                    samples
                        .values
                        .iter()
                        .filter_map(|(time, value)| match value.parse() {
                            Ok(value @ 0.0..f64::INFINITY) => Some((*time as i64, value)),
                            _ => None,
                        });
                matrix.entry(samples.metric).or_default().extend(values);
            }
            // A sum that lacks some pods looks like a lower load. Remarks on the query's style are harmless, and so is
            // the warning of Thanos for a range before its oldest data.
            let warning = reply
                .warnings
                .iter()
                .find(|it| !it.starts_with("PromQL info"));
            let is_before_data = matrix.is_empty() && end < *times.end();
            if (warning.is_some() || reply.is_partial) && !is_before_data {
                let reason = warning.map_or("some storage did not answer", String::as_str);
                return Err(format!(
                    "the reply may be partial ({}); try again",
                    self.redacted(reason)
                ));
            }
            start = end + step;
        }
        Ok(matrix)
    }

    /// Sends a query, and repeats it while the server is busy.
    fn send(&self, query: &str, range: [i64; 3]) -> Result<Response<Body>, ureq::Error> {
        let mut pauses = PAUSES.into_iter();
        loop {
            let mut request = self.agent.get(&self.endpoint).query("query", query);
            for (name, value) in ["start", "end", "step"].into_iter().zip(range) {
                request = request.query(name, value.to_string());
            }
            for (name, value) in &self.headers {
                request = request.header(name, value);
            }
            let response = request.call()?;
            let seconds = pauses.next().map(|it| retry_after(&response).unwrap_or(it));
            match seconds.map(Duration::from_secs) {
                Some(pause) if is_busy(response.status()) && pause <= self.timeout => {
                    thread::sleep(pause);
                }
                _ => return Ok(response),
            }
        }
    }

    fn request(&self, query: &str, range: [i64; 3]) -> Result<(StatusCode, Reply), String> {
        let address = &self.shown;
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
        let mut response = self.send(query, range).map_err(failed)?;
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
        let reply = serde_json::from_slice(&body).map_err(|_| {
            if !is_busy(status) && !status.is_server_error() {
                return format!("{address} answered {status}, but not as the Prometheus API does; check the address");
            }
            let text = self.redacted(&String::from_utf8_lossy(&body));
            format!("{address} answered {status} ({:.200}); try again later", text.trim())
        })?;
        Ok((status, reply))
    }

    /// A server may quote the request in its messages.
    fn redacted(&self, message: &str) -> String {
        let mut text = message.replace(char::is_control, " ");
        for (_, value) in &self.headers {
            for word in String::from_utf8_lossy(value.as_bytes()).split_whitespace() {
                // A value such as the tenant `1` is no secret, and occurs in every address.
                if word.len() > 3 {
                    text = text.replace(word, "…");
                }
            }
        }
        if self.has_credentials && (text.contains('@') || text.contains("Basic")) {
            return "the message is withheld, because it may contain the password".to_owned();
        }
        text
    }
}

/// The Unix time in seconds.
pub(crate) fn now() -> i64 {
    UNIX_EPOCH
        .elapsed()
        .map_or(0, |time| time.as_secs().cast_signed())
}

fn is_busy(status: StatusCode) -> bool {
    matches!(status.as_u16(), 429 | 502..=504)
}

/// The seconds to wait. The header has either those or a date.
fn retry_after(response: &Response<Body>) -> Option<u64> {
    let text = response.headers().get("retry-after")?.to_str().ok()?;
    text.parse().ok().or_else(|| {
        let date = jiff::fmt::rfc2822::DateTimeParser::new()
            .parse_timestamp(text)
            .ok()?;
        u64::try_from(date.as_second() - now()).ok()
    })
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
