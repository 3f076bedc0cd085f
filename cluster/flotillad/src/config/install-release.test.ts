import assert from "node:assert/strict";
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { clusterLayout, DISTRIBUTED_COMPONENTS } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { readProxies } from "@flotilla/oci";
import { systemClock } from "@flotilla/process";
import { installRelease } from "./install-release.ts";

/** @param outputs what the programs print instead of their usual version. "" omits one */
function setUp(t: TestContext, outputs: Record<string, string> = {}) {
  const source = mkdtempSync(join(tmpdir(), "release-"));
  t.after(() => rmSync(source, { recursive: true }));
  const layout = clusterLayout(join(source, "state"));
  mkdirSync(layout.state);

  const usual = Object.fromEntries(
    DISTRIBUTED_COMPONENTS.map((name) => [name, "Kubernetes v1.34.3"]),
  );
  for (const [name, text] of Object.entries({
    ...usual,
    etcd: "etcd Version: 3.6.5",
    ...outputs,
  })) {
    if (text) writeFileSync(join(source, name), `#!/bin/sh\necho '${text}'\n`);
  }

  const deps = { clock: systemClock, registries: { dockerConfig: "", proxies: readProxies({}) } };
  const steps = new Steps(systemClock, () => {});
  const install = (check = async () => {}) =>
    installRelease(layout, deps, { source, steps, check });
  return { source, state: layout.state, install };
}

test("a release is copied into the cluster's directory", async (t) => {
  const { state, install } = setUp(t, { etcdutl: "--data-dir", etcdctl: "--bump-revision" });
  const directory = join(state, "releases/1.34.3-etcd-3.6.5");

  assert.deepEqual(await install(), {
    version: "1.34.3",
    etcdVersion: "3.6.5",
    directory,
    restoreTool: "etcdctl",
  });
  assert.equal(readdirSync(directory).length, 7);
});

test("an installed release gains missing tools, and refuses other binaries of its version", async (t) => {
  const { source, install } = setUp(t);
  assert.equal((await install()).restoreTool, undefined);

  writeFileSync(join(source, "etcdutl"), "#!/bin/sh\necho --bump-revision\n");
  assert.equal((await install()).restoreTool, "etcdutl");

  appendFileSync(join(source, "kube-scheduler"), "# repaired\n");
  await assert.rejects(install(), /already has Kubernetes 1.34.3 .* a different kube-scheduler/);
});

for (const [outputs, error] of [
  [{ etcd: "", "kube-proxy": "" }, /lacks etcd, kube-proxy$/],
  [{ etcd: "hello" }, /etcd is not upstream's/],
  [{ etcd: "etcd Version: 3.3.1" }, /use 3.4 or later/],
  [{ "kube-apiserver": "Kubernetes v1.31.0" }, /too old/],
  [{ "kube-proxy": "Kubernetes v1.33.0" }, /kube-proxy has version 1.33.0/],
  [{}, /refused by the caller/],
] as const) {
  test(`nothing is installed after ${error}`, async (t) => {
    const { state, install } = setUp(t, outputs);
    await assert.rejects(
      install(() => Promise.reject(new Error("refused by the caller"))),
      error,
    );
    assert.deepEqual(readdirSync(state), []);
  });
}
