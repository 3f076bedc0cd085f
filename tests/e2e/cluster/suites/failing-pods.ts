import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests pods that fail or can't start, and pods that are deleted with their namespace. */
export function failingPodsSuite(cluster: TestCluster, image: string): void {
  test("a failing container is restarted with backoff, and a failed liveness probe kills a container", async () => {
    await cluster.kubectl(
      "run",
      "crash",
      `--image=${image}`,
      "--command",
      "--",
      "sh",
      "-c",
      "echo dying; exit 3",
    );
    await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: unwell}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - {name: c, image: "${image}", command: [sh, -c, "touch /tmp/ok; sleep 3; rm /tmp/ok; sleep 3600"], livenessProbe: {exec: {command: [test, -f, /tmp/ok]}, periodSeconds: 1, failureThreshold: 2}}
`);

    await cluster.becomes(
      "pod/crash",
      ".status.containerStatuses[0].state.waiting.reason",
      "CrashLoopBackOff",
    );
    await eventually("CrashLoopBackOff shows", async () =>
      /crash\s+0\/1\s+CrashLoopBackOff\s+[1-9]/.test(await cluster.fastKubectl("get", "pods")),
    );

    const pod = await cluster.json("get", "pod", "crash");
    assert.equal(pod.status.containerStatuses[0].lastState.terminated.exitCode, 3);
    assert.match(await cluster.kubectl("logs", "crash", "--previous"), /dying/);
    await eventually("an event reports it", async () =>
      /Back-off restarting failed container/.test(
        await cluster.kubectl("describe", "pod", "crash"),
      ),
    );

    await eventually("the probe has killed it at least once", async () => {
      const { status } = await cluster.json("get", "pod", "unwell");
      return status.containerStatuses[0].restartCount > 0;
    });
    await cluster.fastKubectl("delete", "pod", "crash", "unwell", "--wait=false");
  });

  test("a missing image leads to ErrImagePull, then ImagePullBackOff", async () => {
    await cluster.kubectl("run", "noimage", "--image=localhost:1/no/such:1");
    await eventually("it says so", async () =>
      /noimage\s+0\/1\s+(ErrImagePull|ImagePullBackOff)/.test(
        await cluster.fastKubectl("get", "pods"),
      ),
    );
    await cluster.fastKubectl("delete", "pod", "noimage", "--now");
  });

  test("an unschedulable pod gets a FailedScheduling event", async () => {
    await cluster.apply(
      `apiVersion: v1\nkind: Pod\nmetadata: {name: huge}\nspec: {containers: [{name: c, image: "${image}", resources: {requests: {cpu: "500"}}}]}\n`,
    );
    await eventually("FailedScheduling shows", async () =>
      /FailedScheduling.*0\/\d+ nodes are available: .*\d+ Insufficient cpu/.test(
        await cluster.fastKubectl("get", "events", "--field-selector", "involvedObject.name=huge"),
      ),
    );
    await cluster.fastKubectl("delete", "pod", "huge", "--now");
  });

  test("deleting a namespace deletes everything in it", async () => {
    await cluster.kubectl("create", "namespace", "doomed");
    const idleCommand = ["sh", "-c", "trap exit TERM; sleep 3600 & wait"];
    await cluster.kubectl(
      "create",
      "deployment",
      "web",
      "-n",
      "doomed",
      `--image=${image}`,
      "--replicas=2",
      "--",
      ...idleCommand,
    );
    await cluster.kubectl("create", "configmap", "x", "-n", "doomed");
    await cluster.fastKubectl(
      "wait",
      "-n",
      "doomed",
      "--for=condition=Available",
      "deploy/web",
      "--timeout=5m",
    );

    await cluster.kubectl("delete", "namespace", "doomed", "--timeout=5m");
    const gone = await cluster.tryKubectl(["get", "namespace", "doomed"]);
    assert.match(gone.stderr, /NotFound/);
  });
}
