// Searches the manual's sections with MiniSearch, and renders the results.
import MiniSearch from "minisearch";

/**
 * @typedef {{ id: string, page: string, heading: string, text: string, languages: string }} Section
 * @typedef {(query: string) => { items: HTMLElement[], total: number }} Search
 */

const MOST_RESULTS = 20;
/** The length of an excerpt, and of its part before the first match, in characters. */
const EXCERPT = 170;
const LEAD_IN = 40;
const WORD = /[\p{L}\p{N}]+/gu;
/** The words of a question that say nothing about its subject. */
const FILLERS = new Set(
  "a an and are can do does for from how i in is it my of on the to what when why with you".split(" "),
);
/** A shorter word of a query must match a whole word, because it starts too many others. */
const SHORTEST_PREFIX = 3;
/** The index has the long names of languages. */
const LONG_NAMES = new Map([
  ["js", "javascript"],
  ["ts", "typescript"],
]);
/** A benchmark repeats the names of what it measures, but does not teach their use. */
const BENCHMARK_WEIGHT = 0.2;

/** @type {Promise<Search> | undefined} */
let loading;

/** Downloads and indexes the sections, once. */
export function load() {
  return (loading ??= build());
}

/** @returns {Promise<Search>} */
async function build() {
  const response = await fetch(new URL("search.json", import.meta.url));
  /** @type {MiniSearch<Section>} */
  const index = new MiniSearch({
    fields: ["page", "heading", "text", "languages"],
    storeFields: ["page", "heading", "text"],
    tokenize: (text) => text.match(WORD) ?? [],
    // The whole word lets a half-typed query match, and marks the excerpt.
    processTerm: (word) => [...new Set([word.toLowerCase(), stem(word)])],
    searchOptions: {
      boost: { heading: 3, page: 2 },
      boostDocument: (id) => (id.startsWith("benchmarks/") ? BENCHMARK_WEIGHT : 1),
      combineWith: "AND",
      prefix: (term) => term.length >= SHORTEST_PREFIX,
      processTerm: stem,
      tokenize: keywords,
    },
  });
  await index.addAllAsync(await response.json(), { chunkSize: 100 });
  return (query) => {
    const exact = index.search(query);
    const found = exact.length > 0 ? exact : index.search(query, { fuzzy: 0.25 });
    return { items: found.slice(0, MOST_RESULTS).map(item), total: found.length };
  };
}

/** The words of a query without its fillers, unless it has no other. @param {string} query */
function keywords(query) {
  const words = query.match(WORD) ?? [];
  const telling = words.filter((word) => !FILLERS.has(word.toLowerCase()));
  return telling.length > 0 ? telling : words;
}

/** Drops an English ending, so that "prune", "pruned" and "pruning" are one term. @param {string} word */
function stem(word) {
  const lower = word.toLowerCase();
  return LONG_NAMES.get(lower) ?? lower.replace(/(?<=.{4})(ing|ed|es|e)$|(?<=.{2}[^s])s$/, "");
}

/** @param {import("minisearch").SearchResult} result */
function item({ id, page, heading, text, terms }) {
  const link = element("a", element("b", page === heading ? page : `${page} › ${heading}`), excerpt(text, terms));
  link.setAttribute("href", new URL(id, import.meta.url).href);
  return element("li", link);
}

/** The text around the first match, with the matched words marked. @param {string} text @param {string[]} terms */
function excerpt(text, terms) {
  // A term has only letters and digits, so it needs no escaping.
  const pattern = new RegExp(`(?<![\\p{L}\\p{N}])(${terms.join("|")})(?![\\p{L}\\p{N}])`, "iu");
  const start = text.lastIndexOf(" ", text.search(pattern) - LEAD_IN) + 1;
  const end = start + EXCERPT;
  const shown = `${start > 0 ? "… " : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`;
  return element("span", ...shown.split(pattern).map((part, index) => (index % 2 ? element("mark", part) : part)));
}

/** @param {string} name @param {(Node | string)[]} children */
function element(name, ...children) {
  const parent = document.createElement(name);
  parent.append(...children);
  return parent;
}
