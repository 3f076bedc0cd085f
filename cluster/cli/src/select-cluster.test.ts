import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { meantCluster } from "./select-cluster.ts";

const folder = mkdtempSync(join(tmpdir(), "flotilla-which-"));
after(() => rmSync(folder, { recursive: true }));

const kubeconfig = join(folder, "kubeconfig");
const select = (context: string) => writeFileSync(kubeconfig, `current-context: ${context}\n`);
const make = (name: string) => {
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, "cluster.json"), "{}");
  writeFileSync(join(folder, name, ".flotilla-cluster"), "");
};
const meant = () => meantCluster(folder, [join(folder, "missing"), kubeconfig]);

test("without --name, a command means the only cluster, or the one that kubectl uses", () => {
  assert.equal(meantCluster(join(folder, "nowhere"), []), "flotilla");
  mkdirSync(join(folder, ".images"));
  assert.equal(meant(), "flotilla");
  make("a");
  assert.equal(meant(), "a", "the only one");
  select("flotilla-b");
  assert.equal(meant(), "a", "b doesn't exist any more");
  make("b");
  assert.equal(meant(), "b");
  select("kind-kind");
  assert.equal(meant(), "flotilla");
  writeFileSync(kubeconfig, "{");
  assert.equal(meant(), "flotilla", "a broken kubeconfig is no reason to fail");
});
