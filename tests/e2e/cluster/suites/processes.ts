import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/** Tests pods that run as plain host processes. */
export function processesSuite(cluster: TestCluster, image: string): void {
  test("pods have their own IPs, namespaces and root file systems, and can reach each other", async () => {
    await cluster.kubectl(
      "create",
      "deployment",
      "web",
      `--image=${image}`,
      "--replicas=2",
      "--",
      "sh",
      "-c",
      // PID 1 of a container ignores SIGTERM by default, so without the trap deletion would take
      // the whole grace period.
      "echo $HOSTNAME > /www/index.html; trap exit TERM; httpd -f -p 8080 -h /www & wait",
    );
    await cluster.kubectl("rollout", "status", "deploy/web", "--timeout=5m");
    await cluster.kubectl("expose", "deployment", "web", "--port=80", "--target-port=8080");

    const pods = (await cluster.json("get", "pods", "-l", "app=web")).items;
    assert.equal(new Set(pods.map((p: any) => p.status.podIP)).size, 2);
    const [a, b] = pods;

    const fetched = (address: string) =>
      eventually(`${address} responds`, () =>
        cluster.kubectl("exec", a.metadata.name, "--", "wget", "-qO-", `http://${address}/`),
      );
    assert.equal((await fetched(`${b.status.podIP}:8080`)).trim(), b.metadata.name);
    assert.equal(
      (await cluster.kubectl("exec", a.metadata.name, "--", "hostname")).trim(),
      a.metadata.name,
    );
    await fetched((await cluster.json("get", "svc", "web")).spec.clusterIP);
  });

  test("logs, a killed process and deletion work", async () => {
    await cluster.kubectl(
      "run",
      "talk",
      `--image=${image}`,
      "--command",
      "--",
      "sh",
      "-c",
      "for i in 1 2 3; do echo line $i; done; sleep 3600",
    );
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/talk", "--timeout=5m");
    await eventually(
      "the log has three lines",
      async () => (await cluster.kubectl("logs", "talk")) === "line 1\nline 2\nline 3\n",
    );

    // If a container logs continuously, `logs --tail` must still terminate, and the runtime must
    // stay responsive.
    await cluster.kubectl(
      "run",
      "busy",
      `--image=${image}`,
      "--command",
      "--",
      "sh",
      "-c",
      "while true; do echo again; done",
    );
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/busy", "--timeout=5m");
    await eventually(
      "the log has a last line",
      async () => (await cluster.kubectl("logs", "busy", "--tail=1")) === "again\n",
    );

    const { spec } = await cluster.json("get", "pod", "busy");
    const metrics = await cluster.kubectl(
      "get",
      "--raw",
      `/api/v1/nodes/${spec.nodeName}/proxy/metrics/cadvisor`,
    );
    assert.match(
      metrics,
      /^container_cpu_usage_seconds_total\{container="busy",.*pod="busy",cpu="total"\} \d/m,
    );

    await cluster.fastKubectl("delete", "pod", "busy", "talk", "--now");
    await cluster.fastKubectl("delete", "deployment", "web");
    await eventually(
      "the pods are gone",
      async () => (await cluster.json("get", "pods")).items.length === 0,
    );

    await cluster.kubectl("run", "last", `--image=${image}`, "--command", "--", "sleep", "3600");
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/last", "--timeout=5m");
  });
}
