// Debian's package index as objects with tags.

/** @typedef {{ key: string, tags: Record<string, string | number | string[]> }} Tagged */
/** @typedef {[name: string, value: string][]} Conditions */

/** @type {Conditions[]} */
export const QUERIES = [
  [["deb:Section", "shells"], ["deb:Depends", "libc6"]],
  [["deb:Tag", "role::program"], ["deb:Tag", "implemented-in::c"]],
  [["deb:Priority", "optional"], ["deb:Architecture", "amd64"]],
];

/**
 * @param {string} index The output of `apt-cache dumpavail`.
 * @param {number} copies How often to repeat each package, under other keys.
 * @returns {Tagged[]}
 */
export function readPackages(index, copies) {
  const packages = index.trim().replaceAll("\n ", " ").split("\n\n").map(readPackage);
  const copy = (/** @type {number} */ number) => packages.map(({ key, tags }) => ({ key: `${number}/${key}`, tags }));
  return Array.from({ length: copies }, (_, number) => copy(number)).flat();
}

/** @type {(paragraph: string) => Tagged} */
function readPackage(paragraph) {
  /** @type {Tagged} */
  const object = { key: "", tags: {} };
  for (const [, field, text] of paragraph.matchAll(/^([\w-]+): (.*)$/gm)) {
    const name = `deb:${field}`;
    if (field === "Package") object.key = text;
    if (field === "Installed-Size") object.tags[name] = Number(text);
    if (["Version", "Section", "Priority", "Architecture"].includes(field)) object.tags[name] = text;
    if (["Depends", "Tag"].includes(field)) object.tags[name] = text.split(",").map((it) => it.trim().split(" ")[0]);
  }
  return object;
}

/** @type {(objects: Tagged[], conditions: Conditions) => string[]} The right answer, by a scan. */
export function scan(objects, conditions) {
  const found = objects.filter(({ tags }) => conditions.every(([name, value]) => [tags[name]].flat().includes(value)));
  return found.map((object) => object.key).sort();
}
