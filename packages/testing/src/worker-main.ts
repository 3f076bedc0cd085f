// The entry point of the threads that `inWorker` starts.
import { flushCompileCache } from "node:module";
import { setImmediate } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import type { WorkerResponse } from "./worker.ts";

const exported: (...args: unknown[]) => Promise<unknown> = (await import(workerData.module))[
  workerData.name
];
// Other test processes can then skip compiling the same modules.
flushCompileCache();

parentPort?.on("message", async (args: unknown[]) => {
  const response: WorkerResponse<unknown> = await exported(...args).then(
    (result) => ({ result }),
    (error: unknown) => ({ error }),
  );
  // Node reports unhandled rejections once the microtask queue is empty. They must fail this call,
  // not a later one.
  await setImmediate();
  parentPort?.postMessage(response);
});
