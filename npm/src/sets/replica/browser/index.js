// `quorate/replica/browser`: tags in tabs and workers.

export * from "../../error.js";
export { IndexedDbStorage } from "../../hosting/browser/indexeddb.js";
export { PortTransport } from "../../hosting/browser/ports.js";
export { init } from "../index.js";
export { TagTabs } from "../tabs/tabs.js";
export { TagHost } from "./host.js";

/** @typedef {import("./host.js").TagHostOptions} TagHostOptions */
/** @typedef {import("../types.js").TagChange} TagChange */
/** @typedef {import("../types.js").Stability} Stability */
/** @typedef {import("../../hosting/storage.js").HostStorage} HostStorage */
/** @typedef {import("../../hosting/links.js").HostTransport} HostTransport */
