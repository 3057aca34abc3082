//! The page `documents.html`: three devices that share a document, and an inspector for the visitor's own documents.
//!
//! One WebAssembly module runs twice. The [`worker`] owns the documents, so a large one never blocks the [`page`],
//! which only draws. They exchange the messages of [`protocol`].

#[cfg(all(test, target_family = "wasm"))]
#[macro_use(test)]
extern crate quorate_testing;

mod page;
mod protocol;
mod splice;
mod worker;

fn main() {
    if web_sys::window().is_some() {
        page::start();
    } else {
        worker::start();
    }
}
