// A node as a process of its own. The test that started it says what to do, and ends it by going away.

const { founds, release = "quorate/raft/node", ...options } = JSON.parse(process.argv[2]);
const { RaftNode } = await import(release);

/** What was written, in order: the place of a value is the version that it made. */
let written = [];

const node = await RaftNode[founds ? "create" : "open"]({
  ...options,
  machine: {
    apply: (value) => written.push(value),
    snapshot: () => Buffer.from(JSON.stringify(written)),
    restore: (state) => (written = JSON.parse(Buffer.from(state).toString())),
  },
});

const does = {
  open: () => node.openSession(),
  write: ({ value, session, sequence }) => node.propose(value, { session, sequence, timeout: 2e6 }),
  read: () => node.read(() => ({ version: written.length, value: written.at(-1) }), { timeout: 2e6 }),
  all: () => node.read(() => written),
  status: () => node.status(),
  close: () => node.close(),
  change: ({ change }) => node.changeMembers(change),
};

process.on("message", async ({ id, what, ...request }) => {
  try {
    process.send({ id, value: await does[what](request) });
  } catch (error) {
    process.send({ id, error: { code: error.code, message: error.message } });
  }
});
process.on("disconnect", () => process.exit());
node.closed.catch(({ code }) => process.exit(code === "excluded" ? 0 : 1));
process.send({ id: 0 });
