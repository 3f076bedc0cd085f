// The build copies this file to `dist/<component>.mjs`. It runs the bundle `<component>.js` in the same folder and caches the
// code that V8 has compiled. Node's own compile cache lacks functions that are first called after the bundle was loaded.
// Compiling those at every start took a quarter of the processor time in which a cluster starts.

// An import of a built-in module reads all of its exports, of which some load further modules.
const builtin = process.getBuiltinModule;
const { closeSync, mkdirSync, openSync, readFileSync, readSync, renameSync, rmSync, statSync, writeFileSync } = builtin("node:fs");
const { hash } = builtin("node:crypto"); // most components need this module anyway
const { createRequire } = builtin("node:module");
const { dirname, join } = builtin("node:path");
const { pathToFileURL } = builtin("node:url");
const { Script } = builtin("node:vm");

/** After this time a component has finished its start and compiled the functions that it needs for it. */
const WARM_AFTER_MS = 20_000;
/** Processes of the same component start together. One of them writes the cache first, and then the others needn't do it. */
const SPREAD_MS = 4_000;
const HASH_BYTES = 20;
const HEADER_BYTES = 8 + 4 + HASH_BYTES;

const file = import.meta.filename.replace(/\.mjs$/, ".js");
const { mtimeMs } = statSync(file);
const folder = process.env.NODE_COMPILE_CACHE;
// V8 rejects code that was compiled with other flags, so the flags are part of the file's name.
const cache = folder && join(folder, `${hash("sha1", `${file} ${process.version} ${process.execArgv.join(" ")}`).slice(0, 16)}.code`);

/**
 * Loads the cached code. Returns undefined if the file is damaged or belongs to another version of the bundle, since V8 itself
 * only compares lengths.
 */
function load() {
  try {
    const saved = readFileSync(cache);
    const code = saved.subarray(HEADER_BYTES);
    const fits = saved.readDoubleLE(0) === mtimeMs && hash("sha1", code, "buffer").equals(saved.subarray(12, HEADER_BYTES));
    return fits ? { code, warm: saved.readUInt32LE(8) === 1 } : undefined;
  } catch {
    return undefined; // there is no cache yet
  }
}

/** Whether another process has written the cache meanwhile. @param warm whether it must contain everything that a start needs */
function isSaved(warm) {
  const header = Buffer.alloc(HEADER_BYTES);
  try {
    const descriptor = openSync(cache);
    readSync(descriptor, header);
    closeSync(descriptor);
  } catch {
    return false;
  }
  return header.readDoubleLE(0) === mtimeMs && (!warm || header.readUInt32LE(8) === 1);
}

/**
 * Writes the cache.
 * @param warm whether the process has run long enough to have compiled everything that the next start needs
 */
function save(warm) {
  try {
    if (isSaved(warm)) return;
    const code = script.createCachedData();
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeDoubleLE(mtimeMs, 0);
    header.writeUInt32LE(warm ? 1 : 0, 8);
    hash("sha1", code, "buffer").copy(header, 12);
    mkdirSync(folder, { recursive: true });
    // Processes of different machines may have the same number.
    const fresh = `${cache}.${process.pid}-${process.hrtime.bigint()}`;
    writeFileSync(fresh, Buffer.concat([header, code]));
    renameSync(fresh, cache);
  } catch {
    // The folder is not writable or the disk is full. The next start then compiles everything again.
  }
}

/** This is a separate function so that the cached code can be freed while the process runs. */
function compile() {
  const saved = cache ? load() : undefined;
  // The build only writes ASCII. A single other character would double the memory that V8 needs for the text.
  const script = new Script(readFileSync(file, "latin1"), { filename: file, cachedData: saved?.code });
  if (!saved || !script.cachedDataRejected) return { script, found: saved !== undefined, warm: saved?.warm ?? false };
  rmSync(cache, { force: true });
  return { script, found: false, warm: false };
}

const { script, found, warm } = compile();
if (cache && !found) process.once("exit", () => save(false)); // for processes that end soon, such as `flotilla status`
if (cache && !warm) setTimeout(() => save(true), WARM_AFTER_MS + Math.random() * SPREAD_MS).unref();
await script.runInThisContext()(createRequire(file), file, dirname(file), pathToFileURL(file).href);
