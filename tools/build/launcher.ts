// The build compiles this file to `dist/<component>.mjs`. It runs the bundle `<component>.js` in
// the same directory, and caches the code that V8 has compiled. Node's own compile cache lacks the
// functions that are first called after the bundle has loaded, and compiling those at every start
// took a quarter of the CPU time of booting a cluster.

// Importing a built-in module reads all of its exports, some of which load further modules.
const builtin = process.getBuiltinModule;
const {
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} = builtin("node:fs");
const { hash } = builtin("node:crypto"); // most components need this module anyway
const { createRequire } = builtin("node:module");
const { dirname, join } = builtin("node:path");
const { pathToFileURL } = builtin("node:url");
const { Script } = builtin("node:vm");

/**
 * After this time, a component has finished starting and has compiled the functions that startup
 * needs.
 */
const WARM_AFTER_MS = 20_000;
/**
 * Replicas of a component start together. With jitter, the first one writes the cache and the
 * others skip it.
 */
const JITTER_MS = 4_000;
const HASH_BYTES = 20;
/**
 * The header has the bundle's modification time, whether the cache is warm, and the SHA-1 of the
 * code.
 */
const HEADER_BYTES = 8 + 4 + HASH_BYTES;

const file = import.meta.filename.replace(/\.mjs$/, ".js");
const { mtimeMs } = statSync(file);
const directory = process.env.NODE_COMPILE_CACHE;
// V8 rejects code that was compiled with other flags, so the flags are part of the file name.
const flags = [...process.execArgv, process.env.NODE_OPTIONS].join(" ");
const cacheFile =
  directory &&
  join(directory, `${hash("sha1", `${file} ${process.version} ${flags}`).slice(0, 16)}.code`);

/**
 * Loads the cached code. Returns undefined if it is corrupt or from another version of the bundle,
 * since V8 only compares lengths.
 */
function load(cache: string): { code: Buffer; warm: boolean } | undefined {
  try {
    const saved = readFileSync(cache);
    const code = saved.subarray(HEADER_BYTES);
    const isValid =
      saved.readDoubleLE(0) === mtimeMs &&
      hash("sha1", code, "buffer").equals(saved.subarray(12, HEADER_BYTES));
    return isValid ? { code, warm: saved.readUInt32LE(8) === 1 } : undefined;
  } catch {
    return undefined; // there is no cache yet
  }
}

/**
 * Whether another process has written the cache meanwhile.
 * @param warm whether it must contain everything that startup needs
 */
function isSaved(cache: string, warm: boolean): boolean {
  const header = Buffer.alloc(HEADER_BYTES);
  try {
    const descriptor = openSync(cache, "r");
    readSync(descriptor, header);
    closeSync(descriptor);
  } catch {
    return false;
  }
  return header.readDoubleLE(0) === mtimeMs && (!warm || header.readUInt32LE(8) === 1);
}

/**
 * Writes the cache.
 * @param warm whether the process has run long enough to have compiled everything that the next
 *   start needs
 */
function save(cache: string, warm: boolean): void {
  try {
    if (isSaved(cache, warm)) return;
    const code = script.createCachedData();
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeDoubleLE(mtimeMs, 0);
    header.writeUInt32LE(warm ? 1 : 0, 8);
    hash("sha1", code, "buffer").copy(header, 12);
    mkdirSync(dirname(cache), { recursive: true });
    // Processes in different PID namespaces may have the same PID.
    const temporary = `${cache}.${process.pid}-${process.hrtime.bigint()}`;
    writeFileSync(temporary, Buffer.concat([header, code]));
    renameSync(temporary, cache);
  } catch {
    // The directory is not writable or the disk is full. The next start then compiles everything
    // again.
  }
}

/**
 * This is a separate function so that the cached code can be garbage-collected while the process
 * runs.
 */
function compile() {
  const saved = cacheFile ? load(cacheFile) : undefined;
  // The build only writes ASCII. A single other character would double the memory that V8 needs for
  // the source text.
  const script = new Script(readFileSync(file, "latin1"), {
    filename: file,
    cachedData: saved?.code,
  });
  if (!cacheFile || !saved || !script.cachedDataRejected)
    return { script, found: saved !== undefined, warm: saved?.warm ?? false };
  try {
    rmSync(cacheFile, { force: true });
  } catch {
    // The cache belongs to another user.
  }
  return { script, found: false, warm: false };
}

const { script, found, warm } = compile();
// For short-lived processes, such as `flotilla status`.
if (cacheFile && !found) process.once("exit", () => save(cacheFile, false));
if (cacheFile && !warm)
  setTimeout(() => save(cacheFile, true), WARM_AFTER_MS + Math.random() * JITTER_MS).unref();
// A program returns a promise, whose rejection crashes the process. A library returns its exports.
export default script.runInThisContext()(
  createRequire(file),
  file,
  dirname(file),
  pathToFileURL(file).href,
);
