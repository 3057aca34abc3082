//! Paths: the locations of events in a store.

pub(crate) mod map;
pub(crate) mod order;

use alloc::borrow::Cow;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;
use core::hash::{Hash, Hasher};

use crate::collections::integers::narrow;
use crate::path::order::{compare, is_equal, order_of, strip_prefix};

/// The location of a value in a store, as a list of byte-string segments such as `cart`, `milk`.
///
/// A path is one byte string in which every segment is escaped and terminated. Paths therefore sort by their segments,
/// and a path is under another exactly if it starts with the other's bytes. Plain concatenation would confuse `ab`/`c`
/// with `a`/`bc`, and a length prefix would break the order.
///
/// Cloning is cheap: a short path is stored inline, and a longer one shares its bytes.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::Path;
///
/// let cart = Path::of(["cart"]);
/// let milk = cart.child(b"milk");
/// assert!(milk.is_under(&cart));
/// assert_eq!(milk.to_string(), "cart/milk");
/// ```
#[derive(Clone)]
pub struct Path(Bytes);

/// The encoded bytes of a path. A short path is stored inline, because an allocation would cost more than most
/// operations on it.
#[derive(Clone)]
enum Bytes {
    Short {
        len: u8,
        bytes: [u8; MAX_INLINE_LEN],
    },
    Long(Arc<[u8]>),
}

/// A borrowed view of a `Path`, the list of segments that locates a value in a CRDT store.
#[derive(Clone, Copy, Eq)]
pub struct PathRef<'a>(&'a [u8]);

/// The error for bytes that are not a valid encoded path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the path segment at byte {offset} is unterminated or badly escaped")]
pub struct PathError {
    /// The byte offset at which the invalid segment starts.
    pub offset: usize,
}

/// The terminator of a segment. A zero byte never occurs unescaped inside a segment.
#[doc(hidden)]
pub const END: [u8; 2] = [0, 1];
/// The escape sequence for a zero byte inside a segment. It sorts after [`END`].
const ESCAPED_ZERO: [u8; 2] = [0, 0xff];
/// The length of the longest inline path: three 64-bit words, minus the enum tag and the length byte.
const MAX_INLINE_LEN: usize = 22;
/// The length of the longest path that is assembled in a stack buffer.
const MAX_STACK_LEN: usize = 64;

impl Path {
    /// Returns the root path, which has no segments. Every path is under it.
    pub fn root() -> Self {
        Self::new(&[])
    }

    /// Creates the path of a replicated value from its nested keys, outermost first, such as `["cart", "milk"]`.
    pub fn of<S: AsRef<[u8]>>(segments: impl IntoIterator<Item = S>) -> Self {
        let mut bytes = Vec::with_capacity(MAX_STACK_LEN);
        for segment in segments {
            push_segment(&mut bytes, segment.as_ref());
        }
        Self::new(&bytes)
    }

    /// Returns this path with `segment` appended.
    #[must_use]
    pub fn child(&self, segment: &[u8]) -> Self {
        self.as_ref().child(segment)
    }

    /// Parses untrusted bytes that encode a path without the terminator of its last segment.
    pub(crate) fn from_unterminated(bytes: &[u8]) -> Result<Self, PathError> {
        let path = Self::terminated(&[], bytes);
        if first_zero(bytes).is_some() {
            check_segments(path.as_bytes())?;
        }
        Ok(path)
    }

    /// Concatenates `parent`, `rest` and a terminator. Most paths are short enough to need no temporary vector.
    fn terminated(parent: &[u8], rest: &[u8]) -> Self {
        let len = parent.len() + rest.len() + END.len();
        if let Ok(short) = u8::try_from(len)
            && len <= MAX_INLINE_LEN
            && parent.is_empty()
        {
            let mut bytes = [0; MAX_INLINE_LEN];
            bytes[..rest.len()].copy_from_slice(rest);
            bytes[rest.len()..len].copy_from_slice(&END);
            return Self(Bytes::Short { len: short, bytes });
        }
        if len > MAX_STACK_LEN {
            return Self::new(&[parent, rest, &END].concat());
        }
        let mut short = [0; MAX_STACK_LEN];
        short[..parent.len()].copy_from_slice(parent);
        short[parent.len()..len - END.len()].copy_from_slice(rest);
        short[len - END.len()..len].copy_from_slice(&END);
        Self::new(&short[..len])
    }

