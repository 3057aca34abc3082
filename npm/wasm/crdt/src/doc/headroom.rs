//! Grows a large memory in large steps.
//!
//! The allocator asks for one page at a time. Beyond about 32 MiB, V8 responds with full garbage collections.

use std::arch::wasm32::memory_size;
use std::hint::black_box;
use std::sync::atomic::{AtomicUsize, Ordering};

const PAGE: usize = 64 << 10;

/// The pages of the memory after the last step of growth. A smaller memory than this first value is left alone.
static PAGES: AtomicUsize = AtomicUsize::new((32 << 20) / PAGE);

/// If the memory has grown since the last call, makes sure that an eighth of it is free.
pub(super) fn keep() {
    let pages = memory_size(0);
    if pages > PAGES.load(Ordering::Relaxed) {
        // Near the limit of the address space this fails, and single pages still work.
        let mut room = Vec::<u8>::new();
        _ = room.try_reserve_exact(pages / 8 * PAGE);
        drop(black_box(room));
        PAGES.store(memory_size(0), Ordering::Relaxed);
    }
}
