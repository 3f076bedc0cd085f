// Requires: linux
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { systemExec } from "../exec.ts";
import type { Pod } from "../pods/pod.ts";
import { makePod, NODE, startHarness } from "../testing/harness.ts";
import { getSoftGrace, overLimit, rank, shortageMessage } from "./choose.ts";
import type { Observations } from "./observe.ts";
import { evaluateThresholds, NO_PRESSURE } from "./pressure.ts";
import { evictionReserve, parseThresholds, type Threshold } from "./thresholds.ts";
import { type EvictionCandidate, processUsage } from "./usage.ts";

const flags = (part: Partial<Parameters<typeof parseThresholds>[0]>) =>
  parseThresholds({ hard: [], soft: [], softGracePeriod: {}, minimumReclaim: {}, ...part });
const memory = (available: number): Observations =>
  new Map([["memory.available", { available, capacity: 1000 }]]);

test("flag values are parsed into thresholds", () => {
  assert.deepEqual(
    flags({ hard: ["memory.available<100Mi", "nodefs.available<10%", "imagefs.available<0%"] }),
    [
      { signal: "memory.available", least: { value: 100 * 2 ** 20 }, graceMs: 0 },
      { signal: "nodefs.available", least: { fraction: 0.1 }, graceMs: 0 },
    ],
  );
  assert.throws(() => flags({ hard: ["luck<1"] }), /unsupported eviction signal luck/);
  assert.throws(
    () => flags({ soft: ["memory.available<1Gi"] }),
    /grace period must be specified for the soft eviction threshold memory.available/,
  );
  const reserve = evictionReserve(
    flags({ hard: ["memory.available<100Mi", "nodefs.available<10%"] }),
    { "ephemeral-storage": "1000" },
  );
  assert.deepEqual(reserve, { memory: "104857600", "ephemeral-storage": "100" });
});

test("a soft threshold has a grace period, pressure persists for the transition period, and evictions continue until the minimum reclaim is met", () => {
  const thresholds = flags({
    soft: ["memory.available<200"],
    softGracePeriod: { "memory.available": "30s" },
    minimumReclaim: { "memory.available": "100" },
  });
  const steps: [nowMs: number, available: number, pressures: number, due: number][] = [
    [0, 150, 1, 0],
    [20_000, 150, 1, 0],
    [30_000, 150, 1, 1],
    [40_000, 250, 1, 1], // above the threshold, but not by the minimum reclaim
    [50_000, 300, 1, 0],
    [60_000, 300, 1, 0],
    [100_000, 300, 0, 0], // one minute after the pressure was last observed
  ];
  let state = NO_PRESSURE;
  for (const [nowMs, available, pressures, due] of steps) {
    const seen = evaluateThresholds(state, thresholds, memory(available), nowMs, 60_000);
    state = seen.state;
    assert.deepEqual([seen.pressures.length, seen.due.length], [pressures, due], `at ${nowMs} ms`);
  }
});

const usage = (name: string, used: number, request: string, priority = 0): EvictionCandidate => {
  const containers = [{ name, resources: { requests: { memory: request } } }];
  return {
    pod: {
      metadata: { name, namespace: "default", uid: name },
      spec: { priority, containers },
    } as Pod,
    memory: new Map([[name, used]]),
    disk: new Map(),
    volumes: new Map(),
  };
};

test("pods above their requests are evicted first, then by priority, then by usage", () => {
  const [threshold] = flags({ hard: ["memory.available<100"] }) as [Threshold];
  const usages = [
    usage("modest", 50, "100"),
    usage("vital", 900, "0", 2e9),
    usage("dear", 500, "100", 10),
    usage("some", 150, "100"),
    usage("much", 300, "100"),
  ];
  assert.deepEqual(
    rank(threshold, usages).map((u) => u.pod.metadata.name),
    ["much", "some", "dear", "modest"],
  );
  assert.equal(
    shortageMessage(
      threshold,
      { available: 2048, capacity: 4096 },
      usage("much", 3 * 2 ** 20, "1Mi"),
    ),
    "The node was low on resource: memory. Threshold quantity: 100, available: 2Ki. Container much was using 3Mi, request is 1Mi, has larger consumption of memory. ",
  );
});