    fn new(bytes: &[u8]) -> Self {
        if bytes.len() > MAX_INLINE_LEN {
            return Self(Bytes::Long(Arc::from(bytes)));
        }
        let mut short = [0; MAX_INLINE_LEN];
        short[..bytes.len()].copy_from_slice(bytes);
        let len = narrow::<_, u8>(bytes.len());
        Self(Bytes::Short { len, bytes: short })
    }

    /// Parses a path from its escaped bytes, as [`as_bytes`](Self::as_bytes) returns them.
    ///
    /// # Errors
    ///
    /// Fails if a segment is unterminated or has an unescaped zero byte.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, PathError> {
        check_segments(bytes)?;
        Ok(Self::new(bytes))
    }

    /// Returns the encoded path, in which each segment is escaped and terminated.
    pub fn as_bytes(&self) -> &[u8] {
        match &self.0 {
            Bytes::Short { len, bytes } => &bytes[..usize::from(*len)],
            Bytes::Long(bytes) => bytes,
        }
    }

    /// Returns a borrowed view of the path.
    pub fn as_ref(&self) -> PathRef<'_> {
        PathRef(self.as_bytes())
    }

    /// Returns whether this path equals `prefix` or is a descendant of it.
    pub fn is_under(&self, prefix: &Self) -> bool {
        self.as_ref().is_under(prefix.as_ref())
    }

    /// Iterates over the unescaped segments. A segment is copied only if it has a zero byte.
    pub fn segments(&self) -> impl Iterator<Item = Cow<'_, [u8]>> + '_ {
        self.as_ref().segments()
    }

    /// Returns the last segment, unescaped, or `None` for the root path.
    pub fn last(&self) -> Option<Vec<u8>> {
        self.as_ref().last()
    }

    /// Iterates over `paths` in sorted order, comparing them segment by segment.
    pub fn in_order(paths: &[Self]) -> impl Iterator<Item = &Self> {
        let bytes: Vec<&[u8]> = paths.iter().map(Self::as_bytes).collect();
        order_of(&bytes).into_iter().map(|index| &paths[index])
    }
}

impl<'a> PathRef<'a> {
    /// Wraps bytes that are known to be a valid encoded path, without checking them.
    #[doc(hidden)]
    pub fn trusted(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// Returns the encoded path, in which each segment is escaped and terminated.
    pub fn as_bytes(self) -> &'a [u8] {
        self.0
    }

    /// Returns whether this path equals `prefix` or is a descendant of it.
    pub fn is_under(self, prefix: PathRef<'_>) -> bool {
        self.relative_to(prefix).is_some()
    }

    /// Returns the rest of the path after `prefix`, or `None` if the path does not start with `prefix`.
    pub fn relative_to(self, prefix: PathRef<'_>) -> Option<Self> {
        strip_prefix(self.0, prefix.0).map(Self)
    }

    /// Returns the rest of the path after `prefix`. The path must start with `prefix`.
    #[doc(hidden)]
    #[must_use]
    pub fn after(self, prefix: PathRef<'_>) -> Self {
        debug_assert!(self.is_under(prefix));
        Self(&self.0[prefix.0.len()..])
    }

    /// Returns the path without its first `segments` segments, or `None` if it has fewer.
    pub fn below(self, segments: usize) -> Option<Self> {
        let mut rest = self.0;
        for _ in 0..segments {
            rest = &rest[segment_len(rest)?..];
        }
        Some(Self(rest))
    }

    /// Returns the path without its last `segments` segments, or the root if it has no more than that.
    #[doc(hidden)]
    #[must_use]
    pub fn above(self, segments: usize) -> Self {
        let (mut len, mut left) = (self.0.len(), segments);
        while left > 0 && len > 0 {
            len -= 1;
            // Escaping ensures that these two bytes occur only as a terminator.
            if len == 0 || len > 1 && self.0[len - 1] == END[1] && self.0[len - 2] == END[0] {
                left -= 1;
            }
        }
        Self(&self.0[..len])
    }

