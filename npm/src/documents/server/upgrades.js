// Takes the upgrade requests for documents from an HTTP server that the user's program also uses.

/** @typedef {import("node:http").IncomingMessage} Request */
/** @typedef {(request: Request, socket: import("node:stream").Duplex, head: Buffer) => void} UpgradeListener */

/**
 * How long the program's other listeners have to answer a request that may be theirs. Socket.IO destroys a request
 * that is unanswered after one second.
 */
const GRACE_MS = 500;

/** The listeners of all document servers that take only the paths below a `basePath`. @type {WeakSet<Function>} */
const selective = new WeakSet();

/**
 * Passes the requests for documents to `accept`, unless another listener answers them first.
 *
 * @param {import("node:http").Server} http
 * @param {import("./names.js").Router} router
 * @param {UpgradeListener} accept
 * @param {(text: string) => void} warn
 * @returns {() => void} Stops listening.
 */
export function shareUpgrades(http, router, accept, warn) {
  let hasWarned = false;
  /** @type {UpgradeListener} */
  const listener = (request, socket, head) => {
    // Node has removed its own handler, and a reset connection must not end the process.
    socket.on("error", () => {});
    const written = request.socket.bytesWritten;
    const isUnanswered = () =>
      socket.writable && request.socket.bytesWritten === written && socket.listenerCount("data") === 0;
    const hasOtherRoutes = http
      .listeners("upgrade")
      .some((other) => other !== listener && !selective.has(other));

    if (!router.matches(request.url ?? "")) {
      if (!hasOtherRoutes) setImmediate(() => isUnanswered() && answerNotFound(socket));
    } else if (hasOtherRoutes && router.matchesEverything) {
      setTimeout(() => {
        if (!isUnanswered()) return;
        if (!hasWarned) {
          const what = `the HTTP server has other upgrade listeners, so clients of documents wait ${GRACE_MS} ms`;
          warn(
            `${what} for them to answer. Set options.basePath, such as "/sync", to tell the routes apart.`,
          );
        }
        hasWarned = true;
        accept(request, socket, head);
      }, GRACE_MS);
    } else {
      // Among document servers, one with a `basePath` goes first.
      const defer = router.matchesEverything ? setImmediate : queueMicrotask;
      defer(() => isUnanswered() && accept(request, socket, head));
    }
  };
  if (!router.matchesEverything) selective.add(listener);
  http.prependListener("upgrade", listener);
  return () => void http.off("upgrade", listener);
}

/** @param {import("node:stream").Duplex} socket */
function answerNotFound(socket) {
  socket.end("HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", () =>
    socket.destroy(),
  );
}
