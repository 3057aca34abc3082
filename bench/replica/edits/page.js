// Starts the workers of every host, and times their edits in turns, so that all meet the same load on the machine.

const [WARM_UP, EDITS] = [30, 200];
const size = Number(new URLSearchParams(location.search).get("tags"));

/** Resolves with the time of a worker's next message with this text. @param {Worker} worker @param {string} text */
function next(worker, text) {
  return new Promise((resolve, reject) => {
    worker.onerror = ({ message }) => reject(new Error(message));
    worker.addEventListener("message", function listen({ data }) {
      if (data !== text) return;
      worker.removeEventListener("message", listen);
      resolve(performance.now());
    });
  });
}

/** @param {string} host @param {number[]} ids @returns {Promise<Worker[]>} The editor and the observer. */
async function start(host, ids) {
  const workers = [];
  for (const id of ids) {
    const worker = new Worker("worker.js", { type: "module" });
    worker.postMessage({ host, id });
    await next(worker, "open");
    workers.push(worker);
  }
  const [editor, observer] = workers.slice(-2);
  editor.postMessage({ fill: size });
  await next(editor, "filled");
  await time([editor, observer], 0, false);
  return [editor, observer];
}

/** @param {Worker[]} workers @param {number} number @param {boolean} isStrict */
async function time([editor, observer], number, isStrict) {
  const [object, tag] = [`photo-${(number * 7_919) % (size / 5)}`, `edit-${number}-${isStrict}`];
  const ends = [next(editor, `stored ${tag}`), next(observer, `shown ${tag}`)];
  const began = performance.now();
  editor.postMessage({ object, tag, isStrict });
  const times = (await Promise.all(ends)).map((end) => end - began);
  // The observer's own write must not delay the next edit.
  await new Promise((resolve) => setTimeout(resolve, 10));
  return times;
}

async function measure() {
  const yjs = await start("Yjs", [1, 2]);
  const rows = [
    { name: "`TagHost`", workers: await start("TagHost", [1, 2]) },
    // The first worker holds the lock, so that the editor and the observer both go through it.
    { name: "`TagTabs`", workers: await start("TagTabs", [0, 1, 2]) },
    { name: "Yjs", workers: yjs },
    { name: "Yjs, strict", workers: yjs, isStrict: true },
  ].map((row) => ({ ...row, stored: [], shown: [] }));
  for (let number = 1; number <= WARM_UP + EDITS; number++) {
    for (const row of rows) {
      const [stored, shown] = await time(row.workers, number, row.isStrict ?? false);
      if (number <= WARM_UP) continue;
      row.stored.push(stored);
      row.shown.push(shown);
    }
  }
  return { rows: rows.map(({ name, stored, shown }) => ({ name, stored, shown })) };
}

const result = await measure().catch((error) => ({ error: `${error}` }));
await fetch("/", { method: "POST", body: JSON.stringify(result) });
