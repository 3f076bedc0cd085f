/**
 * Keeps the bytecode of each bundle in a file next to it. V8 runs bytecode without verifying it,
 * so:
 * 1. A cache is only loaded if whoever can write it can also write the bundle.
 * 2. A cache starts with the hash of the source and the bytecode. V8 only compares their lengths.
 * 3. A cache depends neither on paths nor on timestamps, so it stays valid in an image.
 */
import type { Stats } from "node:fs";
import type { Script } from "node:vm";

// Importing a built-in module reads all of its exports, some of which load further modules.
const crypto = process.getBuiltinModule("node:crypto");
const fs = process.getBuiltinModule("node:fs");
const path = process.getBuiltinModule("node:path");
const vm = process.getBuiltinModule("node:vm");

const HASH_BYTES = 20;
const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY, S_IWGRP, S_IWOTH, W_OK } = fs.constants;

/**
 * Compiles a bundle without running it. If it has no valid cache, one is written where possible.
 * @param bundle the path of `<component>.js`
 */
export function compileBundle(bundle: string): Script {
  const bytes = fs.readFileSync(bundle);
  // The build only writes ASCII. A single other character would double the memory that V8 needs for
  // the source text.
  const source = bytes.toString("latin1");
  const hash = (code: Buffer) => crypto.createHash("sha1").update(bytes).update(code).digest();

  const cache = readCache(bundle);
  const cachedData = cache?.subarray(HASH_BYTES);
  if (cachedData && cache?.subarray(0, HASH_BYTES).equals(hash(cachedData))) {
    const script = new vm.Script(source, { filename: bundle, cachedData });
    // Its writer had other V8 flags. V8 has now compiled the source lazily, and would reuse that
    // result, so the next process writes the new cache.
    if (script.cachedDataRejected) unlessSystemError(() => fs.unlinkSync(getCachePath(bundle)));
    return script;
  }
  if (!canWriteCache(bundle)) return new vm.Script(source, { filename: bundle });

  const script = compileEagerly(source, bundle);
  const code = script.createCachedData();
  writeCache(bundle, Buffer.concat([hash(code), code]));
  return script;
}

/** Gives the copy of a bundle the cache of the original, if that has one that can be trusted. */
export function copyCodeCache(original: string, copy: string): void {
  const cache = readCache(original);
  if (cache) writeCache(copy, cache);
}

const getCachePath = (bundle: string) => `${bundle}.${process.version}-${process.arch}.cache`;

/**
 * Compiles a script with all of its functions. By default, V8 compiles a function at its first
 * call, so a cache would lack almost all.
 */
function compileEagerly(source: string, filename: string): Script {
  const v8 = process.getBuiltinModule("node:v8");
  v8.setFlagsFromString("--no-lazy");
  try {
    return new vm.Script(source, { filename });
  } finally {
    v8.setFlagsFromString("--lazy");
  }
}

function isTrustedUser(uid: number | undefined, bundle: string): boolean {
  // Anybody can add a file to a directory like /tmp, and a user namespace shows all unmapped owners
  // as the same user.
  if (fs.statSync(path.dirname(bundle)).mode & S_IWOTH) return false;
  return uid === 0 || uid === fs.statSync(bundle).uid;
}

const isTrustedFile = (cache: Stats, bundle: string) =>
  cache.isFile() && (cache.mode & (S_IWGRP | S_IWOTH)) === 0 && isTrustedUser(cache.uid, bundle);

function readCache(bundle: string): Buffer | undefined {
  return unlessSystemError(() => {
    const file = fs.openSync(getCachePath(bundle), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    try {
      return isTrustedFile(fs.fstatSync(file), bundle) ? fs.readFileSync(file) : undefined;
    } finally {
      fs.closeSync(file);
    }
  });
}

function canWriteCache(bundle: string): boolean {
  const canWrite = unlessSystemError(() => {
    fs.accessSync(path.dirname(bundle), W_OK);
    return isTrustedUser(process.geteuid?.(), bundle);
  });
  return canWrite ?? false;
}

function writeCache(bundle: string, contents: Buffer): void {
  // Processes in different PID namespaces may have the same PID.
  const temporary = `${bundle}.new-${process.hrtime.bigint()}`;
  unlessSystemError(() => {
    try {
      fs.writeFileSync(temporary, contents, { flag: "wx", mode: 0o644 });
      fs.renameSync(temporary, getCachePath(bundle));
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  });
}

/**
 * Runs an action, and returns undefined if a system call fails. A component must also start if its
 * cache is missing, or its disk is read-only or full.
 */
function unlessSystemError<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  }
}