    /// Splits the path into its first segment, still escaped but without the terminator, and the rest.
    #[doc(hidden)]
    pub fn split_escaped(self) -> Option<(&'a [u8], Self)> {
        let (segment, rest) = self.0.split_at(segment_len(self.0)?);
        Some((&segment[..segment.len() - END.len()], Self(rest)))
    }

    /// Splits the path into a path of its first segment, and the rest.
    #[doc(hidden)]
    pub fn split_first(self) -> Option<(Self, Self)> {
        let (first, rest) = self.0.split_at(split_segment(self.0)?.1);
        Some((Self(first), Self(rest)))
    }

    /// Iterates over the unescaped segments. A segment is copied only if it has a zero byte.
    pub fn segments(self) -> impl Iterator<Item = Cow<'a, [u8]>> + 'a {
        let mut rest = self;
        core::iter::from_fn(move || rest.take_segment())
    }

    /// Removes the first segment, and returns it unescaped.
    #[doc(hidden)]
    pub fn take_segment(&mut self) -> Option<Cow<'a, [u8]>> {
        let (segment, after) = split_segment(self.0)?;
        self.0 = &self.0[after..];
        Some(segment)
    }

    /// Returns the last segment, unescaped, or `None` for the root path.
    pub fn last(self) -> Option<Vec<u8>> {
        let last = Self(&self.0[self.above(1).0.len()..]);
        last.segments().next().map(Cow::into_owned)
    }

    /// Returns the path's only segment, unescaped, or `None` unless it has exactly one. The segment is copied only if
    /// it has a zero byte.
    pub fn only(self) -> Option<Cow<'a, [u8]>> {
        let (inner, &END) = self.0.split_last_chunk()? else {
            return None;
        };
        // Without another zero byte, there is neither an escape nor a second segment.
        if first_zero(inner).is_none() {
            return Some(Cow::Borrowed(inner));
        }
        let mut segments = self.segments();
        let only = segments.next()?;
        segments.next().is_none().then_some(only)
    }

    /// Like [`only`](Self::only), for a segment of exactly `N` bytes. It never allocates.
    pub(crate) fn only_array<const N: usize>(self) -> Option<[u8; N]> {
        let (mut segment, mut rest) = ([0; N], self.0);
        for byte in &mut segment {
            (*byte, rest) = match rest.split_first()? {
                (0, _) => (0, rest.strip_prefix(&ESCAPED_ZERO)?),
                (&first, after) => (first, after),
            };
        }
        (rest == END).then_some(segment)
    }

    /// Returns this path with `segment` appended.
    #[doc(hidden)]
    pub fn child(self, segment: &[u8]) -> Path {
        if first_zero(segment).is_none() {
            return Path::terminated(self.0, segment);
        }
        // There is room for every byte to be escaped, so that the vector never grows.
        let mut bytes = Vec::with_capacity(self.0.len() + 2 * segment.len() + END.len());
        bytes.extend_from_slice(self.0);
        push_segment(&mut bytes, segment);
        Path::new(&bytes)
    }

    /// Hashes the path to an index below `buckets`. Collisions are easy to provoke, so use it only where a collision
    /// costs no more than a cache miss.
    #[doc(hidden)]
    pub fn bucket(self, buckets: usize) -> usize {
        let mix = |hash: u64, word: u64| {
            (hash.rotate_left(29) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
        };
        let (mut hash, mut rest) = (0, self.0);
        while let Some((word, after)) = rest.split_first_chunk() {
            (hash, rest) = (mix(hash, u64::from_le_bytes(*word)), after);
        }
        while let [byte, after @ ..] = rest {
            (hash, rest) = (mix(hash, u64::from(*byte)), after);
        }
        (((hash >> 32) * buckets as u64) >> 32) as usize
    }

    /// Copies the borrowed path into an owned [`Path`].
    pub fn to_path(self) -> Path {
        Path::new(self.0)
    }
}

