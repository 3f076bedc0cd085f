import { beforeFirst } from "@flotilla/base";
import type { Trace, TraceStep } from "./dashboard-api.ts";
import type { Key } from "./entries.ts";
import type { ClusterEvent, PodCreated, RequestServed } from "./events.ts";
import { listEntries, type Table } from "./frame.ts";

/** What happens later than this after a request is not attributed to it. */
export const TRACE_MS = 300_000;
/** A request with many consequences, such as a Deployment of 1,000 pods, shows the first ones. */
const MAX_PODS = 20;

const WORKLOADS: Record<string, string> = {
  deployments: "Deployment",
  statefulsets: "StatefulSet",
  daemonsets: "DaemonSet",
  jobs: "Job",
};

/**
 * Returns the key of the object that a request wrote. Objects without an entry are named
 * "configmaps/default/settings".
 */
export function getSubject({ resource, namespace, name }: RequestServed): Key | string {
  const plain = beforeFirst(resource, "/");
  if (plain === "pods") return `pod/${namespace}/${name}`;
  if (plain === "services") return `service/${namespace}/${name}`;
  if (plain === "nodes") return `node/${name}`;
  const kind = WORKLOADS[plain];
  if (kind) return `workload/${namespace}/${kind}/${name}`;
  return [plain, namespace, name].filter(Boolean).join("/");
}

/**
 * Traces the effects of a request. Pods are attributed to it if it wrote their workload and no
 * other request did so before they were created or deleted.
 * @param events everything from the request until TRACE_MS later, oldest first
 * @param table the table at the time of the request
 */
export function traceRequest(
  request: RequestServed,
  events: readonly ClusterEvent[],
  table: Table,
): Trace {
  const subject = getSubject(request);
  const received = request.at - request.durationMs;
  const steps: TraceStep[] = [
    {
      at: received,
      what: "received",
      subject: `process/${request.node}/kube-apiserver`,
      node: request.node,
    },
  ];
  if (request.code >= 300) return { request, steps };
  const leader = [...listEntries(table, "member")].find(([, { role }]) => role === "leader")?.[0];
  // The API server responds right after the write is committed.
  steps.push({
    at: request.at,
    what: "written",
    subject,
    ...(leader ? { node: leader.slice("member/".length) } : {}),
  });

  const nextWrite = events.find(
    (event) => event.type === "request" && event.at > request.at && getSubject(event) === subject,
  );
  const attributed = events.filter(
    ({ at }) => at >= received && at <= (nextWrite?.at ?? received + TRACE_MS),
  );
  const created = attributed.filter(
    (event): event is PodCreated =>
      event.type === "pod-created" && (event.pod === subject || event.owner === subject),
  );
  const pods = new Set(created.slice(0, MAX_PODS).map(({ pod }) => pod));
  // Consequences of pods that were created in time may come later than the next write.
  for (const event of events) {
    if (event.at >= received) {
      steps.push(...toTraceSteps(event, pods, subject, attributed.includes(event), table));
    }
  }
  return { request, steps: steps.sort((a, b) => a.at - b.at) };
}

function toTraceSteps(
  event: ClusterEvent,
  pods: ReadonlySet<Key>,
  subject: string,
  inTime: boolean,
  table: Table,
): TraceStep[] {
  const { at } = event;

  switch (event.type) {
    case "replicaset-created":
    case "replicaset-scaled":
      return inTime && event.owner === subject
        ? [{ at, what: event.type, subject: event.replicaSet }]
        : [];
    case "pod-created":
      return pods.has(event.pod) && event.pod !== subject
        ? [{ at, what: "created", subject: event.pod }]
        : [];
    case "pod-scheduled":
      return pods.has(event.pod)
        ? [{ at, what: "scheduled", subject: event.pod, node: event.node }]
        : [];
    case "image-pulled":
    case "container-started":
      return pods.has(event.pod) ? [{ at, what: event.type, subject: event.pod }] : [];
    case "pod-ready":
      return pods.has(event.pod) ? [{ at, what: "ready", subject: event.pod }] : [];
    case "endpoints-changed": {
      const attributed =
        event.added.some((pod) => pods.has(pod)) || (inTime && event.service === subject);
      return attributed ? [{ at, what: "endpoint", subject: event.service }] : [];
    }
    case "pod-deleted": {
      const entry = table.get(event.pod);
      const owner = entry && "owner" in entry ? entry.owner : undefined;
      return inTime && (event.pod === subject || owner === subject)
        ? [{ at, what: "deleted", subject: event.pod }]
        : [];
    }
    default:
      return [];
  }
}
