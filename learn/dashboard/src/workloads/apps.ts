// Groups the flat table of entries by workload, for rendering.
import { getOrInsert } from "@flotilla/base";
import {
  type Key,
  listEntries,
  type ReplicaSetEntry,
  type ServiceEntry,
  type Table,
  type WorkloadEntry,
} from "@flotilla/recording";
import type { Pod } from "../state/fleet.ts";
import { splitKey } from "../text/names.ts";

export interface AppPod extends Pod {
  /**
   * The pod's state as an endpoint of the app's Services, or undefined if it isn't one. Only a
   * "ready" endpoint gets traffic.
   */
  endpoint?: "ready" | "not-ready";
  /** New connections per second to the pod through the app's Services. */
  rate: number;
}
export interface AppService {
  key: Key<"service">;
  entry: ServiceEntry;
  /** New connections per second. */
  rate: number;
}
/** The pods of one ReplicaSet, or those that have none. */
export interface PodGroup {
  replicaSet?: { key: Key<"replicaset">; entry: ReplicaSetEntry };
  pods: AppPod[];
}
/**
 * A workload with its pods and the Services that select them. Pods without a workload and Services
 * without pods are apps too.
 */
export interface App {
  id: string;
  namespace: string;
  workload?: { key: Key<"workload">; entry: WorkloadEntry };
  /** The app's pods by ReplicaSet, with the newest revision first. */
  groups: PodGroup[];
  services: AppService[];
  /** The other apps that this app's pods connect to. */
  calls: { name: string; isFailing: boolean }[];
}

/**
 * The Service `kubernetes`. It is left out, because its endpoints are the API servers, which are
 * not shown as pods.
 */
const API_SERVICE = "service/default/kubernetes";

export function buildApps(table: Table): App[] {
  const apps = new Map<string, App>();
  const appFor = (id: string): App => {
    const app = apps.get(id) ?? {
      id,
      namespace: splitKey(id)[0] ?? "",
      groups: [],
      services: [],
      calls: [],
    };
    apps.set(id, app);
    return app;
  };
  for (const [key, entry] of listEntries(table, "workload")) appFor(key).workload = { key, entry };

  const groups = new Map<string, { app: App; group: PodGroup }>();
  const addGroup = (id: string, app: App, group: PodGroup) => {
    app.groups.push(group);
    groups.set(id, { app, group });
    return { app, group };
  };
  for (const [key, entry] of listEntries(table, "replicaset")) {
    addGroup(key, appFor(entry.owner && apps.has(entry.owner) ? entry.owner : key), {
      replicaSet: { key, entry },
      pods: [],
    });
  }

  const pods = new Map<Key, { app: App; pod: AppPod }>();
  for (const [key, entry] of listEntries(table, "pod")) {
    const owner = entry.owner && apps.has(entry.owner) ? entry.owner : key;
    const { app, group } =
      groups.get(entry.replicaSet ?? "") ??
      groups.get(owner) ??
      addGroup(owner, appFor(owner), { pods: [] });
    const pod = { key, entry, rate: 0 };
    group.pods.push(pod);
    pods.set(key, { app, pod });
  }

  const connections = new Map<string, Record<string, number>>();
  for (const [key, { perSecond }] of listEntries(table, "connections")) {
    connections.set(splitKey(key).join("/"), perSecond);
  }
  for (const [key, entry] of listEntries(table, "service")) {
    if (key === API_SERVICE) continue;
    const rates = connections.get(splitKey(key).join("/")) ?? {};
    const selected = new Set<App>();
    const ready = new Set(entry.endpoints);
    for (const endpoint of [...entry.endpoints, ...(entry.notReady ?? [])]) {
      const found = pods.get(endpoint);
      if (!found) continue;
      selected.add(found.app);
      if (found.pod.endpoint !== "ready") {
        found.pod.endpoint = ready.has(endpoint) ? "ready" : "not-ready";
      }
      for (const address of found.pod.entry.addresses ?? []) found.pod.rate += rates[address] ?? 0;
    }
    const service = { key, entry, rate: Object.values(rates).reduce((sum, rate) => sum + rate, 0) };
    for (const app of selected.size > 0 ? selected : [appFor(key)]) app.services.push(service);
  }

  addCalls(table, [...apps.values()]);

  for (const app of apps.values()) {
    app.groups.sort(
      (a, b) => (b.replicaSet?.entry.revision ?? 0) - (a.replicaSet?.entry.revision ?? 0),
    );
    // A Deployment keeps its old ReplicaSets for rollbacks. They matter only while they have pods.
    app.groups = app.groups.filter((group, i) => i === 0 || group.pods.length > 0);
    for (const group of app.groups) {
      group.pods.sort((a, b) => a.entry.createdAt - b.entry.createdAt || (a.key < b.key ? -1 : 1));
    }
  }
  const order = ({ id, namespace }: App) => `${namespace} ${splitKey(id).at(-1)} ${id}`;
  return [...apps.values()].sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

export const countEndpoints = ({ entry }: AppService): number =>
  entry.endpoints.length + (entry.unlistedEndpoints ?? 0);

export const getAppName = ({ id }: App): string => splitKey(id).at(-1) ?? "";

/**
 * Records which other apps each app connects to. A connection to a Service counts as one to each
 * app that the Service selects.
 */
function addCalls(table: Table, apps: readonly App[]): void {
  const listPods = ({ groups }: App) => groups.flatMap(({ pods }) => pods);
  const owners = new Map<string, App[]>();
  for (const app of apps) {
    const addresses = [
      ...app.services.map(({ entry }) => entry.address),
      ...listPods(app).flatMap(({ entry }) => entry.addresses ?? []),
    ];
    for (const address of addresses) getOrInsert(owners, address, () => []).push(app);
  }

  const calls = new Map(listEntries(table, "calls"));
  for (const app of apps) {
    const called = new Map<App, boolean>();
    for (const { key } of listPods(app)) {
      const { destinations = {} } = calls.get(`calls/${splitKey(key).join("/")}`) ?? {};
      for (const [address, state] of Object.entries(destinations)) {
        for (const other of owners.get(address) ?? []) {
          if (other !== app) called.set(other, called.get(other) || state === "failing");
        }
      }
    }

    app.calls = [...called]
      .map(([other, isFailing]) => {
        const suffix = other.namespace === app.namespace ? "" : `.${other.namespace}`;
        return { name: getAppName(other) + suffix, isFailing };
      })
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}
