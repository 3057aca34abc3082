// Tags that choose the tiers in which a test runs. An untagged test runs in the full tier, on the development build.

/**
 * Runs in CI and the full tier, and on the release build: one test for each page and subject, and released links.
 * @type {import("@playwright/test").TestDetails}
 */
export const CI = { tag: ["@ci", "@both"] };

/**
 * Runs in `cargo xtask release-check` only: the test needs a release build, draws fifty nodes for
 * long, or repeats a slow test at another size or in another theme.
 * @type {import("@playwright/test").TestDetails}
 */
export const RELEASE = { tag: "@release" };

/**
 * Runs in the full tier, and on the release build.
 * @type {import("@playwright/test").TestDetails}
 */
export const BOTH = { tag: "@both" };
