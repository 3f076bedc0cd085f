import type { TestCluster } from "../../support/cluster.ts";
import { median, percentile, round } from "./measure.ts";

/** What a user notices of a busy cluster. */
export interface Seen {
  /** The baseline median, to separate out other load on the host. */
  kubectlGetIdleMs: number;
  kubectlGets: number;
  kubectlGetMs: number;
  kubectlGetP90Ms: number;
  kubectlGetMaxMs: number;
  /** When the slowest one began, in seconds after the first pod was created. */
  kubectlGetSlowestAtSeconds: number;
  kubectlFailed: number;
  /** Leader changes of the scheduler, the controller manager and etcd. */
  leaderChanges: number;
  /** How often a node was declared NotReady, by itself or by the controller manager. */
  not_ready: number;
}

const PERIOD_MS = 1_000;
const IDLE_GETS = 5;

/** Runs `kubectl get pods` once a second until `end`, and counts changes of leaders and nodes. */
export class HerdWatch {
  private readonly cluster: TestCluster;
  private readonly tookMs: number[] = [];
  private readonly atSeconds: number[] = [];
  private failed = 0;
  private ended = false;
  private readonly idleMs: number[];
  private readonly before: Leaders;
  private readonly loop: Promise<void>;

  private constructor(cluster: TestCluster, before: Leaders, idleMs: number[]) {
    this.cluster = cluster;
    this.before = before;
    this.idleMs = idleMs;
    this.loop = this.run();
  }

  static async start(cluster: TestCluster): Promise<HerdWatch> {
    const idleMs: number[] = [];
    await get(cluster); // the first call also fills kubectl's discovery cache
    for (let i = 0; i < IDLE_GETS; i++) idleMs.push((await get(cluster)).tookMs);
    return new HerdWatch(cluster, await leaders(cluster), idleMs);
  }

  async end(): Promise<Seen> {
    this.ended = true;
    await this.loop;
    const { before, tookMs } = this;
    const after = await leaders(this.cluster);
    return {
      kubectlGetIdleMs: round(median(this.idleMs), 0),
      kubectlGets: tookMs.length,
      kubectlGetMs: round(median(tookMs), 0),
      kubectlGetP90Ms: round(percentile(tookMs, 0.9), 0),
      kubectlGetMaxMs: round(Math.max(...tookMs), 0),
      kubectlGetSlowestAtSeconds: round(this.atSeconds[tookMs.indexOf(Math.max(...tookMs))]!, 0),
      kubectlFailed: this.failed,
      leaderChanges:
        after.transitions - before.transitions + (after.store === before.store ? 0 : 1),
      not_ready: after.notReady - before.notReady,
    };
  }

  private async run(): Promise<void> {
    const began = performance.now();
    while (!this.ended) {
      this.atSeconds.push((performance.now() - began) / 1000);
      const { tookMs, failed } = await get(this.cluster);
      this.tookMs.push(tookMs);
      if (failed) this.failed++;
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, PERIOD_MS - tookMs)));
    }
  }
}

async function get(cluster: TestCluster): Promise<{ tookMs: number; failed: boolean }> {
  const at = performance.now();
  const { code } = await cluster.tryKubectl(["get", "pods"]);
  return { tookMs: performance.now() - at, failed: code !== 0 };
}

interface Leaders {
  transitions: number;
  store: string;
  notReady: number;
}

export async function leaders(cluster: TestCluster): Promise<Leaders> {
  const leases = await cluster.json("get", "leases", "-n", "kube-system");
  const { components } = await cluster.status();
  const events = await cluster.json(
    "get",
    "events",
    "-n",
    "default",
    "--field-selector",
    "reason=NodeNotReady,involvedObject.kind=Node",
  );
  const sum = (numbers: number[]) => numbers.reduce((all, each) => all + each, 0);
  return {
    transitions: sum(leases.items.map((lease: any) => lease.spec.leaseTransitions ?? 0)),
    store: components.find((each) => each.leader && each.name.startsWith("etcd"))?.name ?? "",
    notReady: sum(events.items.map((event: any) => event.count ?? 1)),
  };
}
