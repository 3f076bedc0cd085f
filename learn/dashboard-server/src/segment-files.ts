import { appendFileSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { undefinedIfMissing } from "@flotilla/base";
import type { SegmentFiles } from "@flotilla/recording";

const FILE = /^(\d+)\.jsonl(\.gz)?$/;

/** The files of one part of a recording: `<start>.jsonl` while lines are added, then `<start>.jsonl.gz`. */
export function segmentFiles(folder: string): SegmentFiles {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch {
    // The disk is full. flotillad works without a recording, and says so when it can't be written.
  }
  const plain = (start: number) => join(folder, `${start}.jsonl`);
  const packed = (start: number) => `${plain(start)}.gz`;
  return {
    list() {
      const sizes = new Map<number, number>();
      for (const name of existsSync(folder) ? readdirSync(folder) : []) {
        const start = FILE.exec(name)?.[1];
        if (start) sizes.set(Number(start), statSync(join(folder, name)).size);
      }
      return [...sizes].map(([start, bytes]) => ({ start, bytes }));
    },
    append: (start, text) => appendFileSync(plain(start), text, { mode: 0o600 }),
    async pack(start) {
      const text = await readFile(plain(start)).catch(undefinedIfMissing);
      if (!text) return statSync(packed(start)).size;
      const small = await promisify(gzip)(text);
      // The complete file replaces the plain one in one step. If flotillad dies in between, both exist with the same contents.
      await writeFile(`${packed(start)}.new`, small, { mode: 0o600 });
      await rename(`${packed(start)}.new`, packed(start));
      await rm(plain(start));
      return small.length;
    },
    async read(start) {
      const text = await readFile(plain(start), "utf8").catch(undefinedIfMissing);
      return text ?? (await promisify(gunzip)(await readFile(packed(start)))).toString("utf8");
    },
    remove(start) {
      rmSync(plain(start), { force: true });
      rmSync(packed(start), { force: true });
    },
  };
}
