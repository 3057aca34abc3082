//! Unified diffs.

use diffy::{DiffOptions, PatchFormatter};

/// Returns the unified diff between two versions of the file at `path`, or an empty string if they are equal.
///
/// `git apply` and `patch -p1` accept the diff in the directory to which `path` is relative.
///
/// # Examples
///
/// ```
/// let diff = quorate_manifests::edit::diff("hpa.yaml", "min: 1\nmax: 9\n", "min: 2\nmax: 9\n");
/// assert_eq!(diff, "--- a/hpa.yaml\n+++ b/hpa.yaml\n@@ -1,2 +1,2 @@\n-min: 1\n+min: 2\n max: 9\n");
/// ```
pub fn diff(path: &str, old: &str, new: &str) -> String {
    if old == new {
        return String::new();
    }
    let path = path.trim_start_matches("./").trim_start_matches('/');
    let hunks = DiffOptions::new()
        .set_original_filename(format!("a/{path}"))
        .set_modified_filename(format!("b/{path}"))
        .create_patch(old, new);
    let formatter = PatchFormatter::new().suppress_blank_empty(false);
    let diff = formatter.fmt_patch(&hunks).to_string();
    if path.contains(' ') {
        // Without a tab, `patch` ends the name at its first space.
        return diff.replacen('\n', "\t\n", 2);
    }
    diff
}