test("under PID pressure, pods are evicted by priority, and then by their process count", async () => {
  const [threshold] = flags({ hard: ["pid.available<100"] }) as [Threshold];
  const processes: Record<string, number[]> = { few: [40], many: [30, 30], dear: [900] };
  const pods = Object.keys(processes).map((uid) => ({
    metadata: { name: uid, namespace: "default", uid },
    spec: { containers: [], priority: uid === "dear" ? 1 : 0 },
  }));
  const deps = {
    podCache: {
      peek: (uid: string) => ({
        containers: processes[uid]!.map((count) => ({ id: String(count), state: "running" })),
      }),
    },
    runtime: { listContainerStats: async () => [], mainProcess: async () => ({ pid: 1 }) },
  };
  const usages = await processUsage(deps as never, pods, async (_main, id) => ({
    processes: Number(id),
  }));
  assert.deepEqual(
    rank(threshold, usages).map((u) => u.pod.metadata.uid),
    ["many", "few", "dear"],
  );
});

test("the message of an eviction also names sidecars, and the request of the pod", () => {
  const [threshold] = flags({ hard: ["memory.available<100"] }) as [Threshold];
  const spec = {
    resources: { requests: { memory: "1Mi" } },
    containers: [],
    initContainers: [{ name: "s", restartPolicy: "Always" }],
  };
  const candidate = {
    ...usage("s", 2 ** 21, "0"),
    pod: { metadata: { name: "p", namespace: "default", uid: "u" }, spec },
  };
  const message = shortageMessage(threshold, { available: 1, capacity: 4096 }, candidate);
  assert.match(
    message,
    /Pod p was using 2Mi, request is 1Mi, .* Container s was using 2Mi, request is 0, /,
  );
});

test("a soft eviction's grace period is at most that of the pod, and at least one second", () => {
  const pod = {
    metadata: { name: "p", namespace: "default", uid: "u" },
    spec: { containers: [], terminationGracePeriodSeconds: 10 },
  };
  assert.deepEqual([getSoftGrace(pod, 60), getSoftGrace(pod, 5), getSoftGrace(pod, 0)], [10, 5, 1]);
});

test("a pod exceeds its limits for disk space", () => {
  const pod = (spec: object) =>
    ({
      metadata: { name: "p", namespace: "default", uid: "u" },
      spec: { containers: [], ...spec },
    }) as Pod;
  const over = (spec: object, disk: [string, number][], volumes: [string, number][]) =>
    overLimit({ pod: pod(spec), memory: new Map(), disk: new Map(disk), volumes: new Map(volumes) })
      ?.message;

  const volume = { volumes: [{ name: "d", emptyDir: { sizeLimit: "10Mi" } }] };
  assert.equal(over(volume, [], [["d", 2 ** 20]]), undefined);
  assert.equal(
    over(volume, [], [["d", 2 ** 25]]),
    'Usage of EmptyDir volume "d" exceeds the limit "10Mi". ',
  );

  const limits = { resources: { limits: { "ephemeral-storage": "1Mi" } } };
  const two = {
    containers: [
      { name: "a", ...limits },
      { name: "b", ...limits },
    ],
  };
  assert.equal(
    over(two, [["a", 1.5 * 2 ** 20]], []),
    'Container a exceeded its local ephemeral storage limit "1Mi". ',
  );
  assert.equal(
    over(two, [["a", 2 ** 22]], []),
    "Pod ephemeral local storage usage exceeds the total limit of containers 2Mi. ",
  );
});

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  const thresholds = flags({ hard: ["memory.available<100", "nodefs.inodesFree<100"] });
  const exec = (command: string, args: string[]) =>
    command === "sh" ? systemExec(command, args) : Promise.resolve("");
  h = await startHarness({
    exec,
    config: { eviction: { thresholds, pressureTransitionMs: 0, softGraceSeconds: 0 } },
  });
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const run = async (name: string, extra: object = {}, container: object = {}) => {
  await h.api.create(
    Pods,
    makePod(name, {
      containers: [{ name, image: "app:v1", imagePullPolicy: "IfNotPresent", ...container }],
      ...extra,
    } as never),
  );
  await eventually("Running", () => h.pod(name)?.status?.phase === "Running");
};
const ended = (name: string) =>
  eventually("Failed", () =>
    h.pod(name)?.status?.phase === "Failed" ? h.pod(name)!.status! : undefined,
  );

