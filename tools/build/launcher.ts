// The build compiles this file to `dist/<component>.mjs`. It runs the bundle `<component>.js` in
// the same directory, from its code cache.
import { compileBundle } from "@flotilla/cluster-spec/code-cache.ts";

// Importing a built-in module reads all of its exports, some of which load further modules.
const { createRequire } = process.getBuiltinModule("node:module");
const { pathToFileURL } = process.getBuiltinModule("node:url");

const file = import.meta.filename.replace(/\.mjs$/, ".js");

// A program returns a promise, whose rejection crashes the process. A library returns its exports.
export default compileBundle(file).runInThisContext()(
  createRequire(file),
  file,
  import.meta.dirname,
  pathToFileURL(file).href,
);
