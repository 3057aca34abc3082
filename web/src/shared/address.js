// Keeps the one value that determines what a page shows, for a reload, for Back, and for a return from another page.
//
// Browsers limit how often a page may change its address, so the address can lag behind the value. The tab's session
// storage therefore has the latest value, with the address that it belongs to. Pages inline this script.

window.quorateAddress = (() => {
  const INTERVAL_MS = 400;
  const KEPT_ADDRESSES = 16;
  const KEY = `quorate.page.${location.pathname.replace(/index\.html$/, "")}`;

  /** The latest value, and the fragment that the address should have for it. */
  let latest = { value: "", fragment: "" };
  /** Runs while the address must not change again. @type {number | undefined} */
  let pause;
  /** The fragments that this entry of the history had before, oldest first. @type {string[]} */
  let earlier = [];

  const shown = () => location.hash.slice(1);
  /** @param {string} fragment */
  const addressOf = (fragment) => (fragment ? `#${fragment}` : location.pathname + location.search);

  function store() {
    try {
      sessionStorage.setItem(KEY, JSON.stringify({ value: latest.value, address: shown(), earlier }));
    } catch {
      // Without storage, a reload opens what the address has.
    }
  }

  function writeAddress() {
    pause = undefined;
    if (latest.fragment === shown()) return;
    earlier = [...earlier, shown()].slice(-KEPT_ADDRESSES);
    history.replaceState(null, "", addressOf(latest.fragment));
    store();
    pause = setTimeout(writeAddress, INTERVAL_MS);
  }

  // The visitor has gone to another address, which the previous value must not overwrite.
  addEventListener("hashchange", () => {
    latest = { value: shown(), fragment: shown() };
    earlier = [];
  });

  return {
    /** Returns the value with which the page starts. A link to another value wins over the stored one. */
    read() {
      try {
        const stored = JSON.parse(sessionStorage.getItem(KEY) ?? "");
        if (shown() === "" || shown() === stored.address) return String(stored.value);
        // A reload asks for the address of the moment when it began, and the old page may have changed that since.
        const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
        if (navigation?.type === "reload" && stored.earlier.includes(shown())) return String(stored.value);
      } catch {
        // Nothing is stored.
      }
      return shown();
    },

    /**
     * @param {string} value
     * @param {string} [fragment] What the address shows instead, if the value must stay in this browser.
     */
    write(value, fragment = value) {
      latest = { value, fragment };
      store();
      if (pause === undefined) writeAddress();
    },

    /** Starts a new entry of the browser's history, without a value. Back returns to the latest one. */
    leave() {
      clearTimeout(pause);
      writeAddress();
      if (shown() !== "") history.pushState(null, "", addressOf(""));
      latest = { value: "", fragment: "" };
      earlier = [];
      store();
    },
  };
})();
