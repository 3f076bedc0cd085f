import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { removeTree } from "@flotilla/process";

/**
 * Partial downloads and half-written records are kept for a day, so that a download can be resumed.
 */
const TTL_MS = 24 * 60 * 60 * 1000;

/**
 * Removes unreferenced layers and any leftovers of killed processes. To be crash-safe, the
 * completion record is removed first, and a directory is renamed before it is deleted. Returns the
 * size of the removed layers in bytes.
 * @param dir the store's `layers` directory, which no other process may be using
 */
export async function removeLayers(
  directory: string,
  needed: ReadonlySet<string>,
): Promise<number> {
  const names = readdirSync(directory).filter((name) => !needed.has(name.replace(/\.json$/, "")));
  const records = names.filter((name) => /^[^.]+\.json$/.test(name));
  let freedBytes = 0;
  for (const name of records) {
    freedBytes += sizeIn(join(directory, name));
    rmSync(join(directory, name), { force: true });
  }
  const isLayer = (name: string) => !name.includes(".");
  for (const name of names) if (!isLayer(name)) await removeTree(join(directory, name));
  for (const name of names.filter(isLayer)) {
    const trash = join(directory, `${name}.gone`);
    renameSync(join(directory, name), trash);
    await removeTree(trash);
  }
  return freedBytes;
}

/**
 * Removes old downloads, archives that a killed process was loading, and unfinished records. `dir`
 * is the store's root.
 */
export async function removeLeftovers(dir: string, nowMs: number): Promise<void> {
  const filesIn = (kind: string) => {
    const directory = join(dir, kind);
    return existsSync(directory)
      ? readdirSync(directory).map((name) => ({ name, file: join(directory, name) }))
      : [];
  };
  const records = [...filesIn("images"), ...filesIn("uses")].filter(({ name }) =>
    name.startsWith("."),
  );
  for (const { file } of [...filesIn("partial"), ...records]) {
    const changedMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? nowMs;
    if (changedMs < nowMs - TTL_MS) rmSync(file, { force: true });
  }
  for (const name of readdirSync(dir)) {
    if (name.startsWith("load-")) await removeTree(join(dir, name));
  }
}

function sizeIn(record: string): number {
  try {
    return JSON.parse(readFileSync(record, "utf8")).sizeBytes ?? 0;
  } catch {
    return 0; // it was only partially written
  }
}
