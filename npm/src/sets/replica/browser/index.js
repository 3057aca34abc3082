// `quorate/replica/browser`: tags in tabs and workers.

export * from "../../../shared/error.js";
export { IndexedDbStorage } from "../../../shared/hosting/browser/indexeddb.js";
export { PortTransport } from "../../../shared/hosting/browser/ports.js";
export { init } from "../index.js";
export { TagTabs } from "../tabs/tabs.js";
export { TagHost } from "./host.js";

/** @typedef {import("./host.js").TagHostOptions} TagHostOptions */
/** @typedef {import("../types.js").TagChange} TagChange */
/** @typedef {import("../types.js").Stability} Stability */
/** @typedef {import("../../../shared/hosting/storage.js").HostStorage} HostStorage */
/** @typedef {import("../../../shared/hosting/links.js").HostTransport} HostTransport */
