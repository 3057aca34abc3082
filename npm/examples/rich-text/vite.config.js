// The target allows top-level await. The manifest tells the service worker which files to keep.

export default { build: { target: "es2022", manifest: "files.json", chunkSizeWarningLimit: 1000 } };
