import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { Bcrypt } from "./passwords.ts";

/**
 * Runs bcryptjs in a worker thread, which starts with the first password. The library's
 * asynchronous functions are no alternative: they block the event loop for 100 ms at a time, which
 * is Raft's whole heartbeat interval.
 */
export class BcryptThread implements Bcrypt {
  private worker: Worker | undefined;

  async hash(password: string, setting: string): Promise<string> {
    const worker = this.worker ?? this.start();
    worker.postMessage([password, setting]);
    const [hash] = await once(worker, "message");
    return hash;
  }

  async close(): Promise<void> {
    await this.worker?.terminate();
  }

  private start(): Worker {
    const worker = new Worker(workerUrl(), { execArgv: [] });
    // `hash` reports the error. The next call starts a new thread.
    worker.on("error", () => {
      this.worker = undefined;
    });
    this.worker = worker;
    return worker;
  }
}

/**
 * Returns the URL of the worker's script. The worker is next to this module: as a source file,
 * compiled in the npm package, or as a bundle next to etcd's bundle.
 */
function workerUrl(): URL {
  const extension = /\/bcrypt-thread\.(ts|js)$/.exec(import.meta.url)?.[1] ?? "mjs";
  return new URL(`bcrypt-worker.${extension}`, import.meta.url);
}
