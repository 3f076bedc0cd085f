import { chownSync, closeSync, constants, fchownSync, openSync } from "node:fs";
import { Socket } from "node:net";
import { unlessErrorCode } from "@flotilla/base";
import { mknod, pipe } from "@flotilla/linux/syscalls.ts";

const { O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY } = constants;

/**
 * Creates FIFOs (fifo(7)) for a container's stdio. A process can reopen them by name, as in
 * `echo problem > /dev/stderr`. That would truncate a regular file, and the sockets that Node
 * creates for child processes can't be opened at all.
 * @param uid the container's user, who must be allowed to open them
 */
export function makePipes(paths: readonly string[], uid: number): void {
  for (const path of paths) {
    mknod(path, constants.S_IFIFO | 0o600);
    chownPipe(() => chownSync(path, uid, -1));
  }
}

/**
 * Changes a pipe's owner, and ignores EINVAL. A user that isn't mapped in the user namespace is
 * reported later, when crun switches to it.
 */
const chownPipe = (chown: () => void) => unlessErrorCode(["EINVAL"], chown);

/** Opens both ends of a named pipe without waiting for another process. */
export function openFifo(path: string): { reader: number; writer: number } {
  const both = openSync(path, O_RDWR | O_NONBLOCK);
  try {
    return { reader: openSync(path, O_RDONLY), writer: openSync(path, O_WRONLY) };
  } finally {
    closeSync(both);
  }
}

/**
 * Creates an anonymous pipe for an exec'd command. Unlike with a FIFO, a process that reopens it,
 * as `cat /dev/stdin` does, doesn't block if the other end is closed already.
 */
export function anonymousPipe(uid: number): { reader: number; writer: number } {
  const ends = pipe();
  chownPipe(() => fchownSync(ends.reader, uid, -1));
  return ends;
}

/** Returns a stream that ends when no process has the pipe open for writing any more. */
export const createPipeReader = (fd: number): Socket =>
  new Socket({ fd, readable: true, writable: false });

/** Returns a stream that closes the pipe when it is ended. */
export function createPipeWriter(fd: number): Socket {
  const stream = new Socket({ fd, readable: false, writable: true });
  // A pipe has no half-closed state, so it has to be closed as a whole.
  return stream.once("finish", () => stream.destroy());
}
