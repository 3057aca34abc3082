// Loaded before each test file. `--test-force-exit` ends its process without waiting for a full pipe, which would drop
// the results of the last tests. Node has no public way to make that pipe block.

process.stdout._handle?.setBlocking(true);
