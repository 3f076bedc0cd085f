import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { defaultCluster } from "./select-cluster.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-which-"));
after(() => rmSync(dir, { recursive: true }));

const kubeconfig = join(dir, "kubeconfig");
const select = (context: string) => writeFileSync(kubeconfig, `current-context: ${context}\n`);
const make = (name: string) => {
  mkdirSync(join(dir, name));
  writeFileSync(join(dir, name, "cluster.json"), "{}");
  writeFileSync(join(dir, name, ".flotilla-cluster"), "");
};
const selected = () => defaultCluster(dir, [join(dir, "missing"), kubeconfig]);

test("without --name, a command selects the only cluster, or that of the current kubectl context", () => {
  assert.equal(defaultCluster(join(dir, "nowhere"), []), "flotilla");
  mkdirSync(join(dir, ".images"));
  assert.equal(selected(), "flotilla");
  make("a");
  assert.equal(selected(), "a", "the only one");
  select("flotilla-b");
  assert.equal(selected(), "a", "b doesn't exist any more");
  make("b");
  assert.equal(selected(), "b");
  select("kind-kind");
  assert.equal(selected(), "flotilla");
  writeFileSync(kubeconfig, "{");
  assert.equal(selected(), "flotilla", "a broken kubeconfig is no reason to fail");
});
