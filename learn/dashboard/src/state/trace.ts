import {
  type ClusterEvent,
  type Key,
  listEntries,
  type Table,
  type Trace,
  type TraceStep,
} from "@flotilla/recording";
import { effect, type ReadonlySignal, signal } from "@preact/signals";
import type { Requests } from "./requests.ts";

/** Returns a signal with the selected event's trace, if it is a request. */
export function followTrace(
  event: ReadonlySignal<ClusterEvent | undefined>,
  requests: Pick<Requests, "trace">,
): ReadonlySignal<Trace | undefined> {
  const trace = signal<Trace | undefined>();
  effect(() => {
    const selectedEvent = event.value;
    trace.value = undefined;
    if (selectedEvent?.type !== "request") return;
    const show = (found: Trace) => {
      if (event.peek() === selectedEvent) trace.value = found;
    };
    // The recording may have dropped the request's effects already. Then show only the request.
    requests.trace(selectedEvent.id).then(show, () => show({ request: selectedEvent, steps: [] }));
  });
  return trace;
}

/** Returns the component that performs a step of a trace. */
export function componentOfStep({ what, node, subject }: TraceStep, table: Table): Key | undefined {
  const leader = (component: string) => {
    const entry = [...listEntries(table, "leader")].find(
      ([key]) => key === `leader/${component}`,
    )?.[1];
    return entry && (`process/${entry.node}/${component}` as const);
  };

  switch (what) {
    case "received":
      return node ? `process/${node}/kube-apiserver` : undefined;
    case "written":
      return node
        ? `member/${node}`
        : [...listEntries(table, "member")].find(([, { role }]) => role === "leader")?.[0];
    case "replicaset-created":
    case "replicaset-scaled":
    case "created":
    case "endpoint":
      return leader("kube-controller-manager");
    case "scheduled":
      return leader("kube-scheduler");
    case "image-pulled":
    case "container-started":
      return node ? `process/${node}/kubelet` : undefined;
    case "ready":
      return subject.startsWith("pod/") ? (subject as Key) : undefined;
  }
}
