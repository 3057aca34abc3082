//! The limits for clients. The store itself limits the size of a write.

use std::time::Duration;

pub(crate) const KEY_BYTES: usize = 1_024;
/// The store's default.
pub(crate) const VALUE_BYTES: usize = 64 << 10;
pub(crate) const LIST_ITEMS: usize = 4_096;
pub(crate) const BODY_BYTES: usize = 2 << 20;
pub(crate) const QUERY_DEPTH: usize = 16;
pub(crate) const QUERY_CONDITIONS: usize = 256;
pub(crate) const PAGE: usize = 100_000;
/// The most keys of one read, and the most values in a page of facets.
pub(crate) const SMALL_PAGE: usize = 1_000;
/// A page ends early when it reaches this size.
pub(crate) const PAGE_BYTES: usize = 8 << 20;
/// The token of a read is a list itself, with about one for each member.
pub(crate) const TOKENS: usize = 128;
/// A search with up to this many steps runs on the store, where it delays all other requests.
pub(crate) const SEARCH_STEPS: u64 = 100_000;
/// A page of `POST /changes` ends after this many steps: about 1,000 small objects, or 400 kB.
pub(crate) const FEED_PAGE_STEPS: usize = 100_000;
pub(crate) const EXPORTS: usize = 4;
pub(crate) const LONGEST_WAIT: Duration = Duration::from_secs(300);
/// The time until the head of the next request has arrived. A load balancer that keeps an idle connection for longer
/// can use it just as it closes, and then answers 502. That of AWS keeps one for 60 seconds.
pub(crate) const IDLE: Duration = Duration::from_secs(75);
/// The time for sending a request's body, and for which a client may stop reading.
pub(crate) const STALL: Duration = Duration::from_secs(30);
