// Turns a Markdown page into the steps that run its samples. CONTRIBUTING.md describes the info strings.

import { marked } from "marked";

/**
 * Setup commands that need the checkout, a registry, a published site or a Kubernetes cluster. The `install` suite and
 * xtask's own tests cover all but `curl` and `kubectl`.
 */
const SETUP = /^(\w+=(\$\(.*\)|\S+) )*(cargo|curl|npm|npx|node|mkdir|cd|eval|kubectl|trunk|wasm-pack)\b/;
/** The input of a command, whose lines are not commands. */
const HEREDOC = /<<'(\w+)'\n.*?^\1$/gms;

/**
 * The steps of a page, in order. Each has a `kind` (`file`, `command`, `js`, `ts`, `browser`, `jsx` or `rust`), its
 * `text`, the `line` at which it starts, and the output lines that it `expects`. Throws for a block that would go
 * unchecked.
 */
export function stepsOf(markdown) {
  const steps = [];
  for (const block of blocksOf(markdown)) {
    try {
      add(steps, block);
    } catch (error) {
      throw new Error(`line ${block.line}: ${error.message}`, { cause: error });
    }
  }
  for (const [index, { kind, name, line }] of steps.entries()) {
    if (kind === "file" && !steps.slice(index + 1).some(({ text }) => text.includes(name))) {
      throw new Error(`line ${line}: no later sample uses ${name}`);
    }
  }
  return steps;
}

/** The first expected line that `output` lacks, if any. Lines must come in order, and `…` matches any text. */
export function firstMissing(expected, output) {
  const squeeze = (line) => line.trim().replace(/\s+/g, " ");
  const escape = (text) => text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
  const lines = output.split("\n").map(squeeze);
  let next = 0;
  for (const line of expected.map(squeeze).filter((line) => line !== "" && line !== "…")) {
    const pattern = new RegExp(`^${line.split(/ ?… ?/).map(escape).join(".*")}$`);
    next = lines.findIndex((actual, index) => index >= next && pattern.test(actual)) + 1;
    if (next === 0) return line;
  }
  return undefined;
}

function blocksOf(markdown) {
  const blocks = [];
  let offset = 0;
  marked.walkTokens(marked.lexer(markdown), ({ type, lang, text }) => {
    if (type !== "code") return;
    const fence = markdown.indexOf("```", offset);
    offset = markdown.indexOf("```", fence + 3) + 3;
    const [language, ...flags] = (lang ?? "").split(" ");
    blocks.push({ language, flags, text, line: markdown.slice(0, fence).split("\n").length });
  });
  return blocks;
}

function add(steps, { language, flags, text, line }) {
  if (flags.includes("example")) return;
  const name = flags.find((flag) => flag.startsWith("file="))?.slice("file=".length);
  if (name) {
    steps.push({ kind: "file", name, text, line });
  } else if (flags.includes("output")) {
    const source = steps.findLast(({ kind }) => kind !== "file");
    if (!source) throw new Error("this output follows no sample");
    source.expects.push(...text.split("\n"));
  } else if (["js", "ts", "jsx", "rust"].includes(language)) {
    const kind = language === "js" && flags.includes("browser") ? "browser" : language;
    const step = flags.includes("continued") ? takeLast(steps, kind) : { kind, text: "", line, expects: [] };
    steps.push({ ...step, text: `${step.text}${text}\n` });
  } else if (language === "console") {
    steps.push(...commandsOf(text, line, flags.includes("fails")));
  } else if (language === "sh") {
    const other = text.replace(HEREDOC, "").split("\n").find((command) => command !== "" && !SETUP.test(command));
    if (other) throw new Error(`"${other}" is not a setup command; put it in a console block, which is run`);
  } else if (language !== "text") {
    throw new Error(`a block of "${language}" is not run; save it with file=NAME and use it in a later sample`);
  }
}

/** A continued program runs once, at the position of its last block. */
function takeLast(steps, kind) {
  const index = steps.findLastIndex((step) => step.kind === kind);
  if (index < 0) throw new Error("this block continues no program");
  return steps.splice(index, 1)[0];
}

function commandsOf(session, line, lastFails) {
  if (!session.startsWith("$ ")) throw new Error('a console block starts with "$ "');
  const commands = session.split(/^\$ /m).slice(1);
  return commands.map((command, index) => {
    const [text, ...expects] = command.replaceAll("\\\n", "").split("\n");
    return { kind: "command", text, line, expects, fails: lastFails && index === commands.length - 1 };
  });
}
