//! The name of a tag.

use alloc::sync::Arc;
use core::fmt;
use core::str::FromStr;

/// The name of a tag, in the form `namespace:name`, such as `review:state`.
///
/// The namespace ends at the first colon, and separates the tags of different applications. Neither part may be empty.
/// A `TagName` is cheap to clone.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TagName(Arc<str>);

/// An error from parsing a tag name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TagNameError {
    /// The tag name has no colon, or nothing before its first colon.
    #[error("a tag name must have the form `namespace:name`")]
    NoNamespace,
    /// The tag name has nothing after its first colon.
    #[error("the tag name is empty after its namespace")]
    NoName,
    /// The tag name is longer than [`TagName::LEN_MAX`] bytes.
    #[error("the tag name has {len} bytes; the limit is {}", TagName::LEN_MAX)]
    TooLong {
        /// The length of the rejected name, in bytes.
        len: usize,
    },
}

impl TagName {
    /// The maximum length of a tag name, in bytes.
    pub const LEN_MAX: usize = 255;

    /// Parses a tag name of the form `namespace:name`.
    ///
    /// # Errors
    ///
    /// Fails if the colon is missing, either part is empty, or the name is longer than [`LEN_MAX`](Self::LEN_MAX)
    /// bytes.
    pub fn new(name: &str) -> Result<Self, TagNameError> {
        Self::check(name).map(|()| Self(Arc::from(name)))
    }

    pub(in crate::keyspace) fn check(name: &str) -> Result<(), TagNameError> {
        let (namespace, rest) = name.split_once(':').ok_or(TagNameError::NoNamespace)?;
        if namespace.is_empty() {
            return Err(TagNameError::NoNamespace);
        }
        if rest.is_empty() {
            return Err(TagNameError::NoName);
        }
        if name.len() > Self::LEN_MAX {
            return Err(TagNameError::TooLong { len: name.len() });
        }
        Ok(())
    }

    /// Returns the full name, including the namespace.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the namespace: the part before the first colon.
    pub fn namespace(&self) -> &str {
        self.parts().0
    }

    /// Returns the part of the name after the first colon.
    pub fn name(&self) -> &str {
        self.parts().1
    }

    /// The name that a segment of a path is; `None` if it is none.
    #[doc(hidden)]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Self::new(core::str::from_utf8(bytes).ok()?).ok()
    }

    fn parts(&self) -> (&str, &str) {
        self.0.split_once(':').expect("checked when it was made")
    }
}

impl FromStr for TagName {
    type Err = TagNameError;

    fn from_str(name: &str) -> Result<Self, TagNameError> {
        Self::new(name)
    }
}

impl fmt::Display for TagName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for TagName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TagName({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_two_parts_and_an_end() {
        let name = TagName::new("review:state:draft").unwrap();
        assert_eq!((name.namespace(), name.name()), ("review", "state:draft"));
        assert_eq!(TagName::new("state"), Err(TagNameError::NoNamespace));
        assert_eq!(TagName::new(":state"), Err(TagNameError::NoNamespace));
        assert_eq!(TagName::new("review:"), Err(TagNameError::NoName));
        let long = alloc::format!("a:{}", "b".repeat(254));
        assert_eq!(TagName::new(&long), Err(TagNameError::TooLong { len: 256 }));
        assert!(TagName::new(&long[..255]).is_ok());
    }
}
