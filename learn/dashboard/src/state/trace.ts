import { type ClusterEvent, entriesOf, type Key, type Table, type Trace, type TraceStep } from "@flotilla/recording";
import { effect, type ReadonlySignal, signal } from "@preact/signals";
import type { Requests } from "./requests.ts";

/** Follows the picked event: what it caused, if it is a request. */
export function followTrace(
  event: ReadonlySignal<ClusterEvent | undefined>,
  requests: Pick<Requests, "trace">,
): ReadonlySignal<Trace | undefined> {
  const trace = signal<Trace | undefined>();
  effect(() => {
    const picked = event.value;
    trace.value = undefined;
    if (picked?.type !== "request") return;
    const show = (found: Trace) => {
      if (event.peek() === picked) trace.value = found;
    };
    // The recording may have dropped a request's causes already. What is known is then the request itself.
    requests.trace(picked.id).then(show, () => show({ request: picked, steps: [] }));
  });
  return trace;
}

/** The part of the cluster that does a step of a request's way. */
export function partOf({ what, machine, subject }: TraceStep, table: Table): Key | undefined {
  const leader = (component: string) => {
    const entry = [...entriesOf(table, "leader")].find(([key]) => key === `leader/${component}`)?.[1];
    return entry && (`process/${entry.machine}/${component}` as const);
  };
  switch (what) {
    case "received":
      return machine ? `process/${machine}/kube-apiserver` : undefined;
    case "written":
      return machine ? `member/${machine}` : [...entriesOf(table, "member")].find(([, { role }]) => role === "leader")?.[0];
    case "created":
    case "endpoint":
      return leader("kube-controller-manager");
    case "scheduled":
      return leader("kube-scheduler");
    case "image-pulled":
    case "container-started":
      return machine ? `process/${machine}/kubelet` : undefined;
    case "ready":
      return subject.startsWith("pod/") ? (subject as Key) : undefined;
  }
}
