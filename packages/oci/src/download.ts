import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, open, rm } from "node:fs/promises";
import type { Clock } from "@flotilla/base";
import { ImageError, TransientError } from "./errors.ts";
import type { HttpResponse } from "./http.ts";
import type { Descriptor } from "./manifest.ts";
import { retrying } from "./retry.ts";

const MAX_ATTEMPTS = 5;
/**
 * Received data is written in batches of this size. On a busy host, every write may have to wait
 * for the CPU.
 */
const BATCH_BYTES = 1024 * 1024;

/**
 * Downloads a blob to `file`, resuming an earlier attempt, even by another process. When this
 * resolves, the file is complete and its digest has been verified.
 * @throws ImageError
 */
export async function download(
  clock: Clock,
  open_: (offset: number) => Promise<HttpResponse>,
  { digest, size }: Descriptor,
  file: string,
  onBytes: (count: number) => void,
): Promise<void> {
  const handle = await open(file, "a+", 0o600);
  try {
    let state = await resume(handle, file, size);
    onBytes(state.offset);

    await retrying(clock, MAX_ATTEMPTS, async (progressed) => {
      if (state.offset === size) return;
      const reply = await open_(state.offset);
      if (reply.status !== 206 && state.offset > 0) {
        onBytes(-state.offset);
        await handle.truncate(0);
        state = { offset: 0, hash: createHash("sha256") };
      }
      if (reply.status === 416) {
        reply.body.destroy();
        throw new TransientError(`${digest}: the blob is shorter than its declared size`);
      }

      const before = state.offset;
      try {
        for await (const batch of inBatches(reply.body as AsyncIterable<Buffer>)) {
          if (state.offset + batch.length > size) {
            throw new ImageError(
              "invalid",
              `${digest} is larger than the ${size} bytes it should have`,
            );
          }
          state.hash.update(batch);
          await handle.appendFile(batch);
          state.offset += batch.length;
          onBytes(batch.length);
        }
      } catch (error) {
        if (state.offset > before) progressed();
        if (error instanceof ImageError || isDiskError(error)) throw error;
        throw new TransientError(
          `failed to copy ${digest}: ${(error as Error).message}`,
          undefined,
          { cause: error },
        );
      }

      if (state.offset < size) throw new TransientError(`failed to copy ${digest}: unexpected EOF`);
    });

    const found = `sha256:${state.hash.digest("hex")}`;
    if (found !== digest) {
      throw new ImageError(
        "invalid",
        `unexpected commit digest ${found}, expected ${digest}: failed precondition`,
      );
    }
  } catch (error) {
    // A corrupt file is removed, while an incomplete one can be resumed later.
    if (error instanceof ImageError && error.kind === "invalid") await rm(file, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}

/**
 * Coalesces small chunks into batches. If the source fails, the data received so far is yielded
 * first.
 */
async function* inBatches(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let chunks: Buffer[] = [];
  let bytes = 0;
  let failure: { error: unknown } | undefined;
  try {
    for await (const chunk of source) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes < BATCH_BYTES) continue;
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

async function resume(
  handle: FileHandle,
  file: string,
  size: number,
): Promise<{ offset: number; hash: Hash }> {
  const hash = createHash("sha256");
  const { size: offset } = await handle.stat();
  if (offset > size) {
    await handle.truncate(0);
    return { offset: 0, hash };
  }
  if (offset > 0) for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return { offset, hash };
}

/** Returns whether this is a disk error, which a retry wouldn't fix. */
const isDiskError = (error: unknown): boolean =>
  ["ENOSPC", "EDQUOT", "EIO", "EROFS"].includes((error as NodeJS.ErrnoException).code ?? "");
