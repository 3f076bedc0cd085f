import type { KubeObject, ResourceType } from "@flotilla/api";
import * as kinds from "@flotilla/api/kinds/types.ts";
import { beforeFirst, type Clock, type Logger, type Random } from "@flotilla/base";
import { type ApiClient, createInformerFactory, type Informer } from "@flotilla/client";
import type { Lab, Observation, Step } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";
import type { Control } from "../lab/control.ts";
import type { Scripts } from "../lab/scripts.ts";
import { ProbeRun } from "./probe.ts";
import { repeat } from "./repeat.ts";

/**
 * The poll interval for etcd's leader. It is short because etcd elections take a fraction of a
 * second. The other leaders hold leases that last seconds.
 */
const ETCD_POLL_MS = 25;
const LEASES_MS = 100;
const STATUS_MS = 250;
const COMMAND_MS = 500;
const NO_RESPONSE = "no answer yet";

export interface LabWatcherDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Control;
  scripts: Scripts;
  httpGet: (url: string) => Promise<string>;
  namespace: string;
  /** The learner's values. A probe may name a Service by one of them, as `$app`. */
  values: Readonly<Record<string, unknown>>;
}

/**
 * Resolves a plural resource name such as "pods".
 * @throws LabError
 */
function resolveResourceType(resource: string): ResourceType<KubeObject> {
  const all: unknown[] = Object.values(kinds);
  const found = all.find(
    (kind) =>
      (kind as ResourceType).resource === resource && (kind as ResourceType).stored !== false,
  );
  if (!found) throw new LabError(`spec.observe: there is no resource "${resource}"`);
  return found as ResourceType<KubeObject>;
}

/** Watches the cluster state that a lab's steps depend on. */
export class LabWatcher {
  private readonly deps: LabWatcherDeps;
  private readonly informers: Map<string, Informer<KubeObject>>;
  private readonly changed: () => void;
  private readonly stopped = new AbortController();
  private step = new AbortController();
  private observed: Partial<Observation> = {};
  private probes = new Map<string, ProbeRun>();
  private outputStartedMs = 0;
  /** Why a source is currently unavailable, by its variable name in expressions. */
  private readonly failures = new Map<string, string>();

  /**
   * Creates an informer for each resource that the lab observes.
   * @param changed called on every change
   */
  constructor(deps: LabWatcherDeps, { spec }: Lab, changed: () => void) {
    this.deps = deps;
    this.changed = changed;
    const factory = createInformerFactory({ ...deps, client: deps.api });
    this.informers = new Map(
      spec.observe.map((resource) => {
        const type = resolveResourceType(resource);
        const informer = factory.informer(
          type,
          type.namespaced ? { namespace: deps.namespace } : {},
        );
        informer.subscribe({ add: changed, update: changed, delete: changed });
        return [resource, informer];
      }),
    );
    factory.start(this.stopped.signal);
  }

  /** Starts observing what this step needs, and discards the previous step's measurements. */
  follow(step: Step): void {
    this.step.abort();
    this.step = new AbortController();
    this.observed = {};
    this.failures.clear();
    this.outputStartedMs = 0;

    const { signal } = this.step;
    const { clock, control } = this.deps;
    const uses = (variable: string) =>
      [...step.record.flatMap(({ value, when }) => [value, when]), step.done].some((e) =>
        e?.uses(variable),
      );

    const poll = (what: string, periodMs: number, read: () => Promise<Partial<Observation>>) => {
      this.failures.set(what, NO_RESPONSE);
      void repeat(
        clock,
        periodMs,
        async () => {
          const found = await read().catch((error: Error) => error);
          if (signal.aborted) return;
          if (found instanceof Error) return void this.failures.set(what, found.message);
          this.failures.delete(what);
          Object.assign(this.observed, found);
          this.changed();
        },
        signal,
      );
    };

    const getNode = (identity: string) => beforeFirst(identity, "_");
    if (uses("etcdLeader") || uses("term")) {
      poll("etcdLeader", ETCD_POLL_MS, async () => {
        const [etcdLeader = "", term] = (await control.leader("etcd")).split("_");
        return { etcdLeader, ...(term && { term: Number(term) }) };
      });
    }
    if (uses("schedulerLeader")) {
      poll("schedulerLeader", LEASES_MS, async () => ({
        schedulerLeader: getNode(await control.leader("kube-scheduler")),
      }));
    }
    if (uses("controllerManagerLeader")) {
      poll("controllerManagerLeader", LEASES_MS, async () => ({
        controllerManagerLeader: getNode(await control.leader("kube-controller-manager")),
      }));
    }
    if (uses("nodeStatuses") || uses("components")) {
      poll("nodeStatuses", STATUS_MS, async () => observeStatus(await control.status()));
    }
    if (uses("cuts") || uses("slowDisks")) poll("faults", STATUS_MS, () => control.faults());
    if (step.command) {
      const { command } = step;
      poll("command", COMMAND_MS, async () => {
        const startedMs = clock.now();
        const { output } = await this.deps.scripts.run(command, signal);
        if (!signal.aborted) this.outputStartedMs = startedMs;
        return { output: output.trim() };
      });
    }

    this.probes = new Map(
      step.probes.map((probe) => [
        probe.name,
        new ProbeRun(probe, this.deps, signal, this.changed),
      ]),
    );
  }

  /** Returns whether all informers have synced. */
  get ready(): boolean {
    return [...this.informers.values()].every((informer) => informer.hasSynced());
  }

  /** Returns the currently unavailable sources, with the error if there is one. */
  get unobserved(): string[] {
    const lists = [...this.informers]
      .filter(([, informer]) => !informer.hasSynced())
      .map(([resource]) => resource);
    return [...lists, ...[...this.failures].map(([what, why]) => `${what}: ${why}`)];
  }

  /** Returns when the command that printed the current `output` started, or 0 if none has. */
  get commandStartedMs(): number {
    return this.outputStartedMs;
  }

  /**
   * Returns whether every source has been polled once, and every probe has succeeded or failed
   * once.
   */
  get hasStarted(): boolean {
    const hasPolled = ![...this.failures.values()].includes(NO_RESPONSE);
    return (
      this.ready &&
      hasPolled &&
      [...this.probes.values()].every(({ result }) => result.ok + result.failed > 0)
    );
  }

  observation(): Observation {
    return {
      atMs: this.deps.clock.now(),
      ...this.observed,
      objects: Object.fromEntries(
        [...this.informers].map(([resource, { lister }]) => [resource, lister.list()]),
      ),
      probe: Object.fromEntries([...this.probes].map(([name, run]) => [name, run.result])),
    };
  }

  [Symbol.dispose](): void {
    this.step.abort();
    this.stopped.abort();
  }
}

const observeStatus = ({
  nodes,
  components,
}: Awaited<ReturnType<Control["status"]>>): Partial<Observation> => ({
  nodeStatuses: nodes.map(({ name, role, state }) => ({ name, role, state })),
  components: components.map(({ name, component, node, state, restarts }) => ({
    name,
    component,
    node,
    state,
    restarts,
  })),
});
