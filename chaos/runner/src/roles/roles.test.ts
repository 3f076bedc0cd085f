import assert from "node:assert/strict";
import { test } from "node:test";
import { EndpointSlices, Leases, Pods } from "@flotilla/api";
import { sleep } from "@flotilla/base";
import type { Role } from "@flotilla/chaos-experiment";
import { toHtml } from "../report/html.ts";
import { toJson } from "../report/machine-readable.ts";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import { type HolderDeps, observe } from "./holders.ts";

/** A cluster with the pods web-1, web-2 and web-3. */
function threePods(): SimulatedCluster {
  const cluster = new SimulatedCluster();
  cluster.addPod("web-2");
  cluster.addPod("web-3");
  return cluster;
}

const pause = (name: string) => ({
  name,
  templateType: "PodChaos",
  deadline: "5s",
  podChaos: { action: "pod-pause", mode: "all", selector: { role: "primary" } },
});

/** Pauses the primary twice. */
const run = (cluster: SimulatedCluster, role: object) =>
  cluster.run({
    load: [],
    roles: [{ name: "primary", labelSelector: "app=web", ...role }],
    faults: {
      entry: "all",
      templates: [
        { name: "all", templateType: "Serial", children: ["a", "b"] },
        pause("a"),
        pause("b"),
      ],
    },
  });

const BY_COMMAND = { command: ["is-primary"] };
const hit = ({ runs }: Awaited<ReturnType<typeof run>>) =>
  runs[0]?.impacts.map(({ what }) => what.replace("pod default/", ""));

test("each fault hits the pod that holds the role when it starts, and the reports show the holders", async () => {
  const cluster = threePods();
  let primaries = ["web-2"];
  cluster.exec = (pod) => ({ exitCode: primaries.includes(pod) ? 0 : 1, output: "" });
  cluster.onFault = () => {
    cluster.onFault = () => {};
    cluster.later(1500, () => (primaries = ["web-2", "web-3"]));
    cluster.later(7900, () => (primaries = ["web-3"]));
  };
  const outcome = await run(cluster, BY_COMMAND);
  assert.deepEqual([outcome.verdict, hit(outcome)], ["passed", ["web-2", "web-3"]]);
  assert.match(
    summary(outcome),
    /\n {2}Role primary: web-2, web-2 and web-3 at 2\.0 s, web-3 at 8\.0 s\n/,
  );
  assert.match(toHtml(outcome, [], ""), /<title>web-2 and web-3<\/title><rect class="fill-bad"/);
  assert.deepEqual(JSON.parse(toJson(outcome, "")).runs[0].roles[0].changes.at(-1), {
    ms: 8000,
    holders: ["web-3"],
  });
});

test("if nobody holds the role, the experiment is aborted with the output of the commands", async () => {
  const cluster = threePods();
  cluster.exec = (pod) =>
    pod === "web-3"
      ? assert.fail("container web is not running")
      : { exitCode: 1, output: "replica\n" };
  const { verdict, reasons } = await run(cluster, BY_COMMAND);
  const why =
    "web-1: exit code 1: replica; web-2: exit code 1: replica; web-3: container web is not running";
  assert.deepEqual(
    [verdict, reasons, cluster.state],
    ["aborted", [`after 30s, nobody holds the role primary: ${why}`], "untouched"],
  );
});

test("without consent, a command doesn't run in a pod that has access to the host", async () => {
  const cluster = new SimulatedCluster();
  const spec = { nodeName: "worker1", hostPID: true, containers: [{ name: "c" }] };
  cluster.seed(Pods, {
    metadata: { name: "agent", namespace: "default", labels: { app: "agent" } },
    spec,
  });
  cluster.exec = () => assert.fail("it has run");

  const { reasons } = await run(cluster, { ...BY_COMMAND, labelSelector: "app=agent" });
  assert.match(reasons.join(), /agent: it has hostPID, so the command needs --allow-host-commands/);
});

test("several holders abort the experiment, unless the role allows them", async () => {
  const withTwo = (role: object) => {
    const cluster = threePods();
    cluster.exec = (pod) => ({ exitCode: pod === "web-1" ? 1 : 0, output: "" });
    return run(cluster, { ...BY_COMMAND, ...role });
  };
  assert.match(
    (await withTwo({ waitTimeout: "2s" })).reasons.join(),
    /^after 2s, 2 pods hold the role primary: web-2, web-3 /,
  );
  assert.deepEqual(hit(await withTwo({ holders: "many" }))?.sort(), [
    "web-2",
    "web-2",
    "web-3",
    "web-3",
  ]);
});

function withLease(holderIdentity: string, leaseDurationSeconds: number) {
  const cluster = threePods();
  const spec = {
    holderIdentity,
    leaseDurationSeconds,
    renewTime: new Date(cluster.clock.now()).toISOString().replace("Z", "000Z"),
  };
  cluster.seed(Leases, { metadata: { name: "lock", namespace: "default" }, spec });
  return run(cluster, { lease: "lock" });
}

test("the holder of a Lease has the role until the Lease expires", async () => {
  assert.deepEqual(hit(await withLease("web-2_0b5c", 60)), ["web-2", "web-2"]);
  const expiring = await withLease("web-3", 4);
  assert.deepEqual(hit(expiring), ["web-3"]);
  assert.match(expiring.reasons.join(), /the Lease lock of web-3 has expired/);
  assert.match(
    (await withLease("web-10", 60)).reasons.join(),
    /held by "web-10", which is none of the candidates/,
  );
});

