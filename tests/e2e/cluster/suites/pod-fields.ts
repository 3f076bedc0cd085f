import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCluster } from "../../../support/cluster.ts";

/**
 * Tests pod fields that affect the node. Each pod either gets what it requests or a reason why not.
 * All pods start together, so that this takes only seconds.
 */
export function podFieldsSuite(cluster: TestCluster, image: string): void {
  const pod = async (name: string) => cluster.json("get", "pod", name);

  test("termination messages, custom resources, host ports, changed limits and volume size limits work", async () => {
    const node = (await cluster.json("get", "nodes", "-l", "node-role.kubernetes.io/worker"))
      .items[0].metadata.name;
    const gpu = JSON.stringify([
      { op: "add", path: "/status/capacity/example.com~1gpu", value: "2" },
    ]);
    await cluster.kubectl("patch", "node", node, "--subresource=status", "--type=json", "-p", gpu);

    const one = (name: string, container: string, spec = "") =>
      `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}, labels: {suite: fields}}\nspec: {terminationGracePeriodSeconds: 1, ${spec} containers: [{name: c, image: "${image}", ${container}}]}\n`;
    const sleeping = "command: [sleep, '1000']";
    const port = "ports: [{containerPort: 80, hostPort: 8377}]";
    await cluster.apply(
      [
        one(
          "words",
          "command: [sh, -c, 'echo -n done > /dev/termination-log']",
          "restartPolicy: Never, securityContext: {runAsUser: 1000},",
        ),
        one(
          "why",
          "command: [sh, -c, 'echo why; exit 1'], terminationMessagePolicy: FallbackToLogsOnError",
          "restartPolicy: Never,",
        ),
        one("player", `${sleeping}, resources: {limits: {example.com/gpu: 1}}`),
        one("holder", `${sleeping}, ${port}`, `nodeName: ${node},`),
        one("grows", `${sleeping}, resources: {requests: {cpu: 10m}, limits: {cpu: 100m}}`),
        one(
          "greedy",
          "command: [sh, -c, 'dd if=/dev/zero of=/d/x bs=1M count=3; sleep 1000'], volumeMounts: [{name: d, mountPath: /d}]",
          "volumes: [{name: d, emptyDir: {sizeLimit: 1Mi}}],",
        ),
      ].join("---\n"),
    );

    const message = ".status.containerStatuses[0].state.terminated.message";
    await cluster.becomes("pod/words", message, "done");
    await cluster.becomes("pod/why", message);
    assert.equal((await pod("why")).status.containerStatuses[0].state.terminated.message, "why\n");

    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/player",
      "pod/holder",
      "pod/grows",
      "--timeout=5m",
    );
    await cluster.apply(one("rival", `${sleeping}, ${port}`, `nodeName: ${node},`));
    const limits = JSON.stringify({
      spec: { containers: [{ name: "c", resources: { limits: { cpu: "200m" } } }] },
    });
    await cluster.kubectl("patch", "pod", "grows", "--subresource=resize", "-p", limits);
    await cluster.becomes("pod/rival", ".status.reason", "NodePorts");
    await cluster.becomes("pod/grows", ".status.containerStatuses[0].resources.limits.cpu", "200m");
    assert.equal((await pod("grows")).status.containerStatuses[0].restartCount, 0);

    await cluster.becomes("pod/greedy", ".status.reason", "Evicted");
    assert.equal(
      (await pod("greedy")).status.message.trim(),
      'Usage of EmptyDir volume "d" exceeds the limit "1Mi".',
    );

    await cluster.fastKubectl("delete", "pods", "-l", "suite=fields", "--wait=false");
  });
}
