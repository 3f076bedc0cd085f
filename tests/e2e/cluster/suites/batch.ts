import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests Jobs, CronJobs, disruption budgets and autoscalers. */
export function batchSuite(cluster: TestCluster, image: string): void {
  const CONTAINER = `{name: a, image: "${image}", resources: {requests: {cpu: 10m}}, command: [sh, -c, `;

  test("an indexed Job and a Job created from a CronJob complete, and a failing Job fails", async () => {
    await cluster.apply(`
apiVersion: batch/v1
kind: Job
metadata: {name: parts}
spec:
  completions: 2
  parallelism: 2
  completionMode: Indexed
  template: {spec: {restartPolicy: Never, containers: [${CONTAINER}'echo part $JOB_COMPLETION_INDEX of $(hostname)']}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: bad}
spec:
  backoffLimit: 0
  template: {spec: {restartPolicy: Never, containers: [${CONTAINER}'exit 3']}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: yearly}
spec:
  schedule: "@yearly"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [${CONTAINER}'date']}]}}}}
`);

    await cluster.kubectl("create", "job", "now", "--from=cronjob/yearly");
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Complete",
      "job/parts",
      "job/now",
      "--timeout=5m",
    );
    await cluster.fastKubectl("wait", "--for=condition=Failed", "job/bad", "--timeout=5m");

    const logs = await cluster.kubectl("logs", "-l", "job-name=parts");
    assert.deepEqual(logs.trim().split("\n").sort(), ["part 0 of parts-0", "part 1 of parts-1"]);
    const { status } = await cluster.json("get", "job", "bad");
    assert.deepEqual([status.failed, status.conditions.at(-1).reason], [1, "BackoffLimitExceeded"]);

    await cluster.fastKubectl(
      "delete",
      "cronjob/yearly",
      "job/parts",
      "job/bad",
      "--ignore-not-found",
    );
  });

  test("an HPA scales a Deployment to its minimum, and a PDB blocks evictions", async () => {
    await cluster.apply(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: kept}
spec:
  selector: {matchLabels: {app: kept}}
  template:
    metadata: {labels: {app: kept}}
    spec: {terminationGracePeriodSeconds: 1, containers: [${CONTAINER}'sleep 3600']}]}
`);

    await cluster.kubectl(
      "autoscale",
      "deployment",
      "kept",
      "--min=2",
      "--max=3",
      "--cpu-percent=90",
    );
    await cluster.kubectl(
      "create",
      "poddisruptionbudget",
      "kept",
      "--selector=app=kept",
      "--min-available=2",
    );
    await cluster.becomes("pdb/kept", ".status.currentHealthy", 2);

    const { items } = await cluster.json("get", "pods", "-l", "app=kept");
    const { name } = items[0].metadata;
    const evict = () =>
      cluster.tryKubectl(
        [
          "create",
          "--raw",
          `/api/v1/namespaces/${cluster.namespace}/pods/${name}/eviction`,
          "-f",
          "-",
        ],
        {
          stdin: JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }),
        },
      );
    assert.match(
      (await evict()).stderr,
      /Cannot evict pod as it would violate the pod's disruption budget/,
    );

    await cluster.kubectl(
      "patch",
      "pdb",
      "kept",
      "--type=merge",
      "-p",
      '{"spec":{"minAvailable":1}}',
    );
    await cluster.becomes("pdb/kept", ".status.disruptionsAllowed", 1);
    assert.equal((await evict()).code, 0);
    await cluster.fastKubectl("delete", "hpa/kept", "pdb/kept", "deployment/kept");
  });
}
