// Keeps another site from using a visitor's cookie.
//
// A browser lets any page open a WebSocket to any server, and adds the credentials that it has for that server. Only
// the header `Origin` tells whose page it is. A token is safe, because another site's page does not have it.

/** @typedef {import("node:http").IncomingHttpHeaders} Headers */

/** A client can send any origin, so only this many are remembered and reported. */
const MOST_REPORTED = 100;
/**
 * The headers that say nothing about who has signed in. Any other may: a proxy can turn a cookie or a client
 * certificate into a header of its own choice.
 */
const ANONYMOUS = [
  /^(host|origin|connection|upgrade|pragma|cache-control|user-agent|accept(-.*)?|sec-.*)$/,
  /^(via|forwarded|x-forwarded-(for|host|port|proto)|x-real-ip|x-request-id)$/,
];

/**
 * Returns an origin as browsers send it, or `undefined` if the text is anything else, such as a URL with a path.
 *
 * @param {unknown} text
 */
export function originOf(text) {
  if (typeof text !== "string" || !URL.canParse(text)) return undefined;
  // `URL.origin` is "null" for the schemes of apps and browser extensions.
  const { protocol, host, href } = new URL(text);
  const origin = `${protocol}//${host}`;
  return host && !host.includes("*") && [origin, `${origin}/`].includes(href) ? origin : undefined;
}

export class Origins {
  #listed;
  #warn;
  /** @type {Set<string>} */
  #reported = new Set();

  /**
   * @param {readonly string[]} listed
   * @param {(text: string) => void} warn
   */
  constructor(listed, warn) {
    this.#listed = new Set(listed.map(originOf));
    this.#warn = warn;
  }

  /**
   * Returns the headers of a handshake without those that could sign a visitor in, if they come from the page of
   * another site.
   *
   * @param {{ headers: Headers, socket?: object }} request
   * @returns {{ headers: Headers, isForeign?: boolean }}
   */
  screen({ headers, socket }) {
    // Only a browser adds credentials that the caller does not have, and it always sends an origin.
    if (headers.origin === undefined) return { headers };
    const origin = originOf(headers.origin);
    if (origin !== undefined && (this.#listed.has(origin) || isOwn(origin, headers, socket))) return { headers };
    const anonymous = Object.entries(headers).filter(([name]) => ANONYMOUS.some((it) => it.test(name)));
    if (anonymous.length === Object.keys(headers).length) return { headers };
    this.#report(headers.origin.slice(0, 200));
    return { headers: Object.fromEntries(anonymous), isForeign: true };
  }

  /** @param {string} origin */
  #report(origin) {
    if (this.#reported.has(origin) || this.#reported.size >= MOST_REPORTED) return;
    this.#reported.add(origin);
    // A page of any site can have the origin `null`, and any local file `file://`.
    const advice =
      originOf(origin) === undefined
        ? "sign in with a token instead. Such an origin cannot be listed, unless your app uses a scheme of its own."
        : "add it to options.origins, or to --origins.";
    this.#warn(
      `a page of ${JSON.stringify(origin)} has connected, and authorize did not get its cookie or other credentials. ` +
        `If that page is yours and signs in with those, ${advice}`,
    );
  }
}

/**
 * Returns whether a page is from the server's own host. A page cannot set any of these headers.
 *
 * @param {string} origin @param {Headers} headers @param {object} [socket]
 */
function isOwn(origin, headers, socket) {
  const isSecure = Object(socket).encrypted === true || /^(https|wss)$/i.test(firstOf(headers["x-forwarded-proto"]));
  // Anyone on the visitor's network can supply a page over plain HTTP.
  if (isSecure && !origin.startsWith("https:")) return false;
  // Behind a proxy, `Host` may name an inner address such as `localhost`, which is also that of the visitor's machine.
  const host = firstOf(headers["x-forwarded-host"]) || headers.host;
  // Ports are ignored, because a page is often served from another port than its documents.
  return hostNameOf(`http://${host ?? ""}`) === hostNameOf(origin);
}

/** Returns what the proxy nearest to the client has put into a header. @param {string | string[]} [header] */
function firstOf(header = "") {
  return `${header}`.split(",")[0]?.trim() ?? "";
}

/** @param {string} url */
function hostNameOf(url) {
  return URL.canParse(url) ? new URL(url).hostname : undefined;
}