/// Returns the index of the first zero byte. It scans eight bytes at a time, because paths are read more than any other
/// data.
pub(crate) fn first_zero(bytes: &[u8]) -> Option<usize> {
    const ONES: u64 = u64::from_ne_bytes([1; 8]);
    let Some(last) = bytes.last_chunk() else {
        return bytes.iter().position(|&byte| byte == 0);
    };
    let zero_in_word = |index: usize, word: &[u8; 8]| {
        let word = u64::from_le_bytes(*word);
        // This sets the high bit of every zero byte. False positives occur only after the first zero byte.
        let zeros = word.wrapping_sub(ONES) & !word & ONES << 7;
        (zeros != 0).then(|| index + zeros.trailing_zeros() as usize / 8)
    };
    let mut words = bytes.as_chunks().0.iter().enumerate();
    let found = words.find_map(|(index, word)| zero_in_word(8 * index, word));
    // Check the tail with the last eight bytes. Their overlap with earlier words is known to have no zero.
    found.or_else(|| zero_in_word(bytes.len() - 8, last))
}

#[doc(hidden)]
pub fn push_segment(bytes: &mut Vec<u8>, segment: &[u8]) {
    let mut rest = segment;
    while let Some(zero) = first_zero(rest) {
        bytes.extend_from_slice(&rest[..zero]);
        bytes.extend_from_slice(&ESCAPED_ZERO);
        rest = &rest[zero + 1..];
    }
    bytes.extend_from_slice(rest);
    bytes.extend_from_slice(&END);
}

/// Checks that every segment is terminated and that its zero bytes are escaped. O(bytes), without a copy.
#[doc(hidden)]
pub fn check_segments(bytes: &[u8]) -> Result<(), PathError> {
    let (mut offset, mut index) = (0, 0);
    while let Some(zero) = first_zero(&bytes[index..]) {
        index += zero + 2;
        match bytes.get(index - 1) {
            Some(1) => offset = index,
            Some(0xff) => {}
            _ => return Err(PathError { offset }),
        }
    }
    if offset == bytes.len() {
        Ok(())
    } else {
        Err(PathError { offset })
    }
}

/// Returns the encoded length of the first segment, including its terminator. It scans byte by byte, because most
/// segments of a nested path are only a few bytes long.
fn segment_len(bytes: &[u8]) -> Option<usize> {
    let mut index = 1;
    while index < bytes.len() {
        if bytes[index] == END[1] && bytes[index - 1] == END[0] {
            return Some(index + 1);
        }
        index += 1;
    }
    None
}

/// Returns the first segment, unescaped, and its encoded length. Returns `None` if it is not terminated.
fn split_segment(bytes: &[u8]) -> Option<(Cow<'_, [u8]>, usize)> {
    let zero = first_zero(bytes)?;
    if bytes.get(zero + 1) == Some(&END[1]) {
        return Some((Cow::Borrowed(&bytes[..zero]), zero + END.len()));
    }
    let (segment, len) = unescape(bytes)?;
    Some((Cow::Owned(segment), len))
}

/// The slow path of [`split_segment`], for a segment that contains a zero byte.
fn unescape(bytes: &[u8]) -> Option<(Vec<u8>, usize)> {
    let (mut segment, mut index) = (Vec::new(), 0);
    loop {
        let zero = index + first_zero(&bytes[index..])?;
        segment.extend_from_slice(&bytes[index..zero]);
        index = zero + END.len();
        match *bytes.get(zero + 1)? {
            1 => return Some((segment, index)),
            0xff => segment.push(0),
            _ => return None,
        }
    }
}

impl PartialEq for Path {
    fn eq(&self, other: &Self) -> bool {
        self.as_ref() == other.as_ref()
    }
}

impl Eq for Path {}

impl PartialOrd for Path {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Path {
    fn cmp(&self, other: &Self) -> Ordering {
        compare(self.as_bytes(), other.as_bytes())
    }
}

impl Hash for Path {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_bytes().hash(state);
    }
}

impl PartialEq for PathRef<'_> {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        is_equal(self.0, other.0)
    }
}

impl PartialOrd for PathRef<'_> {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for PathRef<'_> {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        compare(self.0, other.0)
    }
}

