import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { shellQuote } from "@flotilla/base";
import { eventually } from "@flotilla/testing";
import { nodeContract, terminalCommand } from "../../e2e/nodes/contract.ts";
import type { HostCluster } from "./host-cluster.ts";

const TIMEOUT_MS = 300_000;
const IN_POD = "kubectl exec -n apart apart-flotilla-cp-0 --";

/** A cluster with one pod per node: deleting a pod is a power failure of that node. */
export function podPerNodeSuite(cluster: HostCluster, chart: string, tag: string): void {
  const nodes = () => cluster.sh(`${IN_POD} kubectl get nodes --no-headers`);
  const bothReady = () =>
    eventually(
      "both nodes are Ready",
      async () => (await nodes()).match(/\sReady\s/g)?.length === 2,
      TIMEOUT_MS,
    );
  const kill = (pod: string) => cluster.sh(`kubectl delete pod -n apart ${pod} --force`);

  test("with podPerNode, each node is a pod that joins automatically", async () => {
    const size = "controlPlanes=1,workers=1,nodeResources.requests.cpu=100m";
    const notes = await cluster.sh(
      `helm install apart ${chart} -n apart --create-namespace --set podPerNode=true,image.tag=${tag},${size}`,
    );
    assert.match(notes, /kubectl rollout status -n apart statefulset\/apart-flotilla-cp/);
    await cluster.sh("kubectl rollout status -n apart statefulset/apart-flotilla-cp --timeout=5m");
    await bothReady();
    assert.match(await nodes(), /^apart-flotilla-cp-0 .*\napart-flotilla-worker-0 /);
  });

  describe("nodes as pods", { concurrency: 1 }, () => {
    const exec = async (argv: string[], stdin?: string) => {
      const result = await cluster.try(
        `${IN_POD.replace("exec", "exec -i")} ${argv.map(shellQuote).join(" ")}`,
        { stdin },
      );
      return {
        ...result,
        stderr: result.stderr.replace(/command terminated with exit code \d+\n$/, ""),
      };
    };
    nodeContract({
      worker: "apart-flotilla-worker-0",
      controlPlane: "apart-flotilla-cp-0",
      isMultiHost: true,
      flotilla: (args, stdin) => exec(["flotilla", ...args], stdin),
      inTerminal: (args, stdin) =>
        exec(["script", ...terminalCommand(["flotilla", ...args])], stdin),
      kubectl: (...args) => cluster.sh(`${IN_POD} kubectl ${args.map(shellQuote).join(" ")}`),
    });
  });

  test("a node whose pod was killed returns with its data and its address", async () => {
    await cluster.sh(`${IN_POD} kubectl create configmap kept`);
    const addresses = () =>
      cluster.sh(
        `${IN_POD} kubectl get nodes -o jsonpath='{.items[*].status.addresses[0].address}'`,
      );
    const before = await addresses();
    for (const pod of ["apart-flotilla-worker-0", "apart-flotilla-cp-0"]) {
      await kill(pod);
      await eventually(
        `${pod} runs again`,
        () => cluster.sh(`kubectl wait -n apart pod/${pod} --for=condition=Ready --timeout=5m`),
        TIMEOUT_MS,
      );
    }
    await eventually(
      "the data is there",
      () => cluster.sh(`${IN_POD} kubectl get configmap kept`),
      TIMEOUT_MS,
    );
    await bothReady();
    assert.equal(await addresses(), before);
  });

  test("helm uninstall keeps the nodes' claims", async () => {
    await cluster.sh("helm uninstall apart -n apart --wait");
    const left = await cluster.sh(
      "kubectl get pvc -n apart -l app.kubernetes.io/instance=apart -o name",
    );
    assert.equal(left.trim().split("\n").length, 2);
    await cluster.sh("kubectl delete pvc -n apart -l app.kubernetes.io/instance=apart");
  });
}
