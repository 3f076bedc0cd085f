import { appendFileSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { undefinedIfMissing } from "@flotilla/base";
import type { SegmentFiles } from "@flotilla/recording";

const FILE = /^(\d+)\.jsonl(\.gz)?$/;

/**
 * The segment files of one stream of a recording: `<start>.jsonl` while it is appended to, then
 * `<start>.jsonl.gz`.
 */
export function segmentFiles(dir: string): SegmentFiles {
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
  } catch {
    // The disk is full. flotillad works without a recording, and logs when writes fail.
  }

  const plain = (start: number) => join(dir, `${start}.jsonl`);
  const gzipPath = (start: number) => `${plain(start)}.gz`;

  return {
    list() {
      const sizes = new Map<number, number>();
      for (const name of existsSync(dir) ? readdirSync(dir) : []) {
        const start = FILE.exec(name)?.[1];
        if (start) sizes.set(Number(start), statSync(join(dir, name)).size);
      }
      return [...sizes].map(([start, bytes]) => ({ start, bytes }));
    },
    append: (start, text) => appendFileSync(plain(start), text, { mode: 0o600 }),
    async pack(start) {
      const text = await readFile(plain(start)).catch(undefinedIfMissing);
      if (!text) return statSync(gzipPath(start)).size;

      const compressed = await promisify(gzip)(text);
      // The compressed file is renamed into place atomically. If flotillad crashes before the
      // removal, both exist with the same contents.
      await writeFile(`${gzipPath(start)}.new`, compressed, { mode: 0o600 });
      await rename(`${gzipPath(start)}.new`, gzipPath(start));
      await rm(plain(start));
      return compressed.length;
    },
    async read(start) {
      const text = await readFile(plain(start), "utf8").catch(undefinedIfMissing);
      return text ?? (await promisify(gunzip)(await readFile(gzipPath(start)))).toString("utf8");
    },
    remove(start) {
      rmSync(plain(start), { force: true });
      rmSync(gzipPath(start), { force: true });
    },
  };
}
