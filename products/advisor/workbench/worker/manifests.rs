//! The manifests and policy files that the user has dropped. Their text stays in the worker.

use std::cell::RefCell;
use std::io::{self, Read};
use std::rc::Rc;

use quorate_advisor::study::{Manifest, Subject};
use quorate_engine::shared::file::GivenFile;
use quorate_manifests::hpa::NodeSize;
use quorate_manifests::{CloudError, Found, Pod};
use quorate_recordings::{Encoding, decoded};
use web_sys::File;

use super::store::Store;
use crate::samples;
use crate::settings::{Entry, Origin};
use crate::source::FileId;

/// A larger file is always read as a recording.
const MAX_BYTES: u64 = quorate_manifests::MAX_BYTES as u64;

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The autoscalers of the files that have been read.
#[derive(Default)]
pub struct Manifests(RefCell<Vec<Rc<Imported>>>);

/// A file that is small enough to be a manifest.
pub struct Text {
    id: FileId,
    body: String,
    encoding: Encoding,
    has_mark: bool,
}

pub enum Contents {
    Autoscalers,
    /// A workload, such as a Deployment, and no autoscaler.
    Workload,
    Invalid(CloudError),
}

/// One autoscaler of a file.
pub struct Imported {
    pub found: Found,
    /// `None` for a policy in our own format.
    pub manifest: Option<Manifest>,
    entry: Entry,
    encoding: Encoding,
}

impl Imported {
    /// Encodes a changed text as the file was encoded.
    pub fn encode(&self, text: &str) -> Vec<u8> {
        encoded(text, self.encoding)
    }
}

/// Encodes a manifest, which is in UTF-8 or UTF-16. `TextEncoder` writes only UTF-8.
fn encoded(text: &str, encoding: Encoding) -> Vec<u8> {
    match encoding {
        Encoding::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        Encoding::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        Encoding::Utf8 => text.into(),
    }
}

impl Manifests {
    /// The autoscaler that a policy was read from, if this browser has its file.
    pub fn of(&self, entry: &Entry, store: &Store) -> Option<Rc<Imported>> {
        let (id, mut known) = (entry.file.as_ref()?, self.0.borrow_mut());
        // Only the hash tells two files apart that have the same name and the same policy.
        let is_of_file = |imported: &Rc<Imported>| imported.entry.file.as_ref() == Some(id);
        if !known.iter().any(is_of_file) {
            known.extend(
                Text::read(id, &store.get(id)?)?
                    .import(&[])
                    .into_iter()
                    .map(Rc::new),
            );
        }
        known
            .iter()
            .find(|imported| is_of_file(imported) && imported.entry.origin == entry.origin)
            .cloned()
    }

    /// Frees the files that none of these policies needs.
    pub fn retain(&self, entries: &[Entry]) {
        let is_needed = |imported: &Rc<Imported>| {
            entries
                .iter()
                .any(|entry| entry.file == imported.entry.file)
        };
        self.0.borrow_mut().retain(is_needed);
    }
}

impl Text {
    pub fn read(id: &FileId, file: &File) -> Option<Self> {
        let bytes = bytes_of(file)?;
        let encoding = Encoding::of(&bytes);
        Some(Self {
            id: id.clone(),
            body: decoded(&bytes).ok()?,
            encoding,
            has_mark: bytes.starts_with(&encoded(BYTE_ORDER_MARK, encoding)),
        })
    }

    /// Returns `None` if the file is not meant to be a manifest or a policy.
    pub fn contents(&self) -> Option<Contents> {
        let Err(error) = quorate_manifests::recognize(&self.body, NodeSize::default())? else {
            return Some(Contents::Autoscalers);
        };
        // If the sample's autoscaler is the only one in the joined text, this file is well-formed and has none.
        let names = quorate_manifests::names(&joined(samples::MANIFEST, &self.body));
        let is_workload =
            self.body.contains("containers") && names.is_ok_and(|names| names.len() == 1);
        Some(if is_workload {
            Contents::Workload
        } else {
            Contents::Invalid(error)
        })
    }

    /// The policies of the file. One whose workload is not in the file takes the first of `workloads` that has it.
    pub fn entries(&self, workloads: &[Self]) -> Vec<Entry> {
        self.import(workloads)
            .into_iter()
            .map(|imported| imported.entry)
            .collect()
    }

    fn import(&self, workloads: &[Self]) -> Vec<Imported> {
        let (file, text) = (self.id.name.as_str(), self.body.as_str());
        let all = quorate_manifests::recognize(text, NodeSize::default())
            .and_then(Result::ok)
            .unwrap_or_default();
        // `all` lacks the autoscalers that cannot be read, but these still make it necessary to name the others.
        let names = quorate_manifests::names(text).unwrap_or_default();
        let is_readable = |name: &&String| {
            names.len() > 1
                && quorate_manifests::read(text, Some(name), NodeSize::default()).is_ok()
        };
        let mut readable = names.iter().filter(is_readable);
        let import = |found: Found| {
            let chosen = readable.next().map(String::as_str);
            let name = match found.identity.name.as_str() {
                "" => file.rsplit_once('.').map_or(file, |(stem, _)| stem),
                // KEDA names its HPA after the ScaledObject.
                name => name.trim_prefix("keda-hpa-"),
            };
            let origin = Origin::File(
                chosen.map_or_else(|| file.into(), |chosen| format!("{file}#{chosen}")),
            );
            let description = format!("{} from {file}, {}", found.format, found.policy.bounds());
            let has_pod = |text: &str| Pod::of(text, chosen).containers > 0;
            let workload = workloads
                .iter()
                .find(|other| !has_pod(text) && has_pod(&joined(text, &other.body)));
            let whole = workload.map_or_else(|| text.to_owned(), |other| joined(text, &other.body));
            let subject =
                Subject::imported(name, found.clone(), Manifest::new(file, whole, chosen));
            let entry = Entry {
                mappings: subject.mappings,
                title: subject.title,
                pod: subject.pod,
                notes: subject.notes.iter().map(ToString::to_string).collect(),
                file: Some(self.id.clone()),
                workload: workload.map(|other| other.id.clone()),
                ..Entry::new(name, &description, origin, &subject.policy)
            };
            // The mark is part of the first line, so a diff without it would not apply.
            let mark = if self.has_mark { BYTE_ORDER_MARK } else { "" };
            Imported {
                found,
                manifest: (!names.is_empty())
                    .then(|| Manifest::new(file, [mark, text].concat(), chosen)),
                entry,
                encoding: self.encoding,
            }
        };
        all.into_iter().map(import).collect()
    }
}

/// Why a file cannot be decoded, if it would otherwise be a manifest or a policy.
pub fn encoding_error(file: &File) -> Option<io::Error> {
    let bytes = bytes_of(file)?;
    let error = decoded(&bytes).err()?;
    quorate_manifests::recognize(&String::from_utf8_lossy(&bytes), NodeSize::default())
        .map(|_| error)
}

/// Returns `None` if the file is too large for a manifest.
fn bytes_of(file: &File) -> Option<Vec<u8>> {
    let source = GivenFile::new(file.clone().into()).ok();
    let mut bytes = Vec::new();
    source
        .filter(|source| source.length() <= MAX_BYTES)?
        .read_to_end(&mut bytes)
        .ok()?;
    Some(bytes)
}

fn joined(first: &str, second: &str) -> String {
    format!("{first}\n---\n{second}")
}
