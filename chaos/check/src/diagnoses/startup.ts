// What goes wrong when a pod gets requests before it can serve them.
import type { Sample } from "@flotilla/chaos-runner";
import { findBackends, findContainer } from "../model/application.ts";
import type { ConnectionRecord, Period, PodRecord } from "../model/records.ts";
import { changesVersion, isGraceful } from "../model/scenario.ts";
import { omitBackground } from "./background.ts";
import { replaceBeforeSurging } from "./blocked.ts";
import {
  defineDiagnosis,
  type Evidence,
  explainEach,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  formatSeconds,
  getShutdown,
  hasResponse,
  isReadyAt,
  isTerminatingAt,
  isTimeout,
  listConnectionsTo,
  listFailures,
  matchAttempts,
  PROXY_SYNC_MS,
  quoteError,
  selectOverlapping,
  selectWorstPod,
  TOLERANCE_MS,
  takeBurst,
} from "./evidence.ts";
import { addReadinessProbe, patchContainer, patchService, setStartupProbe } from "./patches.ts";

/** Fewer failures than this may follow a pod's start by chance. */
const MIN_BURST = 3;

/**
 * Returns whether a connection may have arrived before a ready period, because kube-proxy still had
 * the pod from the previous one. No probe prevents that.
 */
function mayPrecedeRestart({ server, startMs }: ConnectionRecord, { fromMs }: Period): boolean {
  const previous = server.readyPeriods.findLast((period) => period.fromMs < fromMs);
  if (!previous) return false;
  return startMs <= previous.toMs + PROXY_SYNC_MS && startMs <= fromMs + TOLERANCE_MS;
}

export const noReadinessProbe = defineDiagnosis({
  name: "no-readiness-probe",
  explain: (evidence, failures) =>
    explainEach(evidence.workloads, (workload) => {
      const connections = listConnectionsTo(evidence, workload);
      const findPeriod = ({ server, startMs }: ConnectionRecord) =>
        server.readyPeriods.findLast(({ fromMs }) => fromMs <= startMs + TOLERANCE_MS);

      const firstAcceptedMs = new Map<object, number>();
      for (const { server, startMs } of connections.filter(({ isAccepted }) => isAccepted)) {
        for (const period of server.readyPeriods.filter(({ fromMs }) => fromMs <= startMs)) {
          firstAcceptedMs.set(period, Math.min(startMs, firstAcceptedMs.get(period) ?? startMs));
        }
      }

      /** Returns when the pod became ready, if it has accepted no connection since. */
      const findEarlyReadiness = (connection: ConnectionRecord) => {
        const { server, startMs } = connection;
        const period = findPeriod(connection);
        if (!period || period.fromMs < evidence.startMs) return undefined;
        if (mayPrecedeRestart(connection, period)) return undefined;

        const hasAccepted = (firstAcceptedMs.get(period) ?? startMs) < startMs;
        // A pod that has been ready for a moment may be terminating before kube-proxy adds it.
        const mayHaveClosed =
          isTerminatingAt(server, startMs) && evidence.scenario.type !== "broken-rollout";
        return mayHaveClosed || hasAccepted ? undefined : period.fromMs;
      };

      const refused = connections.filter(
        (each) => !each.isAccepted && findEarlyReadiness(each) !== undefined,
      );
      const matches = matchAttempts(failures, refused);
      const worst = selectWorstPod(matches)[0]?.connection.server;
      const last = refused.findLast(({ server }) => server === worst);
      const container = last && findContainer(workload, last.port);
      if (!last || !container) return undefined;

      const { server, port, startMs } = last;
      const text = `${server.name} counted as ready for ${formatSeconds(startMs - (findEarlyReadiness(last) ?? startMs))} without listening on port ${port}`;
      const found = { workload: workload.id, failures: listFailures(matches) };
      const hypotheses = [addReadinessProbe(workload, container, port)];
      if (!container.readinessProbe) {
        return {
          ...found,
          isObserved: true,
          text: `${text}, because it has no readiness probe`,
          hypotheses,
        };
      }
      return {
        ...found,
        isObserved: true,
        text: `${text}, because its readiness probe doesn't check that`,
        advice: `The readiness probe must fail until port ${port} serves requests.`,
        hypotheses: [
          {
            change: `a startup probe of port ${port}`,
            advice: `Add a startup probe of port ${port}, or let the readiness probe check that port.`,
            patches: [setStartupProbe(workload, container, { tcpSocket: { port } })],
          },
        ],
      };
    }),
});

