// An empty project folder in which the samples of one page run, with the npm package and the command line installed.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";

import { runInBrowser } from "./browser.js";
import { firstMissing } from "./page.js";

const { Postgres } = await import(`${process.env.QUORATE_ROOT}/npm/consumers/documents/node/postgres.js`);

/** Ends a sample that hangs, so that the other pages still run. */
const TIMEOUT = 120_000;

/** Runs the steps of a page, and throws at the first that fails. `build` comes from `readBuild`. */
export async function runSteps(steps, build) {
  const path = await mkdtemp(join(tmpdir(), "quorate-manual-"));
  const folder = { path, build, jobs: [] };
  try {
    if (steps.some(({ text }) => text.includes("DATABASE_URL"))) folder.database = await Postgres.create();
    await symlink(new URL("node_modules", import.meta.url), join(path, "node_modules"));
    await writeFile(join(path, "package.json"), '{ "type": "module" }');
    for (const step of steps) {
      await runStep(folder, step).catch((error) => {
        throw new Error(`line ${step.line}: ${error.message}`);
      });
    }
  } finally {
    await Promise.all(folder.jobs.map((job) => stop(job, "SIGKILL")));
    await folder.database?.remove();
    await rm(path, { recursive: true, force: true });
  }
}

async function runStep(folder, step) {
  if (step.kind === "file") return save(folder, step.name, `${step.text}\n`);
  const output = await RUNNERS[step.kind](folder, step);
  const missing = firstMissing(step.expects, output);
  if (missing !== undefined) throw new Error(`the output lacks the line "${missing}":\n${output.slice(0, 6000)}`);
}

/** For each kind of step, a function that runs it and resolves with its output. */
const RUNNERS = {
  async js(folder, { text }) {
    await save(folder, "sample.js", text);
    return run(folder, "node sample.js");
  },
  async ts(folder, { text }) {
    await save(folder, "sample.ts", text);
    return run(folder, "npx esbuild sample.ts --log-level=warning --outfile=sample.js && node sample.js");
  },
  async browser(folder, { text }) {
    await save(folder, "sample.js", text);
    return runInBrowser(folder.path, "sample.js");
  },
  async jsx(folder, { text }) {
    await save(folder, "sample.jsx", text);
    await run(folder, "npx esbuild sample.jsx --bundle --format=esm --jsx=automatic --outfile=sample.js");
    return runInBrowser(folder.path, "sample.js");
  },
  async rust(folder, { text }) {
    await save(folder, "sample.rs", text);
    return run(folder, `${folder.build.rustc} sample.rs && ./sample`);
  },
  async command(folder, { text, expects, fails }) {
    if (text.endsWith(" &")) return runInBackground(folder, text.slice(0, -2), expects);
    // Every command has a shell of its own, which does not know the jobs of the others.
    const [, signal = "TERM", job] = text.match(/^kill (?:-([A-Z]+) )?%(\d+)/) ?? [];
    return job ? stop(folder.jobs[job - 1], `SIG${signal}`) : run(folder, text, fails);
  },
};

async function save(folder, name, text) {
  const file = join(folder.path, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

function start({ path, build, database }, command) {
  const env = { ...process.env, PATH: `${build.programs}${delimiter}${process.env.PATH}`, DATABASE_URL: database?.url };
  delete env.NODE_TEST_CONTEXT;
  const options = { cwd: path, env, detached: true, stdio: ["ignore", "pipe", "ignore"] };
  const child = spawn("bash", ["-c", `exec 2>&1\n${command}`], options);
  const job = { child, output: "", isRunning: true };
  const timer = setTimeout(() => stop(job, "SIGKILL"), TIMEOUT);
  child.stdout.setEncoding("utf8").on("data", (text) => (job.output += text));
  job.ended = once(child, "close").then(([code, signal]) => {
    clearTimeout(timer);
    job.isRunning = false;
    return code ?? signal;
  });
  return job;
}

async function run(folder, command, fails = false) {
  const job = start(folder, command);
  const status = await job.ended;
  const isExpected = fails ? status > 0 : status === 0;
  if (!isExpected) throw new Error(`the sample ended with ${status}:\n${job.output.slice(-6000)}`);
  return job.output;
}

async function runInBackground(folder, command, expects) {
  const job = start(folder, command);
  folder.jobs.push(job);
  while (job.isRunning && firstMissing(expects, job.output) !== undefined) {
    await Promise.race([once(job.child.stdout, "data"), job.ended]);
  }
  return job.output;
}

/** Signals the job's process group, and resolves with its output when it has ended. */
async function stop(job, signal) {
  if (job.isRunning) process.kill(-job.child.pid, signal);
  await job.ended;
  return job.output;
}
