import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests changes to a running cluster with one control plane and two workers. */
export function changesSuite(cluster: TestCluster): void {
  const args = async (component: string): Promise<string[]> =>
    (await cluster.json("get", "pod", "-n", "kube-system", `${component}-cp1`)).spec.containers[0]
      .command;
  const shows = (component: string, flag: string) =>
    eventually(`${component} shows ${flag}`, async () => (await args(component)).includes(flag));

  test("up applies a new component flag, and rejects or rolls back an invalid one", async () => {
    await cluster.kubectl("config", "set-context", "--current", "--namespace=kube-public");
    const unknown = await cluster.tryFlotilla(["up", "--scheduler-flag", "nonsense=1"]);
    assert.match(unknown.stderr, /kube-scheduler rejected these flags .*unknown flag: --nonsense/);

    const missing = await cluster.tryFlotilla([
      "up",
      "--apiserver-flag",
      "encryption-provider-config=/no/such/file",
    ]);
    assert.match(
      missing.stderr,
      /kube-apiserver rejected these flags .*open \/no\/such\/file: no such file or directory.* use extraMounts/,
    );

    const file = "/etc/kubernetes/encryption.yaml";
    await cluster.flotilla(["ssh", "cp1"], { stdin: `echo "kind: Nonsense" >${file}` });
    const impossible = await cluster.tryFlotilla([
      "up",
      "--apiserver-flag",
      `encryption-provider-config=${file}`,
    ]);
    assert.match(impossible.stderr, /kube-apiserver on cp1 keeps crashing: .* rolled back/);

    await cluster.flotilla(["up", "--scheduler-flag", "v=1"]);
    await shows("kube-scheduler", "--v=1");

    const namespace = await cluster.kubectl(
      "config",
      "view",
      "--minify",
      "-o",
      "jsonpath={..namespace}",
    );
    assert.equal(namespace, "kube-public");
    await cluster.kubectl("config", "set-context", "--current", "--namespace=default");
  });

  test("an edited manifest takes effect, and stays through stop and start", async () => {
    const file = join(
      cluster.home,
      "state",
      cluster.name,
      "nodes/cp1/etc/kubernetes/manifests/kube-scheduler.yaml",
    );
    const text = readFileSync(file, "utf8");
    await cluster.flotilla(["stop", "cp1"]);
    writeFileSync(file, text.replace("--v=1", "--v=0"));
    const { stderr } = await cluster.tryFlotilla(["start", "cp1"]);
    assert.match(stderr, /kube-scheduler.yaml was edited and is left unchanged/);
    await shows("kube-scheduler", "--v=0");
    rmSync(file);
    await cluster.flotilla(["start", "cp1"]);
    await shows("kube-scheduler", "--v=1");
  });

  test("a killed worker stays dead after up, and removed workers leave nothing behind", async () => {
    await cluster.flotilla(["kill", "worker2"]);
    await cluster.flotilla(["up"]);
    assert.equal(
      (await cluster.status()).nodes.find(({ name }) => name === "worker2")?.state,
      "dead",
    );
    await cluster.flotilla(["up", "--workers", "1"]);
    assert.equal(
      await cluster.kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}"),
      "cp1 worker1",
    );
  });
}
