import { once } from "node:events";
import { Worker } from "node:worker_threads";

/** What the worker thread sends back for each call. */
export type WorkerResponse<Result> = { result: Result } | { error: unknown };

/**
 * Returns a proxy that runs an exported function in a worker thread. Use it for code that creates
 * millions of promises, such as a simulation: `node:test` tracks each promise of the main thread
 * with async hooks, which can double the CPU time.
 *
 * The thread starts at the first call, is reused, and doesn't keep the process alive. Calls must
 * not overlap. Arguments, results and errors are copied with `structuredClone`. An uncaught
 * exception or unhandled rejection in the thread rejects the current call, or is rethrown in the
 * main thread if there is none.
 *
 * @param module the URL of the module that exports the function
 */
export function inWorker<Fn extends (...args: never[]) => Promise<unknown>>(
  module: string,
  name: string,
): (...args: Parameters<Fn>) => Promise<Awaited<ReturnType<Fn>>> {
  let worker: Worker | undefined;
  let isBusy = false;

  return async (...args): Promise<Awaited<ReturnType<Fn>>> => {
    if (isBusy) throw new Error(`calls of ${name} must not overlap`);
    worker ??= new Worker(new URL("./worker-main.ts", import.meta.url), {
      workerData: { module, name },
    });
    const current = worker;

    current.postMessage(args);
    isBusy = true;
    current.ref();

    try {
      const [response]: WorkerResponse<Awaited<ReturnType<Fn>>>[] = await once(
        current,
        "message",
      ).catch((error: unknown) => {
        worker = undefined; // the thread has crashed, so the next call starts a new one
        throw error;
      });
      if (response && "result" in response) return response.result;
      throw response?.error;
    } finally {
      isBusy = false;
      current.unref();
    }
  };
}
