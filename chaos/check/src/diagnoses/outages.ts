// Times in which a workload had no pod that could serve.
import { matchesLabelSelector } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { HOSTNAME, ZONE } from "../model/application.ts";
import type { Period, PodRecord } from "../model/records.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Explanation,
  explainEach,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  findTarget,
  formatSeconds,
  hasLostPower,
  isReadyAt,
  isRollout,
  PROXY_SYNC_MS,
  selectOverlapping,
} from "./evidence.ts";
import {
  addReplica,
  allowOneEviction,
  hasClaims,
  isReplicable,
  patchPods,
  patchWorkload,
  REPLICA_CAVEAT,
} from "./patches.ts";

/** Returns the pod whose container the scenario has killed, directly or through its memory limit. */
function findCrashedPod(evidence: Evidence): PodRecord | undefined {
  if (!["crash", "memory-limit"].includes(evidence.scenario.type)) return undefined;
  return findTarget(evidence)?.pods.find(({ exits }) =>
    exits.some(({ atMs }) => atMs >= evidence.startMs),
  );
}

/**
 * Returns when a pod could serve. A pod that has crashed or lost power stays ready until Kubernetes
 * notices.
 */
function listServingPeriods(evidence: Evidence, pod: PodRecord): Period[] {
  const { startMs } = evidence;
  const hasDied = pod === findCrashedPod(evidence) || hasLostPower(evidence, pod);
  return pod.readyPeriods.map(({ fromMs, toMs }) =>
    hasDied && fromMs < startMs ? { fromMs, toMs: Math.min(toMs, startMs) } : { fromMs, toMs },
  );
}

function listGaps(evidence: Evidence, { pods }: ObservedWorkload): Period[] {
  const serving = pods.flatMap((pod) => listServingPeriods(evidence, pod));
  const gaps: Period[] = [];
  let servedUntilMs = evidence.startMs;
  for (const { fromMs, toMs } of serving.sort((a, b) => a.fromMs - b.fromMs)) {
    if (fromMs > servedUntilMs) gaps.push({ fromMs: servedUntilMs, toMs: fromMs });
    servedUntilMs = Math.max(servedUntilMs, toMs);
  }
  if (servedUntilMs < evidence.endMs) gaps.push({ fromMs: servedUntilMs, toMs: evidence.endMs });
  return gaps;
}

interface Outage {
  workload: ObservedWorkload;
  failures: Sample[];
  /** A description of the outage, such as "web was unavailable for 4.2 s". */
  text: string;
}

/**
 * Explains the outages of the workloads that requests depend on. A gap only counts if requests
 * kept failing until it ended, since they may do without a workload that the application calls.
 */
function explainOutages(
  evidence: Evidence,
  all: readonly Sample[],
  explain: (outage: Outage) => Pick<Explanation, "text" | "advice" | "hypotheses"> | undefined,
): Explanation[] {
  const { workloads, reached, scenario, release, startMs } = evidence;
  const hit = workloads
    .filter(({ id }) => reached.includes(id) && id === (scenario.target ?? id))
    // A workload that an upgrade adds has had no outage.
    .filter(({ pods }) => !release || pods.some(({ createdMs }) => createdMs < startMs));

  return explainEach(hit, (workload) => {
    const gaps: { failures: Sample[]; durationMs: number }[] = [];
    for (const { fromMs, toMs } of listGaps(evidence, workload)) {
      const failures = selectOverlapping(all, { fromMs, toMs: toMs + PROXY_SYNC_MS });
      const hasLasted = failures.some(({ endMs }) => endMs >= toMs - PROXY_SYNC_MS);
      // A pod that is ready may not listen yet, and kube-proxy has to add it.
      const lastMs = Math.max(toMs, failures.at(-1)?.startMs ?? toMs);
      if (hasLasted) gaps.push({ failures, durationMs: lastMs - fromMs });
    }

    if (gaps.length === 0) return undefined;

    const failures = [...new Set(gaps.flatMap((gap) => gap.failures))];
    const totalMs = gaps.reduce((sum, { durationMs }) => sum + durationMs, 0);
    const text = `${workload.id} was unavailable for ${formatSeconds(totalMs)}`;
    const explanation = explain({ workload, failures, text });
    return explanation
      ? { workload: workload.id, failures, isObserved: true, ...explanation }
      : undefined;
  });
}

