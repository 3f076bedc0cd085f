import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { Bundler, formatNotices } from "./notices.ts";

/** Bundles main.js of a project with these files. */
async function bundled(t: TestContext, files: Record<string, string>): Promise<Bundler> {
  const project = mkdtempSync(join(tmpdir(), "flotilla-notices-"));
  t.after(() => rmSync(project, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), text);
  }
  const bundler = new Bundler();
  await bundler.bundle({ absWorkingDir: project, entryPoints: ["main.js"] });
  return bundler;
}

const manifest = (name: string, license?: string) =>
  JSON.stringify({ name, version: "1.0.0", license, sideEffects: false });

test("notices cover direct and nested dependencies, but not those that tree shaking removes", async (t) => {
  const bundler = await bundled(t, {
    "main.js": 'import { a } from "@scope/direct"; import { b } from "unused"; console.log(a);',
    "node_modules/@scope/direct/package.json": manifest("@scope/direct", "Apache-2.0"),
    "node_modules/@scope/direct/index.js":
      'import { c } from "nested"; export const a = () => c();',
    "node_modules/@scope/direct/LICENSE.md": "Apache text",
    "node_modules/@scope/direct/NOTICE": "Attribution",
    "node_modules/@scope/direct/license.js": "not a license",
    "node_modules/@scope/direct/node_modules/nested/package.json": manifest("nested", "MIT"),
    "node_modules/@scope/direct/node_modules/nested/index.js":
      "// Copyright Somebody\nexport const c = () => 1;",
    "node_modules/unused/package.json": manifest("unused", "MIT"),
    "node_modules/unused/index.js": "export const b = 2;",
  });
  assert.deepEqual(bundler.notices(), [
    { title: "@scope/direct 1.0.0", license: "Apache-2.0", text: "Apache text\n\nAttribution" },
    { title: "nested 1.0.0", license: "MIT", text: "// Copyright Somebody" },
  ]);
  const text = formatNotices([...bundler.notices(), ...bundler.notices()]).toString();
  assert.equal(text.match(/^nested 1\.0\.0\nLicense: MIT$/gm)?.length, 1);
});

test("bundling a package without a license is an error", async (t) => {
  const bundler = await bundled(t, {
    "main.js": 'import { a } from "proprietary"; console.log(a);',
    "node_modules/proprietary/package.json": manifest("proprietary"),
    "node_modules/proprietary/index.js": "export const a = () => 1;",
  });
  assert.throws(() => bundler.notices(), /proprietary 1\.0\.0 is bundled, but has no license/);
});
