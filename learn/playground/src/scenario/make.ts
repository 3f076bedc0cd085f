import type { KubeObject } from "@flotilla/api";
import { afterLast, beforeFirst } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import type { ApiServer } from "@flotilla/dashboard-server/core.ts";
import { listedKinds, typeNamed } from "@flotilla/dashboard-server/core.ts";
import { formatFault } from "@flotilla/faults";
import {
  type FaultEntry,
  type Key,
  type LiveTable,
  listEntries,
  type Table,
} from "@flotilla/recording";
import { minimal } from "./minimal.ts";
import type { Scenario } from "./scenario.ts";
import { FOREVER_SECONDS } from "./step.ts";

/** Field managers that belong to the cluster rather than to a user. */
const SYSTEM = /^(kube-|node$|admin$|clusterrole)/;
/** The names of namespaces that every cluster has, and of objects that every namespace has. */
const BUILTIN_NAMES = /^(default|kubernetes|kube-.*)$/;
/**
 * Secrets must not end up in a link, and users don't create the other kinds. Listing the last three
 * calls other components, which may be partitioned.
 */
const EXCLUDED_KINDS = new Set([
  ...["Secret", "Node", "Event", "Lease", "Endpoints", "EndpointSlice", "ControllerRevision"],
  ...["ComponentStatus", "NodeMetrics", "PodMetrics"],
]);

/**
 * Builds a scenario from the cluster's current state: all user-created objects and all active
 * faults.
 */
export async function makeScenario(
  api: ApiServer,
  live: LiveTable,
  question: string | undefined,
): Promise<Scenario> {
  const kinds = listedKinds(await api.kinds()).filter(({ kind }) => !EXCLUDED_KINDS.has(kind));
  const found = await Promise.all(
    kinds.map(async ({ type, kind }) => {
      const { apiVersion, items } = await api.get<
        KubeObject & { apiVersion: string; items: KubeObject[] }
      >(typeNamed(type), {}, { resourceVersion: "0" });
      return items
        .map((item) => ({ ...item, apiVersion, kind }))
        .filter((object) => isUserCreated(object))
        .map((object) => minimal(object));
    }),
  );
  const objects = found
    .flat()
    .sort((one, other) => Number(other.kind === "Namespace") - Number(one.kind === "Namespace"));
  const steps = stepsTo(live.table);
  return {
    ...(question && { question }),
    ...(objects.length > 0 && { objects }),
    ...(steps.length > 0 && { steps }),
  };
}

function isUserCreated({ kind, metadata }: KubeObject): boolean {
  const {
    name = "",
    namespace,
    managedFields = [],
    ownerReferences = [],
    deletionTimestamp,
  } = metadata;
  if (ownerReferences.length > 0 || deletionTimestamp) return false;
  if (managedFields.length > 0) {
    return managedFields.some(
      ({ manager = "", subresource }) => !subresource && !SYSTEM.test(manager),
    );
  }
  // An object that only has a name has no managedFields.
  return (
    (kind === "Namespace" || namespace !== undefined) &&
    !BUILTIN_NAMES.test(name) &&
    !namespace?.startsWith("kube-")
  );
}

/** Returns the steps that reproduce the current faults in a new cluster. */
function stepsTo(table: Table): string[] {
  const faults = [...listEntries(table, "fault")].map(([, fault]) => formatStep(fault));
  const broken = new Set([...listEntries(table, "fault")].flatMap(([, { targets }]) => targets));
  const nodes = [...listEntries(table, "node")].filter(([key]) => !broken.has(key));
  const off = nodes
    .filter(([, { state }]) => state === "dead")
    .map(([key]) => `stop ${toTargetName(key)}`);
  const paused = nodes.filter(([, { state }]) => state === "paused");
  const pausedNodes = new Set(paused.map(([key]) => toTargetName(key)));
  const processes = [...listEntries(table, "process")].filter(
    ([key, { state }]) =>
      state === "paused" &&
      !broken.has(key) &&
      !pausedNodes.has(beforeFirst(key.slice("process/".length), "/")),
  );
  return [
    ...faults,
    ...off,
    ...[...paused, ...processes].map(([key]) => `pause ${toTargetName(key)}`),
  ];
}

function formatStep({ spec, label }: FaultEntry): string {
  if (!spec) throw new UsageError(`a link can't contain the fault "${label}"; heal it first`);
  // Without a duration, `pause` would be the action, which lasts until `resume`.
  return `${formatFault(spec)}${spec.action === "pause" ? ` for ${FOREVER_SECONDS}s` : ""}`;
}

/** Returns the target name for a key, such as "cp1" or "etcd@cp1". */
function toTargetName(key: Key): string {
  const [type, node, component] = key.split("/");
  return type === "process" ? `${component}@${node}` : afterLast(key, "/");
}
