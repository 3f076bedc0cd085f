import { spawn } from "node:child_process";
import type { RunProcess } from "./docker-cluster.ts";

/** `docker exec` exits with 0 after SIGINT, although its command hasn't succeeded. */
const INTERRUPTED = 130;

/** Runs a local process. The exit code is 127 if it can't be spawned. */
export const runLocal: RunProcess = ([executable, ...args], { inherit = false } = {}) =>
  new Promise((resolve) => {
    const child = spawn(executable!, args, {
      stdio: inherit ? "inherit" : ["ignore", "pipe", "pipe"],
    });
    // The terminal sends Ctrl-C to both processes, and the child decides what to do.
    let successCode = 0;
    if (inherit) process.on("SIGINT", () => (successCode = INTERRUPTED));
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text) => (output += text));
    }
    child.on("error", (error) => resolve({ code: 127, output: error.message }));
    child.on("close", (code) => resolve({ code: (code ?? 1) || successCode, output }));
  });
