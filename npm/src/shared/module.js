// Loading a WebAssembly module, once.

import { QuorateError } from "./error.js";

/** @typedef {import("./types.js").ModuleSource} ModuleSource */

/**
 * The type of `init`. Each `index.js` describes its own, because an editor shows no description from this type.
 *
 * @callback Init
 * @param {ModuleSource | Promise<ModuleSource>} [source]
 * @returns {Promise<void>}
 */

/**
 * The generated function that fills in the exports of a module, once it has an instance.
 *
 * @callback Load
 * @param {(imports: any, file: () => unknown, script: () => Promise<any>) => Promise<any>} instantiate Makes one, from
 *   the file beside the scripts or from a script with the same bytes.
 * @returns {Promise<unknown>}
 */

/** A module that is not there yet. */
export class Module {
  #load;
  /** @type {Promise<void> | undefined} */
  #loading;
  #isLoaded = false;

  /** @param {Load} load */
  constructor(load) {
    this.#load = load;
  }

  /**
   * Loads it from what `source` returns, unless it is loaded or being loaded already.
   *
   * @param {() => unknown} source
   */
  loadOnce(source) {
    this.#loading ??= this.#attempt(source);
    return this.#loading;
  }

  /**
   * Refuses to go on before it is loaded: generated code would fail on a variable of its own.
   *
   * @param {string} what What was called.
   */
  require(what) {
    if (!this.#isLoaded) {
      throw new QuorateError("not-initialized", `${what}: call \`await init()\` first; each module has its own`);
    }
  }

  /** @param {() => unknown} source */
  async #attempt(source) {
    try {
      await this.#load(async (imports, file, script) => {
        const given = await source();
        const module = await (given === undefined ? packaged(file, script) : compiled(given));
        return { instance: await WebAssembly.instantiate(module, imports), module };
      });
      this.#isLoaded = true;
    } catch (cause) {
      // The next call may try again, from another source.
      this.#loading = undefined;
      const reason = cause instanceof Error ? cause.message : cause;
      const message = `the WebAssembly module could not be loaded: ${reason}`;
      throw new QuorateError("load-failed", message, undefined, undefined, { cause });
    }
  }
}

/**
 * The module of the package: its file or, where a bundler has left that behind, the script.
 *
 * @param {() => unknown} file
 * @param {() => Promise<any>} script
 */
async function packaged(file, script) {
  try {
    return await compiled(file());
  } catch (cause) {
    const { read } = await script().catch(() => {
      throw cause;
    });
    return compiled(await read());
  }
}

/**
 * @param {any} source
 * @returns {Promise<WebAssembly.Module>}
 */
async function compiled(source) {
  // In Node, merely reading `Request` or `Response` loads its HTTP client, which takes longer than all the rest.
  if (ArrayBuffer.isView(source)) return WebAssembly.compile(/** @type {BufferSource} */ (source));
  const isA = (/** @type {string} */ name) => {
    const type = /** @type {any} */ (globalThis)[name];
    return type && source instanceof type;
  };
  if (typeof source === "string" || isA("URL") || isA("Request")) source = await fetch(source);
  if (isA("Response")) {
    if (!source.ok) throw new Error(`${source.url} returned HTTP ${source.status}`);
    // A development server answers an unknown path with its home page.
    if (source.headers.get("Content-Type")?.startsWith("text/html")) {
      return WebAssembly.compile(await source.arrayBuffer()).catch((cause) => {
        throw new Error(`${source.url} returned an HTML page: check the path`, { cause });
      });
    }
    // Browsers keep what they have compiled of such a response.
    if (source.headers.get("Content-Type") === "application/wasm") return WebAssembly.compileStreaming(source);
    source = await source.arrayBuffer();
  }
  // That of another realm, such as a test runner's, is an instance of another class.
  const isModule = Object.prototype.toString.call(source) === "[object WebAssembly.Module]";
  return isModule ? source : WebAssembly.compile(source);
}
