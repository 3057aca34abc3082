//! The order in which folders may import each other.

use std::collections::BTreeMap;

use super::Problem;
use super::tree::{SourceFile, Tree};

/// For each directory, its folders from the lowest layer to the highest. A folder may import only those before it, so
/// there is no cycle. A single file is listed where a cycle could pass through it. Folders that `|` joins are one
/// layer, and must not import each other.
const LAYERS: &[(&str, &str)] = &[
    (
        "cli/src",
        "decide explain inspect prometheus scale seeds fuzz mutants",
    ),
    ("client/src", "shared.rs disk net document.rs"),
    ("core/autoscale/src", "evidence guard policy controller"),
    (
        "core/crdt/src",
        "collections path event text store stability membership encoding types seed",
    ),
    ("core/replica/src", "keyspace replica"),
    ("products/documents/core/src", "doc sync inspect"),
    (
        "products/documents/core/src/doc",
        "paths containers history merge format api",
    ),
    (
        "core/raft/src",
        "membership progress leader encoding sessions",
    ),
    ("web/engine/src", "shared dashboard|lab|measure worker.rs"),
    (
        "web/engine/src/lab",
        "protocol builder views scenarios driver status bugs|course|comparisons|exercise|files.rs|gestures.rs|queue.rs engine visits",
    ),
    (
        "npm/src",
        "shared sets|raft|autoscaling|tags documents|simulation",
    ),
    ("npm/src/autoscaling", "autoscale manifests advise"),
    ("npm/src/documents", "doc editors sync react server"),
    ("npm/src/shared", "disk hosting"),
    ("npm/src/sets", "crdt|legacy|replica"),
    ("npm/src/sets/replica", "host tabs browser process"),
    ("npm/src/raft", "host node browser"),
    ("products/advisor/core/src", "comparison sweep study report"),
    (
        "sim/src",
        "values.rs scenario sets disk machine clients network observer change.rs environment.rs node world watch.rs wire history lab measure exercise presets fuzz shrink mutation",
    ),
    ("sim/testkit/src", "consensus spec cluster"),
    ("tags/src", "json http commands"),
    ("products/tag-store/src", "index store"),
    ("web/src", "shared dashboard lab measure"),
    (
        "web/src/lab",
        "styles runbar stage timeline panel builder exercise",
    ),
    ("xtask/src", "tools tidy api bench test"),
];

/// Every folder is in the table, and imports only from lower layers.
pub(super) fn folders_import_downwards(tree: &Tree) -> Vec<Problem> {
    LAYERS
        .iter()
        .flat_map(|(directory, layers)| check(tree, directory, layers))
        .collect()
}

fn check(tree: &Tree, directory: &str, layers: &str) -> Vec<Problem> {
    let rank = |name: &str| {
        let has_name = |layer: &str| layer.split('|').any(|entry| module_name(entry) == name);
        layers.split(' ').position(has_name)
    };
    let mut problems: Vec<Problem> = tree
        .directories(directory)
        .into_iter()
        .filter(|folder| rank(folder).is_none())
        .map(|folder| {
            let what = "has no layer; add it to `LAYERS` in xtask/src/tidy/layers.rs";
            Problem::new(&format!("{directory}/{folder}"), 1, what)
        })
        .collect();
    let parent = ["mod.rs", "lib.rs", "main.rs"]
        .iter()
        .find_map(|name| tree.text(&format!("{directory}/{name}")));
    let parent = without_comments(parent.unwrap_or_default());
    let origins = re_exports(&parent);
    for file in tree.files().iter().filter(|it| !is_for_tests(&it.path)) {
        let Some(inside) = file.path.strip_prefix(&format!("{directory}/")) else {
            continue;
        };
        let own = module_name(inside.split('/').next().unwrap_or_default());
        for (line, name) in imports(file, directory, inside) {
            let other = origins.get(name.as_str()).copied().unwrap_or(&name);
            if rank(own).is_some() && other != own && rank(other) >= rank(own) {
                let what = format!(
                    "`{own}` imports `{other}`, which is not a lower layer; move what they share down"
                );
                problems.push(Problem::new(&file.path, line, what));
            }
        }
    }
    problems
}

fn is_for_tests(path: &str) -> bool {
    path.ends_with("/tests.rs") || path.contains("/tests/")
}

