import type { SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { repeat } from "../registry/repeat.ts";

const NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"];
const PRIORITY_CLASSES = [
  {
    name: "system-cluster-critical",
    value: 2_000_000_000,
    description:
      "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
  },
  {
    name: "system-node-critical",
    value: 2_000_001_000,
    description: "Used for system critical pods that must not be moved from their current node.",
  },
];

/** How often missing namespaces are created, as by upstream's system namespaces controller. */
const ENSURE_MS = 60_000;

/**
 * Creates a system namespace again after it has been deleted, which is possible for
 * kube-node-lease.
 */
export function keepNamespaces(ctx: SyncedServerContext, signal: AbortSignal): void {
  repeat(ctx, signal, {
    name: "system-namespaces",
    periodMs: ENSURE_MS,
    work: () => ensureNamespaces(ctx),
  });
}

/** Creates the namespaces that every cluster has. Several servers may do this at the same time. */
export async function ensureNamespaces(ctx: SyncedServerContext): Promise<void> {
  const definition = ctx.definitions.get("", "v1", "namespaces");
  await Promise.all(
    NAMESPACES.map((name) =>
      ensure(ctx, definition, "", {
        kind: "Namespace",
        apiVersion: "v1",
        metadata: { name, labels: { "kubernetes.io/metadata.name": name } },
        spec: { finalizers: ["kubernetes"] },
        status: { phase: "Active" },
      }),
    ),
  );
}

export async function ensurePriorityClasses(ctx: SyncedServerContext): Promise<void> {
  const definition = ctx.definitions.find("scheduling.k8s.io", "v1", "priorityclasses");
  if (!definition) return;
  await Promise.all(
    PRIORITY_CLASSES.map(({ name, value, description }) =>
      ensure(ctx, definition, "", {
        kind: "PriorityClass",
        apiVersion: "scheduling.k8s.io/v1",
        metadata: { name, generation: 1 },
        value,
        description,
        preemptionPolicy: "PreemptLowerPriority",
      }),
    ),
  );
}
