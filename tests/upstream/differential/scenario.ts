import { eventually } from "@flotilla/testing";
import type { Api, Json } from "./api.ts";
import type { Side } from "./side.ts";

/** Time limit for a side to reach the state that a step requires. */
const TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;

/** Gives the steps of a scenario access to one side, within the scenario's namespace. */
export class ScenarioContext {
  readonly api: Api;
  readonly side: Side;
  readonly namespace: string;

  constructor(side: Side, namespace: string) {
    this.side = side;
    this.api = side.api;
    this.namespace = namespace;
  }

  /**
   * Returns the path of a resource: "deployments" becomes "apis/apps/v1/namespaces/NS/deployments".
   * Paths of cluster-scoped resources contain no namespace.
   */
  path(resource: string, name = ""): string {
    const [base, subresource] = resource.split("/") as [string, string?];
    const group = GROUP_OF[base] ?? "api/v1";
    const scope = CLUSTER_WIDE.has(base) ? "" : `namespaces/${this.namespace}/`;
    return `${group}/${scope}${base}${name && `/${name}`}${subresource ? `/${subresource}` : ""}`;
  }

  create = (resource: string, name: string, body: Json): Promise<Json> =>
    this.api.post(this.path(resource), { ...body, metadata: { name, ...body.metadata } });
  get = (resource: string, name: string): Promise<Json> => this.api.get(this.path(resource, name));
  patch = (resource: string, name: string, body: object): Promise<Json> =>
    this.api.patch(this.path(resource, name), body);
  remove = (resource: string, name: string, options: object = {}): Promise<Json> =>
    this.api.remove(this.path(resource, name), options);
  list = (resource: string): Promise<Json[]> => this.api.list(this.path(resource));

  until(what: string, condition: () => Promise<boolean>, timeoutMs = TIMEOUT_MS): Promise<boolean> {
    return eventually(
      `${this.side.implementation}: ${what}`,
      condition,
      timeoutMs,
      POLL_INTERVAL_MS,
    );
  }

  /** Waits until an object's status has these values. */
  untilStatus(resource: string, name: string, expected: Record<string, unknown>): Promise<boolean> {
    return this.until(`${resource} ${name} has ${JSON.stringify(expected)}`, async () => {
      const { status = {} } = await this.get(resource, name);
      return Object.entries(expected).every(([key, value]) => (status[key] ?? 0) === value);
    });
  }

  untilCondition(resource: string, name: string, type: string, status = "True"): Promise<boolean> {
    return this.until(`${resource} ${name} is ${type}=${status}`, async () => {
      const conditions: Json[] = (await this.get(resource, name)).status?.conditions ?? [];
      return conditions.some((each) => each.type === type && each.status === status);
    });
  }

  /** Waits for an event with this reason. */
  untilEvent(reason: string): Promise<boolean> {
    return this.until(`event ${reason}`, async () =>
      (await this.list("events")).some((event) => event.reason === reason),
    );
  }

  waitForDeletion(resource: string, name: string): Promise<boolean> {
    return this.until(
      `${resource} ${name} is gone`,
      async () => !(await this.api.find(this.path(resource, name))),
    );
  }

  untilCount(resource: string, count: number): Promise<boolean> {
    return this.until(
      `${count} ${resource}`,
      async () => (await this.list(resource)).length === count,
    );
  }
}

/**
 * A sequence of steps that run on both sides. After each step, both sides must reach the same
 * state.
 */
export interface Scenario {
  name: string;
  /**
   * Set if no other scenario may run at the same time, because this one needs or changes all nodes.
   */
  serial?: boolean;
  /** Set if the node of each pod is deterministic and must be equal on both sides. */
  comparesNodes?: boolean;
  steps: Record<string, (ctx: ScenarioContext) => Promise<unknown>>;
}

const APPS = "apis/apps/v1";
const BATCH = "apis/batch/v1";
const DEVICES = "apis/resource.k8s.io/v1";
const GROUP_OF: Record<string, string> = {
  deployments: APPS,
  replicasets: APPS,
  statefulsets: APPS,
  daemonsets: APPS,
  controllerrevisions: APPS,
  jobs: BATCH,
  cronjobs: BATCH,
  poddisruptionbudgets: "apis/policy/v1",
  endpointslices: "apis/discovery.k8s.io/v1",
  horizontalpodautoscalers: "apis/autoscaling/v2",
  storageclasses: "apis/storage.k8s.io/v1",
  priorityclasses: "apis/scheduling.k8s.io/v1",
  resourceclaims: DEVICES,
  resourceclaimtemplates: DEVICES,
  resourceslices: DEVICES,
  deviceclasses: DEVICES,
  clusterroles: "apis/rbac.authorization.k8s.io/v1",
  validatingadmissionpolicies: "apis/admissionregistration.k8s.io/v1",
};
const CLUSTER_WIDE = new Set([
  ...[
    "nodes",
    "persistentvolumes",
    "storageclasses",
    "namespaces",
    "priorityclasses",
    "resourceslices",
    "deviceclasses",
  ],
  ...["clusterroles", "validatingadmissionpolicies"],
]);

/**
 * Resources of the namespace that are compared. Cluster-scoped objects are included if their label
 * `scenario` names the namespace.
 */
export const COMPARED = [
  ...[
    "pods",
    "services",
    "endpoints",
    "replicationcontrollers",
    "persistentvolumeclaims",
    "configmaps",
    "secrets",
    "serviceaccounts",
  ],
  ...[
    "resourcequotas",
    "deployments",
    "replicasets",
    "statefulsets",
    "daemonsets",
    "controllerrevisions",
    "jobs",
    "cronjobs",
  ],
  ...[
    "poddisruptionbudgets",
    "endpointslices",
    "horizontalpodautoscalers",
    "resourceclaims",
    "events",
  ],
];
export const COMPARED_CLUSTER_WIDE = [
  "nodes",
  "persistentvolumes",
  "clusterroles",
  "validatingadmissionpolicies",
];
