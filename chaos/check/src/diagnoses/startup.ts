import { findContainer } from "../model/application.ts";
import type { ConnectionRecord, Period } from "../model/records.ts";
import { defineDiagnosis, explainEach } from "./diagnosis.ts";
import {
  formatSeconds,
  isTerminatingAt,
  listConnectionsTo,
  listFailures,
  matchAttempts,
  PROXY_SYNC_MS,
  selectWorstPod,
  TOLERANCE_MS,
} from "./evidence.ts";
import { addReadinessProbe } from "./patches.ts";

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
      };
    }),
});
