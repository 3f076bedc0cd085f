import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { launchBrowser } from "@flotilla/testing/browser.ts";
import type { TestCluster } from "../../../support/cluster.ts";

export const WEBUI_PORT = 30001;
const TAG = "v0.1";

/** Deploys DockerCoins with the commands that a user would type, and waits until it mines. */
export async function deployDockercoins(cluster: TestCluster): Promise<void> {
  for (const name of ["redis", "rng", "hasher", "worker", "webui"]) {
    await cluster.kubectl("create", "deployment", name, `--image=dockercoins/${name}:${TAG}`);
  }
  await cluster.kubectl("expose", "deployment", "redis", "--port=6379");
  await cluster.kubectl("expose", "deployment", "rng", "--port=80");
  await cluster.kubectl("expose", "deployment", "hasher", "--port=80");
  await cluster.kubectl(
    "create",
    "service",
    "nodeport",
    "webui",
    "--tcp=80",
    `--node-port=${WEBUI_PORT}`,
  );
  for (const name of ["redis", "rng", "hasher", "worker", "webui"]) {
    await cluster.kubectl("rollout", "status", `deploy/${name}`, "--timeout=5m");
  }
}

/** Returns the current hash count, from the web UI's JSON endpoint. */
export async function hashes(url: string): Promise<number> {
  const response = await fetch(new URL("/json", url), { signal: AbortSignal.timeout(5000) });
  return ((await response.json()) as { hashes: number }).hashes;
}

/** Waits until the hash count increases. */
export async function expectHashesToIncrease(url: string): Promise<void> {
  const before = await hashes(url);
  await eventually("the hash count increases", async () => (await hashes(url)) > before);
}

/** Returns the hashes per second, measured over `seconds`. */
export async function hashRate(url: string, seconds: number): Promise<number> {
  const before = await hashes(url);
  const at = performance.now();
  await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
  return ((await hashes(url)) - before) / ((performance.now() - at) / 1000);
}

/**
 * Deploys and operates DockerCoins. It keeps running afterwards, because the tests that kill
 * components need it.
 */
