import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { TestCluster } from "../../../support/cluster.ts";

/**
 * Tests a claim of the default StorageClass, from its first consumer until its directory is
 * deleted.
 */
export function storageSuite(cluster: TestCluster, image: string): void {
  const useClaim = (pod: string, command: string) =>
    cluster.apply(`
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: diary}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: ${pod}}
spec:
  terminationGracePeriodSeconds: 1
  restartPolicy: Never
  containers: [{name: a, image: "${image}", command: [sh, -c, "${command}"], volumeMounts: [{name: d, mountPath: /d, subPath: "2026"}]}]
  volumes: [{name: d, persistentVolumeClaim: {claimName: diary}}]
`);

  test("a claim keeps data between pods, has its size if nodes have disks, and its directory is deleted with it", async () => {
    await useClaim("first", "echo dear diary > /d/page");
    await cluster.fastKubectl(
      "wait",
      "--for=jsonpath={.status.phase}=Succeeded",
      "pod/first",
      "--timeout=5m",
    );

    await useClaim("second", "cat /d/page; dd if=/dev/zero of=/d/big bs=1M count=5 2>&1; true");
    await cluster.fastKubectl(
      "wait",
      "--for=jsonpath={.status.phase}=Succeeded",
      "pod/second",
      "--timeout=5m",
    );
    const log = await cluster.kubectl("logs", "second");
    assert.match(log, /^dear diary\n/);
    const isSized =
      (await cluster.json("get", "storageclass", "standard")).parameters.fsType === "ext4";
    assert.match(log, isSized ? /No space left on device/ : /5\+0 records out/);

    const { spec } = await cluster.json("get", "pvc", "diary");
    const { hostPath } = (await cluster.json("get", "pv", spec.volumeName)).spec;
    const { nodeName } = (await cluster.json("get", "pod", "second")).spec;
    const path = join(cluster.stateDir, cluster.name, "nodes", nodeName, hostPath.path);
    assert.ok(existsSync(path), path);

    await cluster.fastKubectl("delete", "pod/first", "pod/second", "pvc/diary");
    await cluster.fastKubectl("wait", "--for=delete", `pv/${spec.volumeName}`, "--timeout=5m");
    assert.equal(existsSync(path), false, path);
  });
}
