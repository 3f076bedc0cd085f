import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

const DAY_MS = 86_400_000;

const pod = (name: string, image: string, command: string) => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${name}}}
spec:
  nodeName: worker1
  terminationGracePeriodSeconds: 0
  containers: [{name: c, image: "${image}", command: [${command}]}]
---`;

/**
 * Injects each kind of Chaos Mesh fault into an ordinary pod. Each must be observable in the pod,
 * and be reverted on deletion.
 */
export function faultsSuite(cluster: TestCluster, image: string): void {
  const sendRequest = (...command: string[]) => cluster.exec("asker", ...command);

  /**
   * Applies a fault and waits until `isActive` observes it. Then deletes the fault and checks that
   * it is no longer active.
   */
  const check = async (kind: string, spec: object, isActive: () => Promise<boolean>) => {
    assert.equal(await isActive(), false, "nothing fails before the fault");
    const metadata = { name: "fault" };
    await cluster.apply(
      JSON.stringify({
        apiVersion: "chaos-mesh.org/v1alpha1",
        kind,
        metadata,
        spec: { mode: "all", ...spec },
      }),
    );
    await cluster.fastKubectl(
      "wait",
      "--for=condition=AllInjected",
      `${kind}/fault`,
      "--timeout=5m",
    );
    await eventually("the fault takes effect", isActive);
    await cluster.fastKubectl("delete", kind, "fault");
    assert.match(await cluster.flotilla(["chaos", "ls"]), /No faults/);
    assert.equal(await isActive(), false, "nothing fails after the fault");
  };
  const asker = { labelSelectors: { app: "asker" } };
  const server = { labelSelectors: { app: "server" } };

  test("the Chaos Mesh CRDs can be installed", async () => {
    await cluster.flotilla(["chaos", "install"]);

    await cluster.apply(
      pod("server", image, 'httpd, -f, -p, "8080", -h, /etc') +
        pod("asker", image, 'sleep, "3600"'),
    );
    await cluster.kubectl("expose", "pod", "server", "--port=80", "--target-port=8080");
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/server",
      "pod/asker",
      "--timeout=5m",
    );

    await eventually("the kinds are served", async () => {
      const { stdout } = await cluster.tryKubectl([
        "api-resources",
        "--api-group=chaos-mesh.org",
        "-o",
        "name",
      ]);
      return ["networkchaos", "httpchaos", "dnschaos", "stresschaos"].every((name) =>
        stdout.includes(name),
      );
    });
  });

  test("kubectl apply rejects a Workflow that refers to missing templates", async () => {
    const templates = [{ name: "all", templateType: "Serial", children: ["kill"] }];
    const metadata = { name: "wrong" };
    const workflow = {
      apiVersion: "chaos-mesh.org/v1alpha1",
      kind: "Workflow",
      metadata,
      spec: { entry: "al", templates },
    };
    const { stderr } = await cluster.tryKubectl(["apply", "-f", "-"], {
      stdin: JSON.stringify(workflow),
    });
    assert.match(stderr, /spec\.entry: Invalid value: must be the name of a template/);
    assert.match(
      stderr,
      /spec\.templates: Invalid value: children name \["kill"\], but there are no such templates/,
    );
  });

  test("NetworkChaos delays packets to a pod, also through its Service", async () => {
    const takesLong = async () => {
      const { stderr } = await sendRequest(
        "sh",
        "-c",
        "time wget -qO /dev/null http://server/hosts",
      );
      const [, seconds] = /real\s+0m\s*([\d.]+)s/.exec(stderr) ?? [];
      return Number(seconds) >= 3;
    };
    // On a busy host, individual requests may be slow by chance.
    const isSlow = async () => (await takesLong()) && (await takesLong()) && (await takesLong());
    const spec = {
      action: "delay",
      delay: { latency: "1500ms" },
      selector: asker,
      target: { mode: "all", selector: server },
    };
    await check("NetworkChaos", spec, isSlow);
  });

  test("HTTPChaos replaces a pod's response", async () => {
    const replace = { body: Buffer.from("wrong").toString("base64") };
    const spec = { selector: server, target: "Response", port: 8080, path: "/host*", replace };
    await check(
      "HTTPChaos",
      spec,
      async () => (await sendRequest("wget", "-qO-", "http://server/hosts")).stdout === "wrong",
    );
  });

  test("DNSChaos makes a pod's lookups fail", async () => {
    const name = "kubernetes.default.svc.cluster.local";
    const spec = { selector: asker, action: "error", patterns: ["kubernetes.default.*"] };
    // On a busy host, a query may also time out. Only an error response counts as the fault.
    const isRefused = async () => {
      const { stdout, stderr } = await sendRequest("nslookup", name);
      return /server can't find/.test(stdout + stderr);
    };
    await check("DNSChaos", spec, isRefused);
  });

  test("TimeChaos skews a pod's clock", async () => {
    const isWrong = async () => {
      const { stderr } = await sendRequest("wget", "-S", "-qO", "/dev/null", "http://server/hosts");
      const [, date = ""] = /^\s*Date: (.*)$/m.exec(stderr) ?? [];
      return Date.parse(date) < Date.now() - DAY_MS;
    };
    await check("TimeChaos", { selector: server, timeOffset: "-48h" }, isWrong);
  });

  test("StressChaos allocates memory within a container's limit, or is rejected without cgroups", async () => {
    const spec = {
      mode: "all",
      selector: asker,
      stressors: { memory: { workers: 1, size: "40MB" } },
    };
    await cluster.apply(
      JSON.stringify({
        apiVersion: "chaos-mesh.org/v1alpha1",
        kind: "StressChaos",
        metadata: { name: "fault" },
        spec,
      }),
    );

    const expected =
      cluster.uid === undefined ? /holds 4\d MB of memory/ : /has no cgroup of its own/;
    await eventually("the fault reports its effect", async () => {
      const { message } =
        (
          await cluster.json("get", "stresschaos", "fault")
        ).status?.experiment.containerRecords?.[0].events.at(-1) ?? {};
      return expected.test(`${message} ${await cluster.flotilla(["chaos", "ls"])}`);
    });

    await cluster.fastKubectl("delete", "stresschaos", "fault");
    await cluster.fastKubectl("delete", "service/server", "pod/server", "pod/asker", "--now");
  });
}
