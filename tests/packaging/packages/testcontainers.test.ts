// Runs the examples of the Testcontainers module with a real Docker engine:
// `npm test -- --suite packages`.
// Requires: docker, image-tools
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { readmeExample } from "./readme-example.ts";

/**
 * Other clusters on this host may use `flotilla/node:dev`, so these tests build their own image.
 */
const IMAGE = "flotilla/node:test";
/**
 * The container that Testcontainers starts for cleaning up comes from Docker Hub, which these tests
 * don't need.
 */
const TESTCONTAINERS_RYUK_DISABLED = "true";
const withImage = (code: string): string =>
  code.replace("new FlotillaContainer()", `new FlotillaContainer("${IMAGE}")`);

describe("the examples of the Testcontainers module start a cluster, use it and remove it", {
  concurrency: 1,
}, () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-testcontainers-"));
  before(
    async () =>
      void (await ok("sh", [join(ROOT, "deploy/build-image.sh"), IMAGE], { timeoutMs: 300_000 })),
  );
  afterEach(async () => {
    const left = await ok("docker", ["ps", "--all", "--quiet", `--filter=ancestor=${IMAGE}`]);
    assert.equal(left, "", "the example has left a container behind");
  });
  after(async () => {
    await ok("docker", ["rmi", IMAGE]);
    rmSync(dir, { recursive: true, force: true });
  });

  test("the README example", async () => {
    symlinkSync(join(ROOT, "node_modules"), join(dir, "node_modules"));
    const { code, output } = readmeExample(join(ROOT, "packages/testcontainers/README.md"));
    writeFileSync(join(dir, "example.ts"), withImage(code));
    const env = { TESTCONTAINERS_RYUK_DISABLED };
    assert.equal(
      await ok(process.execPath, ["example.ts"], { cwd: dir, env, timeoutMs: 300_000 }),
      output,
    );
  });

  test("the Jest example, with the packed package", async () => {
    const project = join(dir, "jest");
    cpSync(join(ROOT, "examples/in-your-tests/jest"), project, { recursive: true });
    const script = join(project, "cluster-up.mjs");
    writeFileSync(script, withImage(readFileSync(script, "utf8")));
    const packed = await ok(process.execPath, [
      join(ROOT, "tools/build/main.ts"),
      "packages",
      "--to",
      dir,
      "@flotilla/testcontainers",
    ]);
    const env = {
      PATH: [dirname(process.execPath), dirname(kubectl()), process.env["PATH"]].join(delimiter),
      TESTCONTAINERS_RYUK_DISABLED,
    };
    await ok("npm", ["install", "--silent", "--no-audit", join(ROOT, packed.trim())], {
      cwd: project,
      env,
    });
    const { stderr } = await run("npm", ["test"], { cwd: project, env });
    assert.match(stderr, /Tests: +1 passed, 1 total/);
  });
});
