// The launchers that "Run individual components" in docs/getting-started.md names.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ok, ROOT } from "../../support/run.ts";

test("npx starts each component that the page names", async () => {
  const page = readFileSync(join(ROOT, "docs/getting-started.md"), "utf8");
  const names = /^`npx flotilla-.*/m.exec(page)?.[0].match(/(?<=flotilla-)[a-z-]+/g);
  assert.ok(names);

  for (const name of names) {
    const output = await ok("npx", ["--offline", "--no", "--", `flotilla-${name}`, "--version"]);
    assert.match(output, new RegExp(`${name} (v|Version: )\\d`));
  }
});
