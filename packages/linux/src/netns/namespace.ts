import { closeSync, fstatSync, openSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildLibrary, type SystemCall } from "./library.ts";

const CLONE_NEWNET = 0x40000000;
/** This thread's network namespace. The process's namespace is that of its main thread, which is the same here. */
const THREAD_NETNS = "/proc/thread-self/ns/net";

/**
 * Runs `code` in another network namespace. Sockets and processes that it creates stay there. It must be synchronous, or everything else in
 * this process would run there too.
 * @param file the namespace file
 * @param workDir a writable directory that allows execution
 */
export function inNetwork<T>(file: string, workDir: string, code: () => T): T {
  const original = openSync(THREAD_NETNS, "r");
  // Prepare the setns call that restores the namespace first, because the disk may be full later.
  let restore: SyscallLibrary | undefined;
  try {
    restore = new SyscallLibrary(workDir, [{ call: "setns", arguments: [original, CLONE_NEWNET] }]);
    const other = openSync(file, "r");
    try {
      if (!isIn(other)) {
        makeSystemCalls(workDir, [{ call: "setns", arguments: [other, CLONE_NEWNET] }]);
        assertIn(other);
      }
      return code();
    } finally {
      closeSync(other);
      if (!isIn(original)) restore.invoke();
      assertIn(original);
    }
  } finally {
    restore?.close();
    closeSync(original);
  }
}

const isIn = (namespace: number): boolean => statSync(THREAD_NETNS).ino === fstatSync(namespace).ino;

function assertIn(namespace: number): void {
  if (!isIn(namespace)) throw new Error("could not enter a network namespace: this needs root, or CAP_SYS_ADMIN");
}

/**
 * Makes system calls in this thread by loading a small generated library. Node has no bindings for most of them, and a helper process would
 * be slow to start. Failures aren't reported, so callers have to verify the effect.
 */
export function makeSystemCalls(workDir: string, calls: readonly SystemCall[]): void {
  const library = new SyscallLibrary(workDir, calls);
  try {
    library.invoke();
  } finally {
    library.close();
  }
}

/** A library that makes system calls. Its file is unlinked, so nothing leaks if this process is killed. */
class SyscallLibrary {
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

  invoke(): void {
    try {
      process.dlopen({ exports: {} }, `/proc/self/fd/${this.descriptor}`);
    } catch (error) {
      // Node rejects it as not being an addon, but only after its initializer has run.
      if (!(error as Error).message.startsWith("Module did not self-register")) throw error;
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
