import {
  Deployments,
  Jobs,
  type KubeObject,
  Pods,
  type ResourceType,
  Services,
  StatefulSets,
} from "@flotilla/api";
import type { Simulator } from "@flotilla/etcd/virtual";
import { deployment, job, pod, service, statefulSet } from "./templates.ts";

interface Kind {
  readonly type: ResourceType<KubeObject>;
  readonly make: (simulator: Simulator, name: string) => KubeObject;
}

/**
 * A kind of workload: how a user creates it, what else belongs to it, and how it is changed later.
 */
export interface Workload extends Kind {
  readonly dependencies?: readonly Kind[];
  readonly change?: (simulator: Simulator) => { readonly verb: string; readonly body: object };
}

const kind = <T extends KubeObject>(
  type: ResourceType<T>,
  make: (simulator: Simulator, name: string) => T,
): Kind => ({
  type: type as unknown as ResourceType<KubeObject>,
  make,
});

const upTo = (simulator: Simulator, max: number) => Math.floor(simulator.between(0, max + 1));

function scaleOrRollOut(simulator: Simulator) {
  if (simulator.chance(0.5)) {
    return { verb: "scales", body: { spec: { replicas: upTo(simulator, 4) } } };
  }
  const containers = [{ name: "main", image: `app:v${upTo(simulator, 9)}` }];
  return { verb: "rolls out", body: { spec: { template: { spec: { containers } } } } };
}

const SERVICE = kind(Services, (_simulator, name) => service(name));

export const WORKLOADS: readonly Workload[] = [
  {
    ...kind(Deployments, (simulator, name) => deployment(name, upTo(simulator, 4))),
    dependencies: [SERVICE],
    change: scaleOrRollOut,
  },
  {
    ...kind(StatefulSets, (simulator, name) =>
      statefulSet(name, upTo(simulator, 3), simulator.pick(["OrderedReady", "Parallel"])),
    ),
    dependencies: [SERVICE],
    change: scaleOrRollOut,
  },
  kind(Jobs, (simulator, name) => job(name, 1 + upTo(simulator, 4), 1 + upTo(simulator, 2))),
  kind(Pods, (_simulator, name) => pod(name)),
];
