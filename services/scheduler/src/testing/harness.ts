import type { TestContext } from "node:test";
import { Events, Nodes, type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { createScheduler, type SchedulerConfig } from "../app.ts";
import { plainProfile } from "../configuration/read.ts";
import { DEFAULT_PLUGINS } from "../plugins/index.ts";

interface NodeOptions {
  cpu?: string;
  memory?: string;
  pods?: string;
  taints?: { key: string; value?: string; effect: string }[];
  labels?: Record<string, string>;
  unschedulable?: boolean;
}

/** Creates a scheduler with an in-memory API server and virtual time. */
export function setUp(
  t: TestContext,
  config: SchedulerConfig = { profiles: [plainProfile("default-scheduler", DEFAULT_PLUGINS)] },
) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const deps = { clock, random: seededRandom(7), log: silentLogger, client: api };
  const informers = createInformerFactory(deps);
  const recorder = (component: string) => createEventRecorder(deps, { component });
  const scheduler = createScheduler({ ...deps, informers, recorder }, config);

  const stop = new AbortController();
  t.after(() => stop.abort());

  return {
    api,
    clock,
    metrics: () => scheduler.registry.metrics(),
    lead: (signal: AbortSignal) => scheduler.lead(signal),
    async start(term = stop.signal) {
      informers.start(stop.signal);
      scheduler.lead(term);
      await clock.advanceAsync(100);
    },
    node(
      name: string,
      { cpu = "4", memory = "8Gi", pods = "110", taints, labels, unschedulable }: NodeOptions = {},
    ) {
      const allocatable = { cpu, memory, pods };
      api.seed(Nodes, {
        metadata: { name, labels: { "kubernetes.io/hostname": name, ...labels } },
        spec: { taints, unschedulable },
        status: { allocatable, capacity: allocatable },
      });
    },
    pod(
      name: string,
      spec: Partial<NonNullable<Pod["spec"]>> = {},
      labels: Record<string, string> = {},
    ) {
      return api.create(Pods, {
        metadata: { namespace: "default", name, labels },
        spec: { containers: [{ name: "c", image: "i" }], ...spec },
      });
    },
    where(): Record<string, string> {
      return Object.fromEntries(
        api.all(Pods).map((p) => [p.metadata.name!, p.spec!.nodeName ?? ""]),
      );
    },
    events(): string[] {
      return api.all(Events).map((e) => `${e.type} ${e.reason} ${e.message}`);
    },
    async pass(ms = 100) {
      await clock.advanceAsync(ms);
    },
  };
}

/** Returns a pod's container list with this CPU request. */
export const requesting = (cpu: string) => ({
  containers: [{ name: "c", image: "i", resources: { requests: { cpu } } }],
});
