//! Readers for formats that only earlier releases write.

pub(super) mod version_1;
