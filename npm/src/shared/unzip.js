// A WebAssembly file that travels as text, for bundles that have no file beside them.

/**
 * @param {string} text The file after gzip, in Base64.
 * @returns {Promise<ArrayBuffer>}
 */
export function unzip(text) {
  const bytes = Uint8Array.fromBase64(text);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}