export const rolloutStrategy = defineDiagnosis({
  name: "rollout-strategy",
  explain: (evidence, failures) =>
    explainOutages(evidence, failures, ({ workload, text }) => {
      const { type, rollingUpdate } = workload.object.spec.strategy ?? {};
      if (!isRollout(evidence) || workload.kind !== "Deployment") return undefined;

      const maxUnavailable = rollingUpdate?.maxUnavailable ?? 0;
      const share = Number.parseFloat(`${maxUnavailable}`);
      const takesAll =
        typeof maxUnavailable === "string" ? share >= 100 : share >= workload.replicas;
      if (type !== "Recreate" && !takesAll) return undefined;

      const cause =
        type === "Recreate" ? "the strategy Recreate" : `maxUnavailable: ${maxUnavailable}`;
      const strategy = { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
      const found = {
        text: `${text}, because ${cause} stops all old pods before a new one is ready`,
      };
      if (!isReplicable(workload)) {
        const advice =
          "It may hold data that two pods can't use at once. If so, accept the outage, or move the data out of the pod.";
        return { ...found, advice };
      }
      const hypothesis = {
        change: "a rolling update with maxUnavailable: 0",
        advice: "Use a rolling update with maxUnavailable: 0.",
        caveat: "Two versions then run side by side, and the check has only run one",
        patches: [patchWorkload(workload, { strategy })],
      };
      return { ...found, hypotheses: [hypothesis] };
    }),
});

export const singleReplica = defineDiagnosis({
  name: "single-replica",
  explain: (evidence, failures) =>
    explainOutages(evidence, failures, ({ workload, text }) => {
      if (workload.replicas !== 1) return undefined;
      const cause = `${text}, because it has only one replica`;
      if (isReplicable(workload)) {
        const hypothesis = {
          change: "a second replica",
          advice: "Run two replicas.",
          caveat: REPLICA_CAVEAT,
          patches: addReplica(workload),
        };
        return { text: cause, hypotheses: [hypothesis] };
      }
      return {
        text: cause,
        advice:
          "It may hold data, which a second replica wouldn't share. Use its own replication and failover, or accept the outage.",
      };
    }),
});

const hasLostAll = (evidence: Evidence, { pods }: ObservedWorkload): boolean =>
  pods
    .filter((pod) => isReadyAt(pod, evidence.startMs))
    .every((pod) => hasLostPower(evidence, pod));

export const replicasOnOneNode = defineDiagnosis({
  name: "replicas-on-one-node",
  explain: (evidence, failures) =>
    explainOutages(evidence, failures, ({ workload, text }) => {
      if (evidence.scenario.type !== "power-failure" || !hasLostAll(evidence, workload)) {
        return undefined;
      }

      const cause = `${text}, because all of its replicas ran on ${evidence.nodes.join()}`;
      if (workload.kind === "Deployment" && hasClaims(workload)) {
        return { text: cause, advice: "Give each replica its own volume, or use shared storage." };
      }
      const hypothesis = {
        change: "a topology spread constraint",
        advice: "Spread them over the nodes with a topology spread constraint.",
        patches: [patchPods(workload, spreadOver(HOSTNAME, workload))],
      };
      return { text: cause, hypotheses: [hypothesis] };
    }),
});

export const replicasInOneZone = defineDiagnosis({
  name: "replicas-in-one-zone",
  explain: (evidence, failures) =>
    explainOutages(evidence, failures, ({ workload, text }) => {
      if (evidence.scenario.type !== "zone-failure" || !hasLostAll(evidence, workload)) {
        return undefined;
      }
      const hypothesis = {
        change: "a topology spread constraint for zones",
        advice: "Spread them over the zones with a topology spread constraint.",
        patches: [patchPods(workload, spreadOver(ZONE, workload))],
      };
      return {
        text: `${text}, because all of its replicas ran in the zone of ${evidence.nodes.join(" and ")}`,
        hypotheses: [hypothesis],
      };
    }),
});

/** Returns a patch of the pod spec. It also removes what keeps the pods on one node or in one zone. */
function spreadOver(key: string, { kind, object: { spec } }: ObservedWorkload): object {
  const { nodeName, nodeSelector, affinity } = spec.template.spec ?? {};
  const terms = [
    ...(affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }) => podAffinityTerm,
    ),
  ];
  const attractsItself = ({ topologyKey, labelSelector }: (typeof terms)[number]) =>
    [HOSTNAME, key].includes(topologyKey) &&
    matchesLabelSelector(labelSelector, spec.template.metadata?.labels);

  const constraint = {
    topologyKey: key,
    maxSkew: 1,
    whenUnsatisfiable: "DoNotSchedule",
    nodeTaintsPolicy: "Honor",
    labelSelector: spec.selector,
    ...(kind === "Deployment" && { matchLabelKeys: ["pod-template-hash"] }),
  };
  return {
    ...(nodeName && { nodeName: null }),
    ...(nodeSelector?.[HOSTNAME] && { nodeSelector: { [HOSTNAME]: null } }),
    ...(terms.length > 0 && terms.every(attractsItself) && { affinity: { podAffinity: null } }),
    topologySpreadConstraints: [constraint],
  };
}

