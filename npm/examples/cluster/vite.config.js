// The worker uses top-level await. In a checkout, the package is a link to a folder above this one.

export default { build: { target: "es2022" }, worker: { format: "es" }, server: { fs: { allow: ["../.."] } } };
