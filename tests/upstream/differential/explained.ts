// Differences from upstream's controllers and scheduler that are intentional or nondeterministic.
import type { Json } from "./api.ts";

interface Explanation {
  why: string;
  resources: readonly string[];
  /**
   * Removes the difference from an object of either side. If it returns "only-there", the object is
   * left out of the comparison.
   */
  apply(object: Json): "only-there" | undefined;
}

const ACCOUNT_UID = "kubernetes.io/serviceaccount/service-account.uid";
const NO_PREEMPTION =
  /(?<=\.) (not found|no new claims to deallocate, preemption: 0\/\d+ nodes are available: \d+ Preemption is not helpful for scheduling\.)$/;
const text = (base64: string): string => Buffer.from(base64, "base64").toString();

const EXPLAINED: readonly Explanation[] = [
  {
    why: "Each side has its own certificates",
    resources: ["configmaps"],
    apply({ metadata, data }) {
      if (metadata.name === "kube-root-ca.crt") data["ca.crt"] = "<certificate>";
      return undefined;
    },
  },
  {
    why: "Each side has its own certificates and keys. What the tokens say is compared",
    resources: ["secrets"],
    apply({ type, data }) {
      if (type !== "kubernetes.io/service-account-token" || !data?.token) return undefined;
      data["ca.crt"] = "<certificate>";
      const [header, claims] = text(data.token)
        .split(".")
        .slice(0, 2)
        .map((part) => JSON.parse(text(part)));
      data.token = {
        header: { ...header, kid: typeof header.kid },
        claims: { ...claims, [ACCOUNT_UID]: typeof claims[ACCOUNT_UID] },
      };
      return undefined;
    },
  },
  {
    why: "If a pod is rejected before any node is evaluated, upstream's message ends with a plugin's internal error, 'not found'. Ours says that preemption doesn't help",
    resources: ["events", "pods"],
    apply(object) {
      const reports =
        object.reason === "FailedScheduling" ? [object] : (object.status?.conditions ?? []);
      for (const each of reports.filter(({ message }: Json) => message)) {
        each.message = each.message.replace(NO_PREEMPTION, "");
      }
      return undefined;
    },
  },
  {
    why: "While a pod's ResourceClaim doesn't exist, upstream's scheduler skips the pod silently. Ours reports what is missing",
    resources: ["events", "pods"],
    apply(object) {
      const reportsMissingClaim = ({ message = "" }: Json) =>
        /resourceclaim\.resource\.k8s\.io "[^"]*" not found/.test(message);
      if (object.reason === "FailedScheduling") {
        return reportsMissingClaim(object) ? "only-there" : undefined;
      }
      if (object.status?.conditions) {
        object.status.conditions = object.status.conditions.filter(
          (each: Json) => !reportsMissingClaim(each),
        );
      }
      return undefined;
    },
  },
  {
    why: "Upstream's scheduler means to name the preemptor as the related object, but in 1.36.2 it fails to make a reference to it",
    resources: ["events"],
    apply(event) {
      if (event.reason === "Preempted") delete event.related;
      return undefined;
    },
  },
  {
    why: "A node that is ready again loses its two taints one after the other. Whether a pod gets onto it in between is chance",
    resources: ["events"],
    apply: ({ reason, message }) =>
      reason === "TaintManagerEviction" && message.startsWith("Cancelling")
        ? "only-there"
        : undefined,
  },
  {
    why: "How many writes it took to follow the pods is chance, and the last of them may have had no time to tell",
    resources: ["endpoints", "endpointslices", "events"],
    apply({ metadata, reason }) {
      delete metadata.generation;
      delete metadata.annotations;
      return reason === "FailedToUpdateEndpoint" ? "only-there" : undefined;
    },
  },
];

export function explain(resource: string, object: Json): "only-there" | undefined {
  let result: "only-there" | undefined;
  for (const each of EXPLAINED) {
    if (each.resources.includes(resource) && each.apply(object) === "only-there") {
      result = "only-there";
    }
  }
  return result;
}
