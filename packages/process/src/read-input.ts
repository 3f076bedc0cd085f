import { closeSync, openSync, readSync } from "node:fs";
import { getSystemErrorMap } from "node:util";
import { decodeShape, hasErrorCode, type Shape, ShapeError } from "@flotilla/base";

/** Reports with logs are the largest files that commands read as a whole. */
const MAX_BYTES = 64 * 2 ** 20;
const CHUNK_BYTES = 2 ** 16;
const STDIN = 0;

/**
 * Reads a file or a pipe that the user has named. "-" is the standard input.
 * @throws Error that names the file if it can't be read or is larger than 64 MiB. It has the `code`
 *   of the system error, if there is one
 */
export function readUserBytes(path: string): Buffer {
  let fd: number | undefined;
  try {
    fd = path === "-" ? STDIN : openSync(path, "r");
    return readToEnd(fd);
  } catch (error) {
    const { code, errno = 0, message } = error as NodeJS.ErrnoException;
    const reason = code === "EISDIR" ? "it is a directory" : getSystemErrorMap().get(errno)?.[1];
    throw Object.assign(new Error(`${path}: ${reason ?? message}`, { cause: error }), { code });
  } finally {
    if (fd !== undefined && path !== "-") closeSync(fd);
  }
}

/**
 * Works like `readUserBytes`, for text in UTF-8, or in UTF-16 as PowerShell writes it.
 * @throws Error that names the file, also if it is binary
 */
export function readUserText(path: string): string {
  const bytes = readUserBytes(path);
  const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe;
  const text = new TextDecoder(isUtf16 ? "utf-16le" : "utf-8").decode(bytes);
  if (text.includes("\0")) throw new Error(`${path}: it is not a text file`);
  return text;
}

/**
 * Works like `readUserText`, for JSON. The caller must check the shape of the result.
 * @throws Error that names the file, also if it isn't JSON
 */
export function readUserJson(path: string): unknown {
  const text = readUserText(path);
  try {
    return JSON.parse(text);
  } catch (error) {
    // V8's message quotes the text, which may have secrets and control characters.
    const position = /\((line \d+ column \d+)\)$/.exec((error as Error).message)?.[1];
    throw new Error(`${path}: it is not JSON${position ? ` (${position})` : ""}`, { cause: error });
  }
}

/**
 * Reads JSON that Flotilla has saved. Returns undefined if there is no such file.
 * @throws Error that names the file and the field, and says what to do
 */
export function readSavedFile<T>(path: string, shape: Shape): T | undefined {
  try {
    return decodeShape<T>(readUserJson(path), shape);
  } catch (error) {
    if (hasErrorCode(error, "ENOENT")) return undefined;
    const problem = `${error instanceof ShapeError ? `${path}: ` : ""}${(error as Error).message}`;
    throw new Error(`${problem}. Restore the file from a backup, or delete it`, { cause: error });
  }
}

/**
 * Reads a file in chunks until its end. The size isn't known in advance, since a pipe or a device
 * has none.
 */
function readToEnd(fd: number): Buffer {
  const chunks: Buffer[] = [];
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let sizeBytes = 0; sizeBytes <= MAX_BYTES;) {
    const length = readSync(fd, buffer);
    if (length === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(buffer.subarray(0, length)));
    sizeBytes += length;
  }
  throw new Error(`it is larger than ${MAX_BYTES / 2 ** 20} MiB`);
}
