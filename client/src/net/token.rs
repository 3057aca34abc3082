//! Access tokens.

use std::pin::Pin;
use std::{fmt, future};

use futures_util::TryFutureExt;

type Fetch = Pin<Box<dyn Future<Output = Result<String, String>> + Send>>;

/// The access token of a connection: a string, or a function for tokens that expire.
///
/// ```
/// let fixed = quorate_client::Token::from("a token of the server");
/// let renewed = quorate_client::Token::from_fn(|| async { std::fs::read_to_string("token.txt") });
/// ```
pub struct Token {
    pub(super) fetch: Box<dyn FnMut() -> Fetch + Send>,
    pub(super) is_fixed: bool,
}

impl Token {
    /// Calls `fetch` before each attempt to connect, and when the server asks for a new token. A failure is retried.
    pub fn from_fn<F, E>(mut fetch: impl FnMut() -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<String, E>> + Send + 'static,
        E: fmt::Display,
    {
        Self {
            fetch: Box::new(move || Box::pin(fetch().map_err(|error| error.to_string()))),
            is_fixed: false,
        }
    }
}

impl<T: Into<String>> From<T> for Token {
    fn from(token: T) -> Self {
        let token: String = token.into();
        Self {
            fetch: Box::new(move || Box::pin(future::ready(Ok(token.clone())))),
            is_fixed: true,
        }
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Token").finish_non_exhaustive()
    }
}
