//! The manifests and policy files that the user has dropped. Their text stays in the worker.

use std::io::Read;
use std::rc::Rc;

use quorate_advisor::study::{Manifest, Subject};
use quorate_engine::run::file::{GivenFile, decode};
use quorate_manifests::hpa::NodeSize;
use quorate_manifests::{CloudError, Found};
use quorate_traces::{Encoding, decoded};
use serde_json::Value;
use web_sys::File;

use crate::settings::{Entry, Origin};

/// A larger file is always read as a recording.
const MAX_BYTES: u64 = quorate_manifests::MAX_BYTES as u64;

const BYTE_ORDER_MARK: &str = "\u{feff}";

#[derive(Default)]
pub struct Manifests(Vec<Rc<Imported>>);

/// One autoscaler of a file.
pub struct Imported {
    pub found: Found,
    /// `None` for a policy in our own format.
    pub manifest: Option<Manifest>,
    origin: Origin,
    policy: Value,
    encoding: Encoding,
    has_mark: bool,
}

impl Imported {
    /// Encodes a changed text as the file was encoded.
    pub fn encode(&self, text: &str) -> Vec<u8> {
        let mark = if self.has_mark { BYTE_ORDER_MARK } else { "" };
        encoded(&[mark, text].concat(), self.encoding)
    }
}

/// Encodes a manifest, which is in UTF-8 or UTF-16. `TextEncoder` writes only UTF-8.
fn encoded(text: &str, encoding: Encoding) -> Vec<u8> {
    match encoding {
        Encoding::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        Encoding::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        _ => text.into(),
    }
}

impl Manifests {
    /// Returns the policies of a file, or `None` if it is not meant to hold any.
    pub fn open(&mut self, file: &File) -> Option<Result<Vec<Entry>, CloudError>> {
        let source = GivenFile::new(file.clone().into()).ok();
        let mut bytes = Vec::new();
        source
            .filter(|it| it.length() <= MAX_BYTES)?
            .read_to_end(&mut bytes)
            .ok()?;
        self.import(&file.name(), &bytes)
    }

    /// The file that a policy was read from, unless the policy came in a link.
    pub fn of(&self, entry: &Entry) -> Option<Rc<Imported>> {
        let mut files = self.0.iter();
        files
            .rfind(|it| it.origin == entry.origin && it.policy == entry.original)
            .cloned()
    }

    fn import(&mut self, file: &str, bytes: &[u8]) -> Option<Result<Vec<Entry>, CloudError>> {
        let text = decoded(bytes, decode).ok()?;
        let all = match quorate_manifests::recognize(&text, NodeSize::default())? {
            Ok(all) => all,
            Err(error) => return Some(Err(error)),
        };
        let encoding = Encoding::of(bytes);
        let has_mark = bytes.starts_with(&encoded(BYTE_ORDER_MARK, encoding));
        // `all` lacks the autoscalers that cannot be read, but these still make it necessary to name the others.
        let names = quorate_manifests::names(&text).unwrap_or_default();
        let is_readable = |name: &&String| {
            names.len() > 1
                && quorate_manifests::read(&text, Some(name), NodeSize::default()).is_ok()
        };
        let mut readable = names.iter().filter(is_readable);
        let entries = all.into_iter().map(|found| {
            let chosen = readable.next().map(String::as_str);
            let name = match found.identity.name.as_str() {
                "" => file.rsplit_once('.').map_or(file, |(stem, _)| stem),
                // KEDA names its HPA after the ScaledObject.
                name => name.strip_prefix("keda-hpa-").unwrap_or(name),
            };
            let origin =
                Origin::File(chosen.map_or_else(|| file.into(), |it| format!("{file}#{it}")));
            let description = format!("{} from {file}, {}", found.format, found.policy.bounds());
            let manifest = Manifest::new(file, &text, chosen);
            let subject = Subject::imported(name, found.clone(), manifest);
            let entry = Entry {
                mappings: subject.mappings,
                title: subject.title,
                pod: subject.pod,
                notes: subject.notes.iter().map(ToString::to_string).collect(),
                ..Entry::new(name, &description, origin.clone(), &subject.policy)
            };
            self.0.push(Rc::new(Imported {
                found,
                manifest: subject.manifest.filter(|_| !names.is_empty()),
                origin,
                policy: entry.original.clone(),
                encoding,
                has_mark,
            }));
            entry
        });
        Some(Ok(entries.collect()))
    }
}
