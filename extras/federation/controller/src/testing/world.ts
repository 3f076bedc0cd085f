import {
  apiError,
  type ConfigMap,
  ConfigMaps,
  type CustomResourceDefinition,
  CustomResourceDefinitions,
  type Deployment,
  Deployments,
  type KubeObject,
  Namespaces,
  type Node,
  Nodes,
  Pods,
  type ResourceType,
  Secrets,
  Services,
} from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import {
  Clusters,
  ClusterTaintPolicies,
  PropagationPolicies,
  type PropagationPolicy,
  ResourceBindings,
  ServiceExports,
  ServiceImports,
} from "@flotilla/federation-api";
import { FakeClock } from "@flotilla/testing";
import { createFederation } from "../app.ts";
import { defaultConfig } from "../context.ts";
import type { ApiAccess } from "../members/access.ts";

const KINDS = [
  Deployments,
  ConfigMaps,
  Services,
  Namespaces,
  Pods,
  Nodes,
  ServiceExports,
  ServiceImports,
] as ResourceType<KubeObject>[];

/** A member cluster with a fake API client. `serve` makes its Deployments ready. */
export class FakeMember implements ApiAccess {
  readonly name: string;
  readonly client: FakeApiClient;
  isDown = false;

  constructor(name: string, clock: FakeClock, capacity: number) {
    this.name = name;
    this.client = new FakeApiClient(clock);
    this.client.react("*", "*", () => {
      if (this.isDown) throw apiError("ServiceUnavailable", "connect ECONNREFUSED");
    });
    const status = {
      allocatable: { cpu: String(capacity), pods: "110" },
      conditions: [{ type: "Ready", status: "True" }],
    };
    this.client.seed(Nodes, { metadata: { name: "worker1" }, status } as Node);
    this.client.seed(Namespaces, { metadata: { name: "default" } });
  }

  private respond<T>(value: T): Promise<T> {
    return this.isDown
      ? Promise.reject(apiError("ServiceUnavailable", "connect ECONNREFUSED"))
      : Promise.resolve(value);
  }

  kinds = () => this.respond(KINDS);
  version = () => this.respond("v1.36.2");
  ready = () => this.respond(undefined);
  close(): void {}

  /** Powers the cluster off or on. Powering off disconnects its watches. */
  power(isOn: boolean): void {
    this.isDown = !isOn;
    if (this.isDown) this.client.disconnectWatches();
  }

  /** Simulates this cluster's controllers and kubelets by marking all replicas ready. */
  async serve(): Promise<void> {
    if (this.isDown) return;
    for (const one of this.client.all(Deployments)) {
      const replicas = one.spec!.replicas!;
      const observedGeneration = one.metadata.generation!;
      if (
        one.status?.observedGeneration === observedGeneration &&
        one.status?.replicas === replicas
      ) {
        continue;
      }
      const status = {
        observedGeneration,
        replicas,
        updatedReplicas: replicas,
        readyReplicas: replicas,
        availableReplicas: replicas,
      };
      await this.client.updateStatus(Deployments, { ...one, status });
    }
  }

  /**
   * Returns the number of replicas of a Deployment, or undefined if the cluster doesn't have it.
   */
  replicas(name = "web"): number | undefined {
    return this.client.all(Deployments).find(({ metadata }) => metadata.name === name)?.spec
      ?.replicas;
  }
}

export const deployment = (replicas: number, name = "web"): Deployment => ({
  metadata: { name, namespace: "default", labels: { app: name } },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: "c", image: "web:1", resources: { requests: { cpu: "1" } } }] },
    },
  },
});

export const configMap = (name: string): ConfigMap => ({
  metadata: { name, namespace: "default" },
  data: { a: "b" },
});

/** A policy for all Deployments and ConfigMaps of the namespace default. */
export const policy = (
  placement: PropagationPolicy["spec"]["placement"],
  name = "all",
): PropagationPolicy => ({
  metadata: { name, namespace: "default" },
  spec: {
    resourceSelectors: [
      { apiVersion: "apps/v1", kind: "Deployment" },
      { apiVersion: "v1", kind: "ConfigMap" },
    ],
    ...(placement ? { placement } : {}),
  },
});

const buildDefinition = ({
  group,
  version,
  resource: plural,
  kind,
}: ResourceType<unknown>): CustomResourceDefinition => ({
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope: "Namespaced",
    names: { plural, kind, singular: kind.toLowerCase(), listKind: `${kind}List` },
    versions: [
      {
        name: version,
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object" } },
      },
    ],
  },
});

/**
 * Starts all federation controllers with a fake clock and fake members.
 * @param capacities the CPUs of each cluster
 */
export function startFederation(capacities: Record<string, number>) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const members = new Map(
    Object.entries(capacities).map(([name, capacity]) => [
      name,
      new FakeMember(name, clock, capacity),
    ]),
  );
  const stop = new AbortController();

  const federation = createFederation(
    {
      clock,
      client: api,
      random: seededRandom(7),
      log: silentLogger,
      kinds: async () => KINDS,
      connect: ({ server }) => members.get(new URL(server).hostname)!,
    },
    defaultConfig,
  );

  api.seed(Namespaces, { metadata: { name: "default" } });
  api.seed(ClusterTaintPolicies, {
    metadata: { name: "failover" },
    spec: {
      addOnConditions: [{ conditionType: "Ready", operator: "NotIn", statusValues: ["True"] }],
      removeOnConditions: [{ conditionType: "Ready", operator: "In", statusValues: ["True"] }],
      taints: [{ key: "cluster.karmada.io/not-ready", effect: "NoExecute" }],
    },
  });

  const rejoin = (name: string) =>
    api.seed(Clusters, {
      metadata: { name },
      spec: {
        syncMode: "Push",
        apiEndpoint: `https://${name}`,
        secretRef: { name, namespace: "karmada-cluster" },
      },
    });
  for (const name of members.keys()) {
    api.seed(Secrets, {
      metadata: { name, namespace: "karmada-cluster" },
      data: { token: Buffer.from("t").toString("base64") },
    });
    rejoin(name);
  }
  for (const type of [ServiceExports, ServiceImports]) {
    api.seed(CustomResourceDefinitions, buildDefinition(type));
  }

  const running = federation.run(stop.signal);

  /** Advances time while healthy clusters roll out their Deployments. */
  const run = async (seconds = 1) => {
    for (let i = 0; i < Math.max(4, seconds); i++) {
      await clock.advanceAsync((seconds * 1000) / Math.max(4, seconds));
      for (const member of members.values()) await member.serve();
    }
  };

  return {
    api,
    clock,
    members,
    rejoin,
    run,
    /** The replicas of the Deployment "web" by cluster. */
    replicas: (name?: string) =>
      Object.fromEntries([...members].map(([cluster, member]) => [cluster, member.replicas(name)])),
    binding: (name = "web-deployment") =>
      api.all(ResourceBindings).find(({ metadata }) => metadata.name === name),
    cluster: (name: string) => api.all(Clusters).find(({ metadata }) => metadata.name === name),
    apply: (one: PropagationPolicy) => api.create(PropagationPolicies, one),
    async end() {
      stop.abort();
      await clock.advanceAsync(1000);
      await running;
    },
  };
}
