//! The user's files, by the hash of their contents. The browser keeps them for reloads and for other tabs.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{self, Read};

use js_sys::futures::JsFuture;
use js_sys::{Array, Promise};
use quorate_base::codec::hash_with_seed;
use quorate_engine::shared::file::GivenFile;
use wasm_bindgen::prelude::*;
use web_sys::File;

use super::Slices;
use crate::samples;
use crate::source::FileId;

/// Links hold the hashes, so this size must not change.
const HASHED_BLOCK: u64 = 4 << 20;

// `workbench-worker.js` provides both. Neither promise is ever rejected.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = quorateKeepFile)]
    fn keep_file(hash: &str, file: &File) -> Promise;

    #[wasm_bindgen(js_name = quorateKeptFile)]
    fn kept_file(hash: &str) -> Promise;
}

#[derive(Default)]
pub struct Store(RefCell<BTreeMap<String, File>>);

impl Store {
    pub fn get(&self, id: &FileId) -> Option<File> {
        if id.has_contents_of(&samples::manifest_id()) {
            return Some(file_of(&id.name, samples::MANIFEST));
        }
        self.0.borrow().get(id.hash.as_ref()?).cloned()
    }

    pub async fn keep(&self, id: &FileId, file: &File) {
        if let Some(hash) = &id.hash {
            self.insert(hash, keep_file(hash, file)).await;
        }
    }

    /// Fetches files from the browser's storage, and returns those that it lacks.
    pub async fn load(&self, ids: Vec<FileId>) -> Vec<FileId> {
        let mut missing = Vec::new();
        for id in ids {
            if missing.contains(&id) || self.get(&id).is_some() {
                continue;
            }
            if let Some(hash) = &id.hash {
                self.insert(hash, kept_file(hash)).await;
            }
            if self.get(&id).is_none() {
                missing.push(id);
            }
        }
        missing
    }

    async fn insert(&self, hash: &str, file: Promise) {
        if let Ok(file) = JsFuture::from(file).await.and_then(JsCast::dyn_into) {
            self.0.borrow_mut().insert(hash.into(), file);
        }
    }
}

/// Hashes each block of a file, with the hash of the block before it as the seed.
pub fn identify(file: &File) -> io::Result<FileId> {
    let mut source = GivenFile::new(file.clone().into())?;
    let (activity, length) = (format!("Reading {}", file.name()), source.length());
    let (mut hash, mut block, mut slices) = (0, Vec::new(), Slices::new());
    for index in 0..length.div_ceil(HASHED_BLOCK) {
        block.clear();
        source.by_ref().take(HASHED_BLOCK).read_to_end(&mut block)?;
        hash = hash_with_seed(&block, hash);
        slices.report(&activity, index * HASHED_BLOCK, length);
    }
    Ok(FileId::new(&file.name(), hash))
}

pub fn file_of(name: &str, text: &str) -> File {
    File::new_with_str_sequence(&Array::of1(&text.into()), name)
        .expect("a file can be made of text")
}
