import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { clusterLayout } from "@flotilla/cluster-spec";
import { whyRoutes } from "./why-routes.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-why-"));
after(() => rmSync(dir, { recursive: true }));

/** Requests an explanation, with this script as `flotilla`. */
function explain(script: string, query: Record<string, string>): Promise<unknown> {
  const install = { node: process.execPath, dist: join(dir, "dist"), path: "/usr/bin:/bin" };
  mkdirSync(install.dist, { recursive: true });
  writeFileSync(join(install.dist, "cli.mjs"), script);
  return whyRoutes({ layout: clusterLayout(join(dir, "test")), install })["GET why"](
    new URLSearchParams(query),
    undefined,
    "",
  );
}

const ECHO = "console.log(JSON.stringify(process.argv.slice(4)))";

test("objects are named as kubectl takes them", async () => {
  const web = { type: "apps/v1/deployments", namespace: "shop", name: "web" };
  assert.deepEqual(await explain(ECHO, web), [
    "why",
    "-o",
    "json",
    "--namespace",
    "shop",
    "--",
    "deployments.apps",
    "web",
  ]);
  assert.deepEqual(await explain(ECHO, { type: "v1/nodes", name: "cp1" }), [
    "why",
    "-o",
    "json",
    "--",
    "nodes",
    "cp1",
  ]);
  assert.deepEqual(await explain(ECHO, {}), ["why", "-o", "json", "--"]);
});

test("a failed command's message is returned", async () => {
  const failing = `console.error('pods "web" not found'); process.exit(1)`;
  await assert.rejects(explain(failing, { type: "v1/pods", name: "web" }), {
    name: "UsageError",
    message: 'pods "web" not found',
  });
});