impl Hash for PathRef<'_> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
    }
}

impl fmt::Debug for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.as_ref(), f)
    }
}

impl fmt::Debug for PathRef<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Path({self})")
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.as_ref(), f)
    }
}

impl fmt::Display for PathRef<'_> {
    /// Writes the segments with slashes: `cart/milk`. An unprintable segment is in hexadecimal: `visits/P/0x0000002a`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, segment) in self.segments().enumerate() {
            if i > 0 {
                f.write_str("/")?;
            }
            print_segment(f, &segment)?;
        }
        Ok(())
    }
}

fn print_segment(f: &mut fmt::Formatter<'_>, segment: &[u8]) -> fmt::Result {
    match core::str::from_utf8(segment) {
        Ok(text) if !text.contains(char::is_control) => f.write_str(text),
        _ => {
            f.write_str("0x")?;
            segment.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString as _;

    use super::*;

    #[test]
    fn paths_sort_and_nest_by_segment() {
        let nested = Path::of(["a", "b"]);
        assert!(nested.is_under(&Path::of(["a"])));
        assert!(nested.is_under(&Path::root()));
        assert!(!Path::of(["ab"]).is_under(&Path::of(["a"])));
        assert!(Path::of([&b"a"[..]]) < Path::of([&b"a\0"[..]]));
        assert!(Path::of([&b"a\0"[..]]) < Path::of([&b"a\x01"[..]]));
    }

    #[test]
    fn the_first_zero_is_found_wherever_it_is() {
        for len in 0..20 {
            for zero in 0..len {
                let bytes: Vec<u8> = (0..len)
                    .map(|index| u8::from(index < zero) * 0x81)
                    .collect();
                assert_eq!(first_zero(&bytes), Some(zero));
            }
            assert_eq!(first_zero(&[1; 20][..len]), None);
        }
    }

    #[test]
    fn only_requires_exactly_one_segment() {
        let only = |segments: &[&[u8]]| Path::of(segments).as_ref().only().map(Cow::into_owned);
        for segment in [&b"a"[..], b"", b"\0", b"a\0b", b"a\0", b"\0\x01"] {
            assert_eq!(only(&[segment]).as_deref(), Some(segment));
            assert_eq!(only(&[segment, b""]), None);
            assert_eq!(only(&[b"", segment]), None);
            let pair = |segments: &[&[u8]]| Path::of(segments).as_ref().only_array::<2>();
            assert_eq!(pair(&[segment]), segment.try_into().ok());
            assert_eq!(pair(&[segment, b""]).or(pair(&[b"", segment])), None);
        }
        assert_eq!(only(&[]), None);
    }

    #[test]
    fn a_path_is_printed_as_text_or_in_hexadecimal() {
        let printed = |segments: &[&[u8]]| Path::of(segments).to_string();
        assert_eq!(printed(&[b"cart", "käse".as_bytes()]), "cart/käse");
        assert_eq!(printed(&[b"", b"a b", b"7"]), "/a b/7");
        assert_eq!(printed(&[b"k", &[0, 0, 1], b"\xff"]), "k/0x000001/0xff");
        for unprintable in [&b"\0"[..], b"a\0b", b"\x1b[31m", b"a\nb", b"\x7f", b"\xc3"] {
            let printed = printed(&[unprintable]);
            assert!(printed.starts_with("0x"), "{printed}");
            assert_eq!(printed.len(), 2 + 2 * unprintable.len(), "{printed}");
        }
    }

    #[test]
    fn bytes_survive_a_round_trip_and_torn_ones_are_refused() {
        let path = Path::of([&b"x\0y"[..], b"", b"\xff\0"]);
        let segments: Vec<_> = path.segments().collect();
        assert_eq!(
            segments,
            [b"x\0y".to_vec(), b"".to_vec(), b"\xff\0".to_vec()]
        );
        assert_eq!(Path::from_bytes(path.as_bytes()), Ok(path.clone()));
        let torn = &path.as_bytes()[..path.as_bytes().len() - 1];
        assert_eq!(Path::from_bytes(torn), Err(PathError { offset: 8 }));
    }
}
