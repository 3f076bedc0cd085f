// How the application of a lab or a check is doing, judged by the cluster's state.
import type { ApplicationHealth } from "@flotilla/exercises/drills/view.ts";
import { listEntries, podHealth, type Table } from "@flotilla/recording";
import { type App, buildApps, countEndpoints } from "../workloads/apps.ts";

/** Matches the namespaces of labs, and those that `flotilla check` names itself. */
const EXERCISE_NAMESPACE = /^(lab|check)-/;

/**
 * Returns the health of the application of a lab or check. Returns undefined if no lab or check has
 * a Service that selects pods.
 */
export function judgeApplication(table: Table): ApplicationHealth | undefined {
  const isRunning = [...listEntries(table, "service")].some(([key]) =>
    EXERCISE_NAMESPACE.test(key.slice("service/".length)),
  );
  if (!isRunning) return undefined;

  const apps = buildApps(table).filter(({ namespace }) => EXERCISE_NAMESPACE.test(namespace));
  const services = apps.flatMap((app) => app.services).filter(({ entry }) => entry.hasSelector);
  if (services.length === 0) return undefined;

  // A pod stays an endpoint until the control plane notices that its node is gone.
  const nodes = new Map(listEntries(table, "node"));
  const isLost = (node: string) => (nodes.get(`node/${node}`)?.state ?? "running") !== "running";
  const hasLostEndpoint = ({ groups }: App) =>
    groups.some(({ pods }) =>
      pods.some((pod) => pod.endpoint === "ready" && isLost(pod.entry.node)),
    );

  const unserved = services.filter((service) => countEndpoints(service) === 0);
  if (unserved.length === services.length) return "down";
  const isFailing = (app: App) => hasLostEndpoint(app) || app.calls.some((call) => call.isFailing);
  return unserved.length > 0 || apps.some(isFailing) ? "degraded" : "healthy";
}

/** Counts the pods in a lab's namespace that are meant to be running. */
export function countLabPods(
  table: Table,
  namespace: string | undefined,
): { ready: number; all: number; health: ApplicationHealth } {
  const states = [...listEntries(table, "pod")]
    .filter(([key]) => key.startsWith(`pod/${namespace}/`))
    .map(([, entry]) => podHealth(entry))
    .filter((state) => state !== "completed" && state !== "leaving");
  const ready = states.filter((state) => state === "ready").length;
  const all = states.length;
  return { ready, all, health: all === 0 ? "unknown" : ready < all ? "degraded" : "healthy" };
}
