import { isPodTerminal, Pods, StatefulSets } from "@flotilla/api";
import { getIpFamily, joinHostPort } from "@flotilla/base";
import type { InformerFactory } from "@flotilla/client";
import { getToken } from "../links.ts";
import { STUDENT } from "../types.ts";

const DASHBOARD_PORT = 7069;

/** Looks up the token and the dashboard address of a student's cluster in the informer caches. */
export class ClusterLocator {
  private readonly informers: InformerFactory;
  private readonly namespace: string;
  private readonly key: string;

  constructor(informers: InformerFactory, namespace: string, key: string) {
    this.informers = informers;
    this.namespace = namespace;
    this.key = key;
    this.sets();
    this.pods();
  }

  /**
   * Returns the current token of a student's cluster, even if it is paused. Undefined if there is
   * no such cluster.
   */
  findToken(cluster: string): string | undefined {
    const set = this.sets().lister.get(cluster, this.namespace);
    return set?.metadata.labels?.[STUDENT] === undefined ? undefined : getToken(this.key, set);
  }

  /**
   * Returns the dashboard's host:port, or undefined while the cluster is paused or its pod has not
   * started.
   */
  findServer(cluster: string): string | undefined {
    const pod = this.pods().lister.get(`${cluster}-0`, this.namespace);
    if (!pod?.status?.podIP || pod.metadata.deletionTimestamp || isPodTerminal(pod)) {
      return undefined;
    }
    // By default the dashboard listens on IPv4 only, also in a dual-stack pod whose primary address
    // is IPv6.
    const ipv4 = pod.status.podIPs?.find(({ ip }) => getIpFamily(ip) === "IPv4")?.ip;
    return joinHostPort(ipv4 ?? pod.status.podIP, DASHBOARD_PORT);
  }

  private sets() {
    return this.informers.informer(StatefulSets, { namespace: this.namespace });
  }
  private pods() {
    return this.informers.informer(Pods, { namespace: this.namespace, labelSelector: STUDENT });
  }
}
