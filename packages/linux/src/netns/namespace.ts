import { closeSync, fstatSync, openSync, statSync } from "node:fs";
import { setns, unshare } from "../syscalls.ts";

const CLONE_NEWNET = 0x40000000;
/**
 * This thread's network namespace. A process has the namespace of its main thread, which is the
 * same here.
 */
const THREAD_NETNS = "/proc/thread-self/ns/net";

/**
 * Runs `code` in another network namespace. Sockets and processes that it creates stay there. It
 * must be synchronous, or everything else in this process would run there too.
 * @param file the namespace file
 * @throws Error if the namespace can't be entered
 */
export function inNetwork<T>(file: string, code: () => T): T {
  const original = openSync(THREAD_NETNS, "r");
  try {
    const other = openSync(file, "r");
    try {
      enter(other);
    } finally {
      closeSync(other);
    }
    try {
      return code();
    } finally {
      enter(original);
    }
  } finally {
    closeSync(original);
  }
}

/**
 * Creates a network namespace that lasts until this process exits.
 * @returns its file, which child processes can open too
 * @throws Error if this process lacks CAP_SYS_ADMIN
 */
export function createNetwork(): string {
  const original = openSync(THREAD_NETNS, "r");
  try {
    // A thread that could leave its namespace, but not return to it, fails here.
    setns(original, CLONE_NEWNET);
    unshare(CLONE_NEWNET);
    return `/proc/${process.pid}/fd/${openSync(THREAD_NETNS, "r")}`;
  } finally {
    enter(original);
    closeSync(original);
  }
}

function enter(namespace: number): void {
  // setns needs CAP_SYS_ADMIN even for the namespace that the thread is in.
  if (statSync(THREAD_NETNS).ino === fstatSync(namespace).ino) return;
  try {
    setns(namespace, CLONE_NEWNET);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EPERM") throw cause;
    throw new Error("could not enter a network namespace: this needs root, or CAP_SYS_ADMIN", {
      cause,
    });
  }
}
