//! Unified diffs.

use std::fmt::Write as _;

/// The number of unchanged lines before and after a change.
const CONTEXT: usize = 3;
/// The largest table of common subsequences. Beyond it, all lines between the first and last change are replaced.
const MAX_CELLS: usize = 1 << 24;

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
    // Without a tab, `patch` ends the name at its first space.
    let tab = if path.contains(' ') { "\t" } else { "" };
    let mut diff = format!("--- a/{path}{tab}\n+++ b/{path}{tab}\n");
    let old: Vec<&str> = old.split_inclusive('\n').collect();
    let new: Vec<&str> = new.split_inclusive('\n').collect();
    let lines = marked(&old, &new);
    let changed: Vec<usize> = (0..lines.len()).filter(|&at| lines[at].0 != ' ').collect();
    for hunk in changed.chunk_by(|one, next| next - one <= 2 * CONTEXT + 1) {
        let start = hunk[0].saturating_sub(CONTEXT);
        let end = lines.len().min(hunk[hunk.len() - 1] + CONTEXT + 1);
        let range = |other: char| {
            let count = |part: &[(char, &str)]| part.iter().filter(|line| line.0 != other).count();
            let length = count(&lines[start..end]);
            format!("{},{length}", count(&lines[..start]) + length.min(1))
        };
        let _ = writeln!(diff, "@@ -{} +{} @@", range('+'), range('-'));
        for &(mark, line) in &lines[start..end] {
            diff.push(mark);
            diff.push_str(line);
            if !line.ends_with('\n') {
                diff.push_str("\n\\ No newline at end of file\n");
            }
        }
    }
    diff
}

/// Merges the lines of both versions, and marks each with `-`, `+` or a space.
fn marked<'a>(old: &[&'a str], new: &[&'a str]) -> Vec<(char, &'a str)> {
    let head = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let ends = old[head..].iter().rev().zip(new[head..].iter().rev());
    let tail = ends.take_while(|(a, b)| a == b).count();
    let (before, after) = (&old[head..old.len() - tail], &new[head..new.len() - tail]);
    // The length of the longest common subsequence of `before[i..]` and `after[j..]` is at `i * width + j`.
    let width = after.len() + 1;
    let cells = width.saturating_mul(before.len() + 1);
    let mut common = vec![0_u16; if cells <= MAX_CELLS { cells } else { 0 }];
    for cell in (0..common.len().saturating_sub(width)).rev() {
        common[cell] = match after.get(cell % width) {
            None => 0,
            Some(line) if *line == before[cell / width] => common[cell + width + 1] + 1,
            Some(_) => common[cell + 1].max(common[cell + width]),
        };
    }
    let mut lines: Vec<_> = old[..head].iter().map(|&line| (' ', line)).collect();
    let (mut i, mut j) = (0, 0);
    loop {
        let cell = i * width + j;
        let removes = common.get(cell + width) >= common.get(cell + 1);
        let (mark, line) = match (before.get(i), after.get(j)) {
            (Some(one), Some(other)) if one == other => (' ', one),
            (Some(line), other) if removes || other.is_none() => ('-', line),
            (_, Some(line)) => ('+', line),
            (_, None) => break,
        };
        lines.push((mark, line));
        i += usize::from(mark != '+');
        j += usize::from(mark != '-');
    }
    lines.extend(old[old.len() - tail..].iter().map(|&line| (' ', line)));
    lines
}