test("a pod that writes more than the size limit of its emptyDir is evicted", async () => {
  await run(
    "writer",
    { volumes: [{ name: "d", emptyDir: { sizeLimit: "1Mi" } }] },
    { volumeMounts: [{ name: "d", mountPath: "/d" }] },
  );
  assert.deepEqual(await h.kubelet.kubelet.components.eviction.synchronize(memory(500)), []);
  const { hostPath } = h.runtime
    .byName("writer")!
    .config.mounts.find((m) => m.containerPath === "/d")!;
  mkdirSync(join(hostPath, "deep"));
  writeFileSync(join(hostPath, "deep/file"), Buffer.alloc(2 ** 21, 1));
  await h.kubelet.kubelet.components.eviction.synchronize(memory(500));
  const { reason, message } = await ended("writer");
  assert.deepEqual(
    [reason, message],
    ["Evicted", 'Usage of EmptyDir volume "d" exceeds the limit "1Mi". '],
  );
});

test("an evicted pod whose containers exit with 0 has succeeded, as upstream", async () => {
  h.runtime.exitsCleanly.add("polite");
  await run(
    "polite",
    { volumes: [{ name: "d", emptyDir: { sizeLimit: "1Mi" } }] },
    { volumeMounts: [{ name: "d", mountPath: "/d" }] },
  );
  const { mounts } = h.runtime.byName("polite")!.config;
  const { hostPath } = mounts.find(({ containerPath }) => containerPath === "/d")!;
  writeFileSync(join(hostPath, "file"), Buffer.alloc(2 ** 21, 1));

  await h.kubelet.kubelet.components.eviction.synchronize(memory(500));
  await eventually("Succeeded", () => h.pod("polite")?.status?.phase === "Succeeded");
  assert.equal(h.pod("polite")!.status!.reason, undefined);
});

test("a node with too little memory reports this, evicts one pod and rejects pods without requests", async () => {
  for (const name of ["small", "large"]) await run(name);
  h.runtime.memory.set("small", 10).set("large", 20);

  const evicted = await h.kubelet.kubelet.components.eviction.synchronize(memory(50));
  assert.deepEqual(
    evicted.map((p) => p.metadata.name),
    ["large"],
  );
  const { conditions } = await ended("large");
  assert.equal(
    conditions?.find((c) => c.type === "DisruptionTarget")?.reason,
    "TerminationByKubelet",
  );

  await eventually(
    "MemoryPressure",
    () => h.node()?.status?.conditions?.find((c) => c.type === "MemoryPressure")?.status === "True",
  );
  await eventually("the event", () => h.events("NodeHasInsufficientMemory")[0]);

  await h.api.create(Pods, makePod("late"));
  assert.equal(
    (await ended("late")).message,
    "Pod was rejected: The node had condition: [MemoryPressure]. ",
  );

  await h.kubelet.kubelet.components.eviction.synchronize(memory(500));
  await eventually(
    "no MemoryPressure",
    () =>
      h.node()?.status?.conditions?.find((c) => c.type === "MemoryPressure")?.status === "False",
  );
});

test("under inode pressure, the pod with the most files is evicted, not the one with the most bytes", async () => {
  for (const [name, files, bytes] of [
    ["heavy", 1, 2 ** 21] as const,
    ["scattered", 50, 0] as const,
  ]) {
    await run(
      name,
      { volumes: [{ name: "d", emptyDir: {} }] },
      { volumeMounts: [{ name: "d", mountPath: "/d" }] },
    );
    const { hostPath } = h.runtime
      .byName(name)!
      .config.mounts.find((m) => m.containerPath === "/d")!;
    for (let i = 0; i < files; i++) {
      writeFileSync(join(hostPath, String(i)), Buffer.alloc(bytes, 1));
    }
  }
  const round = () =>
    h.kubelet.kubelet.components.eviction.synchronize(
      new Map([["nodefs.inodesFree", { available: 5, capacity: 1000 }]]),
    );
  // Unused images are removed first.
  const evicted = await eventually("an eviction", async () => (await round())[0]);
  assert.equal(evicted.metadata.name, "scattered");
});
