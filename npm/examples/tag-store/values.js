// Tag values as they are stored in `jsonb`.
//
// Numbers pass as text, so that no digit is lost. A time has six decimal places, and bytes are in hex, so that both
// sort as text.

import { TagError } from "quorate/tags";

/** @import { ValueInput } from "quorate/tags" */

const DECIMAL = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.]*/g;

/** @type {(message: string) => TagError} */
export const invalid = (message) => new TagError("invalid", message);

/** @type {(text: string) => string} Returns `text` if PostgreSQL can store it unchanged. */
export function checkText(text) {
  if (typeof text !== "string" || text.includes("\0") || !text.isWellFormed()) {
    throw invalid(`expected valid Unicode without U+0000, but got ${JSON.stringify(text)}`);
  }
  return text;
}

/** @type {(value: ValueInput) => string} Returns the JSON to store. */
export const toJson = (value) => (Array.isArray(value) ? `[${value.map(scalarJson)}]` : scalarJson(value));

/** @type {(value: any) => string} */
function scalarJson(value) {
  if (typeof value === "string") return JSON.stringify(checkText(value));
  if (typeof value === "boolean" || typeof value === "bigint" || Number.isFinite(value)) return String(value);
  if (value instanceof Date) return scalarJson({ time: value.toJSON() });
  if (value instanceof Uint8Array) return JSON.stringify({ bytes: Buffer.from(value).toString("hex") });
  if (DECIMAL.test(value?.decimal)) return value.decimal;
  if (typeof value?.bytes === "string") {
    const bytes = Buffer.from(value.bytes, "base64");
    if (bytes.toString("base64") === value.bytes) return scalarJson(bytes);
  }
  const time = timeOf(value?.time);
  if (time) return JSON.stringify({ time });
  throw invalid(
    "expected a string, a number, a boolean, a time in the years 1970 to 9999, bytes, or a flat list of those",
  );
}

/** @type {(text: string) => string | undefined} Returns a valid time in UTC, with six decimal places. */
function timeOf(text) {
  const [, seconds = "", fraction = "", zone] = TIME.exec(text) ?? [];
  // `Date` takes 30 February for 2 March.
  if (!seconds || !new Date(`${seconds}Z`).toJSON()?.startsWith(seconds)) return undefined;
  const micros = Math.round(Number(fraction.padEnd(7, "0").slice(0, 7)) / 10);
  const date = new Date(Date.parse(seconds + zone) + Math.floor(micros / 1_000));
  // A later year has more digits, and would not sort as text.
  if (!(date.getTime() >= 0 && date.getUTCFullYear() <= 9999)) return undefined;
  return `${date.toISOString().slice(0, -1)}${String(micros % 1_000).padStart(3, "0")}Z`;
}

/** @type {(json: string) => any} Parses stored JSON. Each value has the form in which `TagClient` returns it. */
export function fromJson(json) {
  return JSON.parse(json.replace(STRING_OR_NUMBER, keepExact), (_, value) => {
    if (value?.time) return { time: value.time.replace(/\.?0*Z$/, "Z") };
    return value?.bytes ? { bytes: Buffer.from(value.bytes, "hex").toString("base64") } : value;
  });
}

/** @type {(token: string) => string} A number that JavaScript would round becomes `{ decimal }`. */
function keepExact(token) {
  if (token.startsWith('"')) return token;
  const digits = (/** @type {string} */ number) => number.replace(/e.*|\D/g, "").replace(/^0+|0+$/g, "");
  const decimal = token.includes(".") ? token.replace(/\.?0+$/, "") : token;
  return digits(String(Number(token))) === digits(token) ? token : JSON.stringify({ decimal });
}
