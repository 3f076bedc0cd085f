// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { nodeEnvironment } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { readManifests } from "./manifests.ts";

const formatConfigMap = (name: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}`;

/** Builds a kustomization and returns its objects' names. `script` stands in for kubectl. */
async function build(t: TestContext, script?: string) {
  const path = mkdtempSync(join(tmpdir(), "kustomization-"));
  t.after(() => rmSync(path, { recursive: true }));
  writeFileSync(join(path, "kustomization.yaml"), "namePrefix: built-\nresources: [app.yaml]");
  writeFileSync(join(path, "app.yaml"), formatConfigMap("in"));
  const kubectlBinary = join(path, "kubectl");
  if (script) writeFileSync(kubectlBinary, `#!/bin/sh\n${script}`, { mode: 0o755 });

  const builtIn = nodeEnvironment({
    clock: new FakeClock(),
    random: seededRandom(1),
    signal: t.signal,
    home: path,
    kubeconfig: undefined,
    editor: "",
  });
  const source = { path, namespace: "default", release: "app", helmArgs: [], kubectlBinary };
  const variables = { GIT_ALLOW_PROTOCOL: "file:ssh", OWNER: "ada" };
  const objects = await readManifests({ ...source, variables }, builtIn);
  return objects.map(({ object }) => object.metadata.name);
}

test("an installed kubectl builds the kustomization", async (t) => {
  const script = `test -f "$2/kustomization.yaml" && echo "${formatConfigMap("real-$1")}"`;
  assert.deepEqual(await build(t, script), ["real-kustomize"]);
});

test("kubectl has the user's variables, but its git may only use HTTPS", async (t) => {
  const script = `echo "${formatConfigMap("$OWNER-$GIT_ALLOW_PROTOCOL")}"`;
  assert.deepEqual(await build(t, script), ["ada-https"]);
});

test("without kubectl, the built-in one builds it", async (t) => {
  assert.deepEqual(await build(t), ["built-in"]);
});

test("a kustomization that kubectl rejects is an error", async (t) => {
  await assert.rejects(build(t, "echo invalid >&2; exit 1"), /could not build .*: invalid$/);
});
