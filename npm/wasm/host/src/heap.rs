//! Grows the WebAssembly memory in large steps.
//!
//! The allocator asks for 64 KiB at a time. V8 counts each growth as a new allocation of the whole memory, and
//! starts a major garbage collection. With a growing log, that took a third of a node's CPU time.

/// If the memory has grown since the last call, grows it further. Untouched pages are not resident.
pub(crate) fn reserve() {
    #[cfg(target_arch = "wasm32")]
    {
        use std::arch::wasm32::memory_size;
        use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

        const STEP_BYTES: usize = 8 << 20;
        static PAGES: AtomicUsize = AtomicUsize::new(0);

        if PAGES.load(Relaxed) != memory_size(0) {
            drop(std::hint::black_box(Vec::<u8>::with_capacity(STEP_BYTES)));
            PAGES.store(memory_size(0), Relaxed);
        }
    }
}