/** With `publishNotReadyAddresses`, a Service sends requests to pods that start or terminate. */
export const unreadyPodsPublished = defineDiagnosis({
  name: "unready-pods-published",
  explain: (evidence, all) =>
    explainEach(evidence.workloads, (workload) => {
      const services = workload.services.filter(({ spec }) => spec?.publishNotReadyAddresses);
      const misdirected = listConnectionsTo(evidence, workload).filter(
        ({ server, startMs, isToService }) =>
          isToService &&
          !isReadyAt(server, startMs + TOLERANCE_MS) &&
          !isReadyAt(server, startMs - PROXY_SYNC_MS),
      );
      const matches = matchAttempts(all, misdirected);
      const pod = selectWorstPod(matches)[0]?.connection.server;
      if (services.length === 0 || !pod) return undefined;

      const names = services.map(({ metadata }) => metadata.name);
      return {
        workload: workload.id,
        failures: listFailures(matches),
        isObserved: true,
        text: `the Service ${names.join(" or ")} sent connections to ${pod.name} while it wasn't ready, because of publishNotReadyAddresses`,
        hypotheses: [
          {
            change: "publishNotReadyAddresses: false",
            advice:
              "Remove publishNotReadyAddresses. If the pods need it to find each other, give them a headless Service of their own.",
            patches: names.map((name) =>
              patchService(workload, name, { publishNotReadyAddresses: false }),
            ),
          },
        ],
      };
    }),
});

/** Proposes probes that keep a pod from being ready for as long as it has failed requests. */
function delayReadiness(
  workload: ObservedWorkload,
  { port, durationMs }: { port: number; durationMs: number },
  { load }: Evidence,
): Hypothesis[] {
  const container = findContainer(workload, port);
  if (!container) return [];

  // Headers may hold credentials, which don't belong in a patch.
  const paths = load
    .filter(({ backend }) => findBackends([workload], backend).length > 0)
    .filter(({ method = "GET", headers = {} }) => method === "GET" && !Object.keys(headers)[0])
    .map(({ path }) => path);
  const probes = paths.slice(0, 1).map((path) => ({
    change: `a startup probe of ${path}`,
    advice: `Let a probe request something that only works once the application does. A startup probe of ${path} does that.`,
    patches: [setStartupProbe(workload, container, { httpGet: { path, port } })],
  }));

  const initialDelaySeconds = Math.ceil((2 * durationMs) / 1000) + 2;
  const readinessProbe = {
    ...(!container.readinessProbe && { tcpSocket: { port } }),
    initialDelaySeconds,
  };
  const delay = {
    change: `a readiness probe that waits ${initialDelaySeconds} s`,
    advice: `Let the readiness probe fail until the application works, or at least wait with initialDelaySeconds: ${initialDelaySeconds}.`,
    patches: [patchContainer(workload, container, { readinessProbe })],
  };
  return [...probes, delay];
}

/** Returns when a request went wrong. One that has timed out hung from its beginning. */
const getFailureMs = (failure: Sample): number =>
  isTimeout(failure) ? failure.startMs : failure.endMs;

/**
 * Returns whether a failure began while no pod of the workload had had its SIGTERM. In a rollout, an
 * old pod is deleted as soon as a new one is ready, so only its preStop hook tells the two apart.
 */
function precedesShutdowns(workload: ObservedWorkload, failure: Sample): boolean {
  const atMs = getFailureMs(failure);
  return workload.pods
    .map((pod) => getShutdown(workload, pod))
    .every(({ fromMs, toMs }) => atMs < fromMs - TOLERANCE_MS || atMs > toMs);
}

/**
 * Detects pods that are ready once they listen, but only work later: the server binds its port
 * before it loads the application, or a proxy in the pod starts before what is behind it.
 */
