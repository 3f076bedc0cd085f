import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests StatefulSets, and ownerReference cycles. */
export function workloadsSuite(cluster: TestCluster, image: string): void {
  test("a StatefulSet pod is recreated with the same name and data", async () => {
    await cluster.apply(`
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: a, image: "${image}", command: [sh, -c, "hostname >> /d/log; sleep 3600"], volumeMounts: [{name: data, mountPath: /d}]}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
`);
    await cluster.kubectl("rollout", "status", "statefulset/db", "--timeout=5m");

    await cluster.fastKubectl("delete", "pod", "db-1");
    await eventually("the next pod adds its name to the same file", async () => {
      const { stdout } = await cluster.exec("db-1", "cat", "/d/log");
      return stdout === "db-1\ndb-1\n";
    });
    await cluster.kubectl("rollout", "status", "statefulset/db", "--timeout=5m");

    await cluster.fastKubectl(
      "delete",
      "statefulset/db",
      "pvc/data-db-0",
      "pvc/data-db-1",
      "--wait=false",
    );
  });

  test("objects in an ownerReference cycle are deleted, and the controllers keep working", async () => {
    const names = ["circle1", "circle2", "circle3"];
    const uids: string[] = [];
    for (const name of names) {
      await cluster.kubectl("create", "configmap", name);
      uids.push((await cluster.json("get", "configmap", name)).metadata.uid);
    }

    for (const [i, name] of names.entries()) {
      const owner = (i + 1) % names.length;
      const ref = {
        apiVersion: "v1",
        kind: "ConfigMap",
        name: names[owner],
        uid: uids[owner],
        controller: true,
        blockOwnerDeletion: true,
      };
      await cluster.kubectl(
        "patch",
        "configmap",
        name,
        "--type=merge",
        "-p",
        JSON.stringify({ metadata: { ownerReferences: [ref] } }),
      );
    }

    await cluster.kubectl("delete", "configmap", "circle1", "--cascade=foreground", "--timeout=5m");
    await eventually(
      "all three are gone",
      async () =>
        (await cluster.tryFastKubectl(["get", "configmap", ...names])).stdout === "" || undefined,
    );

    await cluster.kubectl("create", "namespace", "after-circle");
    await eventually(
      "a new namespace gets its service account",
      async () =>
        (await cluster.tryFastKubectl(["get", "serviceaccount", "default", "-n", "after-circle"]))
          .code === 0 || undefined,
    );
    await cluster.fastKubectl("delete", "namespace", "after-circle", "--wait=false");
  });
}
