// Clients that connect to pods by their addresses, as with a headless Service, must notice by
// themselves when a pod is gone.
import { isHeadless } from "@flotilla/api";
import { listContainers } from "../model/application.ts";
import type { ConnectionRecord } from "../model/records.ts";
import {
  defineDiagnosis,
  explainEach,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  formatSeconds,
  isReadyAt,
  listConnectionsTo,
  selectOverlapping,
  TOLERANCE_MS,
} from "./evidence.ts";
import { delayShutdown, patchService } from "./patches.ts";

/** A client that resolves the name for each connection stops sooner than this after the deletion. */
const MIN_STALE_MS = 5000;

const isStale = ({ isAccepted, isToService, server, startMs }: ConnectionRecord): boolean => {
  const { sinceMs = Infinity, goneMs = Infinity } = server.termination ?? {};
  return !isAccepted && !isToService && startMs > goneMs && startMs > sinceMs + MIN_STALE_MS;
};

function addClusterIp(workload: ObservedWorkload): Hypothesis[] {
  const headless = workload.services.filter(({ spec }) => spec && isHeadless(spec));
  if (workload.kind === "StatefulSet" || headless.length === 0) return [];
  const names = headless.map(({ metadata }) => metadata.name).join(" and ");
  return [
    {
      change: `a cluster IP for the Service ${names}`,
      advice: `Give the Service ${names} a cluster IP, which never changes. The Service has to be created again for that.`,
      caveat: "Its clients then no longer see the individual pods, and can't balance between them",
      patches: headless.map(({ metadata }) =>
        patchService(workload, metadata.name, { clusterIP: null }),
      ),
    },
  ];
}

export const staleAddresses = defineDiagnosis({
  name: "stale-addresses",
  explain: (evidence, all) =>
    evidence.workloads.flatMap((callee) => {
      const stale = listConnectionsTo(evidence, callee).filter(
        // Until another pod is ready, there is no better address.
        (each) =>
          isStale(each) &&
          callee.pods.some(
            (pod) => pod !== each.server && isReadyAt(pod, each.startMs - MIN_STALE_MS),
          ),
      );

      return explainEach(evidence.workloads, (caller) => {
        const own = stale.filter(({ client }) => client && caller.pods.includes(client));
        const last = own.at(-1);
        if (!last) return undefined;

        const { hasRecovered, endMs, requestTimeoutMs } = evidence;
        const deletions = own.map(({ server }) => server.termination?.sinceMs ?? Infinity);
        const fromMs = deletions.reduce((a, b) => Math.min(a, b));
        const toMs = hasRecovered ? last.startMs + requestTimeoutMs + TOLERANCE_MS : endMs;
        const failures = selectOverlapping(all, { fromMs, toMs });
        if (failures.length === 0) return undefined;

        // If the client only caches the addresses for a while, the old pods can outlast that.
        const staleMs = last.startMs - (deletions.at(-1) ?? fromMs);
        const outlast = hasRecovered
          ? delayShutdown(callee, listContainers(callee), Math.ceil(staleMs / 1000))
          : [];
        return {
          workload: caller.id,
          failures,
          isObserved: true,
          text: `${last.client?.name} still connected to the address of ${last.server.name} ${formatSeconds(staleMs)} after that pod was deleted`,
          advice: `${caller.id} must look up ${callee.id} again when its pods change. nginx needs a resolver and a variable in proxy_pass for that, HAProxy needs resolvers, and a JVM needs a short networkaddress.cache.ttl.`,
          hypotheses: [...addClusterIp(callee), ...outlast],
        };
      });
    }),
});
