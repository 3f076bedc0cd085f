import type { TestCluster } from "../../support/cluster.ts";
import { median, percentile, round } from "./measure.ts";

/** What a user notices of a busy cluster. */
export interface Seen {
  /** The baseline median, to separate out other load on the host. */
  kubectl_get_idle_ms: number;
  kubectl_gets: number;
  kubectl_get_ms: number;
  kubectl_get_p90_ms: number;
  kubectl_get_max_ms: number;
  /** When the slowest one began, in seconds after the first pod was created. */
  kubectl_get_slowest_at_s: number;
  kubectl_failed: number;
  /** Leader changes of the scheduler, the controller manager and etcd. */
  leader_changes: number;
  /** How often a node was declared NotReady, by itself or by the controller manager. */
  not_ready: number;
}

const PERIOD_MS = 1_000;
const IDLE_GETS = 5;

/** Runs `kubectl get pods` once a second until `end`, and counts changes of leaders and nodes. */
export class HerdWatch {
  private readonly cluster: TestCluster;
  private readonly took_ms: number[] = [];
  private readonly at_s: number[] = [];
  private failed = 0;
  private ended = false;
  private readonly idle_ms: number[];
  private readonly before: Leaders;
  private readonly loop: Promise<void>;

  private constructor(cluster: TestCluster, before: Leaders, idle_ms: number[]) {
    this.cluster = cluster;
    this.before = before;
    this.idle_ms = idle_ms;
    this.loop = this.run();
  }

  static async start(cluster: TestCluster): Promise<HerdWatch> {
    const idle_ms: number[] = [];
    await get(cluster); // the first call also fills kubectl's discovery cache
    for (let i = 0; i < IDLE_GETS; i++) idle_ms.push((await get(cluster)).took_ms);
    return new HerdWatch(cluster, await leaders(cluster), idle_ms);
  }

  async end(): Promise<Seen> {
    this.ended = true;
    await this.loop;
    const { before, took_ms } = this;
    const after = await leaders(this.cluster);
    return {
      kubectl_get_idle_ms: round(median(this.idle_ms), 0),
      kubectl_gets: took_ms.length,
      kubectl_get_ms: round(median(took_ms), 0),
      kubectl_get_p90_ms: round(percentile(took_ms, 0.9), 0),
      kubectl_get_max_ms: round(Math.max(...took_ms), 0),
      kubectl_get_slowest_at_s: round(this.at_s[took_ms.indexOf(Math.max(...took_ms))]!, 0),
      kubectl_failed: this.failed,
      leader_changes: after.transitions - before.transitions + (after.store === before.store ? 0 : 1),
      not_ready: after.notReady - before.notReady,
    };
  }

  private async run(): Promise<void> {
    const began = performance.now();
    while (!this.ended) {
      this.at_s.push((performance.now() - began) / 1000);
      const { took_ms, failed } = await get(this.cluster);
      this.took_ms.push(took_ms);
      if (failed) this.failed++;
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, PERIOD_MS - took_ms)));
    }
  }
}

async function get(cluster: TestCluster): Promise<{ took_ms: number; failed: boolean }> {
  const at = performance.now();
  const { code } = await cluster.tryKubectl(["get", "pods"]);
  return { took_ms: performance.now() - at, failed: code !== 0 };
}

interface Leaders {
  transitions: number;
  store: string;
  notReady: number;
}

export async function leaders(cluster: TestCluster): Promise<Leaders> {
  const leases = await cluster.json("get", "leases", "-n", "kube-system");
  const { components } = await cluster.status();
  const events = await cluster.json("get", "events", "-n", "default", "--field-selector", "reason=NodeNotReady,involvedObject.kind=Node");
  const sum = (numbers: number[]) => numbers.reduce((all, each) => all + each, 0);
  return {
    transitions: sum(leases.items.map((lease: any) => lease.spec.leaseTransitions ?? 0)),
    store: components.find((each) => each.leader && each.name.startsWith("etcd"))?.name ?? "",
    notReady: sum(events.items.map((event: any) => event.count ?? 1)),
  };
}
