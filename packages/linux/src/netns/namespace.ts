import { closeSync, fstatSync, openSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildLibrary, type SystemCall } from "./library.ts";

const CLONE_NEWNET = 0x40000000;
/** The network namespace of this thread. That of the process is the one of its first thread, which is the same here. */
const OWN = "/proc/thread-self/ns/net";

/**
 * Runs `code` in another network namespace. The sockets and processes that it creates stay there. It must not be asynchronous, since
 * everything else in this process would happen there, too.
 * @param file of the namespace
 * @param workDir folder in which programs may be written and run
 */
export function inNetwork<T>(file: string, workDir: string, code: () => T): T {
  const own = openSync(OWN, "r");
  // The way back is ready before this thread leaves, because the disk may be full by then.
  let back: Calls | undefined;
  try {
    back = new Calls(workDir, [{ call: "setns", arguments: [own, CLONE_NEWNET] }]);
    const other = openSync(file, "r");
    try {
      if (!isIn(other)) {
        callHere(workDir, [{ call: "setns", arguments: [other, CLONE_NEWNET] }]);
        checkIn(other);
      }
      return code();
    } finally {
      closeSync(other);
      if (!isIn(own)) back.make();
      checkIn(own);
    }
  } finally {
    back?.close();
    closeSync(own);
  }
}

const isIn = (namespace: number): boolean => statSync(OWN).ino === fstatSync(namespace).ino;

function checkIn(namespace: number): void {
  if (!isIn(namespace)) throw new Error("could not enter a network namespace: this needs root, or CAP_SYS_ADMIN");
}

/**
 * Makes system calls in this thread. Node has no function for most of them, and a helper process would take some time to start. So
 * this loads a small library that makes the calls. Failures aren't reported, so callers have to look at the result.
 */
export function callHere(workDir: string, calls: readonly SystemCall[]): void {
  const library = new Calls(workDir, calls);
  try {
    library.make();
  } finally {
    library.close();
  }
}

/** A library with system calls. It has no name on the disk, so nothing stays behind if this process is killed. */
class Calls {
  private readonly descriptor: number;

  /** @throws Error if the disk is full */
  constructor(workDir: string, calls: readonly SystemCall[]) {
    const path = join(workDir, `calls-${process.pid}.node`);
    try {
      writeFileSync(path, buildLibrary(process.arch, calls), { mode: 0o700 });
      this.descriptor = openSync(path, "r");
    } finally {
      rmSync(path, { force: true });
    }
  }

  make(): void {
    try {
      process.dlopen({ exports: {} }, `/proc/self/fd/${this.descriptor}`);
    } catch (error) {
      // Node complains that this is no addon, after the library has done its work.
      if (!(error as Error).message.startsWith("Module did not self-register")) throw error;
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
