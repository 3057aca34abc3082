//! Which crate may depend on which. The compiler then keeps each crate to its dependencies.

use toml::{Table, Value};

use super::Problem;
use super::tree::Tree;

const BROWSER: &[&str] = &["js-sys", "wasm-bindgen", "web-sys"];
const KERNEL_PARTS: &[&str] = &["quorate-autoscale", "quorate-crdt", "quorate-raft"];
const KERNEL: &[&str] = &["quorate"];
/// The crates that are built on the CRDTs.
const ABOVE_CRDTS: &[&str] = &["quorate-replica", "quorate-sim"];
/// The crates that are built on Raft.
const ABOVE_RAFT: &[&str] = &["quorate-host", "quorate-sim", "quorate-simtest"];
const READERS: &[&str] = &["quorate-recordings"];
/// The crates of the products that are built on the kernel, and the facade, which re-exports some of them.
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

/// The start of a manifest's path, and the dependencies that it must not have.
const FORBIDDEN: &[(&str, &[&str])] = &[
    ("core/", BROWSER),
    ("sim/", BROWSER),
    ("products/advisor/core/", BROWSER),
    ("products/advisor/manifests/", BROWSER),
    ("cli/", BROWSER),
    ("core/autoscale/", KERNEL_PARTS),
    ("core/crdt/", KERNEL_PARTS),
    ("core/raft/", KERNEL_PARTS),
    ("core/base/", KERNEL_PARTS),
    ("core/autoscale/", ABOVE_CRDTS),
    ("core/autoscale/", ABOVE_RAFT),
    ("core/crdt/", ABOVE_CRDTS),
    ("core/crdt/", ABOVE_RAFT),
    ("core/raft/", ABOVE_CRDTS),
    ("core/raft/", ABOVE_RAFT),
    ("core/", READERS),
    ("sim/", READERS),
    // Through the facade, these would be rebuilt after an edit to any part.
    ("products/advisor/core/", KERNEL),
    ("products/advisor/manifests/", KERNEL),
    ("npm/wasm/", KERNEL),
    ("products/documents/core/", BROWSER),
    ("products/documents/", KERNEL),
    ("products/tag-store/", BROWSER),
    ("products/tag-store/", KERNEL),
    ("core/", PRODUCTS),
    ("sim/", PRODUCTS),
    ("web/", PRODUCTS),
];

/// In these folders the rules also hold for tests, so that the kernel and the simulator are tested alone.
const TESTED_ALONE: [&str; 2] = ["core/", "sim/"];

/// The facade re-exports products. The fuzz targets are tests, which call the facade as users do.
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
        let mut names = dependencies(&manifest, "dependencies");
        if TESTED_ALONE.iter().any(|it| file.path.starts_with(it)) {
            names.extend(dependencies(&manifest, "dev-dependencies"));
        }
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

/// The packages in one kind of table, for any target.
fn dependencies<'a>(manifest: &'a Table, kind: &str) -> Vec<&'a str> {
    let targets = manifest.get("target").and_then(Value::as_table);
    let targets = targets.into_iter().flat_map(Table::values);
    (targets.filter_map(Value::as_table).chain([manifest]))
        .filter_map(|table| table.get(kind)?.as_table())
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
    fn a_part_of_the_kernel_uses_no_other() {
        assert_eq!(problems("[dependencies]\nquorate-base.workspace = true"), 0);
        assert_eq!(problems("[dependencies]\nquorate-crdt.workspace = true"), 1);
    }

    #[test]
    fn the_tests_of_the_kernel_import_only_what_is_below_them() {
        let of_tests = |name| problems(&format!("[dev-dependencies]\n{name}.workspace = true"));
        assert_eq!(of_tests("quorate-testkit"), 0);
        assert_eq!(
            ["quorate", "quorate-crdt", "quorate-host"].map(of_tests),
            [1; 3]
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
