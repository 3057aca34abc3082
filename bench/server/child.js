// Lets the parent process call the exports of a module. It ends when its parent does.

const module = import(`./${process.argv[2]}`);
process.on("disconnect", () => process.exit());
process.on("message", async ([name, ...args]) => process.send((await (await module)[name](...args)) ?? null));
