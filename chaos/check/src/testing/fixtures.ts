// Builds applications and evidence for tests. A scenario begins at the time 0.
import type { Container, Deployment, PodSpec, Service } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { asStored } from "@flotilla/client/fake/index.ts";
import type { Evidence, ObservedWorkload } from "../diagnoses/diagnosis.ts";
import type { ConnectionRecord, PodRecord } from "../model/records.ts";
import type { ScenarioType } from "../model/scenario.ts";

export const BEFORE_MS = -10_000;
export const BASELINE = { perSecond: 40, requests: 200, failures: [], medianMs: 5 };

interface WorkloadOptions extends Partial<ObservedWorkload> {
  container?: Partial<Container>;
  podSpec?: Partial<PodSpec>;
  strategy?: Deployment["spec"]["strategy"];
  service?: Service["spec"];
}

export function createWorkload(name: string, options: WorkloadOptions = {}): ObservedWorkload {
  const { container, podSpec, strategy, service, ...fields } = options;
  const labels = { app: name };
  const metadata = { name, namespace: "shop" };
  const spec = { containers: [{ name, image: name, ...container }], ...podSpec };
  const replicas = fields.replicas ?? 2;
  return {
    id: name,
    kind: "Deployment",
    ...metadata,
    replicas,
    object: {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        replicas,
        strategy,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
      },
    },
    services: [asStored<Service>({ metadata, spec: { ports: [{ port: 80 }], ...service } })],
    budget: undefined,
    autoscaler: undefined,
    pods: [],
    ...fields,
  };
}

/**
 * Creates the record of a pod.
 * @param ready the periods in which the pod is ready, as pairs of times. By default, it always is
 */
export function createPod(
  name: string,
  {
    ready = [[BEFORE_MS, Infinity]],
    ...fields
  }: Partial<PodRecord> & { ready?: [number, number][] } = {},
): PodRecord {
  return {
    name,
    namespace: "shop",
    owner: undefined,
    node: `node-of-${name}`,
    createdMs: BEFORE_MS,
    readyPeriods: ready.map(([fromMs, toMs]) => ({ fromMs, toMs })),
    exits: [],
    livenessKills: [],
    ...fields,
  };
}

export const connect = (
  server: PodRecord,
  startMs: number,
  fields: Partial<ConnectionRecord> = {},
): ConnectionRecord => ({
  startMs,
  client: undefined,
  server,
  port: 8080,
  isToService: true,
  isAccepted: true,
  end: undefined,
  ...fields,
});

export const fail = (startMs: number, durationMs = 5, error = "other side closed"): Sample => ({
  startMs,
  endMs: startMs + durationMs,
  error,
});

/** Returns the times from `fromMs` to `toMs`, 100 ms apart. */
export const every100Ms = (fromMs: number, toMs: number): number[] =>
  Array.from({ length: (toMs - fromMs) / 100 + 1 }, (_, i) => fromMs + 100 * i);

export function createEvidence(
  type: ScenarioType,
  target: string | undefined,
  workloads: ObservedWorkload[],
  fields: Partial<Evidence> = {},
): Evidence {
  return {
    scenario: { name: type, type, title: `a ${type}`, target },
    workloads,
    load: [
      {
        route: { kind: "Service" },
        backend: { namespace: "shop", name: "web", port: 80 },
        path: "/cart",
      },
    ],
    calls: [{ from: "web", to: "api" }],
    reached: ["web", "api"],
    connections: [],
    logs: [],
    startMs: 0,
    faultEndMs: 10_000,
    endMs: 40_000,
    nodes: [],
    store: undefined,
    writes: undefined,
    release: undefined,
    work: undefined,
    consumers: [],
    blocked: [],
    hasRecovered: true,
    addonPods: [],
    requestTimeoutMs: 5000,
    requests: 1600,
    failures: [],
    baseline: BASELINE,
    ...fields,
  };
}
