// Loads a WebAssembly module so that a test can watch its memory and count its calls to JavaScript.

const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([key, it]) => [key, map(it)]));

/** Awaits `init`, and returns the module's `memory`, and `countCalls`, which runs a function. */
export async function loadInstrumented(init) {
  const { instantiate } = WebAssembly;
  let [calls, memory] = [0];
  const counting = (original) =>
    function (...parameters) {
      calls += 1;
      return original.apply(this, parameters);
    };
  WebAssembly.instantiate = async (module, imports) => {
    const counted = mapValues(imports, (functions) => mapValues(functions, counting));
    const instance = await instantiate(module, counted);
    ({ memory } = instance.exports);
    return instance;
  };
  try {
    await init();
  } finally {
    WebAssembly.instantiate = instantiate;
  }
  const countCalls = (run) => {
    const before = calls;
    run();
    return calls - before;
  };
  return { memory, countCalls };
}
