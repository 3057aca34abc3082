//! The recording as the settings name it: which files, and how they are read.

use serde::{Deserialize, Serialize};

use crate::samples::Sample;

/// Names a file, and holds none of its contents.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FileId {
    pub name: String,
    /// `None` in a link of a release that stored only the name.
    pub hash: Option<String>,
}

impl FileId {
    pub fn new(name: &str, hash: u64) -> Self {
        Self {
            name: name.into(),
            hash: Some(format!("{hash:016x}")),
        }
    }

    pub fn has_contents_of(&self, other: &Self) -> bool {
        self.hash.is_some() && self.hash == other.hash
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Source {
    Sample(Sample),
    /// The user has given a manifest, but no recording yet.
    Missing,
    Files(Group),
}

/// The recordings of one drop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Group {
    pub parts: Vec<Part>,
    pub usage: Usage,
}

/// A file, and the way to read it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Part {
    pub file: FileId,
    /// The user's choices, as `worker::answers` writes them.
    pub answers: Vec<String>,
    pub skips_bad_rows: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Usage {
    Undecided,
    /// The part with this index is replayed.
    Only(usize),
    /// The parts are added up or joined.
    Combined,
}

impl Source {
    pub fn of(files: Vec<FileId>) -> Self {
        let usage = match files.len() {
            0 => return Self::Missing,
            1 => Usage::Only(0),
            _ => Usage::Undecided,
        };
        let parts = files.into_iter().map(Part::new).collect();
        Self::Files(Group { parts, usage })
    }

    pub const fn is_sample(&self) -> bool {
        matches!(self, Self::Sample(_))
    }

    pub fn files(&self) -> impl Iterator<Item = &FileId> {
        let parts = match self {
            Self::Files(group) => &group.parts[..],
            _ => &[],
        };
        parts.iter().map(|part| &part.file)
    }

    /// Whether two readings of the same files use the same parts in the same unit.
    pub fn has_load_of(&self, other: &Self) -> bool {
        let (Self::Files(own), Self::Files(other)) = (self, other) else {
            return self == other;
        };
        let units = |group: &Group| -> Vec<String> {
            let answers = group.parts.iter().flat_map(|part| &part.answers);
            answers
                .filter(|answer| answer.starts_with("--unit"))
                .cloned()
                .collect()
        };
        own.usage == other.usage && units(own) == units(other)
    }
}

impl Group {
    pub fn using(&self, usage: Usage) -> Source {
        Source::Files(Self {
            usage,
            ..self.clone()
        })
    }

    pub fn with_part(&self, index: usize, part: Part) -> Source {
        let mut group = self.clone();
        group.parts[index] = part;
        Source::Files(group)
    }
}

impl Part {
    pub const fn new(file: FileId) -> Self {
        Self {
            file,
            answers: Vec::new(),
            skips_bad_rows: false,
        }
    }
}
