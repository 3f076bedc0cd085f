// Runs thousands of pods, events, connections and etcd leader changes through a cluster, and
// periodically samples the resource usage of its processes and nodes. Anything that grows with the
// cluster's history is a leak.
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { ApiAccess } from "../bench/api-access.ts";
import { sampleResources } from "./leaks/census.ts";
import { growingCollections, type Snapshot } from "./leaks/collection-growth.ts";
import { makeConnections } from "./leaks/connections.ts";
import { runContainers } from "./leaks/containers.ts";
import { EtcdLeaders } from "./leaks/etcd-leaders.ts";
import { computeGrowth, findInterrupted, MIN_POINTS, type Point } from "./leaks/growth.ts";
import { formatReport } from "./leaks/report.ts";
import { SimulatedNodes, send } from "./leaks/simulated-nodes.ts";

/** How many pods there are at a time. */
const SIMULATED_AT_ONCE = 100;
const CONTAINERS_AT_ONCE = 10;
/**
 * After this time nothing of deleted objects should remain: events, their leases, and old etcd
 * revisions.
 */
const CLEANUP_WAIT_MS = 20_000;
const FLAGS = [
  "--apiserver-flag",
  "event-ttl=10s",
  "--apiserver-flag",
  "etcd-compaction-interval=10s",
  // The default of 20 requests a second would limit how fast pods are created and deleted.
  "--controller-manager-flag",
  "kube-api-qps=200",
  // Listing an API server's collections blocks it for longer than the default renew deadline.
  ...["--controller-manager-flag", "--scheduler-flag"].flatMap((flag) => [
    `${flag}=leader-elect-lease-duration=120s`,
    `${flag}=leader-elect-renew-deadline=90s`,
  ]),
];

export default async function soak(argv: string[]): Promise<number> {
  const { values } = parseArgs({
    args: argv,
    options: {
      pods: { type: "string", default: "20000" },
      /** How many of the pods have real containers. The others are on simulated nodes. */
      containers: { type: "string", default: "2000" },
      events: { type: "string", default: "100000" },
      "leader-changes": { type: "string", default: "1000" },
      connections: { type: "string", default: "10000" },
      /** How often everything is counted. The work is divided evenly between. */
      rounds: { type: "string", default: "10" },
      report: { type: "string", default: "soak-leaks.md" },
      /** Leaves the cluster running if something leaks. */
      keep: { type: "boolean", default: false },
    },
  });

  const rounds = Number(values.rounds);
  if (!Number.isInteger(rounds) || rounds < MIN_POINTS) {
    throw new Error(`--rounds must be at least ${MIN_POINTS}, to tell a leak from a warm-up`);
  }

  const perRound = (total: string) => Math.ceil(Number(total) / rounds);
  const containers = perRound(values.containers);
  const simulated = Math.max(0, perRound(values.pods) - containers);
  if (!(simulated + containers > 0)) {
    throw new Error("--pods or --containers must be positive, because growth is measured per pod");
  }

  const eventsPerPod = simulated === 0 ? 0 : Math.round(perRound(values.events) / simulated);

  const cluster = new TestCluster("leaks");
  const rootfs = busyboxRootfs(cluster.home);

  let failed = true;
  try {
    const testbed = await Testbed.start(cluster, rootfs);
    const points: Point[] = [];
    const snapshots: Snapshot[] = [];
    const dirs = new Set<string>();
    const home = join(cluster.stateDir, "leaks");
    const initial = await sampleResources(home, new Set(), false);

    for (let round = 0; round <= rounds; round++) {
      const beganMs = performance.now();
      // The first round only fills caches and lets V8 compile what is used often.
      const fraction = round === 0 ? 0.5 : 1;
      const many = (count: number) => Math.ceil(count * fraction);
      await testbed.run(round, {
        simulated: many(simulated),
        eventsPerPod,
        containers: many(containers),
        leaderChanges: many(perRound(values["leader-changes"])),
        connections: many(perRound(values.connections)),
      });
      const workSeconds = (performance.now() - beganMs) / 1000;

      await new Promise((done) => setTimeout(done, CLEANUP_WAIT_MS));
      const takesSnapshot = [1, Math.ceil((rounds + 1) / 2), rounds].includes(round);
      const census = await sampleResources(home, dirs, takesSnapshot);
      const etcd = {
        what: "etcd",
        unit: "disk space",
        value: await testbed.leaders.sizeBytes(),
      } as const;

      const pods = round * (simulated + containers);
      if (takesSnapshot) snapshots.push({ pods, heaps: census.heaps });
      if (round > 0) points.push({ pods, readings: [...census.readings, etcd] });
      console.log(
        `round ${round} of ${rounds}: ${workSeconds.toFixed(0)} s of work, ${((performance.now() - beganMs) / 1000).toFixed(0)} s in all`,
      );
      if (points.length < 3) continue;

      const growths = computeGrowth(points);
      const collections = growingCollections(snapshots);
      const interrupted = findInterrupted(initial.readings, census.readings);
      failed =
        interrupted.length > 0 || collections.length > 0 || growths.some((growth) => growth.leaks);
      writeFileSync(values.report, formatReport(growths, collections, interrupted));
    }

    testbed.close();
    console.log(readFileSync(values.report, "utf8"));
  } finally {
    if (values.keep && failed) {
      cluster.keep();
    } else {
      await cluster.destroy();
    }
  }

  console.log(`report: ${resolve(values.report)}`);
  return failed ? 1 : 0;
}