test("the ready endpoint of a Service has the role", async () => {
  const cluster = threePods();
  const endpoints = cluster.api.all(Pods).map(({ metadata: { name, uid } }) => ({
    addresses: [],
    targetRef: { uid },
    conditions: { ready: name === "web-3" },
  }));
  const metadata = {
    name: "rw-1",
    namespace: "default",
    labels: { "kubernetes.io/service-name": "rw" },
  };
  cluster.seed(EndpointSlices, { metadata, addressType: "IPv4", endpoints });
  const outcome = await run(cluster, { service: "rw" });
  assert.deepEqual(hit(outcome), ["web-3", "web-3"]);
  // The pod was paused, and the endpoints never showed it.
  assert.match(summary(outcome), /Role primary: web-3 \(according to the Service rw\)/);
});

test("a role must have a holder again after the faults", async () => {
  const withVacancy = (vacantMs: number) => {
    const cluster = threePods();
    let primary = "web-1";
    cluster.exec = (pod) => ({ exitCode: pod === primary ? 0 : 1, output: "" });
    cluster.onFault = () => {
      primary = "";
      cluster.later(vacantMs, () => (primary = "web-2"));
    };
    const roles = [{ name: "primary", labelSelector: "app=web", ...BY_COMMAND }];
    return cluster.run({
      load: [],
      roles,
      faults: { entry: "a", templates: [pause("a")] },
      expect: { recovery: "30s" },
    });
  };
  assert.match(summary(await withVacancy(19_500)), /^PASSED: .*\n.*web-2 at 20\.0 s/);
  const { verdict, reasons } = await withVacancy(60_000);
  assert.equal(verdict, "failed");
  assert.match(reasons.join(), /^after the faults, nobody holds the role primary/);
});

function untilFailover(
  changes: [atMs: number, primaries: string[]][],
  template: object = pause("a"),
) {
  const cluster = threePods();
  let primaries = ["web-1"];
  cluster.exec = (pod) => ({ exitCode: primaries.includes(pod) ? 0 : 1, output: "" });
  cluster.onFault = () => {
    for (const [atMs, pods] of changes) cluster.later(atMs, () => (primaries = pods));
  };
  const roles = [{ name: "primary", labelSelector: "app=web", holders: "many", ...BY_COMMAND }];
  return cluster.run({
    load: [],
    roles,
    faults: { entry: "a", templates: [{ ...template, deadline: "1m", untilFailover: "primary" }] },
  });
}

test("a fault with untilFailover lasts until another pod has held the role for three seconds", async () => {
  const { verdict, runs } = await untilFailover([
    [5500, ["web-2"]],
    [7500, ["web-1"]],
    [20_500, ["web-1", "web-3"]],
  ]);
  const [{ events, observations } = assert.fail()] = runs;
  const healed = events.find(({ text }) => text.startsWith("healed")) ?? assert.fail();
  assert.deepEqual(
    [verdict, Math.floor((healed.atMs - observations.injectedMs) / 1000)],
    ["passed", 24],
  );
});

test("a fault with untilFailover proves nothing if the role stays where it is", async () => {
  const { verdict, reasons } = await untilFailover([]);
  assert.deepEqual(
    [verdict, reasons],
    ["inconclusive", ["no other pod took over the role primary while step a lasted"]],
  );
});

test("untilFailover is refused for a step that has nothing to heal", async () => {
  const kill = {
    ...pause("a"),
    podChaos: { action: "pod-kill", mode: "all", selector: { role: "primary" } },
  };
  for (const template of [kill, { name: "a", templateType: "Suspend" }]) {
    await assert.rejects(
      async () => untilFailover([], template),
      /untilFailover: Forbidden: only applies to a fault that lasts/,
    );
  }
});

test("a frozen pod that is still Ready doesn't delay the reported time of the failover", async () => {
  const cluster = threePods();
  let primary = "web-1";
  let hanging = 0;
  cluster.onFault = () => cluster.later(3900, () => (primary = "web-2"));
  cluster.exec = async (pod) => {
    if (pod !== "web-1" || cluster.state !== "faulty") {
      return { exitCode: pod === primary ? 0 : 1, output: "" };
    }
    hanging++;
    await sleep(cluster.clock, 15_000);
    throw new Error("timed out");
  };

  const roles = [{ name: "primary", labelSelector: "app=web", timeout: "15s", ...BY_COMMAND }];
  const outcome = await cluster.run({
    load: [],
    roles,
    faults: { entry: "a", templates: [{ ...pause("a"), deadline: "20s" }] },
  });
  assert.match(summary(outcome), /Role primary: web-1, nobody at [01]\.0 s, web-2 at 4\.0 s\n/);
  assert.equal(hanging, 2);
});

test("the server that a workload's system names as its leader has the role", async () => {
  const cluster = threePods();
  const role = {
    name: "primary",
    namespace: "default",
    labelSelector: "app=web",
    leaderOf: "writes",
    holders: "one",
    interval: "1s",
    timeout: "2s",
    waitTimeout: "30s",
  } satisfies Role;
  const ask = async (findLeader: HolderDeps["findLeader"]) => {
    const { holders, why } = await observe(role, {
      clock: cluster.clock,
      api: cluster.api,
      execInPod: () => assert.fail("no command is needed"),
      pods: () => cluster.api.all(Pods),
      slices: () => [],
      findLeader,
    });
    return holders?.[0]?.metadata.name ?? why;
  };

  for (const name of ["web-2", "east-web-2", "rabbit@web-2.web-nodes.default"]) {
    assert.equal(await ask(async () => name), "web-2");
  }
  assert.match(await ask(async () => "web-20"), /"web-20", which is none of the candidates/);
  assert.equal(
    await ask(() => Promise.reject(new Error("the stream has no leader"))),
    "the workload writes reports: the stream has no leader",
  );
});
