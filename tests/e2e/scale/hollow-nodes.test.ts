// Tests a cluster with hollow nodes. `npm test -- --suite scale` runs it.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";

const FILE = `kind: Cluster
apiVersion: flotilla.dev/v1alpha1
flags:
  kubelet: {node-lease-duration-seconds: 12}
  controllerManager: {node-monitor-grace-period: 12s, node-monitor-period: 1s}
hollowNodePools:
  - {name: gpu, count: 1, resources: {gpus: 2}, zones: [gpu-zone], taints: []}
`;
const pod = (name: string, spec: object, container: object = {}) =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { containers: [{ name, image: "any:1", ...container }], ...spec },
  });
const READY = '.status.conditions[?(@.type=="Ready")].status';

describe("a cluster with hollow nodes", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const cluster = new TestCluster("e2e-hollow");
  const hollowPid = (): number =>
    JSON.parse(readFileSync(join(cluster.stateDir, "e2e-hollow/run/hollow-nodes.json"), "utf8"))
      .pid;
  const nodesWith = async (status: string): Promise<string[]> =>
    (await cluster.json("get", "nodes", "-l", "flotilla.dev/hollow")).items
      .filter(
        (node: any) =>
          node.status.conditions.find(({ type }: any) => type === "Ready").status === status,
      )
      .map((node: any) => node.metadata.name);
  const restarts = (count: number) =>
    cluster.becomes("pod/trainer", ".status.containerStatuses[0].restartCount", count);

  before(async () => {
    const size = ["--control-planes", "1", "--workers", "0", "--hollow-nodes", "9"];
    await cluster.flotilla(["up", "--runtime", "process", ...size, "--config", "-"], {
      stdin: FILE,
    });
  });
  after(() => cluster.destroy());

  test("pods run on them, but no system pods", async () => {
    assert.equal((await nodesWith("True")).length, 10);
    await cluster.apply(
      pod(
        "trainer",
        {},
        {
          resources: { limits: { "nvidia.com/gpu": 2 } },
          readinessProbe: { httpGet: { port: 80 } },
        },
      ),
    );
    await cluster.becomes("pod/trainer", READY, "True");
    const system = (await cluster.json("get", "pods", "-n", "kube-system")).items;
    assert.deepEqual([...new Set(system.map(({ spec }: any) => spec.nodeName))], ["cp1"]);
    await assert.rejects(cluster.kubectl("logs", "trainer"), /this is a hollow node/);
    await assert.rejects(
      cluster.flotilla(["kill", "pod/default/trainer"]),
      /gpu-1 is a hollow node/,
    );
  });

  test("each kubelet acts as its own node", async () => {
    const validations = [{ expression: "request.userInfo.username != 'system:node:hollow-9'" }];
    const resourceRules = [
      {
        apiGroups: ["coordination.k8s.io"],
        apiVersions: ["v1"],
        operations: ["UPDATE"],
        resources: ["leases"],
      },
    ];
    const head = (kind: string) => ({
      apiVersion: "admissionregistration.k8s.io/v1",
      kind,
      metadata: { name: "mute" },
    });

    await cluster.apply(
      JSON.stringify({
        ...head("ValidatingAdmissionPolicy"),
        spec: { matchConstraints: { resourceRules }, validations },
      }),
    );
    await cluster.apply(
      JSON.stringify({
        ...head("ValidatingAdmissionPolicyBinding"),
        spec: { policyName: "mute", validationActions: ["Deny"] },
      }),
    );

    const refused = async () =>
      /"node":"hollow-9".*ValidatingAdmissionPolicy/.test(
        await cluster.flotilla(["logs", "hollow-nodes"]),
      );
    await eventually("a refused renewal", refused);
    await cluster.fastKubectl("delete", "validatingadmissionpolicybinding", "mute");
  });

  test("nodes with a fault become unreachable, and recover", async () => {
    await cluster.flotilla(["kill", "hollow-2"]);
    await cluster.flotilla(["pause", "hollow-3"]);
    await cluster.flotilla(["chaos", "inject", "partition", "hollow-5", "cp1", "--for", "10m"]);
    await cluster.flotilla(["chaos", "inject", "zone-outage", "zone-a", "--for", "10m"]);
    const lost = [1, 2, 3, 4, 5, 7].map((n) => `hollow-${n}`);
    await eventually(
      "six lost nodes",
      async () => (await nodesWith("Unknown")).join() === lost.join(),
    );
    await cluster.flotilla(["chaos", "stop", "--all"]);
    await cluster.flotilla(["start", "hollow-2"]);
    await cluster.flotilla(["resume", "hollow-3"]);
    await eventually("all nodes", async () => (await nodesWith("True")).length === 10);
  });

  test("they reboot after a crash of their process, and with the cluster", async () => {
    process.kill(hollowPid(), "SIGKILL");
    await restarts(1);
    assert.match((await cluster.status()).warnings.join(), /hollow nodes has crashed once/);
    const pid = hollowPid();
    await cluster.flotilla(["stop"]);
    assert.ok(!existsSync(`/proc/${pid}`));
    await cluster.flotilla(["start"]);
    await restarts(2);
  });

  test("a snapshot has its own number of them", async () => {
    await cluster.flotilla(["snapshot", "save", "nine"]);
    await cluster.flotilla(["up", "--hollow-nodes", "2"]);
    assert.deepEqual(await nodesWith("True"), ["gpu-1", "hollow-1", "hollow-2"]);
    await cluster.flotilla(["snapshot", "restore", "nine"]);
    await eventually("all nodes", async () => (await nodesWith("True")).length === 10);
  });

  test("down ends their process", async () => {
    const pid = hollowPid();
    await cluster.flotilla(["down"]);
    await eventually("its end", () => !existsSync(`/proc/${pid}`));
  });
});
