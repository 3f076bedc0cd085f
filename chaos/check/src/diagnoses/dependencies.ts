// How pods cope when something that they call is gone or slow.
import type { Probe } from "@flotilla/api";
import { listContainers } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { removesDependency } from "../model/scenario.ts";
import { defineDiagnosis, type Evidence, explainEach, type ObservedWorkload } from "./diagnosis.ts";
import {
  findTarget,
  formatSeconds,
  isReadyAt,
  isTimeout,
  listCallers,
  listConnectionsTo,
} from "./evidence.ts";
import { patchContainer } from "./patches.ts";

/** The minimum number of timeouts that indicates a flaw. A few may occur on a busy host. */
const MIN_TIMEOUTS = 5;

/** Describes the scenario's outage in a clause, such as "api was down". */
function describeOutage({ scenario: { type, target } }: Evidence): string {
  if (type === "dns-outage") return "DNS was down";
  return `${target} was ${type === "dependency-slow" ? "slow" : "down"}`;
}

/**
 * Returns the workloads other than the dependency that the scenario takes away. Returns none if the
 * scenario removes no dependency.
 */
const listBystanders = ({ scenario, workloads }: Evidence): ObservedWorkload[] =>
  removesDependency(scenario) ? workloads.filter(({ id }) => id !== scenario.target) : [];

const listLivenessKills = ({ startMs }: Evidence, pod: PodRecord) =>
  pod.livenessKills.filter(({ atMs }) => atMs >= startMs).map((kill) => ({ ...kill, pod }));

const findProbePort = (probe: Probe | undefined) =>
  (probe?.httpGet ?? probe?.grpc ?? probe?.tcpSocket)?.port;

export const livenessChecksDependency = defineDiagnosis({
  name: "liveness-checks-dependency",
  explain: (evidence, failures) =>
    explainEach(listBystanders(evidence), (workload) => {
      const kills = workload.pods.flatMap((pod) => listLivenessKills(evidence, pod));
      const [first] = kills.sort((a, b) => a.atMs - b.atMs);
      if (!first) return undefined;

      const container = listContainers(workload).find(({ name }) => name === first.container);
      const port = findProbePort(container?.livenessProbe) ?? container?.ports?.[0]?.containerPort;
      const livenessProbe = { httpGet: null, exec: null, grpc: null, tcpSocket: { port } };
      const canPatch = container && port !== undefined && !container.livenessProbe?.tcpSocket;
      const advice =
        "Let the liveness probe check only the process itself. A restart doesn't repair a dependency, and its backoff prolongs the outage.";
      const caveat = "A probe of the port doesn't notice a server that hangs";
      return {
        workload: workload.id,
        failures: failures.filter(({ startMs }) => startMs > evidence.faultEndMs),
        text: `the kubelet restarted ${first.pod.name} because its liveness probe failed while ${describeOutage(evidence)}`,
        isObserved: true,
        ...(canPatch
          ? {
              hypotheses: [
                {
                  change: "a liveness probe of the port only",
                  advice,
                  caveat,
                  patches: [patchContainer(workload, container, { livenessProbe })],
                },
              ],
            }
          : { advice }),
      };
    }),
});

export const exitsWithoutDependency = defineDiagnosis({
  name: "exits-without-dependency",
  explain: (evidence, failures) =>
    explainEach(listBystanders(evidence), ({ id, pods }) => {
      const [first] = pods
        .filter((pod) => !pod.termination && listLivenessKills(evidence, pod).length === 0)
        .flatMap(({ name, exits }) => exits.map((exit) => ({ ...exit, name })))
        .filter(({ atMs }) => atMs >= evidence.startMs);
      if (!first) return undefined;

      const how =
        first.reason === "OOMKilled" ? "ran out of memory" : `exited with ${first.exitCode}`;
      return {
        workload: id,
        failures: failures.filter(({ startMs }) => startMs > evidence.faultEndMs),
        isObserved: true,
        text: `${first.name} ${how} while ${describeOutage(evidence)}`,
        advice:
          "The code must keep running, fail the requests that it can't serve, and retry. Each exit doubles the kubelet's backoff, up to five minutes.",
      };
    }),
});

