//! Versions that are stated in more than one place.

use super::Problem;
use super::tree::Tree;

/// The npm package has the version of the workspace and one list of entries.
pub(super) fn stated_versions_agree(tree: &Tree) -> Vec<Problem> {
    ["package.json", "npm/package.json"]
        .iter()
        .filter_map(|path| package_version(tree, path))
        .chain(package_entries(tree))
        .collect()
}

/// The package has the same entries when it is installed from the address of the repository.
fn package_entries(tree: &Tree) -> Option<Problem> {
    let path = "package.json";
    let package = tree.text("npm/package.json")?;
    let entries = &package[package.find("\"main\"")?..package.find(",\n  \"devDependencies\"")?];
    let wanted = entries.replace("./dist/", "./npm/dist/");
    let what = "has other entries than npm/package.json; copy all from `main` to `devDependencies`, with `./npm/dist/` \
                for `./dist/`";
    (!tree.text(path)?.contains(&wanted)).then(|| Problem::new(path, 1, what))
}

fn package_version(tree: &Tree, path: &str) -> Option<Problem> {
    let package = tree.text(path)?;
    let manifest: toml::Table = tree.text("Cargo.toml")?.parse().ok()?;
    let version = manifest
        .get("workspace")?
        .get("package")?
        .get("version")?
        .as_str()?;
    let wanted = format!("\"version\": \"{version}\"");
    if package.contains(&wanted) {
        return None;
    }
    let stated = package
        .lines()
        .position(|line| line.trim().starts_with("\"version\""));
    let line = stated.map_or(1, |index| index + 1);
    let what = format!("the workspace has version {version}; state it: {wanted}");
    Some(Problem::new(path, line, what))
}

#[cfg(test)]
mod tests {
    use super::stated_versions_agree;
    use crate::tidy::tree::Tree;

    #[test]
    fn the_package_has_the_version_of_the_workspace() {
        let root = ("Cargo.toml", "[workspace.package]\nversion = \"0.1.0\"\n");
        let stated = |version: &str| format!("{{\n  \"version\": \"{version}\"\n}}\n");
        let problems = |version: &str| {
            stated_versions_agree(&Tree::of(&[root, ("npm/package.json", &stated(version))]))
        };
        assert_eq!(problems("0.1.0"), []);
        assert_eq!(problems("0.2.0")[0].line, 2);
    }

    #[test]
    fn the_package_of_the_repository_has_the_same_entries() {
        let package = "\"main\": \"./dist/a.js\",\n  \"devDependencies\": {}";
        let problems = |entries: &str| {
            let files = [("npm/package.json", package), ("package.json", entries)];
            stated_versions_agree(&Tree::of(&files)).len()
        };
        assert_eq!(problems("{ \"main\": \"./npm/dist/a.js\" }"), 0);
        assert_eq!(problems("{ \"main\": \"./npm/dist/b.js\" }"), 1);
    }
}
