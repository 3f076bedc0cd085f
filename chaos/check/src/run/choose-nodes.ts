// Chooses the workers that a scenario hits. Pure.
import type { Pod } from "@flotilla/api";
import type { Copy } from "../copies/copies.ts";
import { type Behavior, findOwner, isPlacedAs } from "../model/application.ts";

/**
 * Chooses the group of workers whose failure is most likely to show a flaw: one with all replicas of
 * a workload, or else the one with the most pods that requests depend on.
 * @param groups single workers, or the workers of each zone
 * @returns undefined if no group has such pods, or each also has what the cluster can't do without
 */
export function chooseNodes(
  { placement, workloads }: Copy,
  { reached, requests }: Pick<Behavior, "reached" | "requests">,
  groups: readonly (readonly string[])[],
  all: readonly Pod[],
): readonly string[] | undefined {
  const pods = all.filter(({ metadata }) => !metadata.deletionTimestamp);
  const isOn = (nodes: readonly string[]) => (pod: Pod) => nodes.includes(pod.spec?.nodeName ?? "");

  const score = (nodes: readonly string[]) =>
    workloads.reduce((sum, workload) => {
      if (!reached.includes(workload.id)) return sum;
      const { length } = pods
        .filter(isOn(nodes))
        .filter((pod) => isPlacedAs(workload, placement, findOwner(pod)));
      return sum + (length >= workload.replicas ? 100 * length : length);
    }, 0);

  // Without the cluster's DNS or its Ingress proxy, requests would fail whatever the application does.
  const isProxied = requests.length === 0 || requests.some(({ route }) => route.kind !== "Service");
  const needed = ["kube-dns", ...(isProxied ? ["ingress"] : [])].map((app) =>
    pods.filter(
      ({ metadata }) =>
        metadata.namespace === "kube-system" && metadata.labels?.["k8s-app"] === app,
    ),
  );
  const isDispensable = (nodes: readonly string[]) =>
    needed.every((replicas) => replicas.length === 0 || !replicas.every(isOn(nodes)));

  return groups
    .filter((nodes) => score(nodes) > 0 && isDispensable(nodes))
    .sort((a, b) => score(b) - score(a))[0];
}
