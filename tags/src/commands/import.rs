//! Importing objects. The whole input is checked first, so a bad line changes nothing.
//!
//! Each batch has an ID that follows from the whole input, and the cluster remembers those. An import that is repeated
//! therefore continues where it stopped, and brings back nothing that was changed or removed since. If nothing is
//! left to continue, it fails.

use std::borrow::Cow;
use std::fmt::Write;
use std::io::{self, IsTerminal};
use std::mem;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use clap::Args;
use sha2::{Digest, Sha256};

use super::backup::INCOMPLETE;
use super::remote::Target;
use super::{Result, progress, read};
use crate::json::{self, Change, Key, Object};

/// A batch ends at about this size. Changing it changes the IDs, so that earlier imports would be applied again.
const BATCH_BYTES: usize = 128 << 10;
/// What the store adds to the size of a write for each tag, and for each item of a list.
const OVERHEAD: usize = 32;
const ERRORS_SHOWN: usize = 20;

#[derive(Args)]
pub(crate) struct Import {
    /// The file, or - for standard input. Each line has a `key`, and `tags` or `labels`
    file: PathBuf,
    #[command(flatten)]
    upload: Upload,
}

#[derive(Args)]
pub(super) struct Upload {
    /// Write the objects even if the same input was imported before
    #[arg(long)]
    again: bool,
    /// Wait until this many nodes have stored each batch [default: the server's --copies]
    #[arg(long)]
    copies: Option<usize>,
    #[command(flatten)]
    target: Target,
}

#[derive(Default)]
pub(super) struct Batches {
    /// The changes of each, as JSON.
    full: Vec<String>,
    open: Vec<Change>,
    bytes: usize,
    objects: usize,
}

impl Import {
    pub(crate) fn run(&self) -> Result {
        let bytes = read(&self.file)?;
        if bytes.ends_with(INCOMPLETE) {
            return Err(
                "nothing was imported, because the export was cut short; take it again".into(),
            );
        }
        let input = text(&bytes).map_err(|error| format!("nothing was imported. {error}"))?;
        let checking = progress("Checking {wide_bar} {percent}%", input.len() as u64);
        let (mut batches, mut report, mut errors) = (Batches::default(), String::new(), 0);
        for (number, line) in (1_u64..).zip(input.split('\n')) {
            checking.inc(line.len() as u64 + 1);
            match json::parse(line.as_bytes()) {
                Ok(object) => batches.add(object),
                Err(_) if line.trim_ascii().is_empty() => {}
                Err(error) => {
                    errors += 1;
                    if errors <= ERRORS_SHOWN {
                        write!(
                            report,
                            "\n  line {number}: {}",
                            error.replace(" at line 1 column", " at column")
                        )?;
                    }
                }
            }
        }
        drop((checking, input));
        drop(bytes);
        if errors > 0 {
            return Err(format!("nothing was imported. Invalid lines: {errors}{report}").into());
        }
        self.upload.send(batches)
    }
}

impl Batches {
    pub(super) fn add(&mut self, Object { key, tags, labels }: Object) {
        self.objects += 1;
        // Between two objects if possible, so that each appears at once.
        if self.bytes > BATCH_BYTES {
            self.close();
        }
        for (name, value) in tags {
            let (bytes, items) = value.size();
            self.change(&key, name.0.as_str().len() + bytes + items * OVERHEAD)
                .tags
                .insert(name, Some(value));
        }
        for label in labels {
            self.change(&key, label.0.as_str().len())
                .add_labels
                .insert(label);
        }
    }

    fn change(&mut self, key: &Key, bytes: usize) -> &mut Change {
        let bytes = bytes + key.0.len() + OVERHEAD;
        if self.bytes + bytes > 2 * BATCH_BYTES {
            self.close();
        }
        self.bytes += bytes;
        if self
            .open
            .last()
            .and_then(|last| last.key.as_ref())
            .is_none_or(|last| last.0 != key.0)
        {
            self.open.push(Change {
                key: Some(key.clone()),
                ..Change::default()
            });
        }
        self.open.last_mut().expect("a change")
    }

    fn close(&mut self) {
        if mem::take(&mut self.bytes) > 0 {
            self.full.push(json::write(&mem::take(&mut self.open)));
        }
    }
}

impl Upload {
    pub(super) fn send(&self, mut batches: Batches) -> Result {
        batches.close();
        let (remote, total) = (self.target.connect()?, batches.full.len());
        let hash = batches
            .full
            .iter()
            .fold(Sha256::new(), Sha256::chain_update)
            .finalize();
        let input = STANDARD_NO_PAD.encode(&hash[..15]);
        let (bar, mut shown) = (
            progress("Importing {wide_bar} {percent}%, {eta} left", total as u64),
            Instant::now(),
        );
        let copies = self.copies.map_or_default(|it| format!("&copies={it}"));
        let (mut changed, mut repeated, mut after) = (0, 0, String::new());
        for (number, changes) in batches.full.iter().enumerate() {
            let id = json::write(&(!self.again).then(|| format!("{input}-{number}")));
            let reply = remote.json(
                &format!("/batch?timeout=20{copies}{after}"),
                &format!(r#"{{"id":{id},"changes":{changes}}}"#),
            );
            let reply = reply.map_err(|error| {
                format!(
                    "{error}\nThe import stopped at {}%. Repeat the command to continue.",
                    100 * number / total
                )
            })?;
            // Behind a load balancer, a later line must still replace an earlier one.
            after = format!("&after={}", reply["token"].as_str().unwrap_or_default());
            changed += reply["changed"].as_u64().unwrap_or_default();
            repeated += usize::from(reply["repeated"] == true);
            bar.inc(1);
            if !io::stderr().is_terminal() && shown.elapsed() > Duration::from_secs(5) {
                shown = Instant::now();
                eprintln!("Importing: {}%", 100 * number / total);
            }
        }
        drop(bar);
        // The store may have other values by now, so success would be wrong.
        if total > 0 && repeated == total {
            return Err(
                "nothing was imported, because the same input was imported before; to write it again, pass --again"
                    .into(),
            );
        }
        println!(
            "Objects read: {}. Tags and labels changed: {changed}.",
            batches.objects
        );
        if repeated > 0 {
            println!(
                "Skipped {repeated} of {total} batches, which were imported before. To write them anyway, pass --again."
            );
        }
        Ok(())
    }
}

/// Decodes a file in UTF-8, or in UTF-16 with a byte order mark.
pub(super) fn text(bytes: &[u8]) -> Result<Cow<'_, str>> {
    let (text, encoding, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    // With replacement characters, different keys would become the same.
    if is_malformed {
        let line = 1 + text
            .lines()
            .take_while(|line| !line.contains('\u{fffd}'))
            .count();
        return Err(format!(
            "line {line}: invalid {}; save the file as UTF-8",
            encoding.name()
        )
        .into());
    }
    Ok(text)
}
