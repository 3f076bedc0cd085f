import { ConfigMaps, type StatefulSet, StatefulSets, type Stored } from "@flotilla/api";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { ApiClient, InformerFactory } from "@flotilla/client";
import { semanticEqual } from "@flotilla/controller";
import type { Places } from "../door/places.ts";
import { tokenOf } from "../links.ts";
import { CLASSROOM, STUDENT } from "../types.ts";
import type { LabNews } from "./page-labs.ts";
import { PROGRESS, progressOf, RESULTS } from "./progress.ts";

export interface CollectorPorts {
  clock: Clock;
  log: Logger;
  client: ApiClient;
  informers: InformerFactory;
  places: Places;
  /** Asks the live page at this address. */
  ask(server: string, token: string, student: string): Promise<LabNews>;
}

/** Every cluster is asked so often. This is shorter than the shortest idle time-out, so a cluster is asked before it is paused. */
const PERIOD_MS = 2 * 60_000;
/** A cluster that has just started is asked this soon, because that also tells it the name of its student, before a lab begins. */
const LOOK_MS = 5000;
const MANAGER = "flotilla-classroom-results";

/** Keeps what students have reached in labs as ConfigMaps, which teachers can read while the clusters sleep. */
export class ResultsCollector {
  private readonly ports: CollectorPorts;
  private readonly namespace: string;
  private readonly key: string;
  /** When each address has last answered. A cluster gets another address when it is woken. */
  private readonly answered = new Map<string, number>();

  constructor(ports: CollectorPorts, namespace: string, key: string) {
    this.ports = ports;
    this.namespace = namespace;
    this.key = key;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, informers, places } = this.ports;
    const sets = informers.informer(StatefulSets, { namespace: this.namespace });
    while (!signal.aborted) {
      const running = sets.lister.list({ namespace: this.namespace }).flatMap((set) => {
        const server = set.metadata.labels?.[STUDENT] && places.serverOf(set.metadata.name);
        return server ? [{ set, server }] : [];
      });
      for (const server of this.answered.keys()) if (!running.some((one) => one.server === server)) this.answered.delete(server);
      const isDue = (server: string) => clock.now() - (this.answered.get(server) ?? Number.NEGATIVE_INFINITY) >= PERIOD_MS;
      await Promise.all(running.filter(({ server }) => isDue(server)).map(({ set, server }) => this.collect(set, server)));
      await sleep(clock, LOOK_MS, signal);
    }
  }

  /** Asks one cluster. If it doesn't answer, it is asked again in the next round. */
  private async collect(set: Stored<StatefulSet>, server: string): Promise<void> {
    const { client, clock, informers, log } = this.ports;
    const { name, labels, ownerReferences } = set.metadata;
    try {
      const { classroom, results } = await this.ports.ask(server, tokenOf(this.key, set), labels![STUDENT]!);
      this.answered.set(server, clock.now());
      if (results === undefined) return;
      const data = { [RESULTS]: results, [PROGRESS]: JSON.stringify(progressOf(classroom.labs)) };
      const target = `${name}-results`;
      const { namespace } = this;
      const before = informers.informer(ConfigMaps, { namespace }).lister.get(target, namespace);
      if (before && [CLASSROOM, STUDENT].some((label) => before.metadata.labels?.[label] !== labels?.[label])) {
        return log.warn("results are not saved, because another ConfigMap has their name", { cluster: name, configMap: target });
      }
      if (semanticEqual(before?.data, data)) return;
      const own = { [CLASSROOM]: labels![CLASSROOM], [STUDENT]: labels![STUDENT] };
      const body = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: target, labels: own, ownerReferences }, data };
      await client.patch(ConfigMaps, target, { type: "apply", body }, { namespace, fieldManager: MANAGER, force: true });
    } catch (error) {
      // This is normal while the cluster starts.
      log.info("could not collect the results of a student", { cluster: name, error });
    }
  }
}
