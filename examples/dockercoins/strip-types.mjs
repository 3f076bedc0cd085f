// Usage: node strip-types.mjs SERVICE DIRECTORY
// Writes a service's sources to a directory as JavaScript, and the common sources to its
// subdirectory `shared`.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";

const [, , service, outDir] = process.argv;

function write(from, to) {
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from).filter((name) => name.endsWith(".ts"))) {
    const text = stripTypeScriptTypes(readFileSync(join(from, name), "utf8"));
    const imports = text.replace(/from "\.\.?\/(.*)\.ts"/g, (_, path) => `from "./${path}.mjs"`);
    writeFileSync(join(to, name.replace(/\.ts$/, ".mjs")), imports);
  }
}

write(join(import.meta.dirname, service), outDir);
write(join(import.meta.dirname, "shared"), join(outDir, "shared"));
