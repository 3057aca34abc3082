// A member as a process of its own. The test that started it calls its methods, and ends it by going away.

const { release = "quorate/replica/node", ...options } = JSON.parse(process.argv[2]);
const { TagProcess } = await import(release);
const tags = await TagProcess.open(options);

process.on("message", async ({ number, method, parameters }) => {
  process.send({ number, value: await tags[method](...parameters) });
});
process.on("disconnect", () => process.exit());
process.send({ number: 0, value: tags.port });
