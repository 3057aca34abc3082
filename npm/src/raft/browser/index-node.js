// `quorate/raft/browser` in Node, for tests and for programs with their own storage.

export * from "./index.js";
export { loadHost as init } from "../node/module.js";
