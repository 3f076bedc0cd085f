// Opens files in a directory that somebody else controls, and may fill with symlinks at any moment.
// It needs Linux 5.6; see openat2(2).
import { constants } from "node:fs";
import { syscall } from "./syscalls.ts";

/**
 * Opens a file only to refer to it, without reading it. This has no side effects, even for a FIFO
 * or a device.
 */
export const O_PATH = 0x200000;

const O_CLOEXEC = 0x80000;
const RESOLVE = { NO_XDEV: 1n, NO_SYMLINKS: 4n, BENEATH: 8n } as const;

/**
 * A file name or path with one character for each byte (Latin-1), because names need not be valid
 * UTF-8.
 */
export type ByteString = string;

export const toCString = (text: ByteString): Buffer => Buffer.from(`${text}\0`, "latin1");
export const toUtf8 = (text: ByteString): string => Buffer.from(text, "latin1").toString();

/** Returns a path that leads to an open file, wherever that is by now. */
export const pathOfDescriptor = (fd: number): string => `/proc/self/fd/${fd}`;

/**
 * Opens a path below a directory with `O_PATH`. If it names a symlink, that is the symlink itself.
 * The caller closes the descriptor.
 * @throws Error ELOOP if one of its directories is a symlink, and EXDEV if it leads out of the
 *   directory or into another mount
 */
export function openBeneath(directory: number, path: ByteString): number {
  const flags = BigInt(O_PATH | O_CLOEXEC | constants.O_NOFOLLOW);
  const how = BigUint64Array.of(flags, 0n, RESOLVE.BENEATH | RESOLVE.NO_SYMLINKS | RESOLVE.NO_XDEV);
  return syscall("openat2", directory, toCString(path), how, how.byteLength);
}
