// Finding a WebAssembly file of the package in Node, whose `fetch` reads no files.

import { readFile } from "node:fs/promises";

/**
 * Reads a file of the package from beside its scripts or, if a bundler has moved the scripts and left the file, from
 * the script with the same bytes.
 *
 * @param {() => URL} beside Where it is beside the scripts. Asked for only here, because a bundle in
 *   CommonJS has no `import.meta.url`.
 * @param {() => Promise<{ read(): Promise<ArrayBuffer> }>} script
 * @returns {Promise<Uint8Array | ArrayBuffer>}
 */
export async function readPackaged(beside, script) {
  try {
    return await readFile(beside());
  } catch {
    const { read } = await script().catch((cause) => {
      throw new Error("the .wasm file was not found: pass its bytes to `init`", { cause });
    });
    return read();
  }
}
