//! Importing sets in the legacy JSON format as labels.

use std::collections::BTreeMap;
use std::path::PathBuf;

use clap::Args;
use quorate_crdt::seed::TombstoneOrSet;
use quorate_crdt::seed::json::{JsonLimits, SeedSyncBatch};

use super::import::{Batches, Upload, text};
use super::{Result, read};
use crate::json::{Label, Object};

#[derive(Args)]
pub(crate) struct Legacy {
    /// Batches of sets, or single sets. Pass the copies of all legacy nodes together, so that their removals count
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The object for a single set. A batch has its own keys
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    upload: Upload,
}

impl Legacy {
    pub(crate) fn run(&self) -> Result {
        let mut sets = BTreeMap::new();
        for file in &self.files {
            let merged = text(&read(file)?).and_then(|json| self.merge(json.as_bytes(), &mut sets));
            merged.map_err(|error| format!("nothing was imported. {}: {error}", file.display()))?;
        }
        let mut batches = Batches::default();
        for (key, set) in sets {
            batches.add(
                object(&key, &set)
                    .map_err(|error| format!("nothing was imported. The set {key:?}: {error}"))?,
            );
        }
        self.upload.send(batches)
    }

    fn merge(&self, json: &[u8], sets: &mut BTreeMap<String, TombstoneOrSet>) -> Result {
        let limits = JsonLimits {
            bytes: usize::MAX,
            items: usize::MAX,
        };
        let mut join = |key: &str, json: &[u8]| {
            TombstoneOrSet::from_json(json, &limits)
                .map(|set| sets.entry(key.into()).or_default().join(&set))
        };
        if !json.trim_ascii_start().starts_with(b"[") {
            return Ok(join(
                self.key.as_deref().ok_or("a single set needs --key")?,
                json,
            )?);
        }
        for (number, item) in (1_u64..).zip(SeedSyncBatch::from_json(json, &limits)?.items) {
            join(&item.key, &item.value)
                .map_err(|error| format!("item {number}, {:?}, is not a set: {error}", item.key))?;
        }
        Ok(())
    }
}

fn object(key: &str, set: &TombstoneOrSet) -> Result<Object> {
    let label = |element: &str| {
        Ok(Label::try_from(element.to_owned()).map_err(|error| format!("{element:?}: {error}"))?)
    };
    Ok(Object {
        key: key.to_owned().try_into()?,
        tags: BTreeMap::new(),
        labels: set.iter().map(label).collect::<Result<_>>()?,
    })
}