export const noReconnection = defineDiagnosis({
  name: "no-reconnection",
  explain(evidence, failures) {
    const { workloads, startMs, endMs, hasRecovered } = evidence;
    if (hasRecovered) return [];

    return workloads.flatMap((callee) => {
      const readyMs = Math.min(
        ...callee.pods
          .filter((pod) => isReadyAt(pod, endMs))
          .map(({ readyPeriods }) => readyPeriods.at(-1))
          .filter((period) => period !== undefined)
          .map(({ fromMs }) => fromMs),
      );
      if (readyMs === Infinity) return [];

      const connections = listConnectionsTo(evidence, callee);
      /** Returns when a pod has lost its last connection, if it has made no attempt since. */
      const findLoss = (pod: PodRecord) => {
        const own = connections.filter(({ client }) => client === pod);
        const lostMs = own
          .map(({ end, isAccepted, startMs }) => (isAccepted ? (end?.atMs ?? Infinity) : startMs))
          .reduce((a, b) => Math.max(a, b), -Infinity);
        const isSilent = lostMs >= startMs && lostMs < (Math.max(readyMs, startMs) + endMs) / 2;
        return isSilent && !pod.termination ? { pod, lostMs } : undefined;
      };

      return explainEach(listCallers(evidence, callee.id), (caller) => {
        const loss = caller.pods.map(findLoss).find((each) => each !== undefined);
        if (!loss) return undefined;
        return {
          workload: caller.id,
          failures: failures.filter(({ endMs }) => endMs >= loss.lostMs),
          text: `${loss.pod.name} lost its connection to ${callee.id}, and didn't open another although ${callee.id} was ready for ${formatSeconds(endMs - Math.max(readyMs, loss.lostMs))}`,
          advice: `The code must connect to ${callee.id} again when a connection closes, and retry with backoff.`,
        };
      });
    });
  },
});

export const noClientTimeout = defineDiagnosis({
  name: "no-client-timeout",
  explain(evidence, failures) {
    const { scenario, reached, requestTimeoutMs } = evidence;
    const target = findTarget(evidence);
    const timeouts = failures.filter(isTimeout);
    if (!target || !removesDependency(scenario) || timeouts.length < MIN_TIMEOUTS) return [];

    const callers = listCallers(evidence, target.id).filter(({ id }) => reached.includes(id));
    const names = callers.map(({ id }) => id).join(" or ");
    const limit = formatSeconds(requestTimeoutMs);
    return callers.slice(0, 1).map(({ id }) => ({
      workload: id,
      failures: timeouts,
      isObserved: callers.length === 1,
      text: `${names} kept them waiting for more than ${limit} while ${describeOutage(evidence)}`,
      advice: `The code must give its calls to ${target.id} a timeout of less than ${limit}. If your users wait longer, raise limits.timeout.`,
    }));
  },
});

/**
 * Attributes failures to the dependency's outage itself. It only gets those that no flaw explains.
 */
export const dependencyUnavailable = defineDiagnosis({
  name: "dependency-unavailable",
  isUnavoidable: true,
  explain(evidence, all) {
    const { scenario, faultEndMs, hasRecovered } = evidence;
    const isColdStart = scenario.type === "cold-start";
    if (!isColdStart && !removesDependency(scenario)) return [];

    const failures = all.filter(
      ({ startMs, endMs }) => endMs >= evidence.startMs && (hasRecovered || startMs <= faultEndMs),
    );
    if (failures.length === 0) return [];

    const lastMs = failures.reduce((last, { startMs }) => Math.max(last, startMs), 0);
    const recovery = `, and for ${formatSeconds(lastMs - faultEndMs)} afterward`;
    const when = isColdStart ? "when all pods were deleted" : `while ${describeOutage(evidence)}`;
    return [
      {
        failures,
        text: `they failed ${when}${hasRecovered && lastMs > faultEndMs ? recovery : ""}`,
      },
    ];
  },
});
