// Runs the GitHub Action with the variables and files that a GitHub runner provides:
// `npm test -- --suite packages`.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { saveNodeImage } from "../../support/images.ts";
import { ok, ROOT } from "../../support/run.ts";

const FILES = ["GITHUB_STATE", "GITHUB_PATH", "GITHUB_ENV", "GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"];

test("the GitHub Action starts a cluster, checks an application, and removes the cluster at the end", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-action-"));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const file = (name: string): string => join(dir, name);
  const env: Record<string, string> = {
    RUNNER_TEMP: dir,
    ...Object.fromEntries(FILES.map((name) => [name, file(name)])),
  };
  for (const name of FILES) writeFileSync(file(name), "");
  const exported = (name: string): Record<string, string> =>
    Object.fromEntries(
      readFileSync(file(name), "utf8")
        .trim()
        .split("\n")
        .map((line) => line.split("=", 2)),
    );
  const script = (name: string): string => join(ROOT, "deploy/github-action", name);

  const packed = await ok(
    process.execPath,
    [join(ROOT, "tools/build/main.ts"), "packages", "--to", dir, "flotilla"],
    {
      timeoutMs: 300_000,
    },
  );
  const inputs = {
    INPUT_VERSION: join(ROOT, packed.trim()),
    INPUT_NAME: "action",
    INPUT_WORKERS: "2",
    INPUT_RUNTIME: "process",
    INPUT_CHECK: join(ROOT, "examples/check/repaired"),
    "INPUT_CHECK-OPTIONS": `--scenario=crash-web --load-image=${await saveNodeImage(dir)}`,
  };
  await ok(process.execPath, [script("main.mjs")], {
    env: { ...env, ...inputs },
    timeoutMs: 400_000,
  });
  try {
    const { KUBECONFIG = "" } = exported("GITHUB_ENV");
    assert.equal(exported("GITHUB_OUTPUT")["kubeconfig"], KUBECONFIG);
    assert.match(await ok(kubectl(), ["get", "nodes"], { env: { KUBECONFIG } }), /worker1 +Ready/);
    assert.match(readFileSync(file("GITHUB_STEP_SUMMARY"), "utf8"), /^## PASSED: no finding/);
    assert.ok(existsSync(join(exported("GITHUB_OUTPUT")["report"] ?? "", "report.xml")));
    const flotilla = join(readFileSync(file("GITHUB_PATH"), "utf8").trim(), "flotilla");
    assert.match(await ok(flotilla, ["kill", "kubelet@worker1"]), /^killed kubelet-worker1/);
  } finally {
    const state = Object.fromEntries(
      Object.entries(exported("GITHUB_STATE")).map(([name, value]) => [`STATE_${name}`, value]),
    );
    await ok(process.execPath, [script("cleanup.mjs")], {
      env: { ...env, ...state },
      timeoutMs: 120_000,
    });
  }
  assert.ok(!existsSync(join(dir, "flotilla-action/state/action")), "the cluster is still there");
});