/// Strings stay, because a path in one, as in `#[serde(with = "…")]`, is also an import.
fn without_comments(source: &str) -> String {
    let code = source.lines().filter_map(|line| line.split("//").next());
    code.flat_map(|line| [line, "\n"]).collect()
}

fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|it: char| !it.is_alphanumeric() && it != '_')
        .filter(|word| !word.is_empty())
}

fn module_name(entry: &str) -> &str {
    entry.trim_end_matches(".rs")
}

/// The names that a module imports or re-exports from its children, each with the child's name.
fn re_exports(code: &str) -> BTreeMap<&str, &str> {
    let mut origins = BTreeMap::new();
    for statement in code.split("use ").skip(1) {
        let mut names = words(statement.split(';').next().unwrap_or_default());
        let child = names.next().unwrap_or_default();
        let types = names.filter(|name| name.starts_with(char::is_uppercase));
        origins.extend(types.map(|name| (name, child)));
    }
    origins
}

/// The names that a file takes from `directory`, with their line numbers. `inside` is its path from there.
fn imports(file: &SourceFile, directory: &str, inside: &str) -> Vec<(usize, String)> {
    let depth = inside.matches('/').count();
    let (code, prefixes) = if file.has_extension(&["rs"]) {
        let module = directory.split_once("/src").map_or("", |(_, path)| path);
        let absolute = format!("crate{}::", module.replace('/', "::"));
        let relative = "super::".repeat(depth + usize::from(!inside.ends_with("/mod.rs")));
        let code = without_comments(file.before_tests());
        (code, vec![absolute, relative])
    } else {
        let relative = format!("from \"{}", "../".repeat(depth));
        (file.text.clone(), vec![relative])
    };
    let mut found = Vec::new();
    for (start, prefix) in prefixes.iter().flat_map(|it| code.match_indices(it)) {
        let (before, path) = (&code[..start], &code[start + prefix.len()..]);
        let line = before.matches('\n').count() + 1;
        let names: Vec<&str> = match path.strip_prefix('{') {
            Some(group) => words(group.split(';').next().unwrap_or_default()).collect(),
            None => words(path).take(1).collect(),
        };
        if !before.ends_with("super::") {
            found.extend(names.into_iter().map(|name| (line, name.to_owned())));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::check;
    use crate::tidy::tree::Tree;

    fn lines_with_problems(path: &str, text: &str) -> Vec<usize> {
        let tree = Tree::of(&[
            ("a/src/lib.rs", "pub use high::{Top, Upper};"),
            ("a/src/high/mod.rs", "use crate::low::Bottom;"),
            (path, text),
        ]);
        let problems = check(&tree, "a/src", "low high");
        problems.iter().map(|problem| problem.line).collect()
    }

    #[test]
    fn an_upward_import_is_found_however_it_is_written() {
        for (path, text) in [
            ("a/src/low/mod.rs", "\nuse crate::high::Top;"),
            ("a/src/low/mod.rs", "\nuse super::high;"),
            ("a/src/low/b.rs", "\nuse super::super::{Other,\nUpper};"),
            ("a/src/low/b.rs", "fn f() {\ncrate::Top::new() }"),
            ("a/src/low/b.rs", "\n#[serde(with = \"crate::high\")]"),
            ("a/src/low/b.js", "\nimport { c } from \"../high/c.js\";"),
        ] {
            assert_eq!(lines_with_problems(path, text), [2], "{text}");
        }
    }

    #[test]
    fn comments_tests_and_names_of_the_same_folder_do_not_count() {
        let text = "// crate::high\nuse super::Top;\nmod tests {\nuse crate::high; }";
        assert_eq!(lines_with_problems("a/src/low/b.rs", text), [0; 0]);
    }

    #[test]
    fn folders_of_one_layer_do_not_import_each_other() {
        let tree = Tree::of(&[
            (
                "a/src/left/mod.rs",
                "use crate::left::Own;\nuse crate::right::B;",
            ),
            ("a/src/right/mod.rs", "\n\nuse crate::left::A;"),
        ]);
        let problems = check(&tree, "a/src", "left|right");
        let lines: Vec<_> = problems.iter().map(|problem| problem.line).collect();
        assert_eq!(lines, [2, 3]);
    }

    #[test]
    fn a_new_folder_needs_a_layer() {
        assert_eq!(lines_with_problems("a/src/new/mod.rs", ""), [1]);
    }
}
