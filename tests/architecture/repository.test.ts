import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ROOT } from "./sources.ts";

test("every service has a main.ts and an app.ts", () => {
  for (const name of readdirSync(join(ROOT, "services"))) {
    for (const file of ["main.ts", "app.ts"]) {
      assert.ok(
        existsSync(join(ROOT, "services", name, "src", file)),
        `services/${name}/src/${file} is missing`,
      );
    }
  }
});

test("the lock file records no resolved URLs", () => {
  assert.doesNotMatch(readFileSync(join(ROOT, "package-lock.json"), "utf8"), /"resolved": "http/);
});

test("the generated schema modules are up to date with packages/api/schema", () => {
  execFileSync(process.execPath, [join(ROOT, "tools/gen/schema.ts"), "--check"], { stdio: "pipe" });
});
