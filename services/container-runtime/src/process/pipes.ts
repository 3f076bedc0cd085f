import { spawn } from "node:child_process";
import { chownSync, closeSync, constants, openSync } from "node:fs";
import { Socket } from "node:net";
import { run, TOOL_ENV, tool } from "@flotilla/cri";
import { parseStat } from "@flotilla/process/proc.ts";

const { O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY } = constants;

/**
 * Creates FIFOs (fifo(7)) for a container's stdio. A process can reopen them by name, as in `echo problem > /dev/stderr`. That would
 * truncate a regular file, and the sockets that Node creates for child processes can't be opened at all.
 * @param uid the container's user, who must be allowed to open them
 */
export async function makePipes(paths: readonly string[], uid: number): Promise<void> {
  const { code, stderr } = await run([tool("mkfifo"), "--mode=600", ...paths]);
  if (code !== 0) throw new Error(stderr.toString().trim());
  if (uid !== 0) for (const path of paths) chownPipe(path, uid);
}

function chownPipe(path: string, uid: number): void {
  try {
    chownSync(path, uid, -1);
  } catch (error) {
    // This user isn't mapped in the user namespace, which is reported when the launcher switches to it.
    if ((error as NodeJS.ErrnoException).code !== "EINVAL") throw error;
  }
}

/** Opens both ends of a named pipe without waiting for another process. */
export function openFifo(path: string): { reader: number; writer: number } {
  const both = openSync(path, O_RDWR | O_NONBLOCK);
  try {
    return { reader: openSync(path, O_RDONLY), writer: openSync(path, O_WRONLY) };
  } finally {
    closeSync(both);
  }
}

/** A shell that holds an anonymous pipe as fd 4. It prints its /proc/PID/stat and runs until fd 3 is closed. */
const HOLDER = ': | { exec 4<&0; read -r line < /proc/self/stat; echo "$line"; read -r _ <&3; }';

/**
 * Creates an anonymous pipe for a process's stdin and returns both ends. With a FIFO, a process that reopens it, as `cat /dev/stdin` does,
 * would block forever if the writer had already closed it.
 */
export async function inputPipe(uid: number): Promise<{ reader: number; writer: number }> {
  const holder = spawn("/bin/sh", ["-c", HOLDER], { env: TOOL_ENV, stdio: ["ignore", "pipe", "ignore", "pipe"] });
  try {
    const line = await new Promise<string>((resolve, reject) => {
      holder.once("error", reject);
      holder.once("exit", () => reject(new Error("could not create a pipe")));
      holder.stdout?.once("data", (data) => resolve(String(data)));
    });
    const path = `/proc/${parseStat(line)?.pid}/fd/4`;
    const ends = { reader: openSync(path, O_RDONLY), writer: openSync(path, O_WRONLY) };
    if (uid !== 0) chownPipe(path, uid);
    return ends;
  } finally {
    (holder.stdio[3] as Socket).destroy();
  }
}

/** Returns a stream that ends when no process has the pipe open for writing any more. */
export const readerOf = (fd: number): Socket => new Socket({ fd, readable: true, writable: false });

/** Returns a stream that closes the pipe when it is ended. */
export function writerOf(fd: number): Socket {
  const stream = new Socket({ fd, readable: false, writable: true });
  // A pipe has no half-closed state, so it has to be closed as a whole.
  return stream.once("finish", () => stream.destroy());
}
