import { createRequire, syncBuiltinESMExports } from "node:module";
import { join } from "node:path";

const fs = createRequire(import.meta.url)("node:fs");
const SYNC = [
  "writeFileSync",
  "renameSync",
  "rmSync",
  "mkdirSync",
  "linkSync",
  "symlinkSync",
  "utimesSync",
  "mkdtempSync",
];
const ASYNC = ["rm", "rename", "writeFile", "mkdir", "mkdtemp", "chmod"];

/** Thrown by every file system write after the simulated kill. */
class KilledError extends Error {}

/**
 * Runs `work` as if its process were killed just before file system write number `step`. All later
 * writes fail too, so nothing can be cleaned up. A recursive delete isn't atomic: it is interrupted
 * after its first file.
 * @returns whether the work completed before that step
 */
export async function killedAt(step: number, work: () => Promise<unknown>): Promise<boolean> {
  let changes = 0;
  const originals = new Map<object, Record<string, unknown>>();

  const replace = (target: any, names: readonly string[]) => {
    originals.set(target, Object.fromEntries(names.map((name) => [name, target[name]])));
    for (const name of names) {
      const original = target[name];
      target[name] = (...args: unknown[]) => {
        if (changes++ < step) return original.apply(target, args);
        if (changes === step + 1 && name.startsWith("rm")) removeFirst(String(args[0]));
        const killed = new KilledError(`killed before step ${step}`);
        if (target === fs) throw killed;
        return Promise.reject(killed);
      };
    }
  };

  const { readdirSync, unlinkSync, lstatSync } = fs;
  const removeFirst = (path: string): void => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (!stats?.isDirectory()) return;
    const [first] = readdirSync(path).sort();
    if (first === undefined) return;
    if (lstatSync(join(path, first)).isDirectory()) {
      removeFirst(join(path, first));
    } else {
      unlinkSync(join(path, first));
    }
  };

  replace(fs, SYNC);
  replace(fs.promises, ASYNC);
  syncBuiltinESMExports();

  try {
    await work();
  } catch (error) {
    if (!(error instanceof KilledError) && changes <= step) throw error;
  } finally {
    for (const [target, functions] of originals) Object.assign(target, functions);
    syncBuiltinESMExports();
  }
  return changes <= step;
}
