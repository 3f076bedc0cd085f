// Types the commands of docs/guides/workshop.md under Docker Compose, and checks what it says about
// them.
// Requires: docker, image-tools, curl
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { ok, ROOT, run } from "../../support/run.ts";
import { hashRate } from "../cluster/suites/dockercoins.ts";
import { compose, dir, PROJECT, removeCluster, startCluster } from "../compose/cluster.ts";
import { createShells } from "./blank-nodes.ts";

const WORKERS = ["worker1", "worker2"];
const NODE_PORT = "30001";
const PAGE = `http://127.0.0.1:${NODE_PORT}`;
const MEASURED_SECONDS = 6;

const { on, becomes } = createShells((args, stdin) =>
  run("docker", ["exec", "-i", `${PROJECT}_flotilla_1`, "flotilla", ...args], { stdin }),
);

/** Returns a guide's code blocks, without the comments that say where to type them. */
function readBlocks(name: string): string[] {
  const text = readFileSync(join(ROOT, "docs/guides", name), "utf8");
  return [...text.matchAll(/^```\n# [^\n]*\n(.*?)^```/gms)].map(([, block = ""]) => block);
}

test("the Spanish workshop has the same commands", () =>
  assert.deepEqual(readBlocks("workshop-es.md"), readBlocks("workshop.md")));

describe("the workshop", { concurrency: 1 }, () => {
  const [start, ...blocks] = readBlocks("workshop.md");
  let registry = "";

  /** Returns the next block, which must begin like this. */
  function next(beginning: string): string {
    const block = blocks.shift() ?? "";
    assert.ok(block.startsWith(beginning), `expected ${beginning}, but the guide has:\n${block}`);
    return `set -e\n${block.replaceAll("localhost:5001", registry)}`;
  }
  const onHost = (script: string) =>
    ok("sh", ["-c", script], { env: { OUT: join(dir, "dockercoins") }, timeoutMs: 600_000 });

  before(async () => {
    const variables = { FLOTILLA_BLANK: "true", FLOTILLA_NODE_PORTS: NODE_PORT };
    for (const [name, value] of Object.entries(variables)) {
      assert.ok(start?.includes(`${name}=${value}\n`), name);
    }
    await startCluster({ ...variables, FLOTILLA_WORKERS: String(WORKERS.length) });
    registry = `localhost:${/--registry=(\d+)/.exec(await compose("config"))?.[1]}`;
  });
  after(async () => {
    const pushed = await ok("docker", ["images", "--format={{.Repository}}:{{.Tag}}"]);
    for (const image of pushed.split("\n").filter((name) => name.startsWith(`${registry}/`))) {
      await run("docker", ["rmi", image]);
    }
    await removeCluster();
  });

  test("the nodes join, and are NotReady until they have a pod network", async () => {
    const output = await on(
      "cp1",
      next("kubeadm init --apiserver-advertise-address $(hostname -i)"),
    );
    next("kubeadm join");
    for (const worker of WORKERS) {
      await on(worker, output.slice(output.lastIndexOf("kubeadm join")));
      await becomes(worker, "worker");
    }

    const getNodes = next("kubectl get nodes");
    await eventually(
      "all nodes are NotReady",
      async () => (await on("cp1", getNodes)).match(/NotReady/g)?.length === 1 + WORKERS.length,
    );
    await on("cp1", next("kubectl apply"));
  });

  test("DockerCoins runs from the registry, and the host reaches its NodePort", async () => {
    await onHost(next("examples/dockercoins/build.sh"));
    await on("cp1", next("for service in"));

    const getCounters = next("curl");
    await eventually("it counts hashes", async () =>
      /"hashes":[1-9]/.test(await onHost(getCounters)),
    );
  });

  test("with ten workers, rng is the bottleneck", async (t) => {
    await on("cp1", next("kubectl scale"));
    const timeRequests = next("address()");
    await eventually("rng is slow, and hasher isn't", async () => {
      const times = (await on("cp1", timeRequests)).match(/[\d.]+/g) ?? [];
      const [hasherSeconds = 0, rngSeconds = 0] = times.map(Number);
      return hasherSeconds < 0.2 && rngSeconds > 0.4;
    });

    const rate = await hashRate(PAGE, MEASURED_SECONDS);
    t.diagnostic(`${rate.toFixed(1)} hashes per second`);
    assert.ok(rate < 14, String(rate));
  });

  test("a DaemonSet removes it", async (t) => {
    const pods = await on("cp1", next("kubectl apply"));
    assert.equal(pods.match(/^rng-/gm)?.length, 1 + WORKERS.length);
    assert.deepEqual(blocks, []);

    const rate = await eventually("the rate has risen", async () => {
      const measured = await hashRate(PAGE, MEASURED_SECONDS);
      return measured > 18 && measured;
    });
    t.diagnostic(`${Number(rate).toFixed(1)} hashes per second`);
  });
});
