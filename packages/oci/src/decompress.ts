import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { Readable, type Transform } from "node:stream";
import { createGunzip, createZstdDecompress } from "node:zlib";

const GZIP = "1f8b";
const ZSTD = "28b52ffd";
/**
 * Each output chunk is a round trip to the thread pool. On a busy host, many small ones would take
 * several times as long.
 */
const OUTPUT_BYTES = 1024 * 1024;

/**
 * Opens a file and decompresses it if necessary. The format is detected from the magic bytes,
 * because media types aren't always right.
 */
export async function openArchive(file: string): Promise<Readable> {
  const handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(4), 0, 4, 0);
  await handle.close();
  const magic = buffer.subarray(0, bytesRead).toString("hex");
  const source = createReadStream(file, { highWaterMark: 256 * 1024 });
  if (magic.startsWith(GZIP)) return into(source, createGunzip({ chunkSize: OUTPUT_BYTES }));
  if (magic === ZSTD) return into(source, createZstdDecompress({ chunkSize: OUTPUT_BYTES }));
  return source;
}

function into(source: Readable, transform: Transform): Readable {
  source.on("error", (error) => transform.destroy(error));
  transform.on("close", () => source.destroy());
  return source.pipe(transform);
}

/**
 * Returns a stream with the same data, and a function for the digest of everything that was read
 * from it.
 */
export function hashStream(source: Readable): { stream: Readable; digest: () => string } {
  const hash = createHash("sha256");
  async function* through() {
    for await (const chunk of source) {
      hash.update(chunk as Buffer);
      yield chunk;
    }
  }
  return {
    stream: Readable.from(through(), { objectMode: false }),
    digest: () => `sha256:${hash.digest("hex")}`,
  };
}
