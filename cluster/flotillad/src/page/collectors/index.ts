import type { AnyCluster, Collector, MakeCollector, Sources } from "../collector.ts";
import { apiProbe } from "./api-probe.ts";
import { clusterState } from "./cluster.ts";
import { faultList, type Listed } from "./faults.ts";
import { leaders } from "./leaders.ts";
import { members } from "./members.ts";
import { objects } from "./objects.ts";
import { processes } from "./processes.ts";
import { requests } from "./requests.ts";
import { traffic } from "./traffic.ts";
import { usage } from "./usage.ts";
import { writeProbe } from "./write-probe.ts";

/**
 * Everything that observes the cluster for the live page. Most collectors also look while nobody watches, but less often, so that
 * the recording shows what has happened before the page was opened. Those that are a load for the cluster then rest: traffic,
 * usage and the probe that writes.
 */
export const COLLECTORS: readonly MakeCollector[] = [
  clusterState,
  processes,
  members,
  leaders,
  faultList,
  apiProbe,
  objects,
  requests,
  traffic,
  usage,
  writeProbe,
];

/** The collectors that only need the API. They also observe clusters whose machines aren't on this host. */
export const apiCollectors = (sources: Sources, leases: Listed): Collector<AnyCluster>[] => [
  clusterState(sources),
  leaders(sources),
  faultList({ ...sources, faults: { leases } }),
  apiProbe(sources),
  objects(sources),
  usage(sources),
  writeProbe(sources),
];