export const noBudget = defineDiagnosis({
  name: "no-budget",
  explain: (evidence, failures) =>
    explainOutages(evidence, failures, ({ workload, text }) => {
      if (evidence.scenario.type !== "drain") return undefined;
      const budget = workload.budget
        ? `the PodDisruptionBudget ${workload.budget.metadata.name} allows that`
        : "no PodDisruptionBudget forbids that";
      return {
        text: `${text}: its last pod was evicted before a replacement was ready, and ${budget}`,
        hypotheses: [
          {
            change: "a budget with maxUnavailable: 1",
            advice: "Give it a PodDisruptionBudget with maxUnavailable: 1.",
            patches: [allowOneEviction(workload)],
          },
        ],
      };
    }),
});

export const undetectedNode = defineDiagnosis({
  name: "undetected-node-failure",
  isUnavoidable: true,
  explain(evidence, all) {
    const { workloads, addonPods, nodes, startMs, faultEndMs } = evidence;
    // The nodes of a zone are noticed up to 15 s apart, and the last may only have had a DNS server.
    const unreadyMs = [...workloads.flatMap(({ pods }) => pods), ...addonPods]
      .filter((pod) => hasLostPower(evidence, pod))
      .flatMap(({ readyPeriods }) => readyPeriods.filter(({ fromMs }) => fromMs < startMs))
      .map(({ toMs }) => Math.min(toMs, faultEndMs));
    if (unreadyMs.length === 0) return [];

    const detectedMs = Math.max(...unreadyMs);
    const failures = selectOverlapping(all, { fromMs: startMs, toMs: detectedMs + PROXY_SYNC_MS });
    const text = `they were sent in the ${formatSeconds(detectedMs - startMs)} in which the pods on ${nodes.join(" and ")} still counted as ready`;
    return failures.length > 0 ? [{ failures, text }] : [];
  },
});

/**
 * Detects stale conntrack entries. conntrack sends a new connection to a dead pod if it has the
 * source port of an earlier, unanswered one. The kernel reports no event for that, so the evidence
 * is circumstantial.
 */
export const staleConntrackEntry = defineDiagnosis({
  name: "stale-conntrack-entry",
  isUnavoidable: true,
  explain(evidence, all) {
    const { connections, startMs, hasRecovered } = evidence;
    const attempts = connections.filter(
      ({ client, server, isToService, isAccepted, end }) =>
        client && hasLostPower(evidence, server) && isToService && !isAccepted && !end,
    );
    const [first] = attempts;
    const failures = all.filter((failure) => failure.startMs > startMs);
    if (!first || !hasRecovered || failures.length === 0 || 2 * failures.length > attempts.length) {
      return [];
    }

    const text = `${first.client?.name} has probably reused the ports of its unanswered connections to ${first.server.name}, which conntrack remembers for two minutes`;
    return [{ failures, text }];
  },
});

export const undetectedCrash = defineDiagnosis({
  name: "undetected-crash",
  isUnavoidable: true,
  explain(evidence, all) {
    const { startMs } = evidence;
    const pod = findCrashedPod(evidence);
    const unreadyMs = pod?.readyPeriods.findLast(({ fromMs }) => fromMs < startMs)?.toMs;
    if (!pod || unreadyMs === undefined) return [];

    const failures = selectOverlapping(all, { fromMs: startMs, toMs: unreadyMs + PROXY_SYNC_MS });
    const text = `they were sent before kube-proxy had learned that ${pod.name} had crashed`;
    return failures.length > 0 ? [{ failures, text }] : [];
  },
});
