// Tags that choose the build on which a test runs. An untagged test runs on the development build only, unless you
// ask for `cargo xtask test e2e --release`.

/**
 * Runs in `cargo xtask release-check` only: the test needs the parts of a release build, draws fifty nodes for
 * long, or repeats a slow test at another size or in another theme.
 * @type {import("@playwright/test").TestDetails}
 */
export const RELEASE = { tag: "@release" };

/**
 * Runs on both builds: the test reaches code that a release build loads later.
 * @type {import("@playwright/test").TestDetails}
 */
export const BOTH = { tag: "@both" };
