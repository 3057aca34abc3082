//! What one replica sends another: a delta, or a full state, as bytes; alone, or as the answer to a
//! greeting.
//!
//! Sets and counters are made of the same events, so a counter's bytes are well-formed for a set. That
//! they are not a set's is found by the set itself, when it is asked to join them. What it cannot
//! know is which numbers JavaScript has no exact form for.

use js_sys::Uint8Array;
use quorate_crdt::{Answer, Greeting, News, NewsBytes, Store, VersionVector};
use wasm_bindgen::JsValue;

use quorate_wasm::argument;
use quorate_wasm::error::QuorateError;
use quorate_wasm::record::{number, record};
use quorate_wasm::version::check_counters;

/// An update that came in.
#[derive(Debug)]
pub(super) enum Update {
    /// The answer to a greeting.
    Answer(Answer),
    /// What is new, by itself.
    News(News),
}

/// An update that goes out.
pub(super) struct Outgoing {
    events: u64,
    news: NewsBytes,
}

impl Outgoing {
    /// What a replica that has seen `since` lacks.
    pub(super) fn since(store: &Store, since: &VersionVector) -> Self {
        Self {
            events: store.context().excess_over(since),
            news: store.news_since(Some(since)),
        }
    }

    /// What the replica lacks that sent a greeting. It is sent one event at least if another event has the
    /// place of one there.
    pub(super) fn answer(store: &Store, greeting: &Greeting, answer: Option<NewsBytes>) -> Self {
        match answer {
            None => Self::since(store, &greeting.context),
            Some(news) => Self {
                events: store.context().excess_over(&greeting.context).max(1),
                news,
            },
        }
    }

    /// The update as a plain object.
    pub(super) fn show(&self) -> Result<JsValue, QuorateError> {
        let kind = if self.news.is_full { "full" } else { "delta" };
        Ok(record(&[
            ("kind", kind.into()),
            ("events", number(self.events)?),
            ("bytes", Uint8Array::from(&self.news.bytes[..]).into()),
        ]))
    }
}

impl Update {
    /// Reads an update.
    pub(super) fn decode(bytes: &JsValue) -> Result<Self, QuorateError> {
        let bytes = argument::bytes(bytes, "bytes")?;
        let update = if Answer::is_answer(&bytes) {
            Self::Answer(Answer::decode(&bytes)?)
        } else {
            Self::News(News::decode(&bytes)?)
        };
        check_counters(update.news().context())?;
        Ok(update)
    }

    /// What is new.
    pub(super) fn news(&self) -> &News {
        match self {
            Self::Answer(answer) => &answer.news,
            Self::News(news) => news,
        }
    }

    /// The same without what surrounds it.
    pub(super) fn into_news(self) -> News {
        match self {
            Self::Answer(answer) => answer.news,
            Self::News(news) => news,
        }
    }
}
