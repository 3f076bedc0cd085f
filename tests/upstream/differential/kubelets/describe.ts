// Describes what a kubelet says about a pod as lines that can be compared between two kubelets.
import type { Json } from "../api.ts";
import { flat } from "../state.ts";

/** Texts that differ between two kubelets, or between two runs of the same one. */
const VOLATILE: [text: RegExp, placeholder: string][] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "<uid>"],
  [/\b[0-9a-f]{64}\b/g, "<id>"],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, "<time>"],
  [/(?<![\d.])(10|172)\.\d+\.\d+\.\d+\b/g, "<ip>"],
  [/\bkube-api-access-\w{5}\b/g, "<token volume>"],
  [/\/[\w./-]+(?=\/pods\/<uid>\/)/g, "<kubelet root>"],
  [/\bworker[12]\b/g, "<node>"],
  [/(?<![a-mo-z])(ours|upstream)(?![a-z])/g, "<namespace>"],
  // Whether the token's volume was mounted by then is nondeterministic.
  [/<token volume> (?=v\b)|(?<=\bv) <token volume>/g, ""],
  // If the whole pod ends with a container, upstream doesn't say why it stops the container. Ours
  // does.
  [
    /^(Container \S+ failed \w+ probe|Stopping container \S+|killing|The container is removed .*)$/g,
    "<why it is stopped>",
  ],
  [/\d+(?= characters requested)/g, "<length with the namespace>"],
  // Upstream's kubelet can't run the cluster's own pods of its node.
  [/(?<=requested: \d+, used: )\d+/g, "<used>"],
  // The duration of a pull, a backoff or a wait.
  [/\b(\d+h)?(\d+m)?\d+(\.\d+)?(ms|µs|s)\b/g, "<duration>"],
];

/** Upstream reports this value for pods without a limit on cgroup v1 hosts. */
const NO_LIMIT = "9007199254740988Ki";

/** Errors from a probe or mount that races with termination. */
const TOO_LATE =
  /probe errored .*(no running task|CONTAINER_EXITED|stopped state|ttrpc: closed|container not running)|probe failed: $|" not registered$/;

/** Returns a pod's status without what each kubelet chooses itself. */
export function statusLines({ metadata, status }: Json): string[] {
  if (status.resources?.limits?.memory === NO_LIMIT) delete status.resources.limits.memory;
  // Upstream reads the resources of a whole pod from its cgroup, or from its spec, or finds none,
  // depending on when the pod has ended.
  if (["Succeeded", "Failed"].includes(status.phase)) delete status.resources;
  // Ours doesn't write the status again when a pod that has ended is deleted, and so its last
  // generation isn't observed.
  if (metadata.deletionTimestamp && ["Succeeded", "Failed"].includes(status.phase)) {
    for (const each of [status, ...(status.conditions ?? [])]) delete each.observedGeneration;
  }

  // When a rejected pod is deleted, upstream's kubelet reports its containers as waiting. Ours
  // leaves the status unchanged.
  if (metadata.deletionTimestamp && status.message?.startsWith("Pod was rejected")) {
    return [`${metadata.name}: ${status.phase}`];
  }

  for (const list of ["containerStatuses", "initContainerStatuses"]) {
    for (const each of status[list] ?? []) {
      // Ours reports the backoff immediately. Upstream reports the terminated state, and the
      // backoff only after another sync.
      if (
        each.lastState?.terminated &&
        ["CrashLoopBackOff", "RunContainerError"].includes(each.state?.waiting?.reason)
      ) {
        each.state = each.lastState;
      }
      if (each.state?.terminated) delete each.lastState;
      // How often a container has crashed by now depends on the moment.
      if (each.restartCount > 1) each.restartCount = "several";
    }
  }

  return flat(JSON.parse(normalize(JSON.stringify(status))), "").map(
    (line) => `${metadata.name}: ${line}`,
  );
}

/**
 * Returns the different events about each pod. How often they were repeated depends on the time.
 */
export function eventLines(events: readonly Json[]): string[] {
  const lines = events
    .filter(({ involvedObject, source, reportingComponent }) => {
      return (
        involvedObject.kind === "Pod" &&
        (source?.component === "kubelet" || reportingComponent === "kubelet")
      );
    })
    .filter(({ message }) => !TOO_LATE.test(message))
    .map(({ involvedObject: { name, fieldPath = "" }, type, reason, message }) => {
      return `${name}: event ${type} ${reason} ${fieldPath}: ${normalize(message.replace("(combined from similar events): ", ""))}`;
    });
  return [...new Set(lines)];
}

const normalize = (text: string): string =>
  VOLATILE.reduce((soFar, [pattern, word]) => soFar.replace(pattern, word), text);
