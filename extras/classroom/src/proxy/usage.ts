import type { IncomingMessage } from "node:http";
import { StatefulSets } from "@flotilla/api";
import { type Clock, type Logger, rfc3339 } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { LAST_USED } from "../types.ts";

/** Minimum interval between writes of a cluster's last-used annotation. */
const PRECISION_MS = 60_000;

/** Returns whether a request is a page navigation, as opposed to a request made by an open page. */
export const isNavigation = ({ method, headers }: IncomingMessage): boolean =>
  method === "GET" && (headers.accept?.includes("text/html") ?? false);

/**
 * Returns whether a request indicates user activity. Background reads by an open dashboard don't.
 */
export const isUserActivity = (request: IncomingMessage): boolean =>
  isNavigation(request) || request.method === "POST";

/**
 * Records in an annotation when each cluster was last used. The controller resumes and pauses
 * clusters based on it.
 */
export class UsageRecorder {
  private readonly deps: { client: ApiClient; clock: Clock; log: Logger };
  private readonly namespace: string;
  private readonly recordedMs = new Map<string, number>();

  constructor(deps: { client: ApiClient; clock: Clock; log: Logger }, namespace: string) {
    this.deps = deps;
    this.namespace = namespace;
  }

  record(cluster: string): void {
    const nowMs = this.deps.clock.now();
    if (nowMs - (this.recordedMs.get(cluster) ?? Number.NEGATIVE_INFINITY) < PRECISION_MS) return;
    this.recordedMs.set(cluster, nowMs);
    const body = { metadata: { annotations: { [LAST_USED]: rfc3339(nowMs) } } };
    this.deps.client
      .patch(StatefulSets, cluster, { type: "merge", body }, { namespace: this.namespace })
      .catch((error) => {
        this.recordedMs.delete(cluster);
        this.deps.log.warn("failed to record a cluster's last use", { cluster, error });
      });
  }
}
