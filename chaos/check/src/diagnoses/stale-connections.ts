// A pool keeps connections that their server may close at any time. A client that doesn't notice
// fails one request on each of them.
import { guessProtocol } from "@flotilla/chaos-experiment";
import { omitBackground } from "./background.ts";
import { defineDiagnosis, explainEach, type ObservedWorkload } from "./diagnosis.ts";
import {
  hasResponse,
  isTerminatingAt,
  listCallers,
  listConnectionsTo,
  TOLERANCE_MS,
} from "./evidence.ts";

/** A single failure may be a race that no client can avoid. */
const MIN_FAILURES = 2;

const speaksHttp = ({ services }: ObservedWorkload): boolean =>
  services.some(({ spec }) => spec?.ports?.some((port) => guessProtocol(port) === "http"));

export const staleConnections = defineDiagnosis({
  name: "stale-connections",
  explain: (evidence, all) =>
    evidence.workloads.flatMap((callee) =>
      explainEach(listCallers(evidence, callee.id), (caller) => {
        const closures = listConnectionsTo(evidence, callee).flatMap(
          ({ client, server, isAccepted, end }) => {
            const isPooled = isAccepted && client && caller.pods.includes(client);
            const isShutDown =
              end && end.how !== "closedByClient" && isTerminatingAt(server, end.atMs);
            return isPooled && isShutDown ? [{ server, atMs: end.atMs }] : [];
          },
        );
        const [first] = closures.sort((a, b) => a.atMs - b.atMs);
        if (!first || !evidence.reached.includes(caller.id)) return undefined;

        const failures = omitBackground(evidence, all).filter(
          (failure) => hasResponse(failure) && failure.endMs >= first.atMs - TOLERANCE_MS,
        );
        // An HTTP server can tell its clients to leave, so it is to blame for the moment of closing.
        const isLate = failures.some(({ startMs }) => {
          const isNear = ({ atMs }: { atMs: number }) => Math.abs(atMs - startMs) <= TOLERANCE_MS;
          return startMs > first.atMs && !closures.some(isNear);
        });
        const isFew = MIN_FAILURES <= failures.length && failures.length <= closures.length;
        if (!isFew || (speaksHttp(callee) && !isLate)) return undefined;

        return {
          workload: caller.id,
          failures,
          text: `${first.server.name} closed the connections that ${caller.id} kept to it, and about one request failed for each`,
          advice: `${caller.id} must test a pooled connection before it uses it, or retry on a new one.`,
        };
      }),
    ),
});
