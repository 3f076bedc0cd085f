// Types the commands of docs/guides/workshop.md under Docker Compose, and checks what it says about
// them.
// Requires: docker, image-tools, curl, sudo, compose-plugin
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { parseEnv } from "node:util";
import { shellQuote } from "@flotilla/base";
import { eventually } from "@flotilla/testing";
import { ROOT, run } from "../../support/run.ts";
import { expectHashesToIncrease, hashes, hashRate } from "../cluster/suites/dockercoins.ts";
import { compose, PROJECT, removeCluster, startCluster } from "../compose/cluster.ts";
import { createShells } from "./blank-nodes.ts";

const WORKERS = ["worker1", "worker2", "worker3"];
const PAGE = "http://127.0.0.1:30001";
const MEASURED_SECONDS = 6;
/** How long a command that follows logs runs until it is interrupted. */
const FOLLOW_SECONDS = 4;

const { on, fail, becomes } = createShells((args, stdin) =>
  run("docker", ["exec", "-i", `${PROJECT}_flotilla_1`, "flotilla", ...args], { stdin }),
);

/** Returns a guide's code blocks, without the comments that say where to type them. */
function readBlocks(name: string): string[] {
  const text = readFileSync(join(ROOT, "docs/guides", name), "utf8");
  return [...text.matchAll(/^```\n# [^\n]*\n(.*?)^```/gms)].map(([, block = ""]) => block);
}

const count = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/** Waits until the page shows a number of hashes per second that is within these limits. */
async function expectRate(t: TestContext, min: number, max: number): Promise<void> {
  await eventually(`the rate is between ${min} and ${max}`, async () => {
    const rate = await hashRate(PAGE, MEASURED_SECONDS);
    t.diagnostic(`${rate.toFixed(1)} hashes per second`);
    return rate > min && rate < max;
  });
}

test("the Spanish workshop has the same commands", () =>
  assert.deepEqual(readBlocks("workshop-es.md"), readBlocks("workshop.md")));

describe("the workshop", { concurrency: 1 }, () => {
  const [envFile = "", ...blocks] = readBlocks("workshop.md");
  let registry = "";

  /** Returns the next block, which must contain this text. */
  function next(text: string): string {
    const block = blocks.shift() ?? "";
    assert.ok(block.includes(text), `expected ${text}, but the guide has:\n${block}`);
    return `set -e\n${block.replaceAll("localhost:5001", registry)}`;
  }

  /** Runs the next block on cp1, and resolves to its output. */
  const type = (text: string) => on("cp1", next(text));

  /** Repeats the next block until its output is as expected. */
  async function repeat(text: string, isExpected: (output: string) => boolean): Promise<void> {
    const script = next(text);
    await eventually(text, async () => {
      const output = await on("cp1", script);
      assert.ok(isExpected(output), output);
      return true;
    });
  }

  /** Runs the next block, which doesn't exit by itself, until a run has printed a match. */
  async function follow(text: string, pattern: RegExp): Promise<void> {
    const script = `timeout --signal=INT ${FOLLOW_SECONDS} sh -c ${shellQuote(next(text))} || true`;
    await eventually(text, async () => pattern.test(await on("cp1", script)));
  }

  before(async () => {
    next("docker compose up");
    await startCluster(parseEnv(envFile) as Record<string, string>);
    registry = `localhost:${/--registry=(\d+)/.exec(await compose("config"))?.[1]}`;
  });
  after(removeCluster);

  test("DockerCoins runs with Compose on a blank node, and the host reaches its page", async () => {
    await type("cp -r");
    assert.equal(count(await type("docker compose up"), / Up /g), 5);
    await follow("docker compose logs", /units of work done/);
    await repeat("curl", (counters) => /"hashes":[1-9]/.test(counters));
    await expectHashesToIncrease(PAGE);
    await type("docker compose down");
  });

  test("the nodes join, and are NotReady until they have a pod network", async () => {
    const output = await type("kubeadm init");
    next("kubeadm join");
    for (const worker of WORKERS) {
      await on(worker, output.slice(output.lastIndexOf("kubeadm join")));
      await becomes(worker, "worker");
    }

    await repeat("kubectl get nodes", (nodes) => count(nodes, /NotReady/g) === 1 + WORKERS.length);
    await type("pod-network.yaml");
  });

  test("kubectl shows the nodes, the API and the cluster's components", async () => {
    assert.match(await type("kubectl describe node"), /Taints: +\S+control-plane:NoSchedule/);
    assert.match(await type("kubectl explain"), /^deployments .*^FIELD: +taints/ms);
    assert.match(await type("kubectl get namespaces"), /^etcd-cp1 .*^kubernetes +ClusterIP/ms);
  });

  test("a first pod runs from a pushed image, in the Docker engine of a worker", async () => {
    await type("docker compose push");
    const [worker = ""] = /\bworker\d/.exec(await type("kubectl run")) ?? [];
    assert.match(await on(worker, "docker ps"), /clock/);
    await follow("kubectl logs", /(^\d{4}-.*Z\n){4}/m);
    assert.doesNotMatch(await type("kubectl delete pod"), /^clock /m);
  });

  test("DockerCoins works on Kubernetes once it has Services", async (t) => {
    await type("kubectl create deployment");
    await repeat("kubectl logs", (logs) => /ENOTFOUND rng/.test(logs));
    await type("kubectl expose");
    await eventually("it counts hashes", async () => (await hashes(PAGE)) > 0);
    await expectRate(t, 2, 6);
  });

  test("with ten workers, rng is the bottleneck", async (t) => {
    await type("kubectl scale");
    await repeat("address()", (times) => {
      const [hasherSeconds = 0, rngSeconds = 0] = (times.match(/[\d.]+/g) ?? []).map(Number);
      return hasherSeconds < 0.2 && rngSeconds > 0.4;
    });
    await expectRate(t, 6, 14);
  });

  test("a DaemonSet removes it", async (t) => {
    await type("kind: DaemonSet");
    await expectRate(t, 18, 45);
  });

  test("selectors decide which pods a Service and a ReplicaSet have", async () => {
    assert.equal(count(await type("kubectl describe service"), /^rng-/gm), WORKERS.length + 1);
    await type("kubectl set selector");
    // kubectl abbreviates a list of more than three addresses.
    await repeat("endpointslices", (slices) => / ([\d.]+,){2}[\d.]+ {2}/.test(slices));

    await type("kubectl label");
    await repeat("notin", (pods) => count(pods, /^hasher-.* Running /gm) === 2);
    assert.equal(count(await type("kubectl delete pods"), /^pod "/gm), 1);
  });

  test("a version that was built on the node is rolled out", async (t) => {
    assert.match(await type("git --no-pager diff"), /^\+const PAUSE_MS = 1000;/m);
    await type("worker:v0.2");
    await expectRate(t, 5, 11);
  });

  test("a rollout of a missing image stalls, and is undone", async (t) => {
    assert.match(await fail("ssh", "cp1", next("worker:v0.3")), /timed out/);
    await repeat(
      "kubectl get pods",
      (pods) =>
        count(pods, /ErrImagePull|ImagePullBackOff/g) === 5 && count(pods, /Running/g) === 8,
    );

    assert.deepEqual((await type("kubectl rollout history")).match(/^\d+/gm), ["1", "3", "4"]);
    await type("--to-revision=1");
    await expectRate(t, 18, 45);
    assert.deepEqual(blocks, []);
  });
});
