import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/**
 * Tests the diagnostic tools: debug, top and the proxy subresources.
 * @param runtime containerd closes an attached client's stdout when its stdin closes, so later
 *   output is only in the log
 */
export function diagnoseSuite(cluster: TestCluster, image: string, runtime = "docker"): void {
  const NAMESPACE = `/api/v1/namespaces/${cluster.namespace}`;

  test("the pod for the following tests starts", async () => {
    await cluster.kubectl(
      "run",
      "looked-into",
      `--image=${image}`,
      "--port=8080",
      "--expose",
      "--command",
      "--",
      "httpd",
      "-f",
      "-p",
      "8080",
      "-h",
      "/etc",
    );
    await cluster.fastKubectl("wait", "--for=condition=Ready", "pod/looked-into", "--timeout=5m");
  });

  test("debug adds an ephemeral container that sees the target's processes", async () => {
    const { code, stdout, stderr } = await cluster.tryKubectl(
      [
        "debug",
        "looked-into",
        `--image=${image}`,
        "--target=looked-into",
        "--container=dbg",
        "-i",
        "--",
        "sh",
      ],
      { stdin: "ps; exit 0\n" },
    );

    assert.equal(code, 0, stderr);
    if (runtime !== "containerd") assert.match(stdout, /httpd -f -p 8080/);

    await cluster.becomes(
      "pod/looked-into",
      ".status.ephemeralContainerStatuses[0].state.terminated",
    );
    assert.equal(
      (await cluster.json("get", "pod", "looked-into")).status.containerStatuses[0].restartCount,
      0,
    );
    assert.match(await cluster.kubectl("logs", "looked-into", "-c", "dbg"), /httpd -f -p 8080/);
  });

  test("exec takes a very long command line", async () => {
    const word = "a".repeat(20_000);
    assert.equal((await cluster.kubectl("exec", "looked-into", "--", "echo", word)).trim(), word);
  });

  test("top shows the usage of nodes and pods", async () => {
    await eventually("all nodes are measured", async () =>
      /^NAME +CPU\(cores\)[^\n]*\n(\S+ +\d+m +\d+% +\d+Mi +\d+%\s+)+$/.test(
        await cluster.kubectl("top", "nodes"),
      ),
    );
    await eventually("the pod is measured", () =>
      cluster.kubectl("top", "pod", "looked-into", "--containers"),
    );
  });

  test("a node's summary shows the memory of the kubelet's own process", async () => {
    const node = await cluster.kubectl(
      "get",
      "pod",
      "looked-into",
      "-o",
      "jsonpath={.spec.nodeName}",
    );
    const summary = JSON.parse(
      await cluster.kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/stats/summary`),
    );
    const [{ name, memory }] = summary.node.systemContainers;
    assert.equal(name, "kubelet");
    assert.ok(memory.rssBytes > 10e6, `${memory.rssBytes} bytes`);
  });

  test("the API server proxies to pods, Services and nodes", async () => {
    assert.match(
      await cluster.kubectl("get", "--raw", `${NAMESPACE}/pods/looked-into:8080/proxy/hostname`),
      /looked-into/,
    );
    await eventually("the service responds", async () =>
      /looked-into/.test(
        await cluster.kubectl("get", "--raw", `${NAMESPACE}/services/looked-into/proxy/hostname`),
      ),
    );
    const { items } = await cluster.json("get", "nodes");
    for (const { metadata } of items) {
      for (const name of [metadata.name, `${metadata.name}:10250`]) {
        assert.equal(
          await cluster.kubectl("get", "--raw", `/api/v1/nodes/${name}/proxy/healthz`),
          "ok",
        );
      }
    }
    await cluster.fastKubectl("delete", "pod,service", "looked-into", "--now");
  });
}
