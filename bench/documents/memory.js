// Measures the memory that a library uses. Import this before the library.
//
// `process.memoryUsage()` leaves out the memory of WebAssembly, so this module notes each instance as it is created.

/** @type {Set<WebAssembly.Memory>} */
const memories = new Set();

const { Instance, instantiate } = WebAssembly;
Object.assign(WebAssembly, {
  Instance: new Proxy(Instance, { construct: (target, parameters) => noted(Reflect.construct(target, parameters)) }),
  instantiate: new Proxy(instantiate, {
    async apply(target, self, parameters) {
      const result = await Reflect.apply(target, self, parameters);
      noted(result.instance ?? result);
      return result;
    },
  }),
});

/** Returns the bytes of the JavaScript heap, its buffers and WebAssembly, after a collection. */
export function memory() {
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return memories.values().reduce((sum, { buffer }) => sum + buffer.byteLength, heapUsed + external);
}

/** @param {WebAssembly.Instance} instance */
function noted(instance) {
  for (const exported of Object.values(instance.exports)) {
    if (exported instanceof WebAssembly.Memory) memories.add(exported);
  }
  return instance;
}
