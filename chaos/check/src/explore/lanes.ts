import { type KubeObject, type Pod, Pods } from "@flotilla/api";
import { randomName, sleep } from "@flotilla/base";
import type { Experiment, ExperimentWithoutFaults } from "@flotilla/chaos-experiment";
import type { ClusterConnection, FileOutcome } from "@flotilla/chaos-runner";
import { ClusterView, isReady } from "@flotilla/chaos-runner";
import type { BaseDeps } from "@flotilla/process";
import { findCopyProblem } from "../copies/conflicts.ts";
import { Copies, countRestarts, NotReadyError } from "../copies/copies.ts";
import { readNamespace } from "../input/namespace.ts";
import type { Placement } from "../model/application.ts";
import {
  findFixedAddress,
  findRelocationProblem,
  listUsedNamespaces,
  relocateExperiment,
} from "./copyable.ts";
import type { SearchLanes } from "./search.ts";

/** Maximum number of pods across all copies. */
const MAX_PODS = 30;
const DEPLOY_TIMEOUT_MS = 180_000;
/** After a fault of a node, the copies recover at about the same time as the original. */
const RECOVERY_MS = 15_000;
const POLL_INTERVAL_MS = 250;
/** The kubelet would delay a container's next restart by more than 20 seconds. */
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
  private readonly closed = new AbortController();
  /** By lane. */
  private readonly current = new Map<number, { placement: Placement; hasPassed: boolean }>();

  /** Resolves to the reason if the application can't be copied. */
  static async open(
    { spec }: ExperimentWithoutFaults,
    maxCount: number,
    deps: LanesDeps,
  ): Promise<Lanes | string> {
    const { api, requests, readFile } = deps;
    const fixed = findRelocationProblem(spec, readFile);
    if (fixed) return fixed;

    const kinds = await requests.discoverKinds();
    const namespaces = listUsedNamespaces(spec);
    const objects = (
      await Promise.all(namespaces.map((name) => readNamespace(api, kinds, name)))
    ).flat();
    const problem = findCopyProblem(objects) ?? findFixedAddress(spec, objects);
    if (problem) return problem;

    const lists = await Promise.all(namespaces.map((namespace) => api.list(Pods, { namespace })));
    const podCount = lists.flatMap(({ items }) => items).length;
    const count = Math.min(maxCount, Math.floor(MAX_PODS / podCount));
    if (count < 2) return `the application has ${podCount} pods`;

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
  }

  async run(lane: number, experiment: Experiment, text: string): Promise<FileOutcome> {
    const placement = await this.prepare(lane);
    const copy = { placement, hasPassed: false };
    this.current.set(lane, copy);

    const moved = relocateExperiment(experiment, this.objects, placement, `-copy${lane}`);
    const result = await this.deps.run(lane, moved, text);
    copy.hasPassed = result.outcome.verdict === "passed";
    return result;
  }

  forgetCopies(): void {
    this.current.clear();
  }

  close(): void {
    this.closed.abort();
  }

  private async prepare(lane: number): Promise<Placement> {
    const { copies, objects } = this;
    const used = this.current.get(lane);
    if (used?.hasPassed && (await this.isReusable(used.placement))) return used.placement;

    this.current.delete(lane);
    if (used) await copies.remove(used.placement);
    try {
      return (await copies.deploy(objects, { isExtra: true, timeoutMs: DEPLOY_TIMEOUT_MS }))
        .placement;
    } catch (error) {
      if (error instanceof NotReadyError) await copies.remove(error.placement);
      throw error;
    }
  }

  private async isReusable(placement: Placement): Promise<boolean> {
    const { clock, signal } = this.deps;
    const isActive = ({ status }: Pod) => !["Succeeded", "Failed"].includes(status?.phase ?? "");

    const deadlineMs = clock.monotonic() + RECOVERY_MS;
    while (clock.monotonic() < deadlineMs && !signal.aborted) {
      const pods = this.copies.listPods(placement).filter(isActive);
      if (pods.length === 0 || pods.some((pod) => countRestarts(pod) > MAX_RESTARTS)) return false;
      if (pods.every(isReady)) return true;
      await sleep(clock, POLL_INTERVAL_MS, signal);
    }
    return false;
  }
}
