import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, open, rm } from "node:fs/promises";
import type { Clock } from "@flotilla/base";
import { ImageError, PassingError } from "./errors.ts";
import type { HttpReply } from "./http.ts";
import type { Descriptor } from "./manifest.ts";
import { retrying } from "./retry.ts";

const TRIES = 5;
/** Received data is written in pieces of this size. On a busy machine, each single write may have to wait for the processor. */
const PIECE_BYTES = 1024 * 1024;

/**
 * Downloads a blob to `file`, and continues where an earlier attempt stopped, even one of another process. When this resolves,
 * the file is complete and its digest has been checked. @throws ImageError
 */
export async function download(
  clock: Clock,
  open_: (offset: number) => Promise<HttpReply>,
  { digest, size }: Descriptor,
  file: string,
  onBytes: (count: number) => void,
): Promise<void> {
  const handle = await open(file, "a+", 0o600);
  try {
    let state = await resume(handle, file, size);
    onBytes(state.offset);
    await retrying(clock, TRIES, async (progressed) => {
      if (state.offset === size) return;
      const reply = await open_(state.offset);
      if (reply.status !== 206 && state.offset > 0) {
        onBytes(-state.offset);
        await handle.truncate(0);
        state = { offset: 0, hash: createHash("sha256") };
      }
      if (reply.status === 416) {
        reply.body.destroy();
        throw new PassingError(`${digest}: the registry has less of it than it says`);
      }
      const before = state.offset;
      try {
        for await (const piece of inPieces(reply.body as AsyncIterable<Buffer>)) {
          if (state.offset + piece.length > size)
            throw new ImageError("invalid", `${digest} is larger than the ${size} bytes it should have`);
          state.hash.update(piece);
          await handle.appendFile(piece);
          state.offset += piece.length;
          onBytes(piece.length);
        }
      } catch (error) {
        if (state.offset > before) progressed();
        if (error instanceof ImageError || isDisk(error)) throw error;
        throw new PassingError(`failed to copy ${digest}: ${(error as Error).message}`, undefined, { cause: error });
      }
      if (state.offset < size) throw new PassingError(`failed to copy ${digest}: unexpected EOF`);
    });
    const found = `sha256:${state.hash.digest("hex")}`;
    if (found !== digest) throw new ImageError("invalid", `unexpected commit digest ${found}, expected ${digest}: failed precondition`);
  } catch (error) {
    // A file with wrong content is removed, while a file that is only incomplete can be continued later.
    if (error instanceof ImageError && error.kind === "invalid") await rm(file, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}

/** Joins small chunks to pieces. If the source fails, the data before the failure still comes as a piece. */
async function* inPieces(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let chunks: Buffer[] = [];
  let bytes = 0;
  let failure: { error: unknown } | undefined;
  try {
    for await (const chunk of source) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes < PIECE_BYTES) continue;
      yield Buffer.concat(chunks, bytes);
      chunks = [];
      bytes = 0;
    }
  } catch (error) {
    failure = { error };
  }
  if (bytes > 0) yield Buffer.concat(chunks, bytes);
  if (failure) throw failure.error;
}

async function resume(handle: FileHandle, file: string, size: number): Promise<{ offset: number; hash: Hash }> {
  const hash = createHash("sha256");
  const { size: offset } = await handle.stat();
  if (offset > size) {
    await handle.truncate(0);
    return { offset: 0, hash };
  }
  if (offset > 0) for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return { offset, hash };
}

/** Whether the disk has caused an error. Another attempt wouldn't help then. */
const isDisk = (error: unknown): boolean => ["ENOSPC", "EDQUOT", "EIO", "EROFS"].includes((error as NodeJS.ErrnoException).code ?? "");
