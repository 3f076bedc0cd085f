import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests `flotilla doctor` and `flotilla export logs`. */
export function bugReportSuite(cluster: TestCluster): void {
  test("export logs has the doctor's report, the logs and the API's state, but no credentials", async () => {
    const password = "correct-horse-battery";
    await cluster.apply(
      JSON.stringify({
        apiVersion: "v1",
        kind: "Secret",
        metadata: { name: "db" },
        stringData: { password },
      }),
    );
    await cluster.fastKubectl("annotate", "node", "cp1", `leaked=${password}`);
    const { dir } = JSON.parse(
      await cluster.flotilla(["export", "logs", join(cluster.home, "bundle"), "-o", "json"]),
    );
    const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    const all = files
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"))
      .join("\n");
    assert.match(
      readFileSync(join(dir, "doctor.txt"), "utf8"),
      cluster.uid === undefined ? /✓ cgroups/ : /! cgroups: .* not enforced/,
    );
    assert.ok(files.some(({ name }) => name === "kubelet.log"));
    for (const pod of [
      "etcd-cp1",
      "kube-apiserver",
      "kube-controller-manager",
      "kube-scheduler",
      "kube-proxy",
      "coredns",
    ]) {
      assert.ok(
        files.some(({ parentPath }) => parentPath.includes(`kube-system_${pod}`)),
        `the bundle has no log of ${pod}`,
      );
    }

    const state = join(cluster.stateDir, cluster.name);
    const { token } = JSON.parse(readFileSync(join(state, "dashboard.json"), "utf8"));
    const [, adminKey = ""] =
      /client-key-data: (\S+)/.exec(readFileSync(join(state, "admin.conf"), "utf8")) ?? [];
    for (const secret of [password, token, adminKey, "PRIVATE KEY"]) {
      assert.ok(!all.includes(secret), `the bundle contains "${secret}"`);
    }
  });
}
