//! The documents: that they exist, and that the paths they name exist. `xtask/manual/` checks their links.

use super::Problem;
use super::tree::{SourceFile, Tree};

const REQUIRED: [&str; 6] = [
    "README.md",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "LICENSE-MIT",
    "LICENSE-APACHE",
];

/// The documents that a reader looks for are there, and each Markdown file has one title.
pub(super) fn required_documents_exist(tree: &Tree) -> Vec<Problem> {
    let mut problems: Vec<Problem> = REQUIRED
        .iter()
        .filter(|path| !tree.contains(path))
        .map(|path| Problem::new(path, 1, "is missing; write it"))
        .collect();
    for file in markdown(tree) {
        let titles = prose(file)
            .filter(|(_, line)| line.starts_with("# "))
            .count();
        if titles != 1 {
            let what = format!("has {titles} titles (`# …`); have one");
            problems.push(Problem::new(&file.path, 1, what));
        }
    }
    problems
}

/// A path of the project that a page names in backticks exists, and so does a page of the manual that code names.
pub(super) fn named_paths_exist(tree: &Tree) -> Vec<Problem> {
    let mut problems = Vec::new();
    for file in tree.files() {
        let is_page = file.has_extension(&["md"]);
        for (index, line) in file.before_tests().lines().enumerate() {
            let is_path = |c: char| c.is_alphanumeric() || "/._-".contains(c);
            let named: Vec<&str> = if is_page {
                let spans = line.split('`').skip(1).step_by(2);
                let is_source = |span: &&str| span.contains("/src/") || span.contains("/tests/");
                spans
                    .filter(|span| span.chars().all(is_path))
                    .filter(is_source)
                    .collect()
            } else {
                line.split(|c| !is_path(c))
                    .filter(|word| word.starts_with("docs/") && word.contains(".md"))
                    .map(|word| word.trim_end_matches('.'))
                    .collect()
            };
            for path in named.into_iter().filter(|path| !tree.contains(path)) {
                let what = format!("names `{path}`, which does not exist; correct it");
                problems.push(Problem::new(&file.path, index + 1, what));
            }
        }
    }
    problems
}

fn markdown(tree: &Tree) -> impl Iterator<Item = &SourceFile> {
    tree.files()
        .iter()
        .filter(|file| file.has_extension(&["md"]))
}

/// The lines outside fenced code.
fn prose(file: &SourceFile) -> impl Iterator<Item = (usize, &str)> {
    let mut is_fenced = false;
    file.numbered_lines().filter(move |(_, line)| {
        let is_fence = line.trim_start().starts_with("```");
        is_fenced ^= is_fence;
        !is_fenced && !is_fence
    })
}

#[cfg(test)]
mod tests {
    use super::{named_paths_exist, required_documents_exist};
    use crate::tidy::tree::Tree;

    #[test]
    fn missing_documents_and_second_titles_are_found() {
        let tree = Tree::of(&[("README.md", "# A\n# B\n")]);
        let problems = required_documents_exist(&tree);
        assert_eq!(problems.len(), 6);
        assert!(problems[5].what.contains("2 titles"), "{problems:?}");
    }

    #[test]
    fn paths_that_were_moved_are_found() {
        let tree = Tree::of(&[
            ("docs/a.md", "`a/src/lib.rs`, `a/src/`\n`a/src/old.rs`"),
            ("a/src/lib.rs", "// See docs/a.md.\n\n// See docs/old.md."),
        ]);
        let problems = named_paths_exist(&tree);
        let lines: Vec<usize> = problems.iter().map(|problem| problem.line).collect();
        assert_eq!(lines, [2, 3]);
    }
}
