import { type KubeObject, type Pod, Pods } from "@flotilla/api";
import { randomName, waitFor } from "@flotilla/base";
import type { Experiment, ExperimentWithoutFaults } from "@flotilla/chaos-experiment";
import type { ClusterConnection, FileOutcome } from "@flotilla/chaos-runner";
import { ClusterView, isReady } from "@flotilla/chaos-runner";
import type { BaseDeps } from "@flotilla/process";
import { findCopyProblem } from "../copies/conflicts.ts";
import { Copies, countRestarts } from "../copies/copies.ts";
import { CopyPool, limitLanes } from "../copies/pool.ts";
import { readNamespace } from "../input/namespace.ts";
import type { Placement } from "../model/application.ts";
import {
  findFixedAddress,
  findRelocationProblem,
  listUsedNamespaces,
  relocateExperiment,
} from "./copyable.ts";
import type { SearchLanes } from "./search.ts";

const DEPLOY_TIMEOUT_MS = 180_000;
/**
 * How long a used copy may take to become ready. After a fault of a node, the copies recover at
 * about the same time as the original.
 */
const RECOVERY_MS = 15_000;
const POLL_INTERVAL_MS = 250;
/**
 * A copy with more restarts is replaced, since the kubelet would delay the next by over 20 seconds.
 */
const MAX_RESTARTS = 2;

export interface LanesDeps extends BaseDeps, ClusterConnection {
  run: (lane: number, experiment: Experiment, text: string) => Promise<FileOutcome>;
  /** Reads a file of a workload. */
  readFile: (path: string) => string;
  signal: AbortSignal;
}

/**
 * Gives each lane a copy of the application. A copy starts with empty volumes, and is used until a
 * run doesn't pass on it.
 */
export class Lanes implements SearchLanes {
  readonly count: number;
  private readonly objects: readonly KubeObject[];
  private readonly deps: LanesDeps;
  private readonly view: ClusterView;
  private readonly copies: Copies;
  private readonly pool: CopyPool;
  private readonly closed = new AbortController();

  /**
   * Reads the application from the cluster, and opens up to `maxCount` lanes for its copies.
   * @throws Error if the application can't be copied
   */
  static async open(
    { spec }: ExperimentWithoutFaults,
    maxCount: number,
    deps: LanesDeps,
  ): Promise<Lanes> {
    const { api, requests, readFile } = deps;
    const fixed = findRelocationProblem(spec, readFile);
    if (fixed) throw new Error(fixed);

    const kinds = await requests.discoverKinds();
    const namespaces = listUsedNamespaces(spec);
    const objects = (
      await Promise.all(namespaces.map((name) => readNamespace(api, kinds, name)))
    ).flat();
    const problem = findCopyProblem(objects) ?? findFixedAddress(spec, objects);
    if (problem) throw new Error(problem);

    const lists = await Promise.all(namespaces.map((namespace) => api.list(Pods, { namespace })));
    const podCount = lists.flatMap(({ items }) => items).length;
    const count = limitLanes(maxCount, podCount);
    if (count < 2) throw new Error(`the application has ${podCount} pods`);

    const lanes = new Lanes(objects, count, deps);
    await lanes.view.start(lanes.closed.signal);
    return lanes;
  }

  private constructor(objects: readonly KubeObject[], count: number, deps: LanesDeps) {
    this.objects = objects;
    this.count = count;
    this.deps = deps;
    this.view = new ClusterView(deps);
    this.copies = new Copies(`explore-${randomName(deps.random)}`, {
      ...deps,
      discoverKinds: deps.requests.discoverKinds,
      listPods: () => this.view.pods.lister.list(),
      note() {}, // it only has notes about cluster-scoped objects
    });
    this.pool = new CopyPool(objects, {
      copies: this.copies,
      timeoutMs: DEPLOY_TIMEOUT_MS,
      signal: deps.signal,
      recover: async (copy) => {
        if (await this.isReusable(copy.placement)) return copy;
        throw new Error("the copy has not recovered from its last run");
      },
    });
  }

  async run(lane: number, experiment: Experiment, text: string): Promise<FileOutcome> {
    const { placement } = await this.pool.acquire(lane);
    const moved = relocateExperiment(experiment, this.objects, placement, `-copy${lane}`);
    const result = await this.deps.run(lane, moved, text);
    if (result.outcome.verdict === "passed") this.pool.keep(lane);
    return result;
  }

  forgetCopies(): void {
    this.pool.forgetAll();
  }

  close(): void {
    this.closed.abort();
  }

  private async isReusable(placement: Placement): Promise<boolean> {
    const { clock, signal } = this.deps;
    const isActive = ({ status }: Pod) => !["Succeeded", "Failed"].includes(status?.phase ?? "");

    const polling = { timeoutMs: RECOVERY_MS, intervalMs: POLL_INTERVAL_MS, signal };
    const state = await waitFor(clock, polling, () => {
      const pods = this.copies.listPods(placement).filter(isActive);
      if (pods.length === 0 || pods.some((pod) => countRestarts(pod) > MAX_RESTARTS)) {
        return "broken";
      }
      return pods.every(isReady) ? "ready" : undefined;
    });
    return state === "ready";
  }
}
