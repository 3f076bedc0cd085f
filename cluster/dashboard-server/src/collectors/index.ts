import type { AnyCluster, Collector, Sources } from "../collector.ts";
import { apiProbe } from "./api-probe.ts";
import { clusterState } from "./cluster.ts";
import { type FaultLister, faultList } from "./faults.ts";
import { leaders } from "./leaders.ts";
import { objects } from "./objects.ts";
import { usage } from "./usage.ts";
import { writeProbe } from "./write-probe.ts";

/**
 * The collectors that only need the API. They also work for clusters whose nodes are on other
 * hosts.
 */
export const apiCollectors = (sources: Sources, leases: FaultLister): Collector<AnyCluster>[] => [
  clusterState(sources),
  leaders(sources),
  faultList({ ...sources, faults: { leases } }),
  apiProbe(sources),
  objects(sources),
  usage(sources),
  writeProbe(sources),
];
