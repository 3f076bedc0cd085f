import { ConfigMaps, type StatefulSet, StatefulSets, type Stored } from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient, InformerFactory } from "@flotilla/client";
import { semanticEqual } from "@flotilla/controller";
import { getToken } from "../links.ts";
import type { ClusterLocator } from "../proxy/cluster-locator.ts";
import { CLASSROOM, STUDENT } from "../types.ts";
import type { LabResults } from "./lab-client.ts";
import { getProgress, PROGRESS, RESULTS } from "./progress.ts";

export interface CollectorDeps {
  clock: Clock;
  log: Logger;
  client: ApiClient;
  informers: InformerFactory;
  locator: ClusterLocator;
  /** Fetches the lab results from the dashboard at this address. */
  fetchResults(server: string, token: string, student: string): Promise<LabResults>;
}

/**
 * How often each cluster is polled. This is shorter than the minimum idle timeout, so results are
 * collected before a cluster is paused.
 */
const PERIOD_MS = 2 * 60_000;
/**
 * The collector's poll interval. A newly started cluster is polled this soon, because the request
 * also sets the student's name, which must happen before a lab starts.
 */
const POLL_INTERVAL_MS = 5000;
const MANAGER = "flotilla-classroom-results";

/**
 * Saves the students' lab results in ConfigMaps, which teachers can read while the clusters are
 * paused.
 */
export class ResultsCollector {
  private readonly deps: CollectorDeps;
  private readonly namespace: string;
  private readonly key: string;
  /** When each address last responded. A resumed cluster has a new address. */
  private readonly lastResponseMs = new Map<string, number>();

  constructor(deps: CollectorDeps, namespace: string, key: string) {
    this.deps = deps;
    this.namespace = namespace;
    this.key = key;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, informers, locator } = this.deps;
    const sets = informers.informer(StatefulSets, { namespace: this.namespace });
    while (!signal.aborted) {
      const running = [];
      for (const set of sets.lister.list({ namespace: this.namespace })) {
        const server = set.metadata.labels?.[STUDENT] && locator.findServer(set.metadata.name);
        if (server) running.push({ set, server });
      }
      for (const server of this.lastResponseMs.keys()) {
        if (!running.some((one) => one.server === server)) this.lastResponseMs.delete(server);
      }
      const isDue = (server: string) =>
        clock.now() - (this.lastResponseMs.get(server) ?? Number.NEGATIVE_INFINITY) >= PERIOD_MS;
      await Promise.all(
        running
          .filter(({ server }) => isDue(server))
          .map(({ set, server }) => this.collect(set, server)),
      );
      await sleep(clock, POLL_INTERVAL_MS, signal);
    }
  }

  /** Collects from one cluster. Failures are retried in the next round. */
  private async collect(set: Stored<StatefulSet>, server: string): Promise<void> {
    const { client, clock, informers, log } = this.deps;
    const { name, labels, ownerReferences } = set.metadata;
    const student = labels?.[STUDENT];
    if (!student) return;

    try {
      const { classroom, results } = await this.deps.fetchResults(
        server,
        getToken(this.key, set),
        student,
      );
      this.lastResponseMs.set(server, clock.now());
      if (results === undefined) return;

      const data = { [RESULTS]: results, [PROGRESS]: JSON.stringify(getProgress(classroom.labs)) };
      const target = `${name}-results`;
      const { namespace } = this;
      const before = informers.informer(ConfigMaps, { namespace }).lister.get(target, namespace);
      if (
        before &&
        [CLASSROOM, STUDENT].some((label) => before.metadata.labels?.[label] !== labels?.[label])
      ) {
        return log.warn("results are not saved, because another ConfigMap has their name", {
          cluster: name,
          configMap: target,
        });
      }
      if (semanticEqual(before?.data, data)) return;

      const resultLabels = { [CLASSROOM]: labels?.[CLASSROOM], [STUDENT]: student };
      const body = {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: target, labels: resultLabels, ownerReferences },
        data,
      };
      await client.patch(
        ConfigMaps,
        target,
        { type: "apply", body },
        { namespace, fieldManager: MANAGER, force: true },
      );
    } catch (error) {
      // This is normal while the cluster starts.
      log.info("could not collect the results of a student", { cluster: name, error });
    }
  }
}
