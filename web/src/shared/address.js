// Keeps the one value that determines what a page shows, for a reload, for Back, and for a return from another page.
//
// Browsers limit how often a page may change its address, so the address can lag behind the value. The tab's session
// storage therefore has the latest value, with the address that it belongs to. Pages inline this script.

window.quorateAddress = (() => {
  /** The address follows this many changes at once. After them, it follows one in each interval. */
  const BURST = 10;
  const INTERVAL_MS = 400;
  const KEPT_ADDRESSES = 16;
  const KEY = `quorate.page.${location.pathname.replace(/index\.html$/, "")}`;
  /** An embed shares the tab's storage, and must neither show nor replace the visitor's own value. */
  const isEmbedded = new URLSearchParams(location.search).has("embed");

  /** The latest value, and the fragment that the address should have for it. */
  let latest = { value: location.hash.slice(1), fragment: location.hash.slice(1) };
  /** How many changes the address may follow now. */
  let allowance = BURST;
  /** Runs until the allowance grows by one. @type {number | undefined} */
  let recovery;
  /** The fragments that this entry of the history had before, oldest first. @type {string[]} */
  let earlier = [];

  const shown = () => location.hash.slice(1);
  /** @param {string} fragment */
  const addressOf = (fragment) => (fragment ? `#${fragment}` : location.pathname + location.search);

  function store() {
    if (isEmbedded) return;
    try {
      sessionStorage.setItem(KEY, JSON.stringify({ value: latest.value, address: shown(), earlier }));
    } catch {
      // Without storage, a reload opens what the address has.
    }
  }

  /** @param {"pushState" | "replaceState"} method */
  function setAddress(method) {
    try {
      history[method](null, "", addressOf(latest.fragment));
    } catch {
      // The browser refused. The next change brings the address up to date.
    }
    store();
  }

  function writeAddress() {
    if (latest.fragment === shown()) return;
    earlier = [...earlier, shown()].slice(-KEPT_ADDRESSES);
    setAddress("replaceState");
    allowance = Math.max(0, allowance - 1);
    recovery ??= setTimeout(recover, INTERVAL_MS);
  }

  function recover() {
    const isLagging = allowance === 0;
    allowance += 1;
    recovery = allowance < BURST ? setTimeout(recover, INTERVAL_MS) : undefined;
    if (isLagging) writeAddress();
  }

  /**
   * Starts a new entry of the browser's history with this value. Back returns to the previous one.
   *
   * @param {string} value
   */
  function push(value) {
    writeAddress();
    latest = { value, fragment: value };
    earlier = [];
    if (value === shown()) store();
    else setAddress("pushState");
  }

  // The visitor has gone to another address, which the previous value must not overwrite.
  addEventListener("hashchange", () => {
    latest = { value: shown(), fragment: shown() };
    earlier = [];
    store();
  });

  return {
    /**
     * Returns the value with which the page starts. A link to another value wins over the stored one.
     *
     * @param {boolean} [resumes] Whether an address without a value continues the tab's last visit.
     */
    read(resumes = true) {
      if (isEmbedded || (shown() === "" && !resumes)) return shown();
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
     * Calls `open` with the new value whenever the visitor goes to another address.
     *
     * @param {(value: string) => void} open
     */
    follow(open) {
      // The page may have written its previous value to the address before the event arrives.
      addEventListener("hashchange", ({ newURL }) => open(new URL(newURL).hash.slice(1)));
    },

    /**
     * @param {string} value
     * @param {string} [fragment] What the address shows instead, if the value must stay in this browser.
     */
    write(value, fragment = value) {
      latest = { value, fragment };
      store();
      if (allowance > 0) writeAddress();
    },

    push,
  };
})();
