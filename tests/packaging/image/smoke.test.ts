// The Dockerfile builds the bundles from the files that .dockerignore allows, without development
// dependencies. This repeats that stage outside of Docker, because making its base images takes
// minutes.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test } from "node:test";
import { ok, ROOT } from "../../support/run.ts";
import { copyBuildContext } from "./build-context.ts";

test("the Dockerfile's build stage produces a CLI, a dashboard and their license notices", async (t) => {
  const context = mkdtempSync(join(tmpdir(), "flotilla-image-smoke-"));
  t.after(() => rmSync(context, { recursive: true, force: true }));
  copyBuildContext(context);
  const stage = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8")
    .split(/^FROM /m)
    .find((text) => /^\S+ AS bundles$/m.test(text));
  const commands = stage?.match(/(?<=^RUN ).*/gm) ?? [];
  assert.ok(commands.length > 0, "the stage has commands");

  const env = {
    PATH: [dirname(process.execPath), process.env["PATH"]].join(delimiter),
    npm_config_prefer_offline: "true",
  };
  for (const command of commands) await ok("sh", ["-c", command], { cwd: context, env });
  assert.match(await ok(process.execPath, ["dist/cli.mjs", "--help"], { cwd: context }), /Usage: /);
  assert.ok(existsSync(join(context, "dist/dashboard/index.html")));

  const notices = readFileSync(join(context, "dist/THIRD_PARTY_NOTICES.txt"), "utf8");
  assert.match(
    notices,
    /^yaml [\d.]+\nLicense: ISC\n=+\n\nCopyright/m,
    "a library of the components",
  );
  assert.match(notices, /^preact [\d.]+\nLicense: MIT$/m, "a library of the dashboard");
  assert.match(notices, /^Node\.js is licensed for use as follows/m);
});
