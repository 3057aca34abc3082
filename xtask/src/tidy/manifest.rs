//! Which crate may depend on which. The compiler then keeps each crate to its dependencies.

use toml::{Table, Value};

use super::Problem;
use super::tree::Tree;

const BROWSER: &[&str] = &["js-sys", "wasm-bindgen", "web-sys"];
const KERNEL_PARTS: &[&str] = &["quorate-autoscale", "quorate-crdt", "quorate-raft"];
const KERNEL: &[&str] = &["quorate"];
/// The crates of the products that are built on the kernel, and the facade, which re-exports two of them.
const PRODUCTS: &[&str] = &[
    "quorate",
    "quorate-advisor",
    "quorate-client",
    "quorate-devices",
    "quorate-doc",
    "quorate-manifests",
    "quorate-node",
    "quorate-tag-store",
    "quorate-tags",
    "quorate-workbench",
];

/// The start of a manifest's path, and the dependencies that it must not have. Tests may have them.
const FORBIDDEN: [(&str, &[&str]); 18] = [
    ("core/", BROWSER),
    ("sim/", BROWSER),
    ("advisor/core/", BROWSER),
    ("advisor/manifests/", BROWSER),
    ("cli/", BROWSER),
    ("core/autoscale/", KERNEL_PARTS),
    ("core/crdt/", KERNEL_PARTS),
    ("core/raft/", KERNEL_PARTS),
    // Through the facade, these would be rebuilt after an edit to any part.
    ("advisor/core/", KERNEL),
    ("advisor/manifests/", KERNEL),
    ("npm/wasm/", KERNEL),
    ("documents/core/", BROWSER),
    ("documents/", KERNEL),
    ("tags/store/", BROWSER),
    ("tags/store/", KERNEL),
    ("core/", PRODUCTS),
    ("sim/", PRODUCTS),
    ("web/", PRODUCTS),
];

/// The facade re-exports documents and the tag store. The fuzz targets are tests, which call the facade as users do.
const MAY_USE_PRODUCTS: [&str; 2] = ["core/Cargo.toml", "core/fuzz/Cargo.toml"];

/// The kernel's parts are independent of each other, and only the bindings and the page use the browser.
pub(super) fn dependency_directions(tree: &Tree) -> Vec<Problem> {
    let mut problems = Vec::new();
    for file in tree.files() {
        if !file.path.ends_with("/Cargo.toml") {
            continue;
        }
        // Cargo reports a manifest that is not valid.
        let manifest = file.text.parse::<Table>().unwrap_or_default();
        let rules = FORBIDDEN
            .iter()
            .filter(|rule| file.path.starts_with(rule.0))
            .filter(|rule| rule.1 != PRODUCTS || !MAY_USE_PRODUCTS.contains(&file.path.as_str()));
        let names = dependencies(&manifest);
        for name in rules
            .flat_map(|rule| rule.1)
            .filter(|name| names.contains(name))
        {
            let what = format!("must not depend on `{name}`; see ARCHITECTURE.md");
            problems.push(Problem::new(&file.path, 1, what));
        }
    }
    problems
}

/// The packages that a library depends on, for any target.
fn dependencies(manifest: &Table) -> Vec<&str> {
    let targets = manifest.get("target").and_then(Value::as_table);
    let targets = targets.into_iter().flat_map(Table::values);
    (targets.filter_map(Value::as_table).chain([manifest]))
        .filter_map(|table| table.get("dependencies")?.as_table())
        .flatten()
        // A renamed dependency has its real name inside.
        .map(|(key, value)| value.get("package").and_then(Value::as_str).unwrap_or(key))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::dependency_directions;
    use crate::tidy::tree::Tree;

    fn problems(manifest: &str) -> usize {
        dependency_directions(&Tree::of(&[("core/raft/Cargo.toml", manifest)])).len()
    }

    #[test]
    fn a_part_of_the_kernel_may_use_another_only_in_tests() {
        assert_eq!(problems("[dependencies]\nquorate-base.workspace = true"), 0);
        assert_eq!(problems("[dependencies]\nquorate-crdt.workspace = true"), 1);
        assert_eq!(
            problems("[dev-dependencies]\nquorate-crdt.workspace = true"),
            0
        );
    }

    #[test]
    fn the_kernel_does_not_use_a_product() {
        assert_eq!(problems("[dependencies]\nquorate-doc.workspace = true"), 1);
    }

    #[test]
    fn a_new_name_or_a_target_does_not_hide_a_dependency() {
        let renamed = "[target.'cfg(unix)'.dependencies]\nx = { package = \"js-sys\" }";
        assert_eq!(problems(renamed), 1);
    }
}