export function dockercoinsSuite(cluster: TestCluster): void {
  let url = "";

  test("DockerCoins comes up by create, expose and create service nodeport", async () => {
    await deployDockercoins(cluster);
    url = (
      await cluster.flotilla(["service", "webui", "--namespace", cluster.namespace, "--url"])
    ).trim();
    assert.match(url, /^http:\/\/[\d.]+:\d+$/);
    await eventually("it counts hashes", async () => (await hashes(url)) > 5);
  });

  test("the page shows a moving graph in a real browser", async () => {
    const browser = await launchBrowser();
    try {
      const page = await browser.newPage();
      await page.goto(url);
      const shown = async () =>
        Number(
          /([\d.,]+)/.exec((await page.textContent("body")) ?? "")?.[1]?.replace(/,/g, "") ??
            Number.NaN,
        );
      await eventually("a speed is shown", async () => (await shown()) > 0);
      const before = await page.screenshot();
      await eventually("the graph changes", async () => !before.equals(await page.screenshot()));
    } finally {
      await browser.close();
    }
  });

  test("scaling the worker to 10 raises the hash rate", async () => {
    const before = await hashRate(url, 4);
    await cluster.kubectl("scale", "deploy/worker", "--replicas=10");
    await cluster.kubectl("rollout", "status", "deploy/worker", "--timeout=5m");
    // One worker can't exceed five hashes per second, and rng limits any number of them to ten.
    const wanted = Math.min(before * 2, 8);
    // Ten workers get less done while other tests compete for CPU.
    await eventually("the rate rises", async () => (await hashRate(url, 4)) > wanted, 300_000);
  });

  test("a deleted worker is replaced", async () => {
    const names = async () =>
      (await cluster.json("get", "pods", "-l", "app=worker")).items
        .filter((p: any) => !p.metadata.deletionTimestamp)
        .map((p: any) => p.metadata.name as string);
    const [victim] = await names();
    await cluster.fastKubectl("delete", "pod", victim!, "--wait=false");
    await eventually("ten again, without it", async () => {
      const now = await names();
      return now.length === 10 && !now.includes(victim!);
    });
    await cluster.kubectl("rollout", "status", "deploy/worker", "--timeout=5m");
  });

  // The following tests don't need ten workers, which would keep using CPU.
  test("scaling the worker to 2 deletes the others", async () => {
    await cluster.kubectl("scale", "deploy/worker", "--replicas=2");
    await cluster.becomes("deploy/worker", ".status.replicas", 2);
    await expectHashesToIncrease(url);
  });

  test("a bad image stalls the rollout, and undo repairs it", async () => {
    await cluster.kubectl("set", "image", "deploy/worker", `worker=dockercoins/worker:v0.9-broken`);
    await eventually("the new pods cannot pull", async () =>
      /ErrImagePull|ImagePullBackOff/.test(
        await cluster.fastKubectl("get", "pods", "-l", "app=worker"),
      ),
    );

    const stalled = await cluster.tryKubectl([
      "rollout",
      "status",
      "deploy/worker",
      "--timeout=3s",
    ]);
    assert.equal(stalled.code, 1);
    await expectHashesToIncrease(url); // the old pods keep running

    await cluster.kubectl("rollout", "undo", "deploy/worker");
    await cluster.kubectl("rollout", "status", "deploy/worker", "--timeout=5m");
    assert.match(
      await cluster.kubectl("rollout", "history", "deploy/worker"),
      /REVISION[\s\S]*2[\s\S]*3/,
    );

    const pods = await cluster.json("get", "pods", "-l", "app=worker");
    assert.ok(
      pods.items.every(
        (p: any) =>
          p.metadata.deletionTimestamp ||
          p.spec.containers[0].image === `dockercoins/worker:${TAG}`,
      ),
    );
  });

  test("logs -f, describe, events and get -w print the expected lines", async () => {
    const lines = (text: string) => text.trim().split("\n").length;
    // The first line may be old, but the others are only written while kubectl runs.
    await cluster.follow(
      ["logs", "-f", "--tail=1", "deploy/worker"],
      (printed) => lines(printed) >= 3,
    );

    const described = await cluster.kubectl("describe", "deployment", "worker");
    assert.match(described, /StrategyType:\s+RollingUpdate/);
    assert.match(described, /Events:[\s\S]*ScalingReplicaSet/);

    const events = await cluster.kubectl("get", "events", "--sort-by=.lastTimestamp");
    for (const reason of [
      "Scheduled",
      "Pulled",
      "Created",
      "Started",
      "SuccessfulCreate",
      "ScalingReplicaSet",
    ]) {
      assert.match(events, new RegExp(`\\b${reason}\\b`));
    }

    const rows = (printed: string, expected: RegExp) =>
      printed.split("\n").filter((row) => expected.test(row)).length;
    const hasStarted = (printed: string) =>
      rows(printed, /Pending|ContainerCreating/) > 0 && rows(printed, /Running/) >= 2;
    const scale = () => cluster.kubectl("scale", "deploy/rng", "--replicas=2");
    await cluster.follow(["get", "pods", "-w", "-l", "app=rng"], hasStarted, scale);
  });

  test("delete deployment deletes its ReplicaSets and pods, too", async () => {
    await cluster.kubectl(
      "create",
      "deployment",
      "brief",
      `--image=dockercoins/rng:${TAG}`,
      "--replicas=2",
    );
    await cluster.kubectl("rollout", "status", "deploy/brief", "--timeout=5m");
    // Until it listens, the process has no SIGTERM handler, so deletion would take the whole grace
    // period.
    await eventually("both listen", async () => {
      const output = await cluster.kubectl("logs", "-l", "app=brief");
      return output.match(/listens on port/g)?.length === 2;
    });
    await cluster.kubectl("delete", "deployment", "brief");
    await eventually(
      "nothing is left",
      async () => (await cluster.json("get", "rs,pods", "-l", "app=brief")).items.length === 0,
    );
  });
}