interface Work {
  simulated: number;
  eventsPerPod: number;
  containers: number;
  leaderChanges: number;
  connections: number;
}

/** A cluster with simulated nodes, and a Service with real pods. */
class Testbed {
  readonly leaders: EtcdLeaders;
  private readonly api: ApiAccess;
  private readonly nodes: SimulatedNodes;
  private readonly service: { host: string; port: number };

  private constructor(
    api: ApiAccess,
    nodes: SimulatedNodes,
    leaders: EtcdLeaders,
    service: { host: string; port: number },
  ) {
    this.api = api;
    this.nodes = nodes;
    this.leaders = leaders;
    this.service = service;
  }

  static async start(cluster: TestCluster, rootfs: string): Promise<Testbed> {
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "3",
      "--workers",
      "1",
      ...FLAGS,
    ]);
    await cluster.flotilla(["image", "add", BUSYBOX, "--path", rootfs, "--env", "PATH=/bin"]);

    await cluster.kubectl(
      "create",
      "deployment",
      "web",
      `--image=${BUSYBOX}`,
      "--replicas=2",
      "--",
      "httpd",
      "-f",
      "-p",
      "80",
      "-h",
      "/",
    );
    await cluster.kubectl("expose", "deployment", "web", "--port=80", "--type=NodePort");
    await cluster.kubectl("rollout", "status", "deployment/web", "--timeout=90s");

    const { hostname, port } = new URL(
      (await cluster.flotilla(["service", "web", "--url"])).trim(),
    );
    const service = { host: hostname, port: Number(port) };
    await eventually(
      "the Service responds",
      async () => (await makeConnections(service.host, service.port, 1)) === 0,
    );

    const api = new ApiAccess(cluster.superAdminKubeconfig, { connections: 16, timeoutMs: 30_000 });
    const nodes = (await cluster.status()).nodes.filter(({ role }) => role === "control-plane");
    const leaders = new EtcdLeaders(
      join(cluster.stateDir, "leaks"),
      nodes.map(({ address }) => String(address)),
    );
    return new Testbed(api, await SimulatedNodes.create(api), leaders, service);
  }

  /** Does its work in a namespace of its own, which is deleted afterwards. */
  async run(round: number, work: Work): Promise<void> {
    const namespace = `round-${round}`;
    await send(this.api, "POST", "/api/v1/namespaces", { metadata: { name: namespace } });
    const inside = `/api/v1/namespaces/${namespace}`;
    await eventually("the namespace has its account", () =>
      send(this.api, "GET", `${inside}/serviceaccounts/default`),
    );

    await send(this.api, "POST", `${inside}/configmaps`, {
      metadata: { name: "settings" },
      data: { round: String(round) },
    });
    await send(this.api, "POST", `${inside}/services`, {
      metadata: { name: "pods" },
      spec: {
        type: "NodePort",
        selector: { soak: "pod" },
        ports: [{ port: 80 }],
        externalIPs: ["192.0.2.7"],
      },
    });

    for (let done = 0, batch = 0; done < work.simulated; done += SIMULATED_AT_ONCE, batch++) {
      await this.nodes.run(
        namespace,
        `batch-${batch}`,
        Math.min(SIMULATED_AT_ONCE, work.simulated - done),
        work.eventsPerPod,
      );
    }
    for (let done = 0, batch = 0; done < work.containers; done += CONTAINERS_AT_ONCE, batch++) {
      await runContainers(
        this.api,
        namespace,
        `real-${batch}`,
        Math.min(CONTAINERS_AT_ONCE, work.containers - done),
      );
    }

    await this.leaders.change(work.leaderChanges);
    const failed = await makeConnections(this.service.host, this.service.port, work.connections);
    if (failed > 0) console.log(`${failed} of ${work.connections} connections have failed`);

    await send(this.api, "DELETE", inside);
    await eventually(
      "the namespace is gone",
      async () => (await this.api.call("GET", inside)).status === 404,
      120_000,
    );
  }

  close(): void {
    this.nodes.close();
    this.leaders.close();
    this.api.close();
  }
}