export const readyTooEarly = defineDiagnosis({
  name: "ready-too-early",
  explain(evidence, all) {
    const { scenario, workloads, startMs, hasRecovered } = evidence;
    if (!hasRecovered || !(isGraceful(scenario) || scenario.type === "crash")) return [];
    const candidates = all.filter((failure) => hasResponse(failure) || isTimeout(failure));

    return explainEach(workloads, (workload) => {
      const connections = listConnectionsTo(evidence, workload);
      const starts = workload.pods
        .flatMap((pod) => pod.readyPeriods.map(({ fromMs }) => ({ pod, fromMs })))
        .filter(({ fromMs }) => fromMs >= startMs)
        .map(({ pod, fromMs }) => {
          const first = connections.find(
            (each) =>
              each.server === pod && each.isAccepted && each.startMs >= fromMs - TOLERANCE_MS,
          );
          const firstMs = first?.startMs ?? Infinity;
          const burst = takeBurst(
            selectOverlapping(candidates, { fromMs: firstMs, toMs: Infinity }).filter(
              (failure) => failure.startMs >= fromMs - TOLERANCE_MS,
            ),
          );
          const isPrompt =
            burst[0] !== undefined && burst[0].startMs <= firstMs + PROXY_SYNC_MS / 2;
          return { pod, fromMs, port: first?.port ?? 0, burst: isPrompt ? burst : [] };
        });

      const shown = starts.find(
        ({ burst }) => burst.length >= MIN_BURST && precedesShutdowns(workload, burst[0] as Sample),
      );
      const last = shown?.burst.at(-1);
      if (!shown || !last) return undefined;

      const { pod, port, fromMs } = shown;
      const durationMs = last.startMs - Math.max(pod.createdMs, startMs);
      return {
        workload: workload.id,
        failures: [...new Set(starts.flatMap(({ burst }) => burst))],
        text: `they failed with "${last.error}" from the first connection to ${pod.name} until ${formatSeconds(last.startMs - fromMs)} after it had become ready`,
        hypotheses: delayReadiness(workload, { port, durationMs }, evidence),
      };
    });
  },
});

/** Returns the burst of failures that began between a pod's creation and its readiness, if one did. */
function findBurstDuringStart(pod: PodRecord, failures: readonly Sample[]): Sample[] {
  const burst = takeBurst(failures.filter(({ endMs }) => endMs > pod.createdMs));
  const [first] = burst;
  if (!first || burst.length < MIN_BURST) return [];
  const readyMs = pod.readyPeriods[0]?.fromMs ?? Infinity;
  const atMs = getFailureMs(first) + TOLERANCE_MS;
  return pod.createdMs < atMs && atMs < readyMs ? burst : [];
}

/**
 * Returns whether a failure began just after a pod had become ready. A rollout creates the next pod at
 * that moment, but the first is more likely to have been ready too early.
 */
const followsReadiness = ({ pods }: ObservedWorkload, failure: Sample): boolean =>
  pods.some(({ readyPeriods: [first] }) => {
    const sinceMs = getFailureMs(failure) - (first?.fromMs ?? Infinity);
    return -TOLERANCE_MS <= sinceMs && sinceMs <= PROXY_SYNC_MS;
  });

/**
 * Detects new pods that make the running ones fail before they get any request themselves: they
 * lock or migrate a table, clear a cache, or take the last connections of a database.
 */
export const startupDisruptsOthers = defineDiagnosis({
  name: "startup-disrupts-others",
  explain(evidence, all) {
    const { scenario, workloads, startMs } = evidence;
    const addsPods = ["rollout", "scale-down"].includes(scenario.type) || changesVersion(scenario);
    const candidates = omitBackground(evidence, all).filter(
      (failure) => hasResponse(failure) || isTimeout(failure),
    );
    const started = workloads.filter(({ id }) => addsPods && id === (scenario.target ?? id));

    return explainEach(started, (workload) => {
      const starts = workload.pods
        .filter(({ createdMs }) => createdMs >= startMs)
        .map((pod) => ({ pod, burst: findBurstDuringStart(pod, candidates) }));
      const shown = starts.find(
        ({ burst: [first] }) =>
          first &&
          !followsReadiness(workload, first) &&
          workloads.every((each) => precedesShutdowns(each, first)),
      );
      const first = shown?.burst[0];
      if (!shown || !first) return undefined;

      const period = { fromMs: first.startMs, toMs: shown.burst.at(-1)?.endMs ?? first.endMs };
      const others = workloads.flatMap(({ pods }) => pods).filter((pod) => pod !== shown.pod);
      return {
        workload: workload.id,
        failures: [...new Set(starts.flatMap(({ burst }) => burst))],
        text: `the running pods began to fail with "${first.error}"${quoteError(evidence, others, period)} while ${shown.pod.name} started, before it was ready`,
        hypotheses: replaceBeforeSurging(workload, evidence),
        advice:
          "A starting pod must leave alone what the running pods use. Look for migrations that lock or change tables, caches and files that it clears, and limits of connections that it uses up.",
      };
    }).slice(0, 1);
  },
});
